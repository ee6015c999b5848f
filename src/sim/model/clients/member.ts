/** A group consumer: what its coordinator has said to it, and what it has said to its application. */

import type { GroupSettings } from '../../../client/group/group-options.ts'
import type { TopicPartition } from '../../../client/topic-partition.ts'
import { apis } from '../../../protocol/apis.ts'
import {
  isExpected,
  isFailure,
  isRejoin,
  isRetry,
  type Reaction,
  reactionsTo,
} from '../../../protocol/client-reactions.ts'
import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { errorName } from '../../../protocol/errors.ts'
import type { JoinGroupResponse } from '../../../protocol/messages/11-join-group.ts'
import { assignmentIn, keysOf, partitionNames } from '../groups/catalog.ts'
import type { Attempt, EventOf, RoleClient, RoleEvent } from './attempt.ts'

/** With these reactions, other members may own the member's partitions. */
const REMOVALS: readonly Reaction[] = ['rejoin-lost', 'rejoin-as-new', 'stop']

interface Session {
  /** The generation or the member epoch. */
  readonly generation: number
  readonly sinceUs: number
  readonly intervalMs: number
  /** When its last heartbeat ended. */
  heartbeatUs: number
  /** The error after which it must join again. */
  rejoinCause?: string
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
  /** The error with which a join has failed, until a poll reports a failure. */
  problem: string | undefined
  /** The errors of its joins and heartbeats that it must resolve by joining again. */
  readonly resolvable = new Set<string>()
  /** The last error of an OffsetFetch, which a poll may report. */
  fetchError: string | undefined
  /** The error after which it must not join again. */
  stoppedBy: string | undefined
  /** The member id of its next JoinGroup call. Undefined if it may have left the group, and dropped its id. */
  nextMemberId: string | undefined = ''
  /** Whether the coordinator may not have applied its last ConsumerGroupHeartbeat. */
  isHeartbeatInDoubt = false
  /** The names of the partitions whose committed offsets it has fetched since it last owned them. */
  readonly resumable = new Set<string>()
  /** Since when the application has polled without a break, and got nothing. */
  waitingSinceUs = 0
  poll: { readonly startedUs: number; readonly maxWaitMs: number } | undefined
  /** When the last poll started or ended. */
  polledUs: number
  /** When the application last gave up partitions. */
  revokedUs = -1
  isLeaving = false
  /** The ended requests of its commit. Undefined for concurrent commits, because theirs cannot be distinguished. */
  commitAttempts: Attempt[] | undefined
  #pendingCommits = 0
  #emptyPollUs = -1
  readonly #client: RoleClient
  /** `topic-partition` in a classic group, and `topicId/partition` otherwise. */
  #granted: ReadonlySet<string> = new Set()
  #revoking: readonly TopicPartition[] = []

  constructor(client: RoleClient, settings: GroupSettings) {
    this.#client = client
    this.settings = settings
    this.polledUs = client.nowUs
  }

  /** Whether it may have ended its session itself, because its application did not poll in time. */
  get mayHaveLeft(): boolean {
    const isOverdue = this.#client.nowUs - this.polledUs > this.settings.maxPollIntervalMs * 1000
    return isOverdue || this.session?.wasOverdue === true
  }

  /** Whether the last assignment that it received has the partition. */
  isGranted({ topic, partition }: TopicPartition): boolean {
    const key = this.settings.protocol === 'classic' ? `${topic}-` : `${this.#client.leaders.idOf(topic)}/`
    return this.#granted.has(key + partition)
  }

  apply(event: RoleEvent): void {
    const { type } = event
    const { nowUs } = this.#client
    if (type === 'AttemptEnded') this.#end(event.attempt)
    else if (type === 'MemberPollEnded') this.#endPoll(event)
    else if (type === 'MemberPollStarted') {
      this.#polled()
      if (this.#emptyPollUs !== nowUs) this.waitingSinceUs = nowUs
      this.poll = { startedUs: nowUs, maxWaitMs: event.maxWaitMs }
      this.#giveUp(this.#revoking)
      this.#revoking = []
    } else if (type === 'CallStarted') {
      if (event.call.api === apis.joinGroup) this.joinStartedUs = nowUs
      if (event.call.api === apis.leaveGroup) this.nextMemberId = undefined
      if (event.call.api === apis.syncGroup) this.syncStartedUs = nowUs
      if (event.call.api === apis.joinGroup || event.call.api === apis.leaveGroup) this.session = undefined
    } else if (type === 'CallEnded' && this.session !== undefined) {
      if (event.call.api.name.endsWith('Heartbeat')) this.session.heartbeatUs = nowUs
    } else if (type === 'CommitStarted') this.commitAttempts = this.#pendingCommits++ === 0 ? [] : undefined
    else if (type === 'CommitEnded') this.#pendingCommits--
    else if (type === 'LeaveStarted') this.isLeaving = true
  }

  #endPoll({ outcome }: EventOf<'MemberPollEnded'>): void {
    this.#polled()
    this.poll = undefined
    if (outcome.kind === 'failed') this.problem = undefined
    if (outcome.kind === 'records' && outcome.records.length === 0) this.#emptyPollUs = this.#client.nowUs
    if (outcome.kind === 'revoking') this.#revoking = outcome.partitions
    if (outcome.kind === 'lost') {
      this.#giveUp(outcome.partitions)
      this.session = undefined
    }
    if (outcome.kind !== 'assigned') return
    for (const { topic, partition } of outcome.partitions) this.owned.add(`${topic}-${partition}`)
  }

  #end(attempt: Attempt): void {
    if (attempt.api === apis.offsetCommit) this.commitAttempts?.push(attempt)
    if (attempt.request('consumerGroupHeartbeat') && !attempt.isLeave) this.isHeartbeatInDoubt = attempt.hasFailed
    if (attempt.hasFailed) return this.#applyError(attempt)
    this.joined = attempt.response('joinGroup') ?? this.joined
    if (attempt.api === apis.joinGroup) this.nextMemberId = this.joined!.memberId
    const fetched = attempt.response('offsetFetch')
    for (const { name, partitions } of (fetched?.groups[0] ?? fetched)?.topics ?? [])
      for (const { partitionIndex } of partitions) this.resumable.add(`${name}-${partitionIndex}`)
    const synced = attempt.response('syncGroup')
    if (synced !== undefined) {
      this.#granted = new Set(partitionNames(assignmentIn(synced.assignment)?.assignedPartitions))
      this.#beginSession(attempt.request('syncGroup')!.generationId, this.settings.heartbeatIntervalMs)
    }
    const heartbeat = attempt.response('consumerGroupHeartbeat')
    if (heartbeat === undefined) return
    const { memberEpoch } = attempt.request('consumerGroupHeartbeat')!
    if (memberEpoch !== MEMBER_EPOCH.join && memberEpoch !== this.session?.generation) return
    this.#beginSession(heartbeat.memberEpoch, heartbeat.heartbeatIntervalMs)
    const assigned = heartbeat.assignment?.topicPartitions
    if (assigned) this.#granted = new Set(keysOf(assigned))
  }

  #applyError(attempt: Attempt): void {
    const [code] = attempt.codes
    const reactions = code === undefined ? [] : this.#reactionsTo(attempt, code)
    if (code === undefined || reactions.every(isRetry)) return
    const error = errorName(code)
    if (attempt.api === apis.offsetFetch) this.fetchError = error
    const isFirstHeartbeat = attempt.request('consumerGroupHeartbeat')?.memberEpoch === MEMBER_EPOCH.join
    const isJoin = isFirstHeartbeat || attempt.api === apis.joinGroup || attempt.api === apis.syncGroup
    if (!isJoin && !this.#isOfSession(attempt)) {
      // Between two sessions it may act on this error at once, or let its next JoinGroup get it too.
      const isOfMember = this.session === undefined && senderOf(attempt) === this.nextMemberId
      if (isOfMember && reactions.includes('rejoin-as-new')) this.nextMemberId = undefined
      return
    }
    // A member that has left ignores the errors of its former session, as Java's does.
    if (reactions.includes('stop') && (isJoin || !this.mayHaveLeft)) this.stoppedBy = error
    else if (isJoin && !reactions.some(isRetry) && (isFirstHeartbeat || reactions.every(isFailure)))
      this.problem = error
    if (reactions.every(isRejoin)) this.resolvable.add(error)
    if (reactions.includes('rejoin-as-new')) this.nextMemberId = ''
    if (reactions.includes('rejoin-with-given-id')) this.nextMemberId = attempt.response('joinGroup')!.memberId
    if (reactions.includes('rejoin') && this.session !== undefined) this.session.rejoinCause = error
    if (!reactions.some((one) => REMOVALS.includes(one))) return
    this.session = undefined
    if (this.owned.size > 0) this.removal = error
  }

  /** The error of a commit concerns the membership only if a heartbeat of the member's protocol can get it too. */
  #reactionsTo(attempt: Attempt, code: number): readonly Reaction[] {
    const reactions = attempt.reactionsTo(code)
    if (attempt.api !== apis.offsetCommit) return reactions
    const heartbeat = this.settings.protocol === 'classic' ? 'Heartbeat' : 'ConsumerGroupHeartbeat'
    return reactions.some((one) => one !== 'fail') && isExpected(heartbeat, code) ? reactionsTo(heartbeat, code) : []
  }

  #isOfSession(attempt: Attempt): boolean {
    const generation =
      attempt.request('heartbeat')?.generationId ??
      attempt.request('consumerGroupHeartbeat')?.memberEpoch ??
      attempt.request('offsetCommit')?.generationIdOrMemberEpoch
    if (this.session === undefined || generation !== this.session.generation) return false
    // A group that was deleted or lost repeats its generations with other member ids.
    return this.joined === undefined || senderOf(attempt) === this.joined.memberId
  }

  #polled(): void {
    if (this.mayHaveLeft) this.nextMemberId = undefined
    if (this.session !== undefined) this.session.wasOverdue = this.mayHaveLeft
    this.polledUs = this.#client.nowUs
  }

  #beginSession(generation: number, intervalMs: number): void {
    const { nowUs } = this.#client
    this.session = { generation, sinceUs: nowUs, intervalMs, heartbeatUs: nowUs, wasOverdue: false }
  }

  #giveUp(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) {
      this.owned.delete(`${topic}-${partition}`)
      this.resumable.delete(`${topic}-${partition}`)
    }
    if (partitions.length > 0) this.revokedUs = this.#client.nowUs
    if (this.owned.size === 0) this.removal = undefined
  }
}

function senderOf(attempt: Attempt): string | undefined {
  return (attempt.request('heartbeat') ?? attempt.request('offsetCommit'))?.memberId
}
