/**
 * What a power loss removes from a single replica, and which anomalies that excuses.
 *
 * With one replica, a power loss may remove the unflushed suffix of a partition, even if it was acknowledged. The
 * history does not show which suffix; the simulator's model passes it in. A *copy* (one value at one offset) may
 * have been *taken* by a loss if and only if
 *
 *   1. its offset is in the lost suffix `[fromOffset, endOffset)`,
 *   2. its send was invoked no later than the loss, and
 *   3. nothing proves that it existed after the loss, unless its send was still in flight and may have written it again
 *      at the same offset.
 *
 * It may be *gone* if and only if nothing at all proves that it existed after the loss.
 *
 * Nothing else is excused: neither records below the suffix, which were flushed or survived, nor records sent after the
 * loss. A send that was in flight during the loss gets the benefit of the doubt, because its acknowledgement may have
 * left before the loss and arrived after it. `answeredUntilUs` removes that doubt for acknowledgements that arrived
 * later. Equal times count as either order, because a run may do several things in one microsecond.
 *
 * Producer state needs no separate exception, because a broker restores it from the log. The retry of a lost batch is
 * written again and leaves one copy. The retry of a batch that survived is still recognised.
 */

import type { Copy, KeyEvidence } from './evidence.ts'
import type { PowerLoss } from './releases.ts'

/** Whether a loss at or before `timeUs` may have removed this copy, even if a retry wrote it again at the same offset. */
export function takenBefore(losses: readonly PowerLoss[], copy: Copy, timeUs: number): boolean {
  return losses.some(
    (loss) =>
      loss.atTimeUs <= timeUs &&
      covers(loss, copy.offset) &&
      (copy.presentFromUs <= loss.atTimeUs || mayBeRewrittenAfter(loss, copy)),
  )
}

/** Whether a loss at or before `timeUs` may have removed this copy permanently. */
export function goneBefore(losses: readonly PowerLoss[], copy: Copy, timeUs: number): boolean {
  return losses.some((loss) => loss.atTimeUs <= timeUs && mayHaveRemoved(loss, copy))
}

/** Whether the copy may be gone at the end of the history, given the other values at its offset. */
export function mayBeGone(evidence: KeyEvidence, copy: Copy): boolean {
  const { losses, copiesAt } = evidence
  if (!losses.some((loss) => mayHaveRemoved(loss, copy))) return false
  const rivals = copiesAt.get(copy.offset) ?? []
  if (rivals.length <= 1 || !canTakeTurns(evidence, copy.offset)) return true
  return canTakeTurns(evidence, copy.offset, copy)
}

/**
 * Whether the copies at one offset can have existed one after another, with a loss that covers the offset between any
 * two. With `notLast`, that copy must also come before the last such loss.
 *
 * The losses divide time into turns 0…n. Each copy needs its own turn within a range. Sorting the copies by the end of
 * their range and giving each the first free turn finds an arrangement if one exists.
 */
export function canTakeTurns(evidence: KeyEvidence, offset: number, notLast?: Copy): boolean {
  const copies = evidence.copiesAt.get(offset) ?? []
  const losses = evidence.losses.filter((loss) => covers(loss, offset))
  const ranges = copies.flatMap((copy) => turnsOf(losses, copy, copy === notLast ? losses.length - 1 : losses.length))
  ranges.sort((left, right) => left.last - right.last || left.first - right.first)
  const taken = new Set<number>()
  for (const { first, last } of ranges) {
    let turn = first
    while (taken.has(turn)) turn += 1
    if (turn > last) return false
    taken.add(turn)
  }
  return true
}

interface TurnRange {
  readonly first: number
  readonly last: number
}

function turnsOf(losses: readonly PowerLoss[], copy: Copy, lastTurn: number): readonly TurnRange[] {
  const turnAfter = (timeUs: number) => losses.filter((loss) => loss.atTimeUs < timeUs).length
  const present = turnAfter(copy.presentFromUs)
  const seen = Math.min(losses.filter((loss) => loss.atTimeUs <= copy.seenByUs).length, lastTurn)
  if (present <= seen) return [{ first: present, last: seen }]
  // A copy that was seen before and after a loss was written again by a retry, so it needs two turns.
  const sent = copy.attempt === undefined ? 0 : turnAfter(copy.attempt.invocation.timeUs)
  return [
    { first: sent, last: seen },
    { first: present, last: lastTurn },
  ]
}

function mayHaveRemoved(loss: PowerLoss, copy: Copy): boolean {
  return covers(loss, copy.offset) && copy.presentFromUs <= loss.atTimeUs
}

/** Whether its send began before the loss and was not yet acknowledged, so that a retry may have followed. */
function mayBeRewrittenAfter(loss: PowerLoss, { attempt }: Copy): boolean {
  if (attempt === undefined || attempt.invocation.timeUs > loss.atTimeUs) return false
  return attempt.outcome !== 'ok' || (attempt.completion?.timeUs ?? loss.atTimeUs) >= loss.atTimeUs
}

function covers(loss: PowerLoss, offset: number): boolean {
  return loss.fromOffset <= offset && offset < loss.endOffset
}
