/**
 * Groups that migrate to the other protocol while they work, and back. The members are restarted one after another, as
 * in a rolling configuration change (KIP-848, "Upgrade / Downgrade").
 */

import type { MemberProfile } from '../history/operation.ts'
import type { Choose } from '../workload.ts'

/** The possible durations of a migration, in milliseconds. */
const rollsMs = [50, 1000, 5000] as const

/**
 * The start times of the migrations of the group with this ordinal, in ascending order. Three groups in four have none;
 * the others migrate once, or there and back.
 */
export function chooseMoves(choose: Choose, ordinal: number, spanMs: number): readonly number[] {
  if (choose('moves', ordinal, 4) !== 0) return []
  const count = 1 + choose('moves-count', ordinal, 3)
  return Array.from({ length: count }, (_, move) => choose('move-when', ordinal * 10 + move, spanMs)).sort(
    (one, other) => one - other,
  )
}

/** The times at which one member is restarted, one for each migration, in ascending order. */
export function movesOfMember(
  choose: Choose,
  ordinal: number,
  member: number,
  moves: readonly number[],
): readonly number[] {
  const rollMs = rollsMs[choose('move-roll', ordinal, rollsMs.length)]!
  return moves
    .map((atMs, move) => atMs + choose('move-turn', ordinal * 100 + member * 10 + move, rollMs))
    .sort((one, other) => one - other)
}

/** The same member with the other protocol and the most similar assignor. */
export function inOtherProtocol({ protocol, assignor, ...profile }: MemberProfile): MemberProfile {
  const isSticky = assignor !== 'range'
  if (protocol === 'consumer') return { ...profile, assignor: isSticky ? 'cooperative-sticky' : 'range' }
  return { ...profile, protocol: 'consumer', assignor: isSticky ? 'uniform' : 'range' }
}
