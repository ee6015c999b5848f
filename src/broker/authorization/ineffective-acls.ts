/**
 * Finds ACLs that can never apply to a request. Kafka stores most of them in silence. They are not reinterpreted here, because the
 * same ACLs must give the same decisions on both.
 */

import {
  type AclBinding,
  aclName,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
  WILDCARD,
} from '../../protocol/acls.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { Acls } from '../metadata/acl-table.ts'
import { addressBytes, addressText } from '../metadata/ip-address.ts'
import { isSubnet } from '../metadata/subnets.ts'
import type { Observer } from '../observe/observer.ts'
import { checkedOperations, nouns } from './access.ts'
import { oneLine } from './denial-log.ts'
import { authorizationRules } from './rules.ts'

/** The most ACLs that one start or one request names in the log. */
const NAMED_MAX = 10

/**
 * Why a new ACL is refused for its host, if it is. Bad subnets and empty hosts are refused as in Kafka 4.4 (KIP-1276). Unlike there, so
 * is a Deny for any other host that no client can have, because nobody would notice that it protects nothing.
 * `upgrade` is what the cluster needs before it can have subnets, if anything.
 */
export function hostRefusal(
  { host, permissionType }: AclBinding,
  upgrade: string | undefined,
): readonly [ErrorCode, string] | undefined {
  if (host.includes('/') && upgrade !== undefined)
    return [errorCode.UNSUPPORTED_VERSION, `In ACLs, subnets need ${upgrade}`]
  const problem = hostProblem(host)
  if (problem === undefined) return undefined
  const message = `An ACL for the host "${oneLine(host)}" would have no effect: ${problem}.`
  return host === '' || host.includes('/') || permissionType === aclPermissionType.Deny
    ? [errorCode.INVALID_REQUEST, message]
    : undefined
}

/** Logs those of the ACLs that have no effect. */
export function warnOfIneffectiveAcls(acls: Iterable<AclBinding>, observer: Observer): void {
  let count = 0
  for (const acl of acls) {
    const problem = hostProblem(acl.host) ?? principalProblem(acl.principal) ?? resourceProblem(acl)
    if (problem !== undefined && ++count <= NAMED_MAX) observer.warn(`${describeAcl(acl)} has no effect: ${problem}`)
  }
  if (count > NAMED_MAX) observer.warn(`${count - NAMED_MAX} more ACLs have no effect`)
}

/** Call it once the image has caught up. */
export function reviewStoredAcls(acls: Acls, hasAuthorizer: boolean, observer: Observer): void {
  if (hasAuthorizer) warnOfIneffectiveAcls(acls.values(), observer)
  else if (acls.size > 0)
    observer.warn('this cluster has ACLs, but this node allows everything; set authorizer.class.name to enforce them')
}

function hostProblem(host: string): string | undefined {
  if (host === WILDCARD || isSubnet(host)) return undefined
  if (host.includes('/')) return 'a subnet is an address and a prefix length, such as 10.0.0.0/8 or 2001:db8::/32'
  const bytes = addressBytes(host.trim().replace(/^\[(.*)\]$/, '$1'))
  if (bytes === undefined || bytes.every((byte) => byte === 0))
    return "the host must be one client's IP address, a subnet, or * for all"
  const text = addressText(bytes)
  return text === host ? undefined : `addresses are compared as text; write ${text}`
}

function principalProblem(principal: string): string | undefined {
  return principal.startsWith('User:') ? undefined : 'the principal of every client begins with User:'
}

function resourceProblem(acl: AclBinding): string | undefined {
  const { resourceType, resourceName, patternType } = acl
  const type = aclName(aclResourceType, resourceType)
  if (type === undefined || type === 'DelegationToken' || type === 'User') return 'delegation tokens are not supported'
  const isNeeded = checkedOperations(type).some((name) => authorizationRules.concerns(acl, aclOperation[name]))
  if (!isNeeded) return `no request needs that operation on a ${nouns[type]}`
  const isWildcard = resourceName === WILDCARD && patternType === aclPatternType.Literal
  if (type !== 'Topic' || isWildcard || /^[\w.-]{1,249}$/.test(resourceName)) return undefined
  return 'no topic can have such a name; use a prefixed ACL without * for a prefix, or a literal * for all topics'
}

function describeAcl(acl: AclBinding): string {
  const what = `${aclName(aclPermissionType, acl.permissionType)} ${aclName(aclOperation, acl.operation)}`
  const resource = `${aclName(aclResourceType, acl.resourceType)} "${oneLine(acl.resourceName)}"`
  return `the ACL ${what} on ${resource} for "${oneLine(acl.principal)}" at "${oneLine(acl.host)}"`
}
