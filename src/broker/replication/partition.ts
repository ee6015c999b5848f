/**
 * One partition of which this broker has a replica: its log, its part in the partition's replication, its high watermark.
 *
 * It is a leader (`leader-role.ts`) or a follower, of a leader or of nobody. Events come from outside and are taken in order:
 * `follow` (the image has another state), `remove`, an append, a flush, the fetch of a follower, the answer of the leader.
 * While the log is being cut, which takes time, everything but reads waits: a change of leadership, a removal.
 *
 * The high watermark is what every replica that counts vouches for; as a follower, what the leader says it is, as far as the
 * log goes. It rises only, but for a truncation below it, which only an unclean election can bring about.
 *
 * What waits for a partition is told by `changed` and looks at it after the step, never within it. Source: Kafka's
 * `Partition`.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import { DiskError } from '../../world/disk.ts'
import type { AppendResult, PartitionLog } from '../log/partition-log.ts'
import type { FollowerFetch, FollowerProgress } from './follower-progress.ts'
import { maximal } from './isr.ts'
import { IsrProposals } from './isr-proposals.ts'
import { type Assignment, LeaderRole } from './leader-role.ts'
import type { PartitionSurroundings } from './partition-surroundings.ts'
import type { EpochEnd, FetchPosition } from './rules.ts'

/** Named by who has no records, or knows no leader. */
const NO_EPOCH = -1

/** The pause after a cut that failed, in microseconds. */
const CUT_AGAIN_US = 1_000_000

/** Acknowledged by every replica in sync. */
export const ACKS_ALL = -1

export interface PartitionOptions extends PartitionSurroundings {
  readonly topic: string
  readonly topicId: Uuid
  readonly index: number
  readonly log: PartitionLog
  /** As the life before left it on record; 0 where it did not. */
  readonly highWatermark: number
  readonly assignment: Assignment
}

interface FollowerRole {
  readonly kind: 'follower'
  /** −1: nobody leads. */
  readonly leaderId: number
  readonly epoch: number
  /** Whether this leader has found the log to match its own. */
  readonly isMatched?: boolean
}

/** Who reads, and so up to where: another replica, or a consumer that takes open transactions for what they are or not. */
export type Reader = 'replica' | 'uncommitted' | 'committed'

/** Where a fetch goes on, and what whoever sends it believes in; −1 where it knows no epoch. */
export interface AskedPosition {
  readonly currentLeaderEpoch: number
  readonly lastFetchedEpoch: number
  readonly fetchOffset: number
}

/** An error, or where the logs of both part: the last epoch that both can have, and where it ends here. */
export type FetchProblem = { readonly errorCode: ErrorCode } | { readonly divergingEpoch: EpochEnd }

/** Whether appended records are acknowledged, what for they wait, or why they never will be. */
export type Acknowledgement = ErrorCode | 'unflushed' | 'unreplicated'

export class Partition {
  readonly topic: string
  readonly topicId: Uuid
  readonly index: number
  readonly log: PartitionLog
  readonly #around: PartitionSurroundings
  readonly #proposals: IsrProposals
  #role: LeaderRole | FollowerRole = { kind: 'follower', leaderId: -1, epoch: -1 }
  #partitionEpoch = -1
  #highWatermark: number
  #isRemoved = false
  #isCutting = false
  /** What the image has become while the log was being cut. */
  #postponed: Assignment | undefined
  #whenAtRest: (() => void) | undefined

  constructor(options: PartitionOptions) {
    const { topic, topicId, index, log, highWatermark, assignment } = options
    this.topic = topic
    this.topicId = topicId
    this.index = index
    this.log = log
    this.#around = options
    this.#proposals = new IsrProposals(options, {
      partition: this,
      partitionEpoch: () => this.#partitionEpoch,
      leadsIn: (role) => this.#role === role && !this.#isRemoved,
      isrSettled: (partitionEpoch) => {
        this.#partitionEpoch = partitionEpoch
        this.#advance()
        options.changed(this)
      },
    })
    this.#highWatermark = Math.min(Math.max(highWatermark, log.startOffset), options.rules.vouchedEnd(log))
    this.follow(assignment)
  }

  /** Whether this broker leads it, as far as the image knows. */
  get isLeader(): boolean {
    return this.#role.kind === 'leader' && !this.#isRemoved
  }

  /** The epoch in which this broker began to lead it without interruption; −1 where it does not lead. */
  get ledSince(): number {
    return this.#role.kind === 'leader' && !this.#isRemoved ? this.#role.since : -1
  }

  get leaderEpoch(): number {
    return this.#role.epoch
  }

  /** The broker that is followed; undefined where this one leads, or nobody does. */
  get leaderToFollow(): number | undefined {
    const role = this.#role
    return role.kind === 'follower' && role.leaderId >= 0 && !this.#isRemoved ? role.leaderId : undefined
  }

  get isRemoved(): boolean {
    return this.#isRemoved
  }

  /** Whether the log is being cut: until that is over it takes nothing. */
  get isCutting(): boolean {
    return this.#isCutting
  }

  /** Records below are shown to consumers and may be acknowledged. */
  get highWatermark(): number {
    return this.#highWatermark
  }

  /** The image has the partition like this; what is older than what is known is passed over. */
  follow(assignment: Assignment): void {
    // An answer of the controller may have told it before, and a further change may be asked for since.
    if (this.#isRemoved || assignment.partitionEpoch <= this.#partitionEpoch) return
    if (this.#isCutting) {
      this.#postponed = assignment
      return
    }
    assert(assignment.leaderEpoch >= this.#role.epoch, 'leader epochs rise with partition epochs')
    this.#partitionEpoch = assignment.partitionEpoch
    if (assignment.leader === this.#around.nodeId) this.#lead(assignment)
    else this.#followLeader(assignment)
    this.#around.changed(this)
  }

  /** The topic or the replica is gone: nothing is done with the partition any more. `atRest` when its log may be removed. */
  remove(atRest: () => void): void {
    this.#isRemoved = true
    this.#tellRole()
    this.#around.changed(this)
    this.#around.followsAnew(this)
    if (this.#isCutting) this.#whenAtRest = atRest
    else atRest()
  }

  /** Why nothing may be appended with these acks; undefined where it may. */
  appendProblem(acks: number): ErrorCode | undefined {
    if (!this.isLeader) return errorCode.NOT_LEADER_OR_FOLLOWER
    return acks === ACKS_ALL && !this.#hasEnoughInSync ? errorCode.NOT_ENOUGH_REPLICAS : undefined
  }

  /** Appends a batch that was validated, after `appendProblem` found none. */
  appendAsLeader(batch: Uint8Array): AppendResult {
    const role = this.#role
    assert(role.kind === 'leader' && !this.#isRemoved, 'only the leader appends what producers send')
    const result = this.log.append(batch, role.epoch)
    if (result.kind === 'appended') this.#logMoved()
    return result
  }

  /** What is in the log was flushed up to a later offset. */
  flushed(): void {
    this.#logMoved()
    if (this.#role.kind === 'follower') this.#around.followsAnew(this)
  }

  /**
   * Whether the records below `endOffset`, that were appended here in `epoch`, are acknowledged as `acks` asks. A leader that
   * was replaced may have lost them, though it leads again.
   */
  acknowledgement(epoch: number, endOffset: number, acks: number): Acknowledgement {
    const role = this.#role
    if (this.#isRemoved) return errorCode.UNKNOWN_TOPIC_OR_PARTITION
    if (role.kind !== 'leader' || epoch < role.since) return errorCode.NOT_LEADER_OR_FOLLOWER
    const isVouchedFor = this.#around.rules.vouchedEnd(this.log) >= endOffset
    if (acks !== ACKS_ALL) return isVouchedFor ? errorCode.NONE : 'unflushed'
    if (this.#highWatermark < endOffset) return isVouchedFor ? 'unreplicated' : 'unflushed'
    const { hasEnoughInSync } = this.#around.rules
    const isSafe = hasEnoughInSync(maximal(role.isr).length, this.#minInSync(role))
    return isSafe ? errorCode.NONE : errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND
  }

  /** Up to where that reader may read. */
  readableEnd(reader: Reader): number {
    if (reader === 'replica') return this.log.endOffset
    return reader === 'committed' ? this.log.lastStableOffset(this.#highWatermark) : this.#highWatermark
  }

  /** Why nothing is read from here for a fetch, in Kafka's order of checks; undefined where it may be. */
  fetchProblem({ currentLeaderEpoch, lastFetchedEpoch, fetchOffset }: AskedPosition): FetchProblem | undefined {
    // Any negative epoch of a fetch says that it knows none.
    const epochProblem = this.epochProblem(Math.max(currentLeaderEpoch, NO_EPOCH))
    if (epochProblem !== undefined) return { errorCode: epochProblem }
    const { startOffset, endOffset } = this.log
    if (lastFetchedEpoch >= 0) {
      const end = this.endOfEpoch(lastFetchedEpoch)
      if (end === undefined) return { errorCode: errorCode.OFFSET_OUT_OF_RANGE }
      const follower = { epoch: lastFetchedEpoch, endOffset: fetchOffset }
      if (this.#around.rules.haveParted(follower, end)) return { divergingEpoch: end }
    }
    const isInLog = fetchOffset >= startOffset && fetchOffset <= endOffset
    return isInLog ? undefined : { errorCode: errorCode.OFFSET_OUT_OF_RANGE }
  }

  /** Why a request that believes in that leader epoch is refused; undefined where it is not. −1: it knows none. */
  epochProblem(leaderEpoch: number): ErrorCode | undefined {
    return this.#around.rules.epochProblem(leaderEpoch, this.#role.epoch)
  }

  /**
   * Whether the high watermark has not reached the records of the leader epoch yet: what an earlier leader may have shown
   * above it is not known here then, so that it must not be told as the end (KIP-207).
   */
  get isHighWatermarkLagging(): boolean {
    const role = this.#role
    return role.kind === 'leader' && role.epochStart > this.#highWatermark
  }

  /** The largest epoch not above `epoch` that the log knows, and the offset after its last record; undefined for none. */
  endOfEpoch(epoch: number): EpochEnd | undefined {
    return epoch === NO_EPOCH ? undefined : this.log.epochs.endOf(epoch, this.log.endOffset)
  }

  /** The leader epoch at the log's start; −1 where it is not known. */
  get startEpoch(): number {
    const { epochs, startOffset, endOffset } = this.log
    const [first] = epochs.entries
    if (first === undefined) return endOffset <= startOffset ? this.#role.epoch : -1
    return epochs.epochAt(startOffset)
  }

  /** The smallest start of the logs of all replicas that live: records below are deleted everywhere. */
  get lowWatermark(): number {
    const role = this.#role
    const { startOffset } = this.log
    if (role.kind !== 'leader') return startOffset
    return role.lowestStart(startOffset, (id) => this.#around.broker(id)?.fenced === false)
  }

  /** Whether a replica is in sync, as far as the controller has committed it. */
  isInSync(replica: number): boolean {
    return this.#role.kind === 'leader' && this.#role.isr.committed.includes(replica)
  }

  /**
   * The replica in a consumer's rack that it is to read an offset from: in sync, and furthest among those that have it.
   * Undefined where this broker is in the rack itself, does not lead, or nobody else has it there. KIP-392.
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

  /** Takes note of the fetch of a follower, which this broker leads; or why the follower is not answered. */
  noteFetch(follower: number, fetch: FollowerFetch): ErrorCode | undefined {
    const role = this.#role
    if (role.kind !== 'leader' || this.#isRemoved) return errorCode.NOT_LEADER_OR_FOLLOWER
    const progress = role.followers.get(follower)
    // The follower may know of a reassignment that is not known here yet.
    if (progress === undefined) return errorCode.UNKNOWN_LEADER_EPOCH
    const registered = this.#around.broker(follower)
    const isOld = fetch.brokerEpoch >= 0 && registered?.fenced === false && registered.brokerEpoch > fetch.brokerEpoch
    if (isOld) return errorCode.NOT_LEADER_OR_FOLLOWER
    const before = { endOffset: progress.endOffset, logStartOffset: progress.logStartOffset }
    progress.fetched(fetch, this.log.endOffset, this.#around.clock.monotonicUs())
    this.#proposals.grow(role, follower, progress)
    if (progress.endOffset !== before.endOffset) this.#advance()
    if (progress.logStartOffset > before.logStartOffset) this.#around.changed(this)
    return undefined
  }

  /** Has followers leave the ISR that have lagged for too long. */
  shrinkIsr(): void {
    const role = this.#role
    if (role.kind === 'leader' && !this.#isRemoved) this.#proposals.shrink(role)
  }

  /** What to ask the leader for next; undefined while there is none, or the log is not ready to go on. */
  get fetchPosition(): FetchPosition | undefined {
    const { log } = this
    if (this.leaderToFollow === undefined || this.#isCutting) return undefined
    // An offset that is asked for says that everything below it is vouched for.
    if (this.#around.rules.vouchedEnd(log) < log.endOffset) return undefined
    return { leaderEpoch: this.#role.epoch, offset: log.endOffset, lastFetchedEpoch: log.epochs.latest ?? NO_EPOCH }
  }

  /** As a follower: whether it has records that are not known to be committed, and that its leader has not compared yet. */
  get hasUnmatchedTail(): boolean {
    return this.#role.kind === 'follower' && !this.#role.isMatched && this.#highWatermark < this.log.endOffset
  }

  /** As a follower: appends a batch as the leader has it, which goes on where the log ends. */
  appendAsFollower(batch: Uint8Array): DiskError | undefined {
    assert(this.#role.kind === 'follower' && !this.#isCutting, 'only a follower appends what its leader has')
    const result = this.log.appendReplicated(batch)
    if (result.kind === 'failed') return result.error
    this.#around.changed(this)
    return undefined
  }

  /** As a follower: the leader has told its high watermark, and where its log begins. */
  learnFromLeader(highWatermark: number, logStartOffset: number): void {
    assert(this.#role.kind === 'follower' && !this.#isCutting, 'only a follower learns from its leader')
    if (!this.#role.isMatched) this.#role = { ...this.#role, isMatched: true }
    this.#raise(Math.min(highWatermark, this.#around.rules.vouchedEnd(this.log)))
    if (logStartOffset > this.log.startOffset && logStartOffset <= this.#highWatermark) {
      this.log.moveStart(logStartOffset, 'keep')
    }
  }

  /** As a follower: cuts the log so that it ends at an offset. A log that begins above it begins anew there. */
  cutTo(endOffset: number): void {
    this.cut(endOffset >= this.log.startOffset ? { endOffset } : { beginAt: endOffset })
  }

  /**
   * As a follower: cuts the log to an end, or has it begin anew at an offset, with a first batch where one is given; until that
   * is over it takes nothing.
   */
  cut(how: { readonly endOffset: number } | { readonly beginAt: number; readonly first?: Uint8Array }): void {
    assert(this.#role.kind === 'follower' && !this.#isCutting, 'only a follower cuts its log, once at a time')
    this.#isCutting = true
    const { log } = this
    const isOver = (): void => {
      this.#isCutting = false
      this.#highWatermark = Math.min(Math.max(this.#highWatermark, log.startOffset), log.endOffset)
      this.#goOn()
    }
    const cutting = 'beginAt' in how ? log.beginAt(how.beginAt) : log.truncate(how.endOffset)
    const hasCut = (): void => {
      // The leader's log begins within this batch: it would not be given again for an offset below that.
      if ('first' in how && !this.#isRemoved && this.#postponed === undefined) log.appendReplicated(how.first)
      isOver()
    }
    // Where the disk is full nothing has changed, and the next try comes later; after any other failure this life is over.
    this.#around.promises.whenSettled(cutting, hasCut, (error) => {
      if (!(error instanceof DiskError)) throw error
      this.#around.clock.setTimer(CUT_AGAIN_US, isOver)
    })
  }

  /** What came while the log was being cut. */
  #goOn(): void {
    const [atRest, postponed] = [this.#whenAtRest, this.#postponed]
    this.#postponed = undefined
    if (this.#isRemoved) return atRest?.()
    if (postponed !== undefined) this.follow(postponed)
    // Also where that changed only the ISR: nothing was fetched while the log was being cut.
    this.#around.followsAnew(this)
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
      // Followers that have records of an epoch which this log does not know must find out where it ends. KIP-101.
      this.log.beginEpoch(assignment.leaderEpoch)
      this.#role = new LeaderRole(assignment, term())
      this.#tellRole()
      this.#around.followsAnew(this)
    }
    this.#advance()
  }

  #followLeader({ leader, leaderEpoch }: Assignment): void {
    const role = this.#role
    const told = { leaderId: leader, epoch: leaderEpoch }
    if (role.kind === 'follower' && !this.#around.rules.isNewLeader(role, told)) return
    this.#role = { kind: 'follower', leaderId: leader, epoch: leaderEpoch }
    this.#tellRole()
    this.#around.followsAnew(this)
  }

  #tellRole(): void {
    const { observer } = this.#around
    if (!observer.watching) return
    const { kind, epoch: leaderEpoch } = this.#role
    const { topicId, highWatermark } = this
    const role = this.#isRemoved ? 'none' : kind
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

  /** Records were appended, or flushed. */
  #logMoved(): void {
    const role = this.#role
    if (role.kind !== 'leader') return
    this.#advance()
    // Followers wait for records, wherever the high watermark is.
    if (role.followers.size > 0) this.#around.changed(this)
  }

  /** Moves the high watermark of a leader to what everybody who counts vouches for. */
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
    // A topic that begins to vouch for flushed records only may have shown more, and a new leader lag behind the one before.
    if (highWatermark <= this.#highWatermark) return
    assert(highWatermark <= this.log.endOffset, 'the high watermark lies within the log')
    this.#highWatermark = highWatermark
    const { observer, changed } = this.#around
    if (observer.watching) observer.tell({ type: 'HighWatermarkMoved', partition: this.log.directory, highWatermark })
    changed(this)
  }
}
