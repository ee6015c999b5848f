/**
 * Chooses the offsets that a fetch acquires from the batches that it has read. It reads only batch headers.
 *
 * As in Kafka, transaction markers and the offsets that compaction removed inside a batch are acquired, and the consumer
 * acknowledges them as gaps. Records that have used half of their deliveries go out in ever smaller portions, and alone
 * for their last one, so that a poison record does not take its neighbours with it.
 */

import {
  batchBaseOffset,
  batchBytes,
  batchLastOffset,
  batchProducerId,
  isControlBatch,
  isTransactionalBatch,
} from '../../protocol/record-batch.ts'
import { assert } from '../../world/assert.ts'
import type { QueueSettings } from '../config/queue-settings.ts'
import type { TransactionEntry } from '../log/segments/transaction-index.ts'
import type { DeliveredRange } from '../observe/queue-events.ts'
import { type InFlight, type Run, sizeOf } from './in-flight.ts'
import type { QueueRules } from './rules.ts'

/** What a member asks of one share partition. */
export interface Demand {
  readonly member: string
  readonly maxRecords: number
  /** An acquired range ends with the batch in which it reaches this size. */
  readonly batchSize: number
  /** Whether limits are exact. Otherwise they are rounded up to the end of a batch (KIP-1206). */
  readonly isStrict: boolean
}

/** Consecutive batches. The log has no record between `offset` and the first of them. */
export interface ReadBatches {
  readonly offset: number
  readonly batches: Uint8Array
  /** In marker order. Empty unless the group reads committed records. */
  readonly aborted: readonly TransactionEntry[]
}

export class Selection {
  /** The delivery counts include this delivery. */
  readonly acquired: DeliveredRange[] = []
  /** Inclusive ranges without a record to deliver. */
  readonly skipped: [number, number][] = []
  readonly #inFlight: InFlight
  readonly #rules: QueueRules
  readonly #settings: QueueSettings
  readonly #demand: Demand
  #count = 0
  /** An exact limit on `#count`. */
  #countMax: number
  #isPortioned = false
  /** The offset at which the limit on records in flight is reached. */
  #offsetLimit: number

  constructor(inFlight: InFlight, rules: QueueRules, settings: QueueSettings, demand: Demand) {
    assert(demand.maxRecords > 0, 'a fetch that reads has room for a record')
    this.#inFlight = inFlight
    this.#rules = rules
    this.#settings = settings
    this.#demand = demand
    this.#countMax = demand.isStrict ? demand.maxRecords : Infinity
    this.#offsetLimit = Math.max(inFlight.endOffset, inFlight.startOffset + settings.inFlightMax)
  }

  /** Fills `acquired` and `skipped`. Returns the batches from the first acquired offset to the last, without a copy. */
  choose({ offset, batches, aborted }: ReadBatches): Uint8Array {
    const isAborted = abortedTest(this.#rules.skipsAborted ? aborted : [])
    let next = Math.max(offset, this.#inFlight.startOffset)
    let from = 0
    let to = 0
    for (let at = 0; at < batches.length; at += batchBytes(batches, at)) {
      const first = Math.max(batchBaseOffset(batches, at), next)
      const last = batchLastOffset(batches, at)
      if (last < first) continue
      if (first > next) this.#skip(next, first - 1)
      if (first >= this.#offsetLimit || this.#count >= Math.min(this.#countMax, this.#demand.maxRecords)) break
      next = last + 1
      const before = this.#count
      if (isAborted(batches, at)) this.#skip(first, last)
      else this.#takeBatch(first, this.#demand.isStrict ? Math.min(last, this.#offsetLimit - 1) : last)
      if (this.#count === before) continue
      if (before === 0) from = at
      to = at + batchBytes(batches, at)
    }
    assert(this.#count <= this.#countMax, 'an exact limit on records is kept')
    assert((this.#count === 0) === (to === from), 'batches are returned if and only if records are acquired')
    return batches.subarray(from, to)
  }

  #skip(first: number, last: number): void {
    const previous = this.skipped.at(-1)
    assert((previous?.[1] ?? -Infinity) < first && first <= last, 'skipped ranges ascend')
    if (previous?.[1] === first - 1) previous[1] = last
    else this.skipped.push([first, last])
    // If nothing is in flight before them, the start offset will pass the skipped offsets.
    const { startOffset, endOffset } = this.#inFlight
    if (this.#count === 0 && startOffset === endOffset) this.#offsetLimit += last - first + 1
  }

  #takeBatch(first: number, last: number): void {
    for (const run of this.#inFlight.overlapping(first, last)) {
      if (run.nextState !== undefined || !this.#rules.isAcquirable(run.state)) continue
      this.#limitPortion(run)
      if (this.#count >= this.#countMax) return
      let firstOffset = Math.max(run.firstOffset, first)
      const lastOffset = Math.min(run.lastOffset, last, firstOffset + this.#countMax - this.#count - 1)
      const deliveryCount = run.deliveryCount + 1
      this.#count += lastOffset - firstOffset + 1
      const previous = this.acquired.at(-1)
      assert((previous?.lastOffset ?? -Infinity) < firstOffset && firstOffset <= lastOffset, 'acquired ranges ascend')
      const continues = previous?.lastOffset === firstOffset - 1 && previous.deliveryCount === deliveryCount
      if (continues && (this.#demand.isStrict || firstOffset > first || sizeOf(previous) < this.#demand.batchSize))
        firstOffset = this.acquired.pop()!.firstOffset
      this.acquired.push({ firstOffset, lastOffset, deliveryCount })
    }
  }

  /** Keeps records that have failed often apart from the others. */
  #limitPortion({ deliveryCount, firstDeliverySize }: Run): void {
    const { deliveryLimit } = this.#settings
    const halvings = deliveryCount - Math.max(2, Math.ceil(deliveryLimit / 2)) + 1
    const isSuspect = halvings > 0
    const isLastDelivery = isSuspect && deliveryCount >= deliveryLimit - 1
    if (this.#count > 0) {
      if (isLastDelivery || isSuspect !== this.#isPortioned) this.#countMax = this.#count
    } else if (isSuspect) {
      this.#isPortioned = true
      this.#countMax = Math.min(this.#countMax, isLastDelivery ? 1 : Math.max(1, firstDeliverySize >> halvings))
    }
  }
}

/** Returns a test for the data batches of aborted transactions. It must be called in offset order. */
function abortedTest(aborted: readonly TransactionEntry[]): (batches: Uint8Array, at: number) => boolean {
  const ahead = [...aborted].sort((a, b) => b.firstOffset - a.firstOffset)
  const markerOffsets = new Map<number, number>()
  return (batches, at) => {
    if (!isTransactionalBatch(batches, at) || isControlBatch(batches, at)) return false
    const offset = batchLastOffset(batches, at)
    while (ahead.length > 0 && ahead.at(-1)!.firstOffset <= offset) {
      const { producerId, lastOffset } = ahead.pop()!
      markerOffsets.set(producerId, lastOffset)
    }
    return offset < (markerOffsets.get(batchProducerId(batches, at)) ?? -1)
  }
}
