/** The rules of the registry. `registryRules` holds the correct ones; a mutant replaces one. */

import type { StoredSchema } from './stored-schema.ts'

export interface RegistryRules {
  /**
   * Whether a new writer makes the broker reject all earlier writers. Otherwise a delayed write of one of them reuses an id or
   * overwrites a version.
   */
  readonly fencesEarlierWriters: boolean
  /** Whether the writer reads the topic up to its own last write before it decides. Otherwise it assigns an id twice. */
  readonly readsBeforeDeciding: boolean
  /** Whether a permanent deletion records the highest id. Otherwise compaction removes every trace of that id. */
  readonly recordsHighestId: boolean
  /** The number of a subject's new version. `all` has its versions in ascending order, including the soft-deleted ones. */
  nextVersion(all: readonly StoredSchema[]): number
  /** The versions, out of all in ascending order, that a new schema is compared with. */
  comparedVersions<Version>(earlier: readonly Version[], isTransitive: boolean): readonly Version[]
}

/** The correct rules. */
export const registryRules: RegistryRules = {
  fencesEarlierWriters: true,
  readsBeforeDeciding: true,
  recordsHighestId: true,
  nextVersion: (all) => (all.at(-1)?.version ?? 0) + 1,
  comparedVersions: (earlier, isTransitive) => (isTransitive ? earlier.toReversed() : earlier.slice(-1)),
}
