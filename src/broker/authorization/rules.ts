/** The safety rules of authorization. `authorizationRules` has the correct ones; a mutant replaces one of them. */

import { type AclBinding, aclOperation, aclPermissionType } from '../../protocol/acls.ts'

/** What the ACLs say about one operation of one principal on one resource. */
export interface Findings {
  /** The resource has ACLs, for any principal and any operation. */
  readonly hasAcls: boolean
  readonly isAllowed: boolean
  readonly isDenied: boolean
}

export interface AuthorizationRules {
  /** Whether an ACL for this principal and resource is about the operation. Only an Allow implies other operations. */
  concerns(acl: Pick<AclBinding, 'operation' | 'permissionType'>, operation: number): boolean
  /**
   * The decision. A Deny overrides every Allow. `allow.everyone.if.no.acl.found` opens only resources that have no ACL at
   * all, and not those that merely have none for this principal.
   */
  permits(findings: Findings, allowsEveryone: boolean): boolean
  /** Whether an ACL for a subnet applies to the addresses in it. Otherwise a Deny would protect nothing. KIP-1276. */
  readonly matchesSubnets: boolean
  /** What a node does with the requests of others than super users, while its ACLs may be incomplete. KIP-801. */
  readonly beforeAclsAreLoaded: 'refuse' | 'serve'
  /** Whose permissions count for a forwarded request. The broker may do far more than its client. KIP-590. */
  readonly forwardedAs: 'client' | 'broker'
  /** When the partitions of a fetch session are checked. A session outlives the ACLs under which it began. */
  readonly checksFetchSession: 'on-every-fetch' | 'on-creation'
  /** What a fetch with a replica id needs. It moves the high watermark, so the right to consume is not enough. */
  readonly followersNeed: 'Cluster:ClusterAction' | 'Topic:Read'
}

const { All, Read, Write, Delete, Alter, Describe, DescribeConfigs, AlterConfigs } = aclOperation

export const authorizationRules: AuthorizationRules = {
  concerns({ operation: own, permissionType }, operation) {
    if (own === operation || own === All) return true
    if (permissionType !== aclPermissionType.Allow) return false
    if (operation === Describe) return own === Read || own === Write || own === Delete || own === Alter
    return operation === DescribeConfigs && own === AlterConfigs
  },
  permits: ({ hasAcls, isAllowed, isDenied }, allowsEveryone) => (hasAcls ? isAllowed && !isDenied : allowsEveryone),
  matchesSubnets: true,
  beforeAclsAreLoaded: 'refuse',
  forwardedAs: 'client',
  checksFetchSession: 'on-every-fetch',
  followersNeed: 'Cluster:ClusterAction',
}
