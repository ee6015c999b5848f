/** The batches of a stand-in partition, in memory. Its producer state is the real one. */

import type { PartitionLog } from '../../../src/broker/log/partition-log.ts'
import { ProducerState } from '../../../src/broker/log/producers/producer-state.ts'
import type { LogRules } from '../../../src/broker/log/rules.ts'
import type { BrokerEvent } from '../../../src/broker/observe/events.ts'
import { crc32c } from '../../../src/compression/crc32c.ts'
import { readEndTxnMarker } from '../../../src/protocol/control-records.ts'
import { encodeBatch } from '../../../src/protocol/record-batch-encode.ts'
import { decodeRecords } from '../../../src/protocol/records.ts'
import { Batch, firstBatchFrom } from '../../../src/sim/facts/batch.ts'
import type { Clock } from '../../../src/world/clock.ts'
import { DiskError } from '../../../src/world/disk.ts'
import { ensure } from '../harness/property.ts'

export interface LogHost {
  readonly clock: Clock
  readonly rules: LogRules
  readonly batchBytesMax: number
  trace(event: BrokerEvent): void
  /** Reports an injected fault to the model. */
  disturb(resource: 'disk' | 'space'): void
}

export class StandInLog {
  readonly directory: string
  readonly config: { readonly maxMessageBytes: number; readonly segmentBytes: number }
  readonly producers: ProducerState
  batches: Batch[] = []
  startOffset = 0
  endOffset = 0
  cleanedEnd = 0
  /** The number of reads that fail next. */
  failingReads = 0
  /** How many reads in a row have failed. */
  failedReads = 0
  /** Whether reads return a flipped bit. */
  isDamaged = false
  readonly #host: LogHost

  constructor(host: LogHost, directory: string) {
    this.#host = host
    this.directory = directory
    this.producers = new ProducerState(host.rules)
    this.config = { maxMessageBytes: host.batchBytesMax, segmentBytes: 2 ** 30 }
  }

  /** The offsets between batches, from `from` on. */
  boundaries(from: number): number[] {
    const bases = this.batches.map(({ header }) => header.baseOffset).filter((offset) => offset > from)
    return [...new Set([from, ...bases, this.endOffset])]
  }

  read(...[{ offset, upTo, maxBytes, atLeastOne }, done]: Parameters<PartitionLog['read']>): void {
    ensure(offset >= this.startOffset && upTo <= this.endOffset, 'a read is outside the log')
    const found: Uint8Array[] = []
    let size = 0
    for (const { header, bytes } of this.batches.slice(firstBatchFrom(this.batches, offset))) {
      size += bytes.length
      if (header.baseOffset >= upTo || (size > maxBytes && !(atLeastOne && found.length === 0))) break
      found.push(bytes)
    }
    this.#host.clock.setTimer(0, () => {
      const bytes = new Uint8Array(Buffer.concat(found))
      if (this.isDamaged) bytes[bytes.length - 2]! ^= 1
      this.failedReads = this.failingReads === 0 ? 0 : this.failedReads + 1
      if (this.failingReads === 0) return done(undefined, bytes)
      this.failingReads--
      this.#host.disturb('disk')
      done(new DiskError('IO', this.directory, 'the read failed'), new Uint8Array())
    })
  }

  append(bytes: Uint8Array, transactionVersion: number): void {
    const batch = new Batch(bytes)
    const { baseOffset, lastOffset } = batch.header
    this.batches.push(batch)
    this.endOffset = lastOffset + 1
    this.#remember(batch, transactionVersion)
    this.#host.trace({
      type: 'BatchAppended',
      partition: this.directory,
      baseOffset,
      endOffset: this.endOffset,
      batch: bytes,
    })
  }

  truncate(endOffset: number): void {
    this.batches.length = firstBatchFrom(this.batches, endOffset)
    this.endOffset = endOffset
    this.producers.restore([])
    for (const batch of this.batches) this.#remember(batch, 0)
    this.#host.trace({ type: 'LogTruncated', partition: this.directory, endOffset })
  }

  moveStart(startOffset: number): void {
    if (startOffset <= this.startOffset) return
    this.startOffset = startOffset
    this.#host.trace({ type: 'LogStartMoved', partition: this.directory, startOffset })
  }

  /** Keeps the last record of each key among the stable ones, and all transactional or compressed batches. The model keeps everything. */
  compact(highWatermark: number): void {
    const endOffset = this.#lastStableOffset(highWatermark)
    const cleaned = this.batches.filter(
      ({ header }) => header.lastOffset < endOffset && !header.isTransactional && header.compression === 'none',
    )
    const latest = new Map(cleaned.flatMap(({ records }) => records.map(({ key, offset }) => [key, offset])))
    const kept = new Set(latest.values())
    this.cleanedEnd = Math.max(this.cleanedEnd, endOffset)
    this.batches = this.batches.flatMap((batch) => {
      if (!cleaned.includes(batch) || batch.records.every(({ offset }) => kept.has(offset))) return batch
      const records = decodeRecords(batch.bytes, 0).filter(({ offset }) => kept.has(offset))
      return records.map(
        ({ offset: baseOffset, timestamp, key, value }) =>
          new Batch(encodeBatch({ baseOffset, records: [{ timestamp, key, value }] }, crc32c)),
      )
    })
  }

  #lastStableOffset(highWatermark: number): number {
    const open = new Map<number, number>()
    for (const { header } of this.batches.slice(0, firstBatchFrom(this.batches, highWatermark))) {
      if (header.isControl) open.delete(header.producerId)
      else if (header.isTransactional && !open.has(header.producerId)) open.set(header.producerId, header.baseOffset)
    }
    return Math.min(highWatermark, ...open.values())
  }

  #remember({ header, bytes }: Batch, transactionVersion: number): void {
    this.producers.remember(header, header.isControl ? readEndTxnMarker(bytes, 0) : undefined, transactionVersion)
  }
}
