/**
 * Delivers committed batches to the listeners, in order and once per incarnation. Recently appended batches come from
 * memory and older ones from the log. A snapshot replaces everything that was delivered before it.
 *
 * `deliverTo` may be called at any time. Delivery pauses for disk reads, and yields to the event loop at intervals so
 * that a node that is far behind stays responsive. A batch that cannot be decoded stops the node (`onFailed`).
 */

import { assert } from '../../world/assert.ts'
import type { Clock } from '../../world/clock.ts'
import type { DiskError } from '../../world/disk.ts'
import { DirectoryError } from '../log/directory/meta-properties.ts'
import type { Observer } from '../observe/observer.ts'
import { batchesIn, type MetadataLog } from './metadata-log.ts'
import type { CommittedBatch, QuorumListener, SnapshotReceiver } from './quorum.ts'
import type { SnapshotId } from './snapshots/snapshot-id.ts'

export interface DeliveryOptions {
  readonly clock: Pick<Clock, 'setTimer'>
  readonly log: MetadataLog
  /** Delivery yields to the event loop after this many records. */
  readonly sliceRecords: number
  readonly observer: Observer
  readonly listeners: readonly QuorumListener[]
  /** Runs a delivery that continues after a wait. No Raft step may run meanwhile, although listeners can cause events. */
  readonly exclusively: (deliver: () => void) => void
  /** Called after each batch or snapshot has reached all listeners. */
  readonly onDelivered: () => void
  readonly onFailed: (error: DirectoryError | DiskError) => void
}

export class Delivery {
  readonly #options: DeliveryOptions
  #end = 0
  #wanted = 0
  /** Batches that were read from the log and are not delivered yet. */
  #read: Iterator<CommittedBatch> | undefined
  /** True while waiting for a read or for the next event. */
  #isWaiting = false
  #hasFailed = false
  #isStopped = false

  constructor(options: DeliveryOptions) {
    this.#options = options
  }

  /** Everything below this offset is delivered. */
  get end(): number {
    return this.#end
  }

  /** Delivers all records below `highWatermark`, which must be committed. */
  deliverTo(highWatermark: number): void {
    this.#wanted = Math.max(this.#wanted, highWatermark)
    let records = 0
    while (!this.#isWaiting && !this.#hasFailed && this.#end < this.#wanted) {
      if (records >= this.#options.sliceRecords) return this.#pause()
      const batch = this.#decodeOrFail(() => this.#nextInMemory())
      if (batch === 'failed') return
      if (batch === undefined) this.#readMore()
      else {
        records += batch.records.length
        this.#deliver(batch)
      }
    }
  }

  /**
   * Starts delivering a snapshot, which takes effect when it is complete. It must not end before the delivered offset,
   * and no other delivery may run until then.
   */
  beginSnapshot(id: SnapshotId): SnapshotReceiver {
    const { listeners, observer, onDelivered } = this.#options
    const receivers = listeners.flatMap((listener) => listener.snapshotBegun?.(id) ?? [])
    return {
      records: (records) => {
        for (const receiver of receivers) receiver.records(records)
      },
      complete: (timestamp) => {
        assert(!this.#isWaiting && id.endOffset >= this.#end, 'a snapshot covers at least the delivered records')
        this.#end = id.endOffset
        for (const receiver of receivers) receiver.complete(timestamp)
        if (observer.watching) observer.tell({ type: 'SnapshotLoaded', ...id })
        for (const listener of listeners) listener.advanced?.()
        onDelivered()
      },
    }
  }

  /** Gives up a delivery that waits for a read or for its next slice. */
  stop(): void {
    this.#isStopped = true
  }

  /** Whether a delivery is in progress. A snapshot must wait for it. */
  get isUnderWay(): boolean {
    return this.#isWaiting
  }

  /** Asserts that exactly the committed records are delivered, or are going to be. */
  check(highWatermark: number): void {
    assert(Math.max(this.#end, this.#wanted) === highWatermark, 'delivery follows the high watermark')
    assert(this.#end >= this.#wanted || this.#isWaiting || this.#hasFailed, 'committed records are delivered at once')
  }

  checkStopped(): void {
    assert(this.#isStopped, 'a stopped node delivers no records')
  }

  /** Returns the next batch if it is available without a disk read. */
  #nextInMemory(): CommittedBatch | undefined {
    const read = this.#read?.next()
    if (read !== undefined && read.done !== true) return read.value
    this.#read = undefined
    return this.#options.log.takeCached(this.#end, this.#wanted)
  }

  #pause(): void {
    this.#isWaiting = true
    this.#options.clock.setTimer(0, () => this.#resume())
  }

  #readMore(): void {
    this.#isWaiting = true
    const { log, onFailed } = this.#options
    log.read(this.#end, this.#wanted, (error, bytes) => {
      if (this.#isStopped) return
      if (error !== undefined) return onFailed(error)
      assert(bytes.length > 0, 'committed batches can be read')
      this.#read = batchesIn(bytes)
      this.#resume()
    })
  }

  #resume(): void {
    if (this.#isStopped) return
    this.#isWaiting = false
    this.#options.exclusively(() => this.deliverTo(this.#wanted))
  }

  #deliver(committed: CommittedBatch): void {
    assert(committed.baseOffset === this.#end, 'committed records are delivered once and in order')
    this.#end = committed.endOffset
    const { listeners, observer, onDelivered } = this.#options
    // Trace first, because a listener may respond to a waiting request and then stop the node.
    if (observer.watching) observer.tell({ type: 'MetadataCommitted', endOffset: committed.endOffset })
    for (const listener of listeners) {
      listener.committed?.(committed)
      listener.advanced?.()
    }
    onDelivered()
  }

  #decodeOrFail<T>(understand: () => T): T | 'failed' {
    try {
      return understand()
    } catch (error) {
      if (!(error instanceof DirectoryError)) throw error
      this.#hasFailed = true
      this.#options.onFailed(error)
      return 'failed'
    }
  }
}
