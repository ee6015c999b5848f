/**
 * A classic group as its coordinator must see it. Only its assignments are stored, so the rest follows from the requests that the
 * coordinator has accepted (`requests.ts`) and the decisions that it has reported (`changes.ts`). Sources: KIP-62, KIP-134, KIP-345.
 */

import type { Node } from '../../nodes/node.ts'
import type { Call, Deadline, RequestOf } from '../call.ts'
import { distinct, subscriptionIn } from '../catalog.ts'
import type { Identity } from '../consumer-group.ts'
import type { ClassicRecord } from '../stored-group.ts'

export const NO_BYTES = new Uint8Array(0)

export interface ClassicMember extends Identity {
  sessionMs: number
  rebalanceMs: number
  protocols: RequestOf<'JoinGroup'>['protocols']
  assignment: Uint8Array
  session: Deadline
  /** It has not been in a generation yet. */
  isNew?: boolean
  owesSync?: boolean
  /** Its pending requests. */
  join?: Call | undefined
  sync?: Call | undefined
  /** The incarnation that it has replaced, if it is static. */
  readonly previous?: ClassicMember
}

/** Members that have not joined may be left behind from `earliest` on, and must be by `latest`. */
interface JoinDeadline {
  earliest: Deadline
  latest: Deadline
  /** The longest rebalance timeout of any member when the rebalance began, and at any time since. */
  readonly firstMs: number
  longestMs: number
  /** The first rebalance of a group waits even if all members have joined. */
  isInitial: boolean
}

export class ClassicGroup {
  phase: 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' = 'Empty'
  generation = 0
  protocolType = ''
  protocol: string | null = null
  leaderId: string | null = null
  /** The wall time at which it became empty, or −1. */
  emptySinceMs = -1
  readonly members = new Map<string, ClassicMember>()
  /** Member ids that were issued and are not used yet. */
  readonly pendingIds = new Map<string, Deadline>()
  /** Why it must start a rebalance now. */
  rebalanceCause: string | undefined
  /** The members and pending ids that an accepted LeaveGroup must remove. */
  readonly leaving = new Set<string>()
  joinDeadline: JoinDeadline | undefined
  syncDeadline: Deadline | undefined
  /** The first SyncGroup of the leader in this generation. */
  proposal: Call<'SyncGroup'> | undefined

  /** The group that a coordinator loads from a record. */
  static from(term: { readonly node: Node; deadline(ms: number): Deadline }, record: ClassicRecord): ClassicGroup {
    const { generation, protocolType, protocol, leader: leaderId, currentStateTimestamp: emptySinceMs } = record
    const group = Object.assign(new ClassicGroup(), { generation, protocolType, protocol, leaderId, emptySinceMs })
    for (const member of record.members) {
      const { memberId: id, groupInstanceId: instanceId, clientId, assignment, sessionTimeout: sessionMs } = member
      const rebalanceMs = member.rebalanceTimeout === -1 ? sessionMs : member.rebalanceTimeout
      const protocols = [{ name: protocol ?? '', metadata: member.subscription }]
      const session = term.deadline(sessionMs)
      group.members.set(id, { id, instanceId, clientId, assignment, sessionMs, rebalanceMs, protocols, session })
    }
    if (group.members.size === 0) return group
    group.phase = 'Stable'
    if (emptySinceMs < 0) group.rebalanceCause = 'it was downgraded before all members had their assignment'
    if (group.members.size > term.node.setting('group.max.size')) group.rebalanceCause = 'it is too large'
    return group
  }

  get all(): readonly ClassicMember[] {
    return [...this.members.values()]
  }

  get rebalanceMs(): number {
    return Math.max(0, ...this.all.map((member) => member.rebalanceMs))
  }

  get hasAllJoined(): boolean {
    return this.pendingIds.size === 0 && this.all.every(({ join }) => join !== undefined)
  }

  /** Static members stay in a rebalance that they miss, so such a group cannot make progress. */
  get hasOnlyAbsentStaticMembers(): boolean {
    return this.members.size > 0 && this.all.every(({ join, instanceId }) => join === undefined && instanceId !== null)
  }

  /** The protocols that win the vote. Each member votes for its first protocol that all members support. */
  get preferredProtocols(): readonly string[] {
    const votes = this.all.flatMap(({ protocols }) => protocols.find(({ name }) => this.allSupport(name))?.name ?? [])
    const count = (name: string): number => votes.filter((vote) => vote === name).length
    return [...new Set(votes)].filter((name) => votes.every((other) => count(other) <= count(name)))
  }

  allSupport(protocol: string): boolean {
    return this.all.every(({ protocols }) => protocols.some(({ name }) => name === protocol))
  }

  /** A member's metadata for the protocol of the generation. */
  metadataOf({ protocols }: ClassicMember): Uint8Array {
    return protocols.find(({ name }) => name === this.protocol)?.metadata ?? NO_BYTES
  }

  /** The topics that a consumer subscribes to in the protocol of the generation. */
  topicsOf(member: ClassicMember): readonly string[] {
    return this.protocolType === 'consumer' ? distinct(subscriptionIn(this.metadataOf(member))?.topics) : []
  }

  /** The assignment that the leader has proposed for a member. */
  proposedFor({ id }: ClassicMember): Uint8Array {
    return this.proposal?.body.assignments.findLast(({ memberId }) => memberId === id)?.assignment ?? NO_BYTES
  }

  needsRebalance(cause: string): void {
    if (this.phase !== 'PreparingRebalance') this.rebalanceCause ??= cause
  }
}
