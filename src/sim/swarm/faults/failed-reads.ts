/**
 * Reads of logs that fail once. They meet fetches, the cleaner and a coordinator that loads, none of which may give the log up.
 * Other faults draw a failed read too rarely to meet the last two.
 */

import type { PlannedTopic } from '../../../workloads/workload.ts'
import { oneOf, type PlanDraw } from '../../draws/plan-draw.ts'
import type { Fault } from '../../plan/plan.ts'

/** Id of the first one; no other fault has these. */
const FIRST_FAILED_READ = 440
const FAILED_READS_MAX = 6

/** In one plan of three. */
export function failedReads(draw: PlanDraw, topics: readonly PlannedTopic[]): readonly Fault[] {
  if (topics.length === 0 || draw('failed-reads', 0, 3) !== 0) return []
  return Array.from({ length: 1 + draw('failed-reads.count', 0, FAILED_READS_MAX) }, (_, index) => {
    const path = oneOf(draw, 'failed-reads.topic', topics, index).name
    const nth = 1 + draw('failed-reads.nth', index, 4 << draw('failed-reads.scale', index, 7))
    const trigger = { on: 'disk', operation: 'read', nth, path } as const
    return { id: FIRST_FAILED_READ + index, trigger, strike: { kind: 'disk-error' } }
  })
}
