/**
 * What ACLs allow. This is written from the specification, and shares nothing with the broker's authorizer.
 * Source: KIP-11; KIP-290; KIP-801; KIP-1276.
 */

import {
  type AclBinding,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
} from '../../../protocol/acls.ts'
import { TENANT_HOSTS, TENANTS_BY_SUBNET } from '../../facts/tenants.ts'
import type { SecurityState } from './security-state.ts'

type Operation = keyof typeof aclOperation

/** The operations that Kafka lists for each type of resource (KIP-430). */
export const operationsByType = {
  Topic: ['Read', 'Write', 'Create', 'Delete', 'Alter', 'Describe', 'DescribeConfigs', 'AlterConfigs'],
  Group: ['Read', 'Delete', 'Describe', 'DescribeConfigs', 'AlterConfigs'],
  Cluster: ['Create', 'Alter', 'Describe', 'ClusterAction', 'DescribeConfigs', 'AlterConfigs', 'IdempotentWrite'],
  TransactionalId: ['Write', 'Describe'],
} as const

/** Kafka also checks Delete on the cluster, which it does not list. */
export const allPermissions: readonly string[] = Object.entries(operationsByType)
  .flatMap(([type, operations]) => operations.map((operation) => `${type}:${operation}`))
  .concat('Cluster:Delete')

/** An operation on one resource. */
export interface Permission {
  readonly operation: Operation
  readonly type: keyof typeof operationsByType
  /** Null if any one resource of the type will do (KIP-679). */
  readonly name: string | null
}

/** An ACL that allows one of these operations also allows the key. One that denies implies nothing. */
const impliedBy: Readonly<Partial<Record<Operation, readonly Operation[]>>> = {
  Describe: ['Read', 'Write', 'Delete', 'Alter'],
  DescribeConfigs: ['AlterConfigs'],
}

/** A user on the machine of a tenant. */
export interface Sender {
  readonly user: string
  readonly tenant: string
}

/** `settings` are those of the node. */
export function isAllowed(
  state: SecurityState,
  settings: Readonly<Record<string, string>>,
  sender: Sender,
  { operation, type, name }: Permission,
): boolean {
  if (settings['authorizer.class.name'] === undefined) return true
  if (isSuperUser(settings, sender.user)) return true
  if (name === null) {
    const names = [...state.acls.values()].flatMap(({ resourceName }) => [resourceName, `${resourceName}~`])
    return ['', ...new Set(names)].some((each) => isAllowed(state, settings, sender, { operation, type, name: each }))
  }
  if (aclsOn(state, type, name).length === 0) return settings['allow.everyone.if.no.acl.found'] === 'true'
  const own = aclsFor(state, sender, { operation, type, name })
  return own.length > 0 && own.every(({ permissionType }) => permissionType === aclPermissionType.Allow)
}

export function isSuperUser(settings: Readonly<Record<string, string>>, user: string): boolean {
  return settings['super.users']?.split(';').includes(`User:${user}`) ?? false
}

/** The ACLs that allow or deny the permission to the sender. */
export function aclsFor(
  state: SecurityState,
  { user, tenant }: Sender,
  { operation, type, name }: Permission & { readonly name: string },
): readonly AclBinding[] {
  return aclsOn(state, type, name).filter(
    (acl) =>
      (['*', TENANT_HOSTS.get(tenant)].includes(acl.host) || TENANTS_BY_SUBNET.get(acl.host)?.includes(tenant)) &&
      [`User:${user}`, 'User:*'].includes(acl.principal) &&
      isAbout(acl, operation),
  )
}

function aclsOn({ acls }: SecurityState, type: Permission['type'], name: string): readonly AclBinding[] {
  return [...acls.values()].filter((acl) => acl.resourceType === aclResourceType[type] && covers(acl, name))
}

/** Whether the ACL allows or denies the operation. */
export function isAbout(acl: AclBinding, operation: Operation): boolean {
  const implying = acl.permissionType === aclPermissionType.Allow ? (impliedBy[operation] ?? []) : []
  return (['All', operation, ...implying] as const).some((each) => aclOperation[each] === acl.operation)
}

/** Whether the ACL's pattern applies to a resource of this name. */
export function covers({ patternType, resourceName }: AclBinding, name: string): boolean {
  return patternType === aclPatternType.Prefixed ? name.startsWith(resourceName) : [name, '*'].includes(resourceName)
}
