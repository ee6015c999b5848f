/**
 * This node's controller. When active, it makes decisions. A decision is a batch of metadata records that is appended,
 * applied to the cluster state immediately so that the next decision sees it, and acknowledged when committed. As a
 * standby, it applies committed records so that it can take over at any time.
 *
 * `elected` makes a standby active, after all records of earlier epochs are applied. `resigned` makes it a standby
 * again: uncommitted records are reverted and pending requests fail with NOT_CONTROLLER. Such a decision may still be
 * committed later, and is then applied like any other. Each kind of request has its own file in this folder.
 */

import { errorCode } from '../../protocol/errors.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import { assert } from '../../world/assert.ts'
import { messageOf } from '../../world/message-of.ts'
import { inSlices } from '../delayed/slices.ts'
import type { AppendedRecords, AppendResult, CommittedRecords, SnapshotReceiver } from '../quorum/quorum.ts'
import type { SnapshotId } from '../quorum/snapshots/snapshot-id.ts'
import type { Voter } from '../quorum/voters/voter-set.ts'
import { BrokerSessions } from './broker-sessions.ts'
import { ClusterState } from './cluster-state.ts'
import type { ControllerOptions, Decider } from './decider.ts'
import { Fencing } from './fencing.ts'
import { IdleRecords } from './idle-records.ts'
import { LeaderUpkeep } from './partitions/leader-upkeep.ts'
import { type Decided, notController, Refusal } from './refusal.ts'
import { TransactionWriting } from './transaction-writing.ts'

/** The soft state of an active controller. */
interface Term {
  readonly epoch: number
  readonly sessions: BrokerSessions
  readonly fencing: Fencing
  readonly idleRecords: IdleRecords
  readonly upkeep: LeaderUpkeep
  readonly departures: Set<() => readonly number[]>
}

interface Waiting {
  /** Exclusive. The response waits until all lower offsets are committed. */
  readonly offset: number
  readonly done: Decided
}

export class Controller implements Decider {
  readonly options: ControllerOptions
  #state: ClusterState
  #term: Term | undefined
  #waiting: Waiting[] = []
  /** Everything below this offset is applied to the state. */
  #appliedEnd = 0
  /** Everything below this offset was delivered as committed. */
  #committedEnd = 0
  #isHalted = false
  /** An operation that spans several events. Other decisions wait until it ends. */
  #underWay: { resigned(): void } | undefined
  #postponed: (() => void)[] = []

  constructor(options: ControllerOptions) {
    this.options = options
    this.#state = new ClusterState()
  }

  /** The cluster state. Loading a snapshot replaces the object. */
  get state(): ClusterState {
    return this.#state
  }

  get isActive(): boolean {
    return this.#term !== undefined
  }

  /** The epoch in which this node leads, or −1. */
  get epoch(): number {
    return this.#term?.epoch ?? -1
  }

  /** The broker sessions. Only an active controller has them. */
  get sessions(): BrokerSessions {
    assert(this.#term !== undefined, 'only an active controller has sessions')
    return this.#term.sessions
  }

  get departures(): Set<() => readonly number[]> {
    return this.#term?.departures ?? new Set()
  }

  /** The number of responses that wait for a commit. */
  get waiting(): number {
    return this.#waiting.length
  }

  /** How many partitions are placed or changed in one event. */
  get slicePartitions(): number {
    return this.options.settings.value('internal.controller.slice.partitions')
  }

  /** The offset of the next record. Only the active controller appends records. */
  get nextOffset(): number {
    return this.#appliedEnd
  }

  /**
   * Runs an operation atomically, from reading the state to deciding. It waits for an operation in progress, which may
   * have written half a transaction, and for those that already wait. A response may start the next request of its
   * connection synchronously, so a busy connection could otherwise starve the others.
   */
  perform(operation: () => void): void {
    const timed = this.options.counters?.timedOperation(operation) ?? operation
    if (this.#postponed.length === 0) this.proceed(timed)
    else this.#postponed.push(timed)
  }

  /** Like `perform`, for a step that may be part of the current operation. It does not queue behind later requests. */
  proceed(operation: () => void): void {
    if (this.#underWay === undefined) operation()
    else this.#postponed.push(operation)
  }

  /**
   * Like `perform`, for an operation whose planning may take long. `look` runs in slices while other decisions wait, so
   * the state does not change under it. `decide` gets the result, or undefined if this controller is not active.
   */
  performInSlices<T>(look: () => Generator<void, T>, decide: (found: T | undefined) => void): void {
    this.perform(() => {
      const term = this.#term
      if (term === undefined) return decide(undefined)
      this.#underWay = { resigned: () => decide(undefined) }
      let hasPaused = false
      inSlices({ ...this.#slices(term), stepsMax: this.slicePartitions }, look(), (found) => {
        this.#underWay = undefined
        decide(found)
        if (hasPaused) this.#performPostponed()
      })
      hasPaused = true
    })
  }

  /**
   * Appends records atomically, applies them, and calls `done` when they are committed. Without records, it waits for
   * all earlier decisions. If the append fails, nothing is applied and `done` is called immediately. Records that
   * exceed one batch are written as a transaction (KIP-868). Call it inside `perform`.
   */
  decide(records: readonly MetadataRecord[], done: Decided): void {
    assert(this.#underWay === undefined, 'no decision is made while another operation is in progress')
    const term = this.#term
    if (term === undefined) return done(notController())
    if (records.length === 0) return this.whenCommitted(done)
    const batchRecords = this.options.settings.value('internal.metadata.batch.records')
    if (records.length <= batchRecords) {
      const refusal = this.#append(records, done)
      if (refusal !== undefined) done(refusal)
      return
    }
    this.options.observer.enter('metadata-transaction')
    this.#newTransaction(term, records, done).start()
  }

  /** Appends a voter set, for which `whenCommitted` then waits like for a decision. Call it inside `perform`. */
  appendVoters(voters: readonly Voter[]): Refusal | undefined {
    const appended = this.options.quorum.appendVoters(voters, this.epoch)
    if (appended.kind !== 'appended') return refusalOf(appended)
    this.#appliedEnd = appended.endOffset
    this.options.observer.info(`the voters are now ${voters.map(({ voterId }) => voterId).join(', ')}`)
    return undefined
  }

  /** Calls `done` when all decisions so far are committed, which may be immediately. */
  whenCommitted(done: Decided): void {
    if (this.#term === undefined) done(notController())
    else if (this.#committedEnd >= this.#appliedEnd) done(undefined)
    else this.#waiting.push({ offset: this.#appliedEnd, done })
  }

  /** Applies committed records that this term did not write, and completes the waiting responses. */
  committed(batch: CommittedRecords): void {
    if (this.#isHalted) return
    if (batch.baseOffset >= this.#appliedEnd) {
      this.#apply(this.state, batch.records, (index) => batch.baseOffset + index)
      this.#appliedEnd = batch.endOffset
    }
    this.#committedEnd = batch.endOffset
    this.state.commitTo(batch.endOffset - 1)
    while (this.#waiting.length > 0 && this.#waiting[0]!.offset <= batch.endOffset) {
      this.#waiting.shift()!.done(undefined)
    }
    this.#check()
  }

  /** Replaces the state when the snapshot is complete. Only followers receive snapshots. */
  snapshotBegun({ endOffset }: SnapshotId): SnapshotReceiver {
    assert(this.#term === undefined, 'a leader loads no snapshot')
    const state = new ClusterState()
    const last = endOffset - 1
    return {
      records: (records) => {
        if (this.#isHalted) return
        this.#apply(state, records, () => last)
        state.commitTo(last)
      },
      complete: () => {
        if (this.#isHalted) return
        this.#state = state
        this.#appliedEnd = endOffset
        this.#committedEnd = endOffset
      },
    }
  }

  /** Becomes the active controller. */
  elected(epoch: number): void {
    if (this.#isHalted) return
    assert(this.#term === undefined, 'a term begins after the last one has ended')
    const { settings, world, idleIntervalMs = 0 } = this.options
    const sessions = new BrokerSessions(settings.value('broker.session.timeout.ms') * 1000)
    const fencing = new Fencing(this, sessions)
    const idleRecords = new IdleRecords(world.clock, idleIntervalMs, () => this.#appendNoOp(epoch))
    const upkeep = new LeaderUpkeep(this)
    this.#term = { epoch, sessions, fencing, idleRecords, upkeep, departures: new Set() }
    idleRecords.start()
    // The previous leader failed in the middle of a transaction, so its records must not take effect.
    if (this.state.isInTransaction && this.options.rules.openTransaction() === 'abort') {
      this.#newTransaction(this.#term, [], () => undefined).abort(
        'The active controller changed during the transaction.',
      )
    }
    // The abort may undo the fencing of a broker, so the sessions start after it.
    this.perform(() => {
      if (this.epoch === epoch) this.#startSessions()
    })
    upkeep.start()
    this.#check()
  }

  /** Becomes a standby and reverts uncommitted records. */
  resigned(epoch: number): void {
    if (this.#isHalted) return
    assert(this.#term?.epoch === epoch, 'only the current term can end')
    this.#term.fencing.stop()
    this.#term.idleRecords.stop()
    this.#term.upkeep.stop()
    this.#term = undefined
    this.state.revertTo(this.#committedEnd - 1)
    this.#appliedEnd = this.#committedEnd
    const waiting = this.#waiting.map(({ done }) => done)
    const underWay = this.#underWay
    this.#waiting = []
    this.#underWay = undefined
    for (const done of waiting) done(notController())
    underWay?.resigned()
    this.#performPostponed()
    this.#check()
  }

  /** Elects leaders soon, because an earlier attempt could not be appended. */
  retryElections(): void {
    this.#term?.upkeep.retry()
  }

  /** Makes sure that the session timer runs. Called when a session starts or is extended. */
  watchSessions(): void {
    this.#term?.fencing.arm()
  }

  checkBetweenEvents(): void {
    if (this.#isHalted) return
    this.#check()
    this.#term?.idleRecords.check()
    this.#term?.upkeep.check()
    if (this.#underWay === undefined) this.#term?.sessions.check(this.state.brokers())
    this.state.check(this.#committedEnd >= this.#appliedEnd)
  }

  checkStopped(): void {
    assert(!this.isActive && this.#waiting.length === 0, 'the controller resigns when its node stops')
  }

  /** A new controller does not know when the last heartbeats were, so every unfenced broker gets a full session. */
  #startSessions(): void {
    const nowUs = this.options.world.clock.monotonicUs()
    for (const { brokerId, brokerEpoch, fenced } of this.state.brokers()) {
      if (!fenced) this.sessions.touch(brokerId, brokerEpoch, nowUs)
    }
    this.watchSessions()
  }

  /** Makes other operations wait until the transaction is ended or aborted. */
  #newTransaction(term: Term, records: readonly MetadataRecord[], done: Decided): TransactionWriting {
    const options = {
      batchRecords: this.options.settings.value('internal.metadata.batch.records'),
      ...this.#slices(term),
      sizes: this.options.world.sizes,
      append: (batch: readonly MetadataRecord[], told: Decided | undefined) => this.#append(batch, told),
      ended: () => {
        this.#underWay = undefined
        this.#performPostponed()
      },
    }
    const writing = new TransactionWriting(options, records, done)
    this.#underWay = writing
    return writing
  }

  /** Appends and applies one batch. Unless a refusal is returned, `done` is called at the commit. */
  #append(records: readonly MetadataRecord[], done: Decided | undefined): Refusal | undefined {
    const appended = this.options.quorum.append(records, this.epoch)
    if (appended.kind !== 'appended') return refusalOf(appended)
    assert(appended.baseOffset >= this.#appliedEnd, 'records are appended after everything that is applied')
    if (done !== undefined) this.#waiting.push({ offset: appended.endOffset, done })
    this.#apply(this.state, records, (index) => appended.baseOffset + index)
    this.#appliedEnd = appended.endOffset
    this.#term?.idleRecords.appended()
    if (done !== undefined) this.options.observer.enter('decision-uncommitted')
    return undefined
  }

  /** Asserts what must hold between the fields, if the world asks for that. */
  #check(): void {
    if (this.options.world.checksState !== true || this.#isHalted) return
    assert(this.#committedEnd <= this.#appliedEnd, 'the controller has applied all committed records')
    assert(this.#underWay !== undefined || this.#postponed.length === 0, 'operations wait only for one in progress')
    let offset = this.#committedEnd + 1
    for (const waiting of this.#waiting) {
      assert(offset <= waiting.offset && waiting.offset <= this.#appliedEnd, 'responses wait for uncommitted records')
      offset = waiting.offset
    }
    if (this.#term !== undefined) return this.#term.fencing.check()
    assert(this.#appliedEnd === this.#committedEnd, 'a standby has applied only committed records')
    assert(this.#underWay === undefined, 'a standby has no operation in progress')
  }

  /** Failures are ignored. If the disk is full, the next NoOp may fit. */
  #appendNoOp(epoch: number): void {
    assert(this.epoch === epoch, 'the timer for NoOp records ends with its term')
    if (this.options.isDiskFull?.() === true) return
    this.perform(() => {
      if (this.epoch === epoch) this.#append([{ type: 'NoOpRecord', version: 0 }], undefined)
    })
  }

  /** Slice options for work that continues in later events until the term ends. */
  #slices(term: Term) {
    return { clock: this.options.world.clock, goesOn: () => this.#term === term && !this.#isHalted }
  }

  #performPostponed(): void {
    while (this.#underWay === undefined && this.#postponed.length > 0) this.#postponed.shift()!()
  }

  #apply(state: ClusterState, records: readonly MetadataRecord[], offsetOf: (index: number) => number): void {
    const { beforeApply, rules, world, observer } = this.options
    for (const [index, record] of records.entries()) {
      try {
        beforeApply?.(record.type, offsetOf(index))
        state.apply(record, offsetOf(index))
      } catch (cause) {
        if (rules.afterFailedApply() === 'go-on') continue
        const why = messageOf(cause)
        const what = `${record.type} at offset ${offsetOf(index)}`
        observer.warn(`stopping this node, because a metadata record could not be applied: ${what}: ${why}`)
        this.#isHalted = true
        this.#waiting = []
        return world.halt(new Error(`a metadata record could not be applied: ${what}: ${why}`, { cause }))
      }
    }
  }
}

function refusalOf(result: Exclude<AppendResult, AppendedRecords>): Refusal {
  if (result.kind === 'not-leader') return notController()
  return new Refusal(errorCode.KAFKA_STORAGE_ERROR, result.error.message, result.error)
}
