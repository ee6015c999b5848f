/**
 * The state of a classic group. The members choose a protocol, their leader assigns, and the coordinator enforces the
 * timeouts.
 *
 * A step returns the next state of the group. It changes `members` and `expected` in place, because copying them would
 * make a rebalance quadratic, so the earlier state must not be used afterwards. The phases and their transitions:
 *
 *     empty ─▶ preparing ─▶ completing ─▶ stable
 *       ▲       │  ▲  ▲         │           │
 *       └───────┘  │  └─────────┘           │
 *                  └────────────────────────┘
 *
 * In `preparing`, JoinGroup requests wait for the other members. In `completing`, SyncGroup requests wait for the
 * leader's assignment. Only the last assignment, or the fact that the group is empty, is persisted. A rebalance in
 * progress exists only in memory.
 */

import { MemberTable } from './member-table.ts'

/** The first rebalance of a group is delayed while new members keep arriving. KIP-134. */
export interface InitialDelay {
  readonly delayMs: number
  /** How much longer it may be delayed after this delay. */
  readonly remainingMs: number
  readonly hasNewMember: boolean
}

export type Phase =
  | { readonly kind: 'empty' }
  | { readonly kind: 'preparing'; readonly initial: InitialDelay | undefined }
  /** `isAssigning`: the leader's assignment is being written, and a second one for the generation is ignored. */
  | { readonly kind: 'completing'; readonly isAssigning: boolean }
  | { readonly kind: 'stable' }

export interface ClassicGroup {
  readonly phase: Phase
  readonly generation: number
  /** `consumer`, `connect`, …; null before the first member. */
  readonly protocolType: string | null
  /** The protocol that was chosen for this generation. */
  readonly protocol: string | null
  readonly leaderId: string | null
  /**
   * The wall time at which the phase began. −1 if the record has none: it is old, or was written by a downgrade that
   * needs a rebalance.
   */
  readonly sinceMs: number
  readonly members: MemberTable
  /** Member ids that were handed out but have not been used to join yet. KIP-394. */
  readonly expected: Set<string>
}

/** A group that has never had a member. */
export function emptyGroup(nowMs: number): ClassicGroup {
  return {
    phase: { kind: 'empty' },
    generation: 0,
    protocolType: null,
    protocol: null,
    leaderId: null,
    sinceMs: nowMs,
    members: new MemberTable(),
    expected: new Set(),
  }
}

/** The longest rebalance timeout of any member, which bounds the duration of a rebalance. */
export function rebalanceTimeoutMs({ members }: ClassicGroup): number {
  let longestMs = 0
  for (const member of members.values()) longestMs = Math.max(longestMs, member.rebalanceTimeoutMs)
  return longestMs
}

/** Whether all members have joined and no member id is pending. */
export function hasEverybodyJoined({ members, expected }: ClassicGroup): boolean {
  return expected.size === 0 && members.joined === members.size
}
