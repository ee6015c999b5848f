/**
 * What a replica does while it follows, possibly without a leader: it appends the leader's batches, truncates its log, and takes the
 * leader's high watermark, capped at its own log end, and its log start offset. Source: Kafka's `Partition` and `ReplicaFetcherThread`.
 */

import { NO_LEADER_EPOCH } from '../../protocol/constants.ts'
import { assert } from '../../world/assert.ts'
import type { DiskError } from '../../world/disk.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import { FollowerTruncation, type Postponed, type Truncation } from './follower-truncation.ts'
import type { Assignment } from './leader-role.ts'
import { deleteRecords } from './record-deletion.ts'
import type { ReplicaOptions, ReplicaState } from './replica-state.ts'
import type { FetchPosition } from './rules.ts'

export class PartitionFollower {
  readonly #around: ReplicaOptions
  readonly #state: ReplicaState
  readonly #log: PartitionLog
  readonly #truncation: FollowerTruncation
  readonly #resume: (assignment: Assignment) => void
  readonly #loadedStart: number
  /** The offset of the latest deletion while it is in progress, and otherwise 0. */
  #deletingBelow = 0
  /** Whether the high watermark is still the checkpointed one, which may be seconds too old. */
  #isHighWatermarkOld = true
  /** Whether the ISR has had fewer than two members meanwhile, so that no other replica vouches for the leader's log. */
  #wasLeaderAlone = false

  /** `resume` applies the metadata that has waited for a truncation. */
  constructor(around: ReplicaOptions, state: ReplicaState, resume: (assignment: Assignment) => void) {
    this.#around = around
    this.#state = state
    this.#log = state.log
    this.#truncation = new FollowerTruncation(around, state.log)
    this.#resume = resume
    this.#loadedStart = state.log.startOffset
    // Consumers may wait at offsets that the log no longer has, and on a full disk the truncation does not end soon.
    state.log.onCut(() => {
      state.listener.changed()
      around.stepEnded()
    })
  }

  /** Applies metadata that names another leader, or none. */
  follow({ leader: leaderId, leaderEpoch: epoch, isr }: Assignment): void {
    const state = this.#state
    this.#wasLeaderAlone ||= isr.length < 2
    if (state.role.kind === 'follower' && !this.#around.rules.isNewLeader(state.role, { leaderId, epoch })) return
    state.role = { kind: 'follower', leaderId, epoch }
    state.traceRole()
    state.listener.followingChanged()
  }

  /** The leader to fetch from. Undefined if this broker leads or there is no leader. */
  get leaderId(): number | undefined {
    const { role } = this.#state
    return role.kind === 'follower' && role.leaderId >= 0 && !this.#state.isRemoved ? role.leaderId : undefined
  }

  /** The offsets that this replica lacks below the high watermark that its leader last reported. 0 on a leader. */
  get lag(): number {
    const { role } = this.#state
    return role.kind === 'follower' ? Math.max((role.reported?.highWatermark ?? 0) - this.#log.endOffset, 0) : 0
  }

  /** Whether the log is being truncated. It accepts no appends meanwhile. */
  get isTruncating(): boolean {
    return this.#truncation.isInProgress
  }

  /** The position of the next fetch. Undefined if there is no leader or the log is not ready. */
  get fetchPosition(): FetchPosition | undefined {
    const log = this.#log
    if (this.leaderId === undefined || this.isTruncating || log.gapNote === 'unrecorded') return undefined
    // Fetching at an offset confirms all earlier records, so any required flush must come first.
    if (this.#around.rules.vouchedEnd(log) < log.endOffset) return undefined
    return {
      leaderEpoch: this.#state.role.epoch,
      offset: log.endOffset,
      lastFetchedEpoch: log.epochs.latest ?? NO_LEADER_EPOCH,
    }
  }

  /** The log start offset that its fetches report. The leader acknowledges deletions up to there, so it must survive a crash. */
  get durableStart(): number {
    return Math.min(this.#log.startOffset, this.#around.directory.checkpointedStart(this.#log, this.#loadedStart))
  }

  /** Whether its leader has compared the logs in this epoch, and no truncation is in progress. */
  get isMatched(): boolean {
    const { role } = this.#state
    return role.kind === 'follower' && role.reported !== undefined && !this.isTruncating
  }

  /** Whether it has records that are not known to be committed, and that its leader has not compared yet. */
  get hasUnmatchedTail(): boolean {
    return (
      this.#state.role.kind === 'follower' &&
      !this.#state.role.reported &&
      this.#state.highWatermark < this.#log.endOffset
    )
  }

  /** Appends one of the leader's batches unchanged at the log end. */
  append(batch: Uint8Array): DiskError | undefined {
    assert(this.#state.role.kind === 'follower' && !this.isTruncating, 'only a follower appends replicated batches')
    const result = this.#log.appendReplicated(batch)
    if (result.kind === 'failed') return result.error
    this.#around.traffic?.appended(this.#around.topic, batch, 'follower')
    this.#state.listener.changed()
    return undefined
  }

  /** Adopts the leader's high watermark and log start offset. If the log is restarting with its first batch, it does so afterwards. */
  learnFromLeader(highWatermark: number, logStartOffset: number): void {
    const { role } = this.#state
    assert(role.kind === 'follower', 'only a follower learns from its leader')
    // The responses of two connections may arrive in either order.
    const reported = {
      highWatermark: Math.max(highWatermark, role.reported?.highWatermark ?? 0),
      logStartOffset: Math.max(logStartOffset, role.reported?.logStartOffset ?? 0),
    }
    this.#state.role = { ...role, reported }
    this.#isHighWatermarkOld = false
    this.#applyReported()
  }

  #applyReported(): void {
    const state = this.#state
    if (state.role.kind !== 'follower' || state.role.reported === undefined || this.isTruncating) return
    const { highWatermark, logStartOffset: start } = state.role.reported
    state.raiseHighWatermark(Math.min(highWatermark, this.#around.rules.vouchedEnd(this.#log)))
    if (start > this.#deletingBelow && start > this.durableStart && start <= state.highWatermark)
      this.#deleteBelow(start)
  }

  #deleteBelow(offset: number): void {
    const replica = this.#state
    const { directory, rules } = this.#around
    const { epoch } = replica.role
    const isCurrent = () => replica.role.epoch === epoch && !this.isTruncating
    const startMoved = (): void => {
      replica.listener.changed()
      this.#around.stepEnded()
    }
    this.#deletingBelow = offset
    deleteRecords({ replica, offset, directory, steps: rules.deletionSteps, isCurrent, startMoved }, (outcome) => {
      if (this.#deletingBelow === offset) this.#deletingBelow = 0
      if ('lowWatermark' in outcome && isCurrent()) replica.listener.followingChanged()
    })
  }

  /** Moves the records from an offset on out of the log, so that they are copied again. The replica must not be electable. */
  discardFrom(offset: number): void {
    this.truncate({ endOffset: offset, saveAs: this.#around.rules.keepsRecordsUntilReplaced ? 'kept' : undefined })
  }

  /**
   * Truncates the log to an offset, as its leader demands. If that is below the start offset, the log restarts empty there. Records
   * that may have been committed are saved first, because the leader has lost them.
   */
  truncateTo(endOffset: number): void {
    const { highWatermark } = this.#state
    const { directory: partition, startOffset } = this.#log
    const from = Math.max(endOffset, startOffset)
    if (from < highWatermark) {
      this.#around.observer.error(
        `${partition} loses the committed records from offset ${from} to ${highWatermark - 1}, because its leader, broker ${this.leaderId}, does not have them; see "Committed records were truncated" in docs/running/recovery.md`,
        { cause: 'loss', partition, offset: from },
      )
    }
    const saveAs = from < highWatermark || (this.#isHighWatermarkOld && this.#wasLeaderAlone) ? 'stray' : undefined
    this.truncate(endOffset >= startOffset ? { endOffset, saveAs } : { beginAt: endOffset, saveAs })
  }

  /**
   * Truncates the log, or restarts it at an offset with an optional first batch. It accepts no appends
   * until that is done.
   */
  truncate(truncation: Truncation): void {
    assert(this.#state.role.kind === 'follower', 'only a follower truncates')
    this.#truncation.start(truncation, ({ assignment, removal }) => {
      // As in Kafka, a restart resets the high watermark, even if its first batch reaches past the old one.
      const isRestarted = 'beginAt' in truncation && truncation.beginAt === this.#log.startOffset
      this.#state.resetHighWatermark(isRestarted ? truncation.beginAt : this.#state.highWatermark)
      // A truncation at the log end cuts nothing, but may remove the epoch in which a consumer waits.
      this.#state.listener.changed()
      if (removal !== undefined) removal()
      else {
        if (assignment !== undefined) this.#resume(assignment)
        if ('first' in truncation) this.#applyReported()
        // Needed even if only the ISR changed, because fetching paused during the truncation.
        this.#state.listener.followingChanged()
      }
      this.#around.stepEnded()
    })
  }

  /** Holds these until the truncation in progress ends. */
  postpone(events: Readonly<Postponed>): void {
    this.#truncation.postpone(events)
  }

  /** Called after every flush of the log. */
  flushed(): void {
    const { role, listener } = this.#state
    if (role.kind !== 'follower') return
    this.#applyReported()
    listener.followingChanged()
  }
}
