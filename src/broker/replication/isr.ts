/**
 * The leader's view of a partition's ISR: the committed set and a pending change.
 *
 * The state goes from committed to growing or shrinking when the leader proposes a change, and back with the response.
 * Only one change is pending at a time. Meanwhile either set may be the real one, so each use takes the safe one. The
 * high watermark waits for the larger set (`maximal`), and the minimum size is checked against the committed set.
 * KIP-497.
 */

import { assert } from '../../world/assert.ts'

export interface Isr {
  readonly state: 'committed' | 'growing' | 'shrinking'
  readonly committed: readonly number[]
  /** The proposed ISR. Equals the committed one if no change is pending. */
  readonly asked: readonly number[]
}

export function committedIsr(replicas: readonly number[]): Isr {
  return { state: 'committed', committed: replicas, asked: replicas }
}

/** Proposes to add one follower. */
export function growing({ state, committed }: Isr, joining: number): Isr {
  assert(state === 'committed', 'only one ISR change is pending at a time')
  assert(!committed.includes(joining), 'a joining replica is not in the ISR yet')
  return { state: 'growing', committed, asked: [...committed, joining] }
}

/** Proposes to remove followers. */
export function shrinking({ state, committed }: Isr, leaving: readonly number[]): Isr {
  assert(state === 'committed', 'only one ISR change is pending at a time')
  const asked = committed.filter((replica) => !leaving.includes(replica))
  assert(asked.length < committed.length && asked.length > 0, 'an ISR shrink removes a replica and keeps the leader')
  return { state: 'shrinking', committed, asked }
}

/** Every replica that may be in the ISR now. All of them must have a record before it is committed. */
export function maximal({ state, committed, asked }: Isr): readonly number[] {
  return state === 'growing' ? asked : committed
}
