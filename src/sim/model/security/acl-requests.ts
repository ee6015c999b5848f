/**
 * Which ACLs a filter selects, and which ACLs are invalid or can never apply. It shares nothing with the broker's indexes.
 * Source: KIP-140; KIP-290; KIP-1276.
 */

import {
  type AclBinding,
  ANY,
  aclName,
  aclOperation,
  aclPatternType,
  aclPermissionType,
  aclResourceType,
  CLUSTER_NAME,
  MATCH,
} from '../../../protocol/acls.ts'
import type { RequestFact } from '../../facts/facts.ts'
import { codesIf } from '../error-codes.ts'
import { allPermissions, covers, isAbout, type Permission } from './permissions.ts'

type AclFilter = RequestFact<'DescribeAcls'>['body']

/** The level of metadata.version from which ACLs can have subnets. */
const SUBNETS_SINCE = 32
const IPV4 = /^((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(?!$)|$)){4}$/
/** As Java writes it: all eight groups, in lower case and without leading zeros. */
const IPV6 = /^((0|[1-9a-f][\da-f]{0,3})(:(?!$)|$)){8}$/

/** For example `Allow Read on Literal Topic "orders" for "User:alice" at "*"`. It is equal exactly for equal ACLs. */
export function aclText(acl: AclBinding): string {
  const nameOf = (table: Readonly<Record<string, number>>, code: number) => aclName(table, code) ?? code
  const action = `${nameOf(aclPermissionType, acl.permissionType)} ${nameOf(aclOperation, acl.operation)}`
  const type = `${nameOf(aclPatternType, acl.patternType)} ${nameOf(aclResourceType, acl.resourceType)}`
  return `${action} on ${type} "${acl.resourceName}" for "${acl.principal}" at "${acl.host}"`
}

export function selects(filter: AclFilter, acl: AclBinding): boolean {
  const { resourceNameFilter: name, patternTypeFilter: pattern } = filter
  const hasCode = (wanted: number, code: number) => wanted === ANY || wanted === code
  const hasPattern =
    pattern === MATCH
      ? name === null || covers(acl, name)
      : hasCode(pattern, acl.patternType) && (name ?? acl.resourceName) === acl.resourceName
  return (
    hasPattern &&
    hasCode(filter.resourceTypeFilter, acl.resourceType) &&
    hasCode(filter.operation, acl.operation) &&
    hasCode(filter.permissionType, acl.permissionType) &&
    (filter.principalFilter ?? acl.principal) === acl.principal &&
    (filter.hostFilter ?? acl.host) === acl.host
  )
}

export function isValidFilter(filter: AclFilter): boolean {
  const isKnown = (table: Readonly<Record<string, number>>, code: number) => code === ANY || aclName(table, code)
  return Boolean(
    isKnown(aclResourceType, filter.resourceTypeFilter) &&
      isKnown({ ...aclPatternType, MATCH }, filter.patternTypeFilter) &&
      isKnown(aclOperation, filter.operation) &&
      isKnown(aclPermissionType, filter.permissionType),
  )
}

/** Why a controller at this level of metadata.version must refuse to create the ACL. */
export function creationErrors(acl: AclBinding, metadataVersion: number): readonly number[] {
  const { resourceType, resourceName, host, permissionType } = acl
  const isKnown =
    aclName(aclResourceType, resourceType) &&
    aclName(aclPatternType, acl.patternType) &&
    aclName(aclOperation, acl.operation) &&
    aclName(aclPermissionType, permissionType)
  const isNamed = resourceType === aclResourceType.Cluster ? resourceName === CLUSTER_NAME : resourceName !== ''
  const isSubnet = host.includes('/')
  // Kafka stores an Allow for a host that no client can have.
  const needsHost = host === '' || isSubnet || permissionType === aclPermissionType.Deny
  return codesIf({
    INVALID_REQUEST:
      !isKnown || !isNamed || !acl.principal.includes(':') || (needsHost && hostFlaw(host) !== undefined),
    UNSUPPORTED_VERSION: isSubnet && metadataVersion < SUBNETS_SINCE,
  })
}

/** If a valid ACL can never apply to a request, returns words that an explanation of that must contain. */
export function flawOf(acl: AclBinding): string | undefined {
  const { resourceName, patternType } = acl
  const type = aclName(aclResourceType, acl.resourceType)
  const needed = allPermissions.flatMap((each) => (each.split(`${type}:`)[1] ?? []) as Permission['operation'])
  const isWildcard = resourceName === '*' && patternType === aclPatternType.Literal
  const flaws = {
    'begins with User:': !acl.principal.startsWith('User:'),
    'delegation tokens': needed.length === 0,
    'no request needs': !needed.some((operation) => isAbout(acl, operation)),
    'no topic can have': type === 'Topic' && !isWildcard && !/^[\w.-]{1,249}$/.test(resourceName),
  }
  return hostFlaw(acl.host) ?? Object.entries(flaws).find(([, applies]) => applies)?.[0]
}

/** It takes any text with a colon for some spelling of an IPv6 address. */
function hostFlaw(host: string): string | undefined {
  const [address = '', bits] = host.split('/')
  if (bits !== undefined) {
    const bitsMax = address.includes(':') ? 128 : IPV4.test(address) ? 32 : -1
    return /^\d+$/.test(bits) && Number(bits) <= bitsMax ? undefined : 'prefix length'
  }
  if (host === '*' || ((IPV4.test(host) || IPV6.test(host)) && /[^0.:]/.test(host))) return undefined
  return host.includes(':') ? 'compared as text' : 'IP address'
}
