/** Sorts and numbers the generated operations of a plan. */

import type { PlannedOperation } from '../workload.ts'

/** An operation without its number. */
export type Draft = Omit<PlannedOperation, 'id'>

/** Numbers the drafts from 0 in order of time. Drafts with equal times keep their order. */
export function numbered(drafts: readonly Draft[]): readonly PlannedOperation[] {
  return drafts.toSorted((left, right) => left.atMs - right.atMs).map((draft, id) => ({ id, ...draft }))
}
