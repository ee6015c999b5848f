/**
 * The vocabulary of ACLs: operations, resource types, pattern types and permission types, with the numbers that requests
 * and metadata records use for them (KIP-140, KIP-290). The names are those that `kafka-acls.sh` accepts.
 */

export const aclOperation = Object.freeze({
  All: 2,
  Read: 3,
  Write: 4,
  Create: 5,
  Delete: 6,
  Alter: 7,
  Describe: 8,
  ClusterAction: 9,
  DescribeConfigs: 10,
  AlterConfigs: 11,
  IdempotentWrite: 12,
  CreateTokens: 13,
  DescribeTokens: 14,
  TwoPhaseCommit: 15,
})

export const aclResourceType = Object.freeze({
  Topic: 2,
  Group: 3,
  Cluster: 4,
  TransactionalId: 5,
  DelegationToken: 6,
  User: 7,
})

export const aclPatternType = Object.freeze({ Literal: 3, Prefixed: 4 })

export const aclPermissionType = Object.freeze({ Deny: 2, Allow: 3 })

/** In a filter, selects every operation, resource type, pattern type or permission type. */
export const ANY = 1

/** As the pattern type of a filter, selects every pattern that applies to the named resource. */
export const MATCH = 2

/** The name of the only resource of the type `Cluster`. */
export const CLUSTER_NAME = 'kafka-cluster'

/** As a host or a literal resource name, stands for all of them. */
export const WILDCARD = '*'

/** Stands for all principals. */
export const EVERY_PRINCIPAL = 'User:*'

/** An ACL, with the numbers of the protocol. */
export interface AclBinding {
  readonly resourceType: number
  readonly resourceName: string
  readonly patternType: number
  readonly principal: string
  readonly host: string
  readonly operation: number
  readonly permissionType: number
}

/** The name of a number in one of the tables above, or undefined if it has none. */
export function aclName<Name extends string>(table: Readonly<Record<Name, number>>, code: number): Name | undefined {
  return (Object.keys(table) as Name[]).find((name) => table[name] === code)
}
