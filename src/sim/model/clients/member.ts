/** A group consumer: what its coordinator has said to it, and what it has said to its application. */

import type { GroupSettings } from '../../../client/group/group-options.ts'
import type { TopicPartition } from '../../../client/topic-partition.ts'
import { apis } from '../../../protocol/apis.ts'
import { consumerProtocolAssignment, decodeConsumerProtocol } from '../../../protocol/consumer-protocol.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { JoinGroupResponse } from '../../../protocol/messages/11-join-group.ts'
import type { Attempt } from './attempt.ts'
import type { EventOf, RoleClient } from './role.ts'

/** After these errors, other members may own the member's partitions. */
const REMOVAL_ERRORS: readonly string[] = [
  ...['UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION', 'FENCED_INSTANCE_ID'],
  ...['FENCED_MEMBER_EPOCH', 'GROUP_ID_NOT_FOUND'],
]

interface Session {
  /** The generation or the member epoch. */
  readonly generation: number
  readonly sinceUs: number
  readonly intervalMs: number
  /** When its last heartbeat ended. */
  heartbeatUs: number
  mustRejoin: boolean
  /** Whether the application has missed its `maxPollIntervalMs`. */
  wasOverdue: boolean
}

export class MemberState {
  readonly settings: GroupSettings
  /** The names of the partitions that the application may read. */
  readonly owned = new Set<string>()
  /** Undefined unless the member has completed a join, and has neither left, rejoined nor been removed since. */
  session: Session | undefined
  /** The last successful JoinGroup, and when the last JoinGroup and SyncGroup calls were started. */
  joined: JoinGroupResponse | undefined
  joinStartedUs = 0
  syncStartedUs = 0
  /** The error by which it has learned that its partitions are lost, until a poll reports that. */
  removal: string | undefined
  poll: { readonly startedUs: number; readonly maxWaitMs: number } | undefined
  /** When the application last gave up partitions. */
  revokedUs = -1
  isLeaving = false
  /** The OffsetCommit requests that have ended since it last had no pending commit, and the number of calls since then. */
  commits = { pending: 0, started: 0, attempts: [] as Attempt[] }
  readonly #client: RoleClient
  /** `topic-partition` in a classic group, and `topicId-partition` otherwise. */
  #granted: ReadonlySet<string> = new Set()
  #revoking: readonly TopicPartition[] = []
  #polledUs: number

  constructor(client: RoleClient, settings: GroupSettings) {
    this.#client = client
    this.settings = settings
    this.#polledUs = client.nowUs
  }

  /** When the last poll started or ended. */
  get polledUs(): number {
    return this.#polledUs
  }

  /** Whether it may have ended its session itself, because its application did not poll in time. */
  get mayHaveLeft(): boolean {
    const isOverdue = this.#client.nowUs - this.#polledUs > this.settings.maxPollIntervalMs * 1000
    return isOverdue || this.session?.wasOverdue === true
  }

  /** Whether the last assignment that it received has the partition. */
  isGranted({ topic, partition }: TopicPartition): boolean {
    const key = this.settings.protocol === 'classic' ? topic : this.#client.leaders.idOf(topic)
    return this.#granted.has(`${key}-${partition}`)
  }

  applyPoll(maxWaitMs: number): void {
    this.#polled()
    this.poll = { startedUs: this.#polledUs, maxWaitMs }
    this.#giveUp(this.#revoking)
    this.#revoking = []
  }

  applyPollEnd({ outcome }: EventOf<'MemberPollEnded'>): void {
    this.#polled()
    this.poll = undefined
    if (outcome.kind === 'revoking') this.#revoking = outcome.partitions
    if (outcome.kind === 'lost') {
      this.#giveUp(outcome.partitions)
      this.session = undefined
    }
    if (outcome.kind !== 'assigned') return
    for (const { topic, partition } of outcome.partitions) this.owned.add(`${topic}-${partition}`)
  }

  applyCommit(): void {
    if (this.commits.pending === 0) this.commits = { pending: 0, started: 0, attempts: [] }
    this.commits.pending++
    this.commits.started++
  }

  applyCall({ call: { api } }: EventOf<'CallStarted'>): void {
    if (api === apis.joinGroup) this.joinStartedUs = this.#client.nowUs
    if (api === apis.syncGroup) this.syncStartedUs = this.#client.nowUs
    if (api === apis.joinGroup || api === apis.leaveGroup) this.session = undefined
  }

  applyCallEnd({ call: { api } }: EventOf<'CallEnded'>): void {
    const isHeartbeat = api === apis.heartbeat || api === apis.consumerGroupHeartbeat
    if (isHeartbeat && this.session !== undefined) this.session.heartbeatUs = this.#client.nowUs
  }

  applyAttemptEnd(attempt: Attempt): void {
    if (attempt.api === apis.offsetCommit) this.commits.attempts.push(attempt)
    if (attempt.hasFailed) return this.#applyErrors(attempt)
    this.joined = attempt.response('joinGroup') ?? this.joined
    const synced = attempt.response('syncGroup')
    if (synced !== undefined) {
      this.#granted = new Set(assignedNames(synced.assignment))
      this.#beginSession(attempt.request('syncGroup')!.generationId, this.settings.heartbeatIntervalMs)
    }
    const heartbeat = attempt.response('consumerGroupHeartbeat')
    if (heartbeat === undefined) return
    const { memberEpoch } = attempt.request('consumerGroupHeartbeat')!
    if (memberEpoch !== 0 && memberEpoch !== this.session?.generation) return
    this.#beginSession(heartbeat.memberEpoch, heartbeat.heartbeatIntervalMs)
    const assigned = heartbeat.assignment?.topicPartitions
    if (assigned)
      this.#granted = new Set(namesOf(assigned.map(({ topicId, partitions }) => ({ topic: topicId, partitions }))))
  }

  #applyErrors(attempt: Attempt): void {
    const generation =
      attempt.request('heartbeat')?.generationId ??
      attempt.request('consumerGroupHeartbeat')?.memberEpoch ??
      attempt.request('offsetCommit')?.generationIdOrMemberEpoch
    if (this.session === undefined || generation !== this.session.generation) return
    // A group that was deleted or lost repeats its generations with other member ids.
    const sender = attempt.request('heartbeat') ?? attempt.request('offsetCommit')
    if (this.joined !== undefined && sender?.memberId !== this.joined.memberId) return
    const [code = errorCode.NONE] = attempt.codes
    if (code === errorCode.REBALANCE_IN_PROGRESS) this.session.mustRejoin = true
    if (!REMOVAL_ERRORS.includes(errorName(code))) return
    // A commit to a group that is gone says nothing that the next heartbeat does not.
    if (code === errorCode.GROUP_ID_NOT_FOUND && this.settings.protocol === 'classic') return
    this.session = undefined
    if (this.owned.size > 0) this.removal = errorName(code)
  }

  #polled(): void {
    if (this.session !== undefined) this.session.wasOverdue = this.mayHaveLeft
    this.#polledUs = this.#client.nowUs
  }

  #beginSession(generation: number, intervalMs: number): void {
    const { nowUs } = this.#client
    this.session = { generation, sinceUs: nowUs, intervalMs, heartbeatUs: nowUs, mustRejoin: false, wasOverdue: false }
  }

  #giveUp(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) this.owned.delete(`${topic}-${partition}`)
    if (partitions.length > 0) this.revokedUs = this.#client.nowUs
    if (this.owned.size === 0) this.removal = undefined
  }
}

/** The names of the partitions in the assignment of a classic group's member. */
export function assignedNames(bytes: Uint8Array): readonly string[] {
  return bytes.length === 0 ? [] : namesOf(decodeConsumerProtocol(consumerProtocolAssignment, bytes).assignedPartitions)
}

export function namesOf(
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
): readonly string[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((partition) => `${topic}-${partition}`))
}
