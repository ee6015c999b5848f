/**
 * `kraft.version`, the only feature that is finalized by control records. Level 0 takes the voters from the settings, and
 * level 1 from records in the log (KIP-853). A later level is refused, because it may change who counts as a voter.
 */

import type { QuorumControlRecord } from '../../protocol/quorum-control-records.ts'

export const KRAFT_VERSION = 'kraft.version'
/** The supported levels, as a voter set lists them. */
export const KRAFT_VERSIONS = { minSupportedVersion: 0, maxSupportedVersion: 1 } as const

/** Says why a log with this record is not supported. Returns undefined if it is. */
export function kraftVersionProblem(record: QuorumControlRecord | undefined): string | undefined {
  if (record?.type !== 'KRAFT_VERSION' || record.kRaftVersion === 0 || record.kRaftVersion === 1) return undefined
  return `${KRAFT_VERSION} is set to level ${record.kRaftVersion}, and levels 0 to 1 are supported`
}

/** The error message for a directory of a later kind of quorum. */
export function laterQuorumAdvice(problem: string): string {
  return `${problem}; keep running the Kafka version that wrote it, or use another directory`
}
