/**
 * One replica of a partition on this broker: its log, its replication role and its high watermark.
 *
 * It is a leader (`leader-role.ts`) or a follower, possibly without a leader. It handles events in order: new metadata
 * (`follow`), `remove`, appends, flushes, follower fetches and leader responses. Truncation is asynchronous, and
 * everything except reads waits for it (`follower-truncation.ts`).
 *
 * A leader's high watermark is the offset that all counted replicas have reached. A follower takes the leader's, capped
 * at its own log end. It decreases only at a truncation below it, which requires an unclean election.
 *
 * `changed` notifies delayed operations. They run after the current step, never inside it. Source: Kafka's `Partition`.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import {
  batchProducerEpoch,
  batchProducerId,
  isControlBatch,
  isTransactionalBatch,
} from '../../protocol/record-batch.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import type { DiskError } from '../../world/disk.ts'
import type { TopicTraffic } from '../counters/topic-traffic.ts'
import type { AppendResult } from '../log/log-appender.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { TransactionMarker } from '../log/producers/transaction-marker.ts'
import type { VerificationGuard } from '../log/producers/verifications.ts'
import { type AskedPosition, type FetchProblem, fetchProblem } from './fetch-problem.ts'
import type { FollowerFetch, FollowerProgress } from './follower-progress.ts'
import type { FollowerRole } from './follower-role.ts'
import { FollowerTruncation, type Postponed, type Truncation } from './follower-truncation.ts'
import { maximal } from './isr.ts'
import { IsrProposals } from './isr-proposals.ts'
import { type Assignment, LeaderRole } from './leader-role.ts'
import type { PartitionSurroundings } from './partition-surroundings.ts'
import type { EpochEnd, FetchPosition } from './rules.ts'

/** Sent by a replica that has no records or knows no leader. */
const NO_EPOCH = -1

/** `acks=all`. */
export const ACKS_ALL = -1

/** The broker's services, and the callbacks by which a partition reports its changes. */
export interface PartitionHost extends PartitionSurroundings {
  /** Called when delayed operations on this partition may be able to complete. */
  readonly changed: (partition: Partition) => void
  /** Completes the delayed operations. Called at the end of a step that the partition has begun itself. */
  readonly stepEnded: () => void
  /** Called when the partition's leader has changed or it can fetch again. */
  readonly followingChanged: (partition: Partition) => void
  /** Counts the appended batches, except a leader's markers. */
  readonly traffic?: Pick<TopicTraffic, 'appended'> | undefined
}

export interface PartitionOptions extends PartitionHost {
  readonly topic: string
  readonly topicId: Uuid
  readonly index: number
  readonly log: PartitionLog
  /** The checkpointed high watermark, or 0 if there is none. */
  readonly highWatermark: number
  readonly assignment: Assignment
}

/** The kind of reader, which determines how far it may read: a replica, or a consumer with its isolation level. */
export type Reader = 'replica' | 'uncommitted' | 'committed'

/** The result for appended records: NONE, an error, or what they are waiting for. */
export type Acknowledgement = ErrorCode | 'unflushed' | 'unreplicated'

export class Partition {
  readonly topic: string
  readonly topicId: Uuid
  readonly index: number
  readonly log: PartitionLog
  readonly #around: PartitionHost
  readonly #proposals: IsrProposals
  readonly #truncation: FollowerTruncation
  #role: LeaderRole | FollowerRole = { kind: 'follower', leaderId: -1, epoch: -1 }
  #partitionEpoch = -1
  #highWatermark: number
  #removalError: ErrorCode | undefined

  constructor(options: PartitionOptions) {
    const { topic, topicId, index, log, highWatermark, assignment } = options
    this.topic = topic
    this.topicId = topicId
    this.index = index
    this.log = log
    this.#around = options
    this.#truncation = new FollowerTruncation(options, log)
    this.#proposals = new IsrProposals(options, {
      partition: this,
      partitionEpoch: () => this.#partitionEpoch,
      leadsIn: (role) => this.#role === role && !this.isRemoved,
      isrSettled: (partitionEpoch) => {
        this.#partitionEpoch = partitionEpoch
        this.#isrChanged()
        options.changed(this)
      },
    })
    this.#highWatermark = Math.min(Math.max(highWatermark, log.startOffset), options.rules.vouchedEnd(log))
    this.follow(assignment)
  }

  /** Whether this broker is the leader according to the image. */
  get isLeader(): boolean {
    return this.#role.kind === 'leader' && !this.isRemoved
  }

  /** The first epoch of this uninterrupted leadership, or −1 if this broker does not lead. */
  get ledSince(): number {
    return this.#role.kind === 'leader' && !this.isRemoved ? this.#role.since : -1
  }

  get leaderEpoch(): number {
    return this.#role.epoch
  }

  /** The leader to fetch from. Undefined if this broker leads or there is no leader. */
  get leaderToFollow(): number | undefined {
    const role = this.#role
    return role.kind === 'follower' && role.leaderId >= 0 && !this.isRemoved ? role.leaderId : undefined
  }

  get isRemoved(): boolean {
    return this.#removalError !== undefined
  }

  /** The error for the operations that were waiting when the partition was removed. */
  get removalError(): ErrorCode | undefined {
    return this.#removalError
  }

  /** Whether the log is being truncated. It accepts no appends meanwhile. */
  get isCutting(): boolean {
    return this.#truncation.isInProgress
  }

  /** Records below this offset are visible to consumers and may be acknowledged. */
  get highWatermark(): number {
    return this.#highWatermark
  }

  /** Applies the partition's metadata, unless it is older than the known state. */
  follow(assignment: Assignment): void {
    // A controller response may have delivered this state already, and another change may be pending.
    if (this.isRemoved || assignment.partitionEpoch <= this.#partitionEpoch) return
    if (this.isCutting) return this.#truncation.postpone({ assignment })
    assert(assignment.leaderEpoch >= this.#role.epoch, 'leader epochs rise with partition epochs')
    this.#partitionEpoch = assignment.partitionEpoch
    if (assignment.leader === this.#around.nodeId) this.#lead(assignment)
    else this.#followLeader(assignment)
    this.#around.changed(this)
  }

  /**
   * Deactivates the partition after its topic is deleted or its replica has moved. Calls `removal` when the log may be removed.
   * After a move, the new leader may have the records that wait here, so their producer must not get a definite error.
   */
  remove(removal: () => void, reason: 'deleted' | 'moved' = 'deleted'): void {
    this.#removalError = reason === 'moved' ? errorCode.NOT_LEADER_OR_FOLLOWER : errorCode.UNKNOWN_TOPIC_OR_PARTITION
    this.#tellRole()
    this.#around.changed(this)
    this.#around.followingChanged(this)
    if (this.isCutting) this.#truncation.postpone({ removal })
    else removal()
  }

  /** The error for an append with these acks, or undefined if it is allowed. */
  appendProblem(acks: number): ErrorCode | undefined {
    if (!this.isLeader) return errorCode.NOT_LEADER_OR_FOLLOWER
    return acks === ACKS_ALL && !this.#hasEnoughInSync ? errorCode.NOT_ENOUGH_REPLICAS : undefined
  }

  /** Appends a validated batch. The first of a transaction needs its `guard`. Check `appendProblem` first. */
  appendAsLeader(batch: Uint8Array, guard?: VerificationGuard): AppendResult {
    assert(this.isLeader, 'only the leader appends produced batches')
    if (isTransactionalBatch(batch, 0) && !isControlBatch(batch, 0)) {
      const error = this.log.producers.transactionProblem(
        batchProducerId(batch, 0),
        batchProducerEpoch(batch, 0),
        guard,
      )
      if (error !== undefined) return { kind: 'refused', error }
    }
    const result = this.log.append(batch, this.#role.epoch)
    if (result.kind !== 'appended') return result
    this.#around.traffic?.appended(this.topic, batch, 'leader')
    this.#logMoved()
    return result
  }

  /** Appends a transaction marker, unless it is fenced. Check `appendProblem` first. */
  appendMarker(marker: TransactionMarker): AppendResult {
    assert(this.isLeader, 'only the leader appends markers')
    const result = this.log.appendMarker(marker, this.#role.epoch)
    if (result.kind !== 'appended') return result
    this.#around.observer.enter('marker-unreplicated', { partition: this.log.directory })
    this.#logMoved()
    return result
  }

  /** Called when the log's flushed offset has advanced. */
  flushed(): void {
    this.#logMoved()
    if (this.#role.kind !== 'follower') return
    const { reported } = this.#role
    if (reported && !this.isCutting) this.learnFromLeader(reported.highWatermark, reported.logStartOffset)
    this.#around.followingChanged(this)
  }

  /**
   * Whether the records below `endOffset`, appended here in `epoch`, satisfy `acks`. A leader that was replaced in
   * between may have lost them, even if it leads again.
   */
  acknowledgement(epoch: number, endOffset: number, acks: number): Acknowledgement {
    const role = this.#role
    if (this.#removalError !== undefined) return this.#removalError
    if (role.kind !== 'leader' || epoch < role.since) return errorCode.NOT_LEADER_OR_FOLLOWER
    const isVouchedFor = this.#around.rules.vouchedEnd(this.log) >= endOffset
    if (acks !== ACKS_ALL) return isVouchedFor ? errorCode.NONE : 'unflushed'
    if (this.#highWatermark < endOffset) return isVouchedFor ? 'unreplicated' : 'unflushed'
    const { hasEnoughInSync } = this.#around.rules
    const isSafe = hasEnoughInSync(maximal(role.isr).length, this.#minInSync(role))
    return isSafe ? errorCode.NONE : errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND
  }

  /** The offset to pass to `acknowledgement` for a retried batch whose first copy ends at `endOffset`. */
  awaitedEndOfRetry(endOffset: number): number {
    return this.#around.rules.awaitedEndOfRetry(endOffset, this.#highWatermark)
  }

  /** The offset up to which this reader may read. */
  readableEnd(reader: Reader): number {
    if (reader === 'replica') return this.log.endOffset
    return reader === 'committed' ? this.log.lastStableOffset(this.#highWatermark) : this.#highWatermark
  }

  /** The reason why a fetch cannot be served, checked in Kafka's order, or undefined. */
  fetchProblem(asked: AskedPosition, isFollower: boolean): FetchProblem | undefined {
    return fetchProblem(this.#around.rules, this.log, this.#role.epoch, asked, isFollower)
  }

  /** The error for a request with this leader epoch, or undefined. −1 means unknown. */
  epochProblem(leaderEpoch: number): ErrorCode | undefined {
    return this.#around.rules.epochProblem(leaderEpoch, this.#role.epoch)
  }

  /**
   * Whether the high watermark is still below the start of the leader epoch. An earlier leader may have exposed a
   * higher offset, so this one must not be reported as the latest (KIP-207).
   */
  get isHighWatermarkLagging(): boolean {
    const role = this.#role
    return role.kind === 'leader' && role.epochStart > this.#highWatermark
  }

  /** The largest epoch in the log that is not above `epoch`, with its end offset, or undefined. */
  endOfEpoch(epoch: number): EpochEnd | undefined {
    return epoch === NO_EPOCH ? undefined : this.log.epochs.endOf(epoch, this.log.endOffset)
  }

  /** The leader epoch at the log start offset, or −1 if it is unknown. */
  get startEpoch(): number {
    const { epochs, startOffset, endOffset } = this.log
    const [first] = epochs.entries
    if (first === undefined) return endOffset <= startOffset ? this.#role.epoch : -1
    return epochs.epochAt(startOffset)
  }

  /** The lowest log start offset among the live replicas. Records below it are deleted on all of them. */
  get lowWatermark(): number {
    const role = this.#role
    const { startOffset } = this.log
    if (role.kind !== 'leader') return startOffset
    return role.lowestStart(startOffset, (id) => this.#around.broker(id)?.fenced === false)
  }

  /** Whether a replica is in the committed ISR. */
  isInSync(replica: number): boolean {
    return this.#role.kind === 'leader' && this.#role.isr.committed.includes(replica)
  }

  /**
   * The preferred read replica for a consumer in this rack: the most advanced in-sync replica there that has the
   * offset. Undefined if there is none, or if this broker is in that rack or does not lead. KIP-392.
   */
  replicaInRack(rack: string, offset: number): number | undefined {
    const role = this.#role
    const { broker, nodeId } = this.#around
    if (role.kind !== 'leader' || rack === '' || broker(nodeId)?.rack === rack) return undefined
    return role.furthestInSync(offset, (id) => {
      const registered = broker(id)
      return registered?.rack === rack && !registered.fenced
    })
  }

  /** As the leader: records a follower's fetch, or returns the error for it. */
  noteFetch(follower: number, fetch: FollowerFetch): ErrorCode | undefined {
    const role = this.#role
    if (role.kind !== 'leader' || this.isRemoved) return errorCode.NOT_LEADER_OR_FOLLOWER
    const progress = role.followers.get(follower)
    // The follower may have seen a reassignment that this broker has not seen yet.
    if (progress === undefined) return errorCode.UNKNOWN_LEADER_EPOCH
    const registered = this.#around.broker(follower)
    const isOld = fetch.brokerEpoch >= 0 && registered?.fenced === false && registered.brokerEpoch > fetch.brokerEpoch
    if (isOld) return errorCode.NOT_LEADER_OR_FOLLOWER
    const before = { endOffset: progress.endOffset, logStartOffset: progress.logStartOffset }
    const { observer } = this.#around
    if (observer.watching) {
      const about = { partition: this.log.directory, follower, previousOffset: before.endOffset }
      observer.tell({ type: 'FollowerFetched', ...about, ...fetch, previousStartOffset: before.logStartOffset })
    }
    progress.fetched(fetch, this.log.endOffset, this.#around.clock.monotonicUs())
    this.#proposals.grow(role, follower, progress)
    // Also without progress: a follower that held the high watermark back may have stopped counting.
    if (progress.endOffset > this.#highWatermark || progress.endOffset !== before.endOffset) this.#advance()
    if (progress.logStartOffset > before.logStartOffset) this.#around.changed(this)
    return undefined
  }

  /** Proposes to remove lagging followers from the ISR, and stops waiting for those that were about to join it. */
  shrinkIsr(): void {
    const role = this.#role
    if (role.kind !== 'leader' || this.isRemoved) return
    this.#proposals.shrink(role)
    this.#advance()
  }

  /** The position of the next fetch. Undefined if there is no leader or the log is not ready. */
  get fetchPosition(): FetchPosition | undefined {
    const { log } = this
    if (this.leaderToFollow === undefined || this.isCutting) return undefined
    // Fetching at an offset confirms all earlier records, so any required flush must come first.
    if (this.#around.rules.vouchedEnd(log) < log.endOffset) return undefined
    return { leaderEpoch: this.#role.epoch, offset: log.endOffset, lastFetchedEpoch: log.epochs.latest ?? NO_EPOCH }
  }

  /** As a follower: whether it has records that are not known to be committed, and that its leader has not compared yet. */
  get hasUnmatchedTail(): boolean {
    return this.#role.kind === 'follower' && !this.#role.reported && this.#highWatermark < this.log.endOffset
  }

  /** As a follower: appends one of the leader's batches unchanged at the log end. */
  appendAsFollower(batch: Uint8Array): DiskError | undefined {
    assert(this.#role.kind === 'follower' && !this.isCutting, 'only a follower appends replicated batches')
    const result = this.log.appendReplicated(batch)
    if (result.kind === 'failed') return result.error
    this.#around.traffic?.appended(this.topic, batch, 'follower')
    this.#around.changed(this)
    return undefined
  }

  /** As a follower: adopts the leader's high watermark and log start offset. */
  learnFromLeader(highWatermark: number, logStartOffset: number): void {
    assert(this.#role.kind === 'follower' && !this.isCutting, 'only a follower learns from its leader')
    // The responses of two connections may arrive in either order.
    const isLatest = highWatermark >= (this.#role.reported?.highWatermark ?? 0)
    if (isLatest) this.#role = { ...this.#role, reported: { highWatermark, logStartOffset } }
    this.#raise(Math.min(highWatermark, this.#around.rules.vouchedEnd(this.log)))
    if (logStartOffset > this.log.startOffset && logStartOffset <= this.#highWatermark) {
      this.log.moveStart(logStartOffset, 'keep')
    }
  }

  /** As a follower: truncates the log to an offset. If that is below the start offset, the log restarts empty there. */
  cutTo(endOffset: number): void {
    this.cut(endOffset >= this.log.startOffset ? { endOffset } : { beginAt: endOffset })
  }

  /**
   * As a follower: truncates the log, or restarts it at an offset with an optional first batch. It accepts no appends
   * until that is done.
   */
  cut(truncation: Truncation): void {
    assert(this.#role.kind === 'follower', 'only a follower truncates')
    this.#truncation.start(truncation, (postponed) => {
      // As in Kafka, a restart resets the high watermark, even if its first batch reaches past the old one.
      if ('beginAt' in truncation && truncation.beginAt === this.log.startOffset)
        this.#highWatermark = truncation.beginAt
      this.#truncationEnded(postponed)
      this.#around.stepEnded()
    })
  }

  /** Asserts what must hold between the fields at the end of a step. */
  check(): void {
    const [role, { startOffset, endOffset }] = [this.#role, this.log]
    if (this.isCutting) return assert(role.kind === 'follower', 'a leader does not truncate its log')
    assert(startOffset <= this.#highWatermark && this.#highWatermark <= endOffset, 'the high watermark is in the log')
    if (role.kind === 'leader') role.check(endOffset)
    else assert(role.leaderId !== this.#around.nodeId, 'a replica does not follow itself')
  }

  /** Handles the events that arrived during the truncation. */
  #truncationEnded({ assignment, removal }: Readonly<Postponed>): void {
    this.#highWatermark = Math.min(Math.max(this.#highWatermark, this.log.startOffset), this.log.endOffset)
    if (removal !== undefined) return removal()
    if (assignment !== undefined) this.follow(assignment)
    // Needed even if only the ISR changed, because fetching paused during the truncation.
    this.#around.followingChanged(this)
  }

  #lead(assignment: Assignment): void {
    const role = this.#role
    const { nodeId, clock, rules } = this.#around
    const term = () => ({ nodeId, epochStart: this.log.endOffset, nowUs: clock.monotonicUs() })
    if (role.kind === 'leader') {
      if (assignment.leaderEpoch === role.epoch) role.learn(assignment)
      else {
        this.log.beginEpoch(assignment.leaderEpoch)
        role.beginEpoch(assignment, term())
        if (rules.forgetsFollowersInNewEpoch) for (const progress of role.followers.values()) progress.forgetLog()
        this.#tellRole()
      }
    } else {
      // Followers with records from an epoch that this log lacks must be able to find where it ends. KIP-101.
      this.log.beginEpoch(assignment.leaderEpoch)
      this.#role = new LeaderRole(assignment, term())
      this.#tellRole()
      this.#around.followingChanged(this)
    }
    this.#isrChanged()
  }

  /** Called when a leader has adopted an ISR. */
  #isrChanged(): void {
    const [role, partition, { observer }] = [this.#role, this.log.directory, this.#around]
    assert(role.kind === 'leader', 'only a leader has an ISR')
    if (observer.watching) {
      observer.tell({ type: 'IsrAdopted', partition, partitionEpoch: this.#partitionEpoch, isr: role.isr.committed })
    }
    this.#advance()
    if (!this.#hasEnoughInSync) observer.enter('under-min-isr', { partition })
    if (this.isHighWatermarkLagging) observer.enter('high-watermark-lagging', { partition })
  }

  #followLeader({ leader, leaderEpoch }: Assignment): void {
    const role = this.#role
    const told = { leaderId: leader, epoch: leaderEpoch }
    if (role.kind === 'follower' && !this.#around.rules.isNewLeader(role, told)) return
    this.#role = { kind: 'follower', leaderId: leader, epoch: leaderEpoch }
    this.#tellRole()
    this.#around.followingChanged(this)
  }

  #tellRole(): void {
    const { observer } = this.#around
    if (!observer.watching) return
    const { kind, epoch: leaderEpoch } = this.#role
    const { topicId, highWatermark } = this
    const role = this.isRemoved ? 'none' : kind
    const about = { partition: this.log.directory, topicId, role, leaderEpoch, highWatermark } as const
    observer.tell({ type: 'ReplicaRoleChanged', ...about })
  }

  #minInSync({ followers }: LeaderRole): number {
    return Math.min(this.log.config.minInsyncReplicas, followers.size + 1)
  }

  get #hasEnoughInSync(): boolean {
    const role = this.#role
    const { hasEnoughInSync } = this.#around.rules
    return role.kind === 'leader' && hasEnoughInSync(role.isr.committed.length, this.#minInSync(role))
  }

  /** Called after an append or a flush. */
  #logMoved(): void {
    const role = this.#role
    if (role.kind !== 'leader') return
    this.#advance()
    // Follower fetches wait for new records, regardless of the high watermark.
    if (role.followers.size > 0) this.#around.changed(this)
  }

  /** Advances a leader's high watermark to the offset that all counted replicas have reached. */
  #advance(): void {
    const role = this.#role
    if (role.kind !== 'leader' || !this.#hasEnoughInSync) return
    const { clock, lagMaxUs, rules } = this.#around
    const mayJoin = (id: number, progress: FollowerProgress): boolean =>
      progress.isCaughtUp(this.log.endOffset, clock.monotonicUs(), lagMaxUs()) &&
      this.#proposals.isEligible(id, progress)
    this.#raise(role.replicatedEnd(rules.vouchedEnd(this.log), mayJoin))
  }

  #raise(highWatermark: number): void {
    // The result can be lower after a topic switches to `flush.messages=1`, or after a leader change.
    if (highWatermark <= this.#highWatermark) return
    assert(highWatermark <= this.log.endOffset, 'the high watermark lies within the log')
    this.#highWatermark = highWatermark
    const { observer, changed } = this.#around
    if (observer.watching) observer.tell({ type: 'HighWatermarkMoved', partition: this.log.directory, highWatermark })
    changed(this)
  }
}
