/**
 * A classic group as its coordinator knows it: members choose a protocol, one of them assigns, the coordinator keeps time.
 *
 * Values, never changed in place: a step returns the next one. Phases, and who goes from which to which:
 *
 *     empty ─▶ preparing ─▶ completing ─▶ stable
 *       ▲       │  ▲  ▲         │           │
 *       └───────┘  │  └─────────┘           │
 *                  └────────────────────────┘
 *
 * In `preparing` JoinGroups wait for the others, in `completing` SyncGroups wait for the leader's assignment. What is on
 * record is the last assignment, or that nobody is left; who is joining lives in memory alone.
 */

/** What a member can speak, with what it has to say in it; for consumers the subscription. */
export interface MemberProtocol {
  readonly name: string
  readonly metadata: Uint8Array
}

export interface ClassicMember {
  readonly id: string
  /** `group.instance.id` of a static member, which keeps its place while it restarts. KIP-345. */
  readonly instanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly sessionTimeoutMs: number
  /** In the order in which the member prefers them. */
  readonly protocols: readonly MemberProtocol[]
  /** Its part of what the leader has assigned last; empty before. */
  readonly assignment: Uint8Array
  /** Who waits for the answer to its JoinGroup, to its SyncGroup. */
  readonly joining: number | undefined
  readonly syncing: number | undefined
  /** It has not completed a rebalance: it does not know its id, and sends no heartbeats. */
  readonly isNew: boolean
  /** It was told of this generation, and has not asked for its assignment. */
  readonly owesSync: boolean
}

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
  readonly members: ReadonlyMap<string, ClassicMember>
  /** Ids that were given out, and have not been joined with yet. KIP-394. */
  readonly expected: ReadonlySet<string>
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
    members: new Map(),
    expected: new Set(),
  }
}

/** The id of the static member with this instance id: the one that joined last, should there be two. */
export function staticMemberId({ members }: ClassicGroup, instanceId: string): string | undefined {
  let found: string | undefined
  for (const member of members.values()) if (member.instanceId === instanceId) found = member.id
  return found
}

/** The group with this member added, or in place of the one that has its id. */
export function withMember(group: ClassicGroup, member: ClassicMember): ClassicGroup {
  return { ...group, members: new Map(group.members).set(member.id, member) }
}

/** The group with a change to each member. */
export function withEachMember(group: ClassicGroup, change: (member: ClassicMember) => ClassicMember): ClassicGroup {
  const members = new Map<string, ClassicMember>()
  for (const member of group.members.values()) members.set(member.id, change(member))
  return { ...group, members }
}

/** How long the slowest member may take to join: the time that a rebalance takes at most. */
export function rebalanceTimeoutMs({ members }: ClassicGroup): number {
  let longestMs = 0
  for (const member of members.values()) longestMs = Math.max(longestMs, member.rebalanceTimeoutMs)
  return longestMs
}

/** Whether nobody else is expected in the next generation. */
export function hasEverybodyJoined({ members, expected }: ClassicGroup): boolean {
  if (expected.size > 0) return false
  for (const member of members.values()) if (member.joining === undefined) return false
  return true
}
