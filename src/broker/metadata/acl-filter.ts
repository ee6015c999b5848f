/** Selects ACLs for DescribeAcls and DeleteAcls. Source: Kafka's `AclBindingFilter`; KIP-290. */

import { ANY, aclPatternType, aclResourceType, MATCH } from '../../protocol/acls.ts'
import type { AclRecord, Acls, PatternAcls } from './acl-table.ts'

/** A filter as requests have it. Null and `ANY` select everything. A wildcard selects only ACLs that have the wildcard. */
export interface AclFilter {
  readonly resourceTypeFilter: number
  readonly resourceNameFilter: string | null
  readonly patternTypeFilter: number
  readonly principalFilter: string | null
  readonly hostFilter: string | null
  readonly operation: number
  readonly permissionType: number
}

/** The ACLs whose resource name fits the filter. `isSelected` decides about their other fields. */
export function* candidatesOf(acls: Acls, filter: AclFilter): Generator<AclRecord> {
  const { resourceNameFilter: resourceName, patternTypeFilter } = filter
  if (resourceName === null) return yield* acls.values()
  for (const resourceType of Object.values(aclResourceType)) {
    const patterns: readonly (PatternAcls | undefined)[] =
      patternTypeFilter === MATCH
        ? acls.covering(resourceType, resourceName)
        : Object.values(aclPatternType).map((patternType) =>
            acls.ofPattern({ resourceType, resourceName, patternType }),
          )
    for (const pattern of patterns) for (const ofGrantee of pattern?.values() ?? []) yield* ofGrantee
  }
}

/** Whether the filter selects one of its candidates. */
export function isSelected(filter: AclFilter, acl: AclRecord): boolean {
  return (
    fits(filter.resourceTypeFilter, acl.resourceType) &&
    (filter.patternTypeFilter === MATCH || fits(filter.patternTypeFilter, acl.patternType)) &&
    (filter.principalFilter ?? acl.principal) === acl.principal &&
    (filter.hostFilter ?? acl.host) === acl.host &&
    fits(filter.operation, acl.operation) &&
    fits(filter.permissionType, acl.permissionType)
  )
}

function fits(wanted: number, code: number): boolean {
  return wanted === ANY || wanted === code
}
