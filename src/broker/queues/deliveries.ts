/**
 * The delivery state of one share partition (KIP-932). It does no I/O itself.
 *
 * - available → acquired: a fetch. The delivery count grows. This is not stored.
 * - available → archived: the record is aborted, or compaction has removed its batch.
 * - acquired → acknowledged: an accept.
 * - acquired → archived: a reject or a gap.
 * - acquired → available, or archived at the delivery limit: a release, or the end of the lock or of the session.
 *
 * An acknowledgement takes effect once it is stored, and its records stay locked until then. Other changes take effect at
 * once and are stored afterwards, because losing one only causes another delivery.
 */

import { errorCode } from '../../protocol/errors.ts'
import { ACKNOWLEDGE_TYPE } from '../../protocol/messages/79-share-acknowledge.ts'
import { assert } from '../../world/assert.ts'
import type { Clock } from '../../world/clock.ts'
import type { QueueSettings } from '../config/queue-settings.ts'
import type { DeliveredRange, QueueChange, RecordState, SettleCause, StateRange } from '../observe/queue-events.ts'
import { type Acknowledgement, ownershipProblem } from './acknowledgements.ts'
import { InFlight, type Run, sizeOf } from './in-flight.ts'
import { type Lock, Locks } from './locks.ts'
import { type Outcome, outcomeOf, SUCCESS } from './outcome.ts'
import type { QueueRules } from './rules.ts'
import { type Demand, type ReadBatches, Selection } from './selection.ts'

export interface DeliveriesHost {
  readonly clock: Clock
  readonly rules: QueueRules
  readonly log: { readonly startOffset: number }
  settings(): QueueSettings
  /** Stores the ranges and the start offset, in the order of the calls. */
  store(ranges: readonly StateRange[], done?: (outcome: Outcome) => void): void
  report(change: QueueChange): void
  /** Called when a fetch may be able to acquire more than before. */
  freed(): void
}

/** Whole batches, and the offsets in them that the member now holds. */
export interface Acquisition {
  readonly records: Uint8Array
  readonly acquiredRecords: readonly DeliveredRange[]
}

export class Deliveries {
  readonly inFlight: InFlight
  readonly #host: DeliveriesHost
  readonly #locks: Locks<Run>
  #isClosed = false

  constructor(host: DeliveriesHost, startOffset: number, stored: readonly StateRange[]) {
    this.#host = host
    this.#locks = new Locks(host.clock, (lock) => this.#endLocks([lock], 'lock-expired'))
    this.inFlight = new InFlight(startOffset)
    for (const range of stored) this.#assign(range, range.state)
  }

  /** The offset to read from, or Infinity if no more records may be in flight. */
  get fetchOffset(): number {
    const { startOffset, nextOffset, endOffset } = this.inFlight
    return nextOffset < endOffset || endOffset - startOffset < this.#host.settings().inFlightMax ? nextOffset : Infinity
  }

  acquire(demand: Demand, read: ReadBatches): Acquisition {
    assert(!this.#isClosed, 'no record is acquired after closing')
    const selection = new Selection(this.inFlight, this.#host.rules, this.#host.settings(), demand)
    const records = selection.choose(read)
    const runs = selection.acquired.flatMap((range) => this.#assign(range, 'acquired'))
    this.#lock('ShareRecordsAcquired', demand.member, runs)
    const skipped = selection.skipped.flatMap(([first, last]) => this.#availableIn(first, last))
    if (skipped.length > 0) this.#host.store(this.#settle(skipped, 'skipped', () => 'archived'))
    return { records, acquiredRecords: selection.acquired }
  }

  /** Applies all of the acknowledgements, or none if one is invalid. */
  acknowledge(member: string, ranges: readonly Acknowledgement[], done: (outcome: Outcome) => void): void {
    const { rules } = this.#host
    assert(!this.#isClosed, 'no record is acknowledged after closing')
    const problem = ownershipProblem(this.inFlight, rules, member, ranges)
    if (problem !== undefined) return done(problem)
    const renewals = ranges.filter(({ type }) => type === ACKNOWLEDGE_TYPE.renew)
    if (renewals.length > 0 && !this.#host.settings().allowsRenewal)
      return done(outcomeOf(errorCode.INVALID_RECORD_STATE, 'The group has share.renew.acknowledge.enable=false.'))
    const renewed: Run[] = []
    const runs: Run[] = []
    const parts = this.inFlight.cutEach(ranges)
    for (const [index, { type }] of ranges.entries()) {
      for (const run of parts[index]!) {
        assert(run.lock !== undefined, 'only a locked record is acknowledged')
        assert(run.nextState === undefined, 'a record has one acknowledgement at a time')
        if (type === ACKNOWLEDGE_TYPE.renew) renewed.push(run)
        else {
          this.inFlight.set(run, 'acquired', this.#stateAfter(type, run))
          runs.push(run)
        }
      }
    }
    this.#lock('ShareLocksRenewed', member, renewed)
    if (renewals.length === ranges.length) return done(SUCCESS)
    // Offsets below the start offset need a write too, because that start offset may not be stored yet.
    this.#host.store(runs.map(rangeOf), (outcome) => {
      if (!this.#isClosed) this.#stored(member, runs, outcome)
      if (rules.acknowledgesWhen === 'stored') done(outcome)
    })
    if (rules.acknowledgesWhen === 'received') done(SUCCESS)
  }

  /** Releases the records of a member whose session has ended. */
  release(member: string): void {
    this.#endLocks(this.#locks.of(member), 'session-closed')
    const haveEnded = this.#isClosed || this.#locks.of(member).every(({ endedBy }) => endedBy !== undefined)
    assert(haveEnded, 'all locks of a member end with its session')
  }

  /** Ends the locks that have expired by the wall clock. */
  expireNow(): void {
    const nowMs = this.#host.clock.wallMs()
    this.#endLocks(
      this.#locks.all().filter((lock) => lock.expiresAtWallMs <= nowMs),
      'lock-expired',
    )
  }

  /** Moves the start offset past the records that are finished or no longer in the log. */
  moveStart(): void {
    const { rules, log } = this.#host
    const unfinished = this.inFlight.firstOffsetWhere(({ state }) => !rules.isFinished(state), log.startOffset)
    const startOffset = Math.max(unfinished, log.startOffset)
    if (startOffset <= this.inFlight.startOffset) return
    for (const run of this.inFlight.dropBelow(startOffset)) this.#locks.unlock(run)
    this.#host.report({ type: 'ShareStartMoved', startOffset, logStartOffset: log.startOffset })
  }

  close(): void {
    assert(!this.#isClosed, 'deliveries are closed once')
    this.#isClosed = true
    for (const { timer } of this.#locks.all()) timer.cancel()
  }

  checkBetweenEvents(): void {
    this.inFlight.check()
    this.#locks.check()
    const runs = this.inFlight.overlapping(this.inFlight.startOffset, Infinity)
    const locked = new Set(this.#locks.all().flatMap((lock) => [...lock.runs]))
    for (const run of runs) {
      const wasListed = locked.delete(run)
      assert(wasListed === (run.lock !== undefined), 'a locked run belongs to one of the locks')
      assert(run.lock?.endedBy === undefined || run.nextState !== undefined, 'only a pending write outlasts a lock')
    }
    assert(locked.size === 0, 'no lock holds a run below the start offset')
  }

  #assign(range: DeliveredRange, state: RecordState): readonly Run[] {
    const runs = this.inFlight.cut(range.firstOffset, range.lastOffset)
    for (const run of runs) {
      this.inFlight.set(run, state)
      run.deliveryCount = range.deliveryCount
      run.firstDeliverySize ||= sizeOf(range)
    }
    return runs
  }

  #availableIn(first: number, last: number): readonly Run[] {
    return this.inFlight
      .overlapping(first, last)
      .filter(({ state }) => state === 'available')
      .flatMap((run) => this.inFlight.cut(Math.max(first, run.firstOffset), Math.min(last, run.lastOffset)))
  }

  #lock(type: 'ShareRecordsAcquired' | 'ShareLocksRenewed', member: string, runs: readonly Run[]): void {
    if (runs.length === 0) return
    const { lockMs } = this.#host.settings()
    this.#locks.lock(member, runs, lockMs)
    this.#host.report({ type, member, lockMs, ranges: runs.map(rangeOf) })
  }

  #stateAfter(type: number, { deliveryCount }: Run): RecordState {
    if (type !== ACKNOWLEDGE_TYPE.release) return type === ACKNOWLEDGE_TYPE.accept ? 'acknowledged' : 'archived'
    return this.#host.rules.afterFailure(deliveryCount, this.#host.settings().deliveryLimit)
  }

  /** After a failed write, the member holds the records as before, unless their lock has ended meanwhile. */
  #stored(member: string, written: readonly Run[], outcome: Outcome): void {
    this.#host.report({ type: 'ShareAcknowledgementEnded', member, error: outcome.errorCode })
    const runs = written.filter(({ lastOffset }) => lastOffset >= this.inFlight.startOffset)
    for (const run of runs) assert(run.nextState !== undefined, 'a run keeps its outcome until the write ends')
    if (runs.length === 0) return
    if (outcome.errorCode === errorCode.NONE) {
      this.#settle(runs, 'acknowledged', (run) => run.nextState!)
      return this.#host.freed()
    }
    for (const run of runs) this.inFlight.set(run, 'acquired')
    for (const lock of new Set(runs.map((run) => run.lock!)))
      if (lock.endedBy !== undefined) this.#endLocks([lock], lock.endedBy)
  }

  #endLocks(locks: readonly Lock<Run>[], cause: 'lock-expired' | 'session-closed'): void {
    if (this.#isClosed) return
    const ranges = locks.flatMap((lock) => {
      lock.endedBy = cause
      const runs = [...lock.runs].filter(({ nextState }) => nextState === undefined)
      return runs.length === 0
        ? []
        : this.#settle(runs, cause, (run) => this.#stateAfter(ACKNOWLEDGE_TYPE.release, run))
    })
    if (ranges.length === 0) return
    this.#host.store(ranges)
    this.#host.freed()
  }

  /** Gives runs of one holder their new states, and returns them. */
  #settle(runs: readonly Run[], cause: SettleCause, stateOf: (run: Run) => RecordState): readonly StateRange[] {
    const member = runs[0]!.lock?.member
    for (const run of runs) {
      assert(
        run.state === (cause === 'skipped' ? 'available' : 'acquired'),
        'a record is settled once for each delivery',
      )
      this.inFlight.set(run, stateOf(run))
      this.#locks.unlock(run)
    }
    const ranges = runs.map(rangeOf)
    this.#host.report({ type: 'ShareRecordsSettled', member, cause, ranges })
    this.moveStart()
    return ranges
  }
}

function rangeOf({ firstOffset, lastOffset, deliveryCount, state, nextState }: Run): StateRange {
  return { firstOffset, lastOffset, deliveryCount, state: nextState ?? state }
}
