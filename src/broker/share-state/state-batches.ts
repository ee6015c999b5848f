/** Combines the ranges of offsets whose delivery a share partition has stored. Source: Kafka's `PersisterStateBatchCombiner`. */

import { assert } from '../../world/assert.ts'
import type { Delivery, ShareStateRules } from './rules.ts'

/** The records in `[firstOffset, lastOffset]`. */
export interface StateBatch extends Delivery {
  readonly firstOffset: number
  readonly lastOffset: number
}

type Rules = Pick<ShareStateRules, 'supersedes'>

/**
 * Returns sorted, disjoint batches at or above `startOffset`, with equal neighbours joined. `stored` must be such a result, and
 * `written` may be in any order and overlap.
 */
export function combined(
  stored: readonly StateBatch[],
  written: readonly StateBatch[],
  startOffset: number,
  rules: Rules,
): readonly StateBatch[] {
  assert(areAscending(stored), 'stored batches are sorted and disjoint')
  const valid = written.filter(({ firstOffset, lastOffset }) => firstOffset <= lastOffset)
  if (areAscending(valid)) return merged(stored, valid, startOffset, rules)
  const half = valid.length >> 1
  const first = combined([], valid.slice(0, half), startOffset, rules)
  const second = combined([], valid.slice(half), startOffset, rules)
  return merged(stored, merged(first, second, startOffset, rules), startOffset, rules)
}

/** Whether the batches are sorted and disjoint, and none is empty. */
export function areAscending(batches: readonly StateBatch[]): boolean {
  return batches.every(
    ({ firstOffset, lastOffset }, at) =>
      firstOffset <= lastOffset && (at === 0 || batches[at - 1]!.lastOffset < firstOffset),
  )
}

/** Compares two results of `combined`. */
export function areSame(one: readonly StateBatch[], other: readonly StateBatch[]): boolean {
  const fields = ['firstOffset', 'lastOffset', 'deliveryState', 'deliveryCount'] as const
  return (
    one.length === other.length && one.every((batch, at) => fields.every((name) => batch[name] === other[at]![name]))
  )
}

/** Both lists are sorted and disjoint. */
function merged(
  older: readonly StateBatch[],
  newer: readonly StateBatch[],
  startOffset: number,
  rules: Rules,
): StateBatch[] {
  const result: StateBatch[] = []
  let olderAt = 0
  let newerAt = 0
  let offset = startOffset
  for (;;) {
    olderAt = indexReaching(older, olderAt, offset)
    newerAt = indexReaching(newer, newerAt, offset)
    const one = older[olderAt]
    const other = newer[newerAt]
    if (one === undefined && other === undefined) return result
    const end = Math.min(nextEdge(one, offset), nextEdge(other, offset))
    assert(end > offset, 'each step of a merge advances')
    const winner = winnerAt(offset, one, other, rules)
    if (winner !== undefined) append(result, offset, end - 1, winner)
    offset = end
  }
}

/** The index of the first batch that does not end below the offset. */
function indexReaching(batches: readonly StateBatch[], from: number, offset: number): number {
  let at = from
  while (at < batches.length && batches[at]!.lastOffset < offset) at++
  return at
}

function nextEdge(batch: StateBatch | undefined, offset: number): number {
  if (batch === undefined) return Number.POSITIVE_INFINITY
  return batch.firstOffset > offset ? batch.firstOffset : batch.lastOffset + 1
}

function winnerAt(
  offset: number,
  older: StateBatch | undefined,
  newer: StateBatch | undefined,
  rules: Rules,
): Delivery | undefined {
  const stored = older !== undefined && older.firstOffset <= offset ? older : undefined
  if (newer === undefined || newer.firstOffset > offset) return stored
  return stored === undefined || rules.supersedes(newer, stored) ? newer : stored
}

function append(
  batches: StateBatch[],
  from: number,
  lastOffset: number,
  { deliveryState, deliveryCount }: Delivery,
): void {
  const last = batches.at(-1)
  assert(last === undefined || last.lastOffset < from, 'merged batches ascend')
  const continues =
    last?.lastOffset === from - 1 && last.deliveryState === deliveryState && last.deliveryCount === deliveryCount
  const firstOffset = continues ? batches.pop()!.firstOffset : from
  batches.push({ firstOffset, lastOffset, deliveryState, deliveryCount })
}
