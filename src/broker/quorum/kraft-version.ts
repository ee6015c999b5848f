/**
 * Checks `kraft.version`, the only feature that is finalized by control records. Level 0 takes the voters from the
 * settings, and level 1 from records in the log (KIP-853). Only level 0 is supported, because a node that ignored those
 * records would count different voters than its peers.
 */

import type { QuorumControlRecord } from '../../protocol/quorum-control-records.ts'

/** Says why a log with this record is not supported. Returns undefined if it is. */
export function kraftVersionProblem(record: QuorumControlRecord | undefined): string | undefined {
  if (record?.type !== 'KRAFT_VERSION' || record.kRaftVersion === 0) return undefined
  return dynamicVoters(record.kRaftVersion)
}

/** The error message for a directory whose cluster has dynamic voters. */
export function dynamicVotersAdvice(problem: string = dynamicVoters(1)): string {
  return `${problem}; keep running it with Apache Kafka, or use another directory`
}

function dynamicVoters(level: number): string {
  return `the cluster has dynamic voters (kraft.version ${level}), and only clusters with static voters (kraft.version 0) are supported`
}
