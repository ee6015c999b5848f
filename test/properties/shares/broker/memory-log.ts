/** Stands in for a `PartitionLog` with one segment. The model's replica holds its batches, so each change is a trace event. */

import type { PartitionLog } from '../../../../src/broker/log/partition-log.ts'
import { joined } from '../../../../src/protocol/bytes.ts'
import { bytesOf } from '../../../../src/sim/facts/batch.ts'
import type { Replica } from '../../../../src/sim/model/nodes/node.ts'
import { DiskError } from '../../../../src/world/disk.ts'
import type { JudgedCluster } from '../../harness/invariants.ts'
import { NODE, type Schedule } from './schedule.ts'

export interface Surroundings {
  readonly cluster: JudgedCluster
  readonly schedule: Schedule
}

const NO_BYTES = new Uint8Array(0)

export class MemoryLog {
  readonly config = { maxMessageBytes: 2 ** 20, segmentBytes: 2 ** 20 }
  readonly replica: Replica
  /** Counts the cleanings. They remove no batch, but two reads on either side of one do not fit together. */
  cleanings = 0
  /** When the last read of batches began that has failed although the log stayed as it was. */
  failedReadUs = -1
  #cleaningsAtRead = 0
  readonly #around: Surroundings

  constructor(around: Surroundings, replica: Replica) {
    this.#around = around
    this.replica = replica
  }

  get startOffset(): number {
    return this.replica.startOffset
  }

  get endOffset(): number {
    return this.replica.endOffset
  }

  get segments() {
    const positionOf = (offset: number) => {
      const from = bytesOf(this.replica.batches) - bytesOf(this.replica.batchesFrom(offset))
      return { from, until: from }
    }
    return [{ baseOffset: 0, endOffset: this.endOffset, bytes: bytesOf(this.replica.batches), positionOf }]
  }

  readonly read: PartitionLog['read'] = ({ offset, upTo, maxBytes, atLeastOne, buffers }, done) => {
    let room = maxBytes
    const batches = this.replica.batchesFrom(offset).filter(({ header }, at) => {
      room -= header.sizeBytes
      return header.baseOffset < upTo && (room >= 0 || (atLeastOne && at === 0))
    })
    const bytes = joined(batches.map((batch) => batch.bytes))
    const copy = () => {
      const buffer = buffers?.take(bytes.length) ?? new Uint8Array(bytes.length)
      buffer.set(bytes)
      return buffer
    }
    this.#cleaningsAtRead = this.cleanings
    const { nowUs } = this.#around.cluster
    const wasRewritten = this.watchRewrites(offset)
    this.#read(`from offset ${offset}`, (error) => {
      if (error && !wasRewritten()) this.failedReadUs = nowUs
      done(error, error || bytes.length === 0 ? NO_BYTES : copy())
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
      if (rewrites === this.replica.rewrites)
        this.#around.cluster.model.applyTrace(NODE, { type: 'LogFlushed', partition, endOffset })
      done()
    }
    this.#around.schedule.start({ kind: 'flush', of: `of ${partition} below ${endOffset}`, finish })
  }

  #read(what: string, done: (error: DiskError | undefined) => void): void {
    const { name } = this.replica
    const fail = () => done(new DiskError('IO', name, 'the read has failed'))
    this.#around.schedule.start({ kind: 'read', of: `of ${name} ${what}`, finish: () => done(undefined), fail })
  }
}
