/** The batches of a stand-in partition, in memory and in one segment. Its producer state is the real one. */

import { LeaderEpochs } from '../../broker/log/leader-epochs.ts'
import type { PartitionLog } from '../../broker/log/partition-log.ts'
import { ProducerState } from '../../broker/log/producers/producer-state.ts'
import type { LogRules } from '../../broker/log/rules.ts'
import type { BrokerEvent } from '../../broker/observe/events.ts'
import { crc32c } from '../../compression/crc32c.ts'
import { joined } from '../../protocol/bytes.ts'
import { readEndTxnMarker } from '../../protocol/control-records.ts'
import { encodeBatch } from '../../protocol/record-batch-encode.ts'
import { decodeRecords } from '../../protocol/records.ts'
import { Batch, bytesOf, firstBatchFrom } from '../../sim/facts/batch.ts'
import type { Node, Replica } from '../../sim/model/nodes/node.ts'
import type { Clock } from '../../world/clock.ts'
import { DiskError } from '../../world/disk.ts'
import { ensure } from '../harness/property.ts'
import type { Tasks } from './tasks.ts'

export interface LogHost {
  readonly clock: Clock
  readonly tasks: Tasks
  /** The model of the broker that has the log. */
  readonly node: Node
  readonly rules: LogRules
  readonly batchBytesMax: number
  trace(event: BrokerEvent): void
  /** Reports an injected fault to the model. */
  disturb(resource: 'disk' | 'space'): void
}

export class StandInLog {
  /** Those in which this broker has led. */
  readonly epochs = new LeaderEpochs()
  readonly directory: string
  readonly config: { maxMessageBytes: number; readonly segmentBytes: number }
  readonly producers: ProducerState
  /** What the model knows of it, since its first role. */
  replica!: Replica
  batches: Batch[] = []
  startOffset = 0
  endOffset = 0
  cleanedEnd = 0
  /** The number of reads that fail next. */
  failingReads = 0
  /** How many reads in a row have failed. */
  failedReads = 0
  /** Whether reads find a wrong checksum. Like the real log, it never returns the damaged bytes. */
  isDamaged = false
  /** Two reads on either side of a cleaning do not fit together, even if it has removed nothing. */
  cleanings = 0
  /** When the last read of batches began that has failed although the log stayed as it was. */
  failedReadUs = -1
  #cleaningsAtRead = 0
  readonly #host: LogHost

  constructor(host: LogHost, directory: string) {
    this.#host = host
    this.directory = directory
    this.producers = new ProducerState(host.rules)
    this.config = { maxMessageBytes: host.batchBytesMax, segmentBytes: 2 ** 30 }
  }

  get damage(): { readonly from: number | undefined } {
    return { from: this.isDamaged ? this.startOffset : undefined }
  }

  get segments() {
    const positionOf = (offset: number) => {
      const from = bytesOf(this.replica.batches) - bytesOf(this.replica.batchesFrom(offset))
      return { from, until: from }
    }
    return [{ baseOffset: 0, endOffset: this.endOffset, bytes: bytesOf(this.replica.batches), positionOf }]
  }

  /** The offsets between batches, from `from` on. */
  boundaries(from: number): number[] {
    const bases = this.batches.map(({ header }) => header.baseOffset).filter((offset) => offset > from)
    return [...new Set([from, ...bases, this.endOffset])]
  }

  read(...[{ offset, upTo, maxBytes, atLeastOne, buffers }, done]: Parameters<PartitionLog['read']>): void {
    ensure(offset >= this.startOffset && upTo <= this.endOffset, 'a read is outside the log')
    const found: Uint8Array[] = []
    let size = 0
    for (const { header, bytes } of this.batches.slice(firstBatchFrom(this.batches, offset))) {
      size += bytes.length
      if (header.baseOffset >= upTo || (size > maxBytes && !(atLeastOne && found.length === 0))) break
      found.push(bytes)
    }
    const startedUs = this.#host.clock.monotonicUs()
    const wasRewritten = this.watchRewrites(offset)
    this.#cleaningsAtRead = this.cleanings
    this.#read(`from offset ${offset}`, (error) => {
      if (error && !wasRewritten()) this.failedReadUs = startedUs
      if (error || found.length === 0) return done(error, new Uint8Array())
      if (this.isDamaged) return done(new DiskError('CORRUPT', this.directory, 'a batch is corrupt'), new Uint8Array())
      const stored = joined(found)
      const bytes = buffers?.take(stored.length) ?? new Uint8Array(stored.length)
      bytes.set(stored)
      done(undefined, bytes)
    })
  }

  readonly abortedTransactions: PartitionLog['abortedTransactions'] = (from, to, done) => {
    const aborted = this.replica.transactions
      .filter(({ isAborted, firstOffset, markerOffset }) => isAborted && firstOffset < to && markerOffset >= from)
      .map(({ producerId, firstOffset, markerOffset }) => ({
        producerId,
        firstOffset,
        lastOffset: markerOffset,
        lastStableOffset: 0,
      }))
      .sort((one, other) => one.lastOffset - other.lastOffset)
    const fits = this.#cleaningsAtRead === this.cleanings
    this.#read('for aborted transactions', (error) => done(error, fits && !error ? aborted : []))
  }

  offsetForTimestamp(timestamp: number, done: (error?: DiskError, found?: { offset: number }) => void): void {
    const offset = this.firstOffsetSince(timestamp)
    this.#read('for a timestamp', (error) => done(error, error || offset === undefined ? undefined : { offset }))
  }

  firstOffsetSince(timestamp: number): number | undefined {
    const batch = this.replica.batchesFrom(this.startOffset).find(({ header }) => header.maxTimestamp >= timestamp)
    return batch && Math.max(batch.header.baseOffset, this.startOffset)
  }

  watchRewrites(offset: number): () => boolean {
    const before = this.replica.rewrites + this.cleanings
    return () => before !== this.replica.rewrites + this.cleanings || offset < this.startOffset
  }

  flush(done: () => void): void {
    const { name: partition, endOffset, rewrites } = this.replica
    const finish = (): void => {
      if (rewrites === this.replica.rewrites) this.#host.trace({ type: 'LogFlushed', partition, endOffset })
      done()
    }
    this.#host.tasks.start({ kind: 'flush', of: `of ${partition} below ${endOffset}`, finish })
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
    this.epochs.truncateFromEnd(endOffset)
    this.producers.restore([])
    for (const batch of this.batches) this.#remember(batch, 0)
    this.#host.trace({ type: 'LogTruncated', partition: this.directory, endOffset })
  }

  moveStart(startOffset: number): void {
    if (startOffset <= this.startOffset) return
    this.startOffset = startOffset
    this.epochs.truncateFromStart(startOffset)
    this.#host.trace({ type: 'LogStartMoved', partition: this.directory, startOffset })
  }

  /** Keeps the last record of each key among the stable ones, and all transactional or compressed batches. The model keeps everything. */
  compact(highWatermark: number): void {
    const endOffset = this.lastStableOffset(highWatermark)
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

  lastStableOffset(highWatermark: number): number {
    const open = this.replica.transactions.find(({ markerOffset }) => markerOffset >= highWatermark)
    return Math.min(highWatermark, Math.max(this.startOffset, open?.firstOffset ?? Infinity))
  }

  #read(what: string, done: (error: DiskError | undefined) => void): void {
    const fail = () => done(new DiskError('IO', this.directory, 'the read has failed'))
    const finish = () => {
      this.failedReads = this.failingReads === 0 ? 0 : this.failedReads + 1
      if (this.failingReads === 0) return done(undefined)
      this.failingReads--
      this.#host.disturb('disk')
      fail()
    }
    this.#host.tasks.start({ kind: 'read', of: `of ${this.directory} ${what}`, finish, fail })
  }

  #remember({ header, bytes }: Batch, transactionVersion: number): void {
    this.producers.remember(header, header.isControl ? readEndTxnMarker(bytes, 0) : undefined, transactionVersion)
  }
}
