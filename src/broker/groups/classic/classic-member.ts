/** A member of a classic group, as an immutable value. */

/** A protocol that a member supports, with its metadata. For consumers, the metadata is the subscription. */
export interface MemberProtocol {
  readonly name: string
  readonly metadata: Uint8Array
}

export interface ClassicMember {
  readonly id: string
  /** The `group.instance.id` of a static member, which keeps its assignment across a restart. KIP-345. */
  readonly instanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly sessionTimeoutMs: number
  /** In order of preference. */
  readonly protocols: readonly MemberProtocol[]
  /** Its part of the last assignment. Empty before the first. */
  readonly assignment: Uint8Array
  /** The tokens of its pending JoinGroup and SyncGroup requests. */
  readonly joining: number | undefined
  readonly syncing: number | undefined
  /** Whether it has yet to complete a rebalance. Until then it sends no heartbeats, and may not know its id. */
  readonly isNew: boolean
  /** Whether it has yet to send SyncGroup in this generation. */
  readonly owesSync: boolean
}
