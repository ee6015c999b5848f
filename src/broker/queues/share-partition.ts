/**
 * One group's view of a partition that this broker leads: its deliveries, its stored state and its waiting fetches.
 *
 * - loading → active: the share coordinator has returned the state, and has thereby fenced earlier leaders.
 * - active → loading: a check has found that the state was reset or deleted. The locks are dropped, and fetches go on waiting.
 * - loading or active → closed: loading failed, the leadership ended, a write was fenced, or the group's last session on
 *   this broker ended. The next fetch creates a new share partition.
 *
 * One fetch reads at a time. The others wait in FIFO order and are woken one by one, so an append costs the same however
 * many members wait.
 */

import { errorCode } from '../../protocol/errors.ts'
import { assert } from '../../world/assert.ts'
import type { BufferPool } from '../../world/buffer-pool.ts'
import { type Clock, isPending, type Timer } from '../../world/clock.ts'
import type { QueueSettings } from '../config/queue-settings.ts'
import type { QueueChange, QueueEvent } from '../observe/queue-events.ts'
import type { Partition } from '../replication/partition.ts'
import { type Acquisition, Deliveries, type DeliveriesHost } from './deliveries.ts'
import { findFirstOffset } from './first-offset.ts'
import { type Outcome, outcomeOf, SUCCESS } from './outcome.ts'
import type { FetchTimes, QueueRules } from './rules.ts'
import type { Demand } from './selection.ts'
import { type ByteLimit, ShareReader } from './share-reader.ts'
import { type LoadedState, type StateClient, StoredState } from './stored-state.ts'

export interface SharePartitionHost {
  readonly clock: Clock
  readonly rules: QueueRules
  readonly buffers: BufferPool
  readonly client: StateClient
  settingsOf(group: string): QueueSettings
  report(change: QueueChange, subject: Omit<QueueEvent, 'type'>): void
  /** Called when all of its changes are stored. */
  drained(share: SharePartition): void
  closed(share: SharePartition): void
}

/** A fetch, as a share partition sees it. */
export interface Fetcher extends FetchTimes {
  /** Whether its member can no longer receive records. */
  readonly isGone: boolean
  /** Called while it waits, if the share partition has records, is confirmed or is closed. */
  wake(): void
}

/** A call to the share coordinator can fail at once, so the next check must not follow at once. */
const RECHECK_US = 20_000

export class SharePartition {
  readonly group: string
  readonly partition: Partition
  readonly reader: ShareReader
  readonly waiting = new Set<Fetcher>()
  readonly #host: SharePartitionHost
  readonly #subject: Omit<QueueEvent, 'type'>
  readonly #ledSince: number
  #stored: StoredState
  #deliveries: Deliveries | undefined
  #closedWith: Outcome | undefined
  #recheck: Timer | undefined
  #isReading = false
  #isWaking = false

  constructor(host: SharePartitionHost, group: string, partition: Partition) {
    const { topic, topicId, index, leaderEpoch } = partition
    assert(partition.isLeader, 'only a leader has share partitions')
    this.group = group
    this.partition = partition
    this.reader = new ShareReader(partition, host.buffers, () => host.settingsOf(group))
    this.#host = host
    this.#subject = { group, partition: `${topic}-${index}`, topicId, leaderEpoch }
    this.#ledSince = partition.ledSince
    this.#stored = this.#newStoredState()
  }

  /** Undefined unless it is active. */
  get deliveries(): Deliveries | undefined {
    return this.#deliveries
  }

  /** The error for its requests, once it is closed. */
  get closedWith(): Outcome | undefined {
    return this.#closedWith
  }

  get isWriting(): boolean {
    return this.#stored.isWriting
  }

  get unansweredSinceUs(): number {
    return this.#stored.unansweredSinceUs
  }

  /** An estimate of the bytes that a fetch could read now. */
  get readyBytes(): number {
    if (this.#deliveries === undefined || this.#isReading || !this.#isLed) return 0
    this.#deliveries.moveStart()
    return this.reader.bytesFrom(this.#deliveries.fetchOffset)
  }

  /** Whether it is active, but the fetch must wait until the share coordinator has confirmed the state. */
  isInDoubtFor(fetcher: Fetcher): boolean {
    return this.#deliveries !== undefined && !this.#host.rules.isConfirmed(this.#stored.confirmation, fetcher)
  }

  /** Starts a check of the state if the fetch needs one. */
  confirmFor(fetcher: Fetcher): void {
    if (this.isInDoubtFor(fetcher)) this.#stored.reconfirm(this.#deliveries!.inFlight)
  }

  load(): void {
    assert(
      this.#deliveries === undefined && this.#closedWith === undefined,
      'only a loading share partition reads its state',
    )
    const epochs = this.#host.rules.readsWithEpochs ? this.partition.log.epochs.entries : []
    this.#stored.read(epochs, (state) => {
      if ('errorCode' in state) return this.close(state)
      if (state.startOffset >= 0) return this.#activate(state)
      const { reset } = this.#host.settingsOf(this.group)
      findFirstOffset(this.partition, reset, this.#host.clock.wallMs(), (found) =>
        typeof found === 'number' ? this.#begin({ ...state, startOffset: found }) : this.close(found),
      )
    })
  }

  /** Reads and acquires records. If it acquires none, the result is the error or `SUCCESS`. */
  fetch(fetcher: Fetcher, demand: Demand & ByteLimit, done: (result: Acquisition | Outcome) => void): void {
    assert(this.#deliveries !== undefined && !this.#isReading, 'one fetch at a time reads an active share partition')
    assert(!this.isInDoubtFor(fetcher), 'a fetch reads only from a confirmed state')
    const deliveries = this.#deliveries
    this.#isReading = true
    this.reader.read(deliveries.fetchOffset, demand, (read) => {
      assert(this.#isReading, 'a read ends once')
      const hasRead = typeof read !== 'number'
      const mayAcquire = hasRead && !fetcher.isGone && deliveries === this.#deliveries
      const result = mayAcquire ? deliveries.acquire(demand, read) : undefined
      const hasAcquired = result !== undefined && result.acquiredRecords.length > 0
      if (hasRead && !hasAcquired) this.#host.buffers.give(read.batches)
      this.#isReading = false
      // Those that wait go first, because the response may start this member's next fetch.
      this.#wakeFetches()
      done(hasAcquired ? result : (this.#closedWith ?? (hasRead ? SUCCESS : outcomeOf(read))))
    })
  }

  /** Reacts to a change of the partition's leader, high watermark or start offset. */
  followPartition(): void {
    if (this.#isLed) this.#wakeFetches()
    else this.close(outcomeOf(this.partition.removalError ?? errorCode.NOT_LEADER_OR_FOLLOWER))
  }

  #wakeFetches(): void {
    if (this.#isWaking) return
    this.#isWaking = true
    for (const fetcher of this.waiting) {
      if (this.readyBytes === 0) break
      fetcher.wake()
    }
    this.#isWaking = false
  }

  /** Drops all locks, and fails the pending acknowledgements and fetches. */
  close(outcome: Outcome): void {
    if (this.#closedWith !== undefined) return
    this.#closedWith = outcome
    this.#recheck?.cancel()
    this.#dropDeliveries(outcome)
    this.#host.closed(this)
    this.#stored.close(outcome)
    for (const fetcher of this.waiting) fetcher.wake()
    assert(this.waiting.size === 0, 'no fetch waits for a closed share partition')
  }

  checkBetweenEvents(): void {
    assert(this.#closedWith === undefined && !this.#stored.isOver, 'a closed share partition is forgotten')
    assert(this.#isLed, 'a share partition closes in the event in which its broker stops leading')
    assert(!this.#isWaking, 'fetches are woken within one event')
    const isConfirming = this.#stored.isChecking || isPending(this.#recheck)
    for (const fetcher of isConfirming ? [] : this.waiting)
      assert(!this.isInDoubtFor(fetcher), 'the state is checked again while a fetch waits for its confirmation')
    this.#stored.checkBetweenEvents()
    this.#deliveries?.checkBetweenEvents()
  }

  #newStoredState(): StoredState {
    const { clock, client } = this.#host
    const { topicId, leaderEpoch } = this.#subject
    return new StoredState({
      clock,
      client,
      key: { groupId: this.group, topicId, partition: this.partition.index },
      leaderEpoch,
      currentEpoch: () => this.partition.leaderEpoch,
      fenced: (outcome) => this.close(outcome),
      confirmed: () => {
        this.#stored.catchUp(this.#deliveries!.inFlight)
        this.#confirmOrWake()
      },
      unanswered: () => {
        this.#recheck?.cancel()
        if (this.waiting.size > 0) this.#recheck = clock.setTimer(RECHECK_US, () => this.#confirmOrWake())
      },
      replaced: () => this.#reload(),
      drained: () => this.#host.drained(this),
    })
  }

  /** A fetch that arrived after the request was sent may need another one. */
  #confirmOrWake(): void {
    for (const fetcher of [...this.waiting]) {
      this.confirmFor(fetcher)
      if (this.waiting.has(fetcher)) fetcher.wake()
    }
  }

  #reload(): void {
    const outcome = outcomeOf(errorCode.NOT_LEADER_OR_FOLLOWER, 'The offsets of the group were changed.')
    assert(this.#deliveries !== undefined, 'only an active share partition finds its state replaced')
    const replaced = this.#stored
    this.#stored = this.#newStoredState()
    this.#dropDeliveries(outcome)
    this.load()
    replaced.close(outcome)
    // A fetch that has waited for this partition's turn may take the records of others now.
    this.#confirmOrWake()
    this.#host.drained(this)
  }

  #dropDeliveries({ errorCode: error }: Outcome): void {
    if (this.#deliveries !== undefined) this.#host.report({ type: 'SharePartitionUnloaded', error }, this.#subject)
    this.#deliveries?.close()
    this.#deliveries = undefined
  }

  get #isLed(): boolean {
    return !this.partition.isRemoved && this.partition.ledSince === this.#ledSince
  }

  #begin(state: LoadedState): void {
    if (!this.#host.rules.storesFirstStart) return this.#activate(state)
    this.#stored.write({ startOffset: state.startOffset, completeCount: 0 }, [], (outcome) =>
      outcome.errorCode === errorCode.NONE ? this.#activate(state) : this.close(outcome),
    )
  }

  #activate(state: LoadedState): void {
    if (this.#closedWith !== undefined) return
    assert(this.#deliveries === undefined, 'only a share partition that is loading becomes active')
    const host: DeliveriesHost = {
      clock: this.#host.clock,
      rules: this.#host.rules,
      log: this.partition.log,
      settings: () => this.#host.settingsOf(this.group),
      store: (ranges, done) => this.#stored.write(deliveries.inFlight, ranges, done),
      report: (change) => this.#host.report(change, this.#subject),
      freed: () => this.#wakeFetches(),
    }
    const ranges = host.rules.restored(state.ranges)
    const deliveries = new Deliveries(host, state.startOffset, ranges)
    this.#deliveries = deliveries
    host.report({ type: 'SharePartitionLoaded', ...state, ranges })
    deliveries.moveStart()
    this.#confirmOrWake()
  }
}
