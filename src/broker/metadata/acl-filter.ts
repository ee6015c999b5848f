/** Selects ACLs for DescribeAcls and DeleteAcls. Source: Kafka's `AclBindingFilter`; KIP-290. */

import { ANY, aclPatternType, aclResourceType, MATCH } from '../../protocol/acls.ts'
import { getOrInsert } from '../../world/maps.ts'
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
  for (const source of sourcesOf(acls, filter)) yield* aclsIn(acls, source)
}

/** The ACLs of one resource pattern, or all. */
type Source = PatternAcls | 'all'

function sourcesOf(acls: Acls, { resourceNameFilter: resourceName, patternTypeFilter }: AclFilter): readonly Source[] {
  if (resourceName === null) return ['all']
  return Object.values(aclResourceType).flatMap((resourceType) =>
    patternTypeFilter === MATCH
      ? acls.covering(resourceType, resourceName)
      : Object.values(aclPatternType).flatMap(
          (patternType) => acls.ofPattern({ resourceType, resourceName, patternType }) ?? [],
        ),
  )
}

function* aclsIn(acls: Acls, source: Source): Generator<AclRecord> {
  if (source === 'all') return yield* acls.values()
  for (const ofGrantee of source.values()) yield* ofGrantee
}

/**
 * Selects ACLs for many filters, while the ACLs do not change. Filters that leave the same fields open share an index of their
 * candidates, so an ACL is examined once for each of the 64 combinations at most, and not once for each filter.
 */
export class AclSelector {
  readonly #acls: Acls
  /** By source, then by the open fields, then by the values of the others. */
  readonly #indexes = new Map<Source, Map<string, ReadonlyMap<string, readonly AclRecord[]>>>()

  constructor(acls: Acls) {
    this.#acls = acls
  }

  /** Yields after each ACL that it indexes. */
  *select(filter: AclFilter): Generator<void, readonly AclRecord[]> {
    const wanted = wantedBy(filter)
    const open = wanted.map((value) => value === null).join()
    const selected: (readonly AclRecord[])[] = []
    for (const source of sourcesOf(this.#acls, filter)) {
      const indexes = this.#indexes.get(source) ?? new Map<string, ReadonlyMap<string, readonly AclRecord[]>>()
      const index = indexes.get(open) ?? (yield* indexOf(aclsIn(this.#acls, source), wanted))
      this.#indexes.set(source, indexes.set(open, index))
      selected.push(index.get(JSON.stringify(wanted)) ?? [])
    }
    return selected.flat()
  }
}

function* indexOf(acls: Iterable<AclRecord>, wanted: Wanted): Generator<void, ReadonlyMap<string, AclRecord[]>> {
  const index = new Map<string, AclRecord[]>()
  for (const acl of acls) {
    const key = JSON.stringify(fieldsOf(acl).map((value, at) => (wanted[at] === null ? null : value)))
    getOrInsert(index, key, () => []).push(acl)
    yield
  }
  return index
}

/** Whether the filter selects one of its candidates. */
export function isSelected(filter: AclFilter, acl: AclRecord): boolean {
  const fields = fieldsOf(acl)
  return wantedBy(filter).every((value, at) => value === null || value === fields[at])
}

/** The values that a filter requires of `fieldsOf`. Null leaves a field open. */
type Wanted = readonly (string | number | null)[]

function wantedBy(filter: AclFilter): Wanted {
  const { resourceTypeFilter, patternTypeFilter, operation, permissionType, principalFilter, hostFilter } = filter
  const codes = [resourceTypeFilter, patternTypeFilter === MATCH ? ANY : patternTypeFilter, operation, permissionType]
  return [...codes.map((code) => (code === ANY ? null : code)), principalFilter, hostFilter]
}

function fieldsOf(acl: AclRecord): readonly (string | number)[] {
  return [acl.resourceType, acl.patternType, acl.operation, acl.permissionType, acl.principal, acl.host]
}
