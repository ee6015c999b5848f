/** Sorts and numbers the generated operations of a plan. */

import type { PlannedOperation } from '../workload.ts'

/** An operation without its number. */
export type Draft = Omit<PlannedOperation, 'id'>

/** Numbers the drafts from 0 in order of time. Drafts with equal times keep their order. */
export function numbered(drafts: readonly Draft[]): readonly PlannedOperation[] {
  const ordered = drafts.map((draft, drawn) => ({ draft, drawn }))
  ordered.sort((left, right) => left.draft.atMs - right.draft.atMs || left.drawn - right.drawn)
  return ordered.map(({ draft }, id) => ({ id, ...draft }))
}
