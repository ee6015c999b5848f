/**
 * The ACLs of a cluster (KIP-801), by id and with indexes for the authorizer.
 *
 * A lookup never scans the ACLs. It takes one probe for the literal name, one for the
 * wildcard, and one for each distinct length of the prefixes of that resource type.
 */

import { type AclBinding, aclPatternType, WILDCARD } from '../../protocol/acls.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { getOrInsert } from '../../world/maps.ts'
import type { UndoLog } from '../timeline/undo-log.ts'
import type { Digest } from './digest.ts'
import { Subnets } from './subnets.ts'

export type AclRecord = Extract<MetadataRecord, { readonly type: 'AccessControlEntryRecord' }>

/** The ACLs of one resource pattern, by `granteeKey`. It is never empty. */
export type PatternAcls = ReadonlyMap<string, readonly AclRecord[]>

/** The table as its readers see it. */
export type Acls = Omit<AclTable, 'set' | 'delete'>

/** The patterns of one resource type, by name. */
interface Patterns {
  readonly literal: Map<string, Map<string, AclRecord[]>>
  readonly prefixed: Map<string, Map<string, AclRecord[]>>
  /** The number of prefixes of each length. */
  readonly prefixLengths: Map<number, number>
}

/** Identifies a principal at a host. Either may be a wildcard. */
export function granteeKey({ principal, host }: Pick<AclBinding, 'principal' | 'host'>): string {
  return `${host.length}:${host}${principal}`
}

export class AclTable {
  readonly subnets = new Subnets()
  readonly #byId = new Map<Uuid, AclRecord>()
  readonly #byResourceType = new Map<number, Patterns>()
  readonly #byGrant = new Map<string, Set<AclRecord>>()
  readonly #digest: Digest
  readonly #undo: UndoLog | undefined

  /** Changes are recorded in `undo`, if it is given. */
  constructor(digest: Digest, undo: UndoLog | undefined) {
    this.#digest = digest
    this.#undo = undo
  }

  get size(): number {
    return this.#byId.size
  }

  /** In the order in which they were added. */
  values(): IterableIterator<AclRecord> {
    return this.#byId.values()
  }

  /** Whether there is an ACL with exactly these fields. */
  has(acl: AclBinding): boolean {
    const alike = this.ofPattern(acl)?.get(granteeKey(acl)) ?? []
    return alike.some((each) => each.operation === acl.operation && each.permissionType === acl.permissionType)
  }

  ofPattern(pattern: Pick<AclBinding, 'resourceType' | 'resourceName' | 'patternType'>): PatternAcls | undefined {
    const patterns = this.#byResourceType.get(pattern.resourceType)
    return patterns && namesOf(patterns, pattern.patternType).get(pattern.resourceName)
  }

  /** The patterns that apply to a resource: its name, the wildcard, and the prefixes of its name. */
  covering(resourceType: number, name: string): readonly PatternAcls[] {
    const patterns = this.#byResourceType.get(resourceType)
    if (patterns === undefined) return []
    const { literal, prefixed, prefixLengths } = patterns
    const found = [literal.get(name), name === WILDCARD ? undefined : literal.get(WILDCARD)]
    for (const length of prefixLengths.keys())
      if (length <= name.length) found.push(prefixed.get(name.slice(0, length)))
    return found.filter((acls) => acls !== undefined)
  }

  /** The ACLs that allow or deny exactly this operation to a grantee, on any resource of the type. */
  ofGrantee(grantee: string, resourceType: number, operation: number): Iterable<AclRecord> {
    return this.#byGrant.get(grantKey(grantee, resourceType, operation)) ?? []
  }

  /** Adds an ACL, or replaces the one with its id. */
  set(acl: AclRecord): void {
    this.delete(acl.id)
    this.#undo?.note(() => this.delete(acl.id))
    this.#digest.addRecord(acl)
    this.#byId.set(acl.id, acl)
    this.#index(acl)
    this.subnets.count(acl.host, 1)
  }

  /** Returns false if the id does not exist. */
  delete(id: Uuid): boolean {
    const acl = this.#byId.get(id)
    if (acl === undefined) return false
    this.#undo?.note(() => this.set(acl))
    this.#digest.removeRecord(acl)
    this.#unindex(acl)
    this.subnets.count(acl.host, -1)
    return this.#byId.delete(id)
  }

  #index(acl: AclRecord): void {
    const { resourceType, resourceName, patternType, operation } = acl
    const grantee = granteeKey(acl)
    const patterns = getOrInsert(this.#byResourceType, resourceType, noPatterns)
    const names = namesOf(patterns, patternType)
    if (names === patterns.prefixed && !names.has(resourceName)) countPrefix(patterns, resourceName, 1)
    const ofPattern = getOrInsert(names, resourceName, () => new Map<string, AclRecord[]>())
    // Nearly every list has one ACL, and `push` would reserve room for many.
    ofPattern.set(grantee, ofPattern.get(grantee)?.concat(acl) ?? [acl])
    getOrInsert(this.#byGrant, grantKey(grantee, resourceType, operation), () => new Set()).add(acl)
  }

  #unindex(acl: AclRecord): void {
    const { resourceType, resourceName, patternType, operation } = acl
    const grantee = granteeKey(acl)
    const grant = grantKey(grantee, resourceType, operation)
    const granted = this.#byGrant.get(grant)!
    granted.delete(acl)
    if (granted.size === 0) this.#byGrant.delete(grant)
    const patterns = this.#byResourceType.get(resourceType)!
    const names = namesOf(patterns, patternType)
    const ofPattern = names.get(resourceName)!
    const others = ofPattern.get(grantee)!.filter((each) => each !== acl)
    if (others.length > 0) ofPattern.set(grantee, others)
    else ofPattern.delete(grantee)
    if (ofPattern.size > 0) return
    names.delete(resourceName)
    if (names === patterns.prefixed) countPrefix(patterns, resourceName, -1)
  }
}

function noPatterns(): Patterns {
  return { literal: new Map(), prefixed: new Map(), prefixLengths: new Map() }
}

function namesOf(patterns: Patterns, patternType: number): Patterns['literal'] {
  return patternType === aclPatternType.Prefixed ? patterns.prefixed : patterns.literal
}

function countPrefix({ prefixLengths }: Patterns, { length }: string, change: number): void {
  const count = (prefixLengths.get(length) ?? 0) + change
  if (count === 0) prefixLengths.delete(length)
  else prefixLengths.set(length, count)
}

function grantKey(grantee: string, resourceType: number, operation: number): string {
  return `${resourceType}/${operation}/${grantee}`
}
