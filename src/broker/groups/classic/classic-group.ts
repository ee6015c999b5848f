/**
 * A classic group as its coordinator knows it: members choose a protocol, one of them assigns, the coordinator keeps time.
 *
 * A step returns the next state of the group. It changes `members` and `expected` in place, because copying them would make a
 * rebalance quadratic, so the earlier state must not be used afterwards. The phases and their transitions:
 *
 *     empty ─▶ preparing ─▶ completing ─▶ stable
 *       ▲       │  ▲  ▲         │           │
 *       └───────┘  │  └─────────┘           │
 *                  └────────────────────────┘
 *
 * In `preparing` JoinGroups wait for the others, in `completing` SyncGroups wait for the leader's assignment. What is on
 * record is the last assignment, or that nobody is left; who is joining lives in memory alone.
 */

import { MemberTable } from './member-table.ts'

/** The first members of a group come one by one: the rebalance is held back while they do. KIP-134. */
export interface InitialDelay {
  readonly delayMs: number
  /** How much longer it may be held back after this delay. */
  readonly remainingMs: number
  readonly hasNewMember: boolean
}

export type Phase =
  | { readonly kind: 'empty' }
  | { readonly kind: 'preparing'; readonly initial: InitialDelay | undefined }
  /** `isAssigning`: the leader's assignment is being written; a second one in the same generation is not taken. */
  | { readonly kind: 'completing'; readonly isAssigning: boolean }
  | { readonly kind: 'stable' }

export interface ClassicGroup {
  readonly phase: Phase
  readonly generation: number
  /** `consumer`, `connect`, …; null before the first member. */
  readonly protocolType: string | null
  /** What all members speak in this generation. */
  readonly protocol: string | null
  readonly leaderId: string | null
  /** Since when the group is in its phase: wall time in ms; −1 where an old record does not say. */
  readonly sinceMs: number
  /** By id, in the order in which they came. */
  readonly members: MemberTable
  /** Ids that were given out, and have not been joined with yet. KIP-394. */
  readonly expected: Set<string>
}

/** A group that nobody has joined. */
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

/** How long the slowest member may take to join: the time that a rebalance takes at most. */
export function rebalanceTimeoutMs({ members }: ClassicGroup): number {
  let longestMs = 0
  for (const member of members.values()) longestMs = Math.max(longestMs, member.rebalanceTimeoutMs)
  return longestMs
}

/** Whether nobody else is expected in the next generation. */
export function hasEverybodyJoined({ members, expected }: ClassicGroup): boolean {
  return expected.size === 0 && members.joined === members.size
}
