/** A member of a classic group, as an immutable value. */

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
