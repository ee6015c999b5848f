/**
 * What may remove records from the topics of a plan. It follows from their settings and from the operations, whatever the workload
 * is. Actors choose their keys by it, and recover from deleted positions. `checker/removals.ts` decides which records may be gone.
 */

import type { Cleanup, PlannedOperation, PlannedTopic } from '../workload.ts'

/** The kinds of operations that call DeleteRecords. */
export const deletionKinds: readonly string[] = ['delete', 'delete-all', 'delete-records']

const limits = ['retention.ms', 'retention.bytes', 'log.retention.ms', 'log.retention.bytes']
const policies = ['cleanup.policy', 'log.cleanup.policy']

/** No run lasts as long as the default retention, so only the limits that a plan states count. */
export function cleanupOf(plan: {
  readonly topics: readonly PlannedTopic[]
  readonly operations: readonly PlannedOperation[]
}): Cleanup {
  const valuesOf = (names: readonly string[]) =>
    [...plan.topics, ...plan.operations].flatMap(({ settings }) => names.flatMap((name) => settings?.[name] ?? []))
  return {
    deletes:
      valuesOf(limits).some((limit) => limit !== '-1') ||
      plan.operations.some(({ kind }) => deletionKinds.includes(kind)),
    compacts: valuesOf(policies).some((policy) => policy.includes('compact')),
  }
}
