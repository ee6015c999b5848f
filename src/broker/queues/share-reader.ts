/**
 * Reads the log for one share partition.
 *
 * A share fetch is limited by records, and its byte limit is usually far larger. The size of a read is therefore estimated
 * from the previous one.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { batchBaseOffset, batchBytes, batchLastOffset } from '../../protocol/record-batch.ts'
import { assert } from '../../world/assert.ts'
import type { BufferPool } from '../../world/buffer-pool.ts'
import type { DiskError } from '../../world/disk.ts'
import type { QueueSettings } from '../config/queue-settings.ts'
import { availableBytes } from '../log/segments/available-bytes.ts'
import type { Partition } from '../replication/partition.ts'
import type { ReadBatches } from './selection.ts'

const READ_BYTES_MIN = 32_768

/** The limits of one read. */
export interface ByteLimit {
  readonly maxBytes: number
  /** Whether the first batch may exceed `maxBytes` (KIP-74). */
  readonly atLeastOne: boolean
}

export class ShareReader {
  readonly #partition: Partition
  readonly #buffers: BufferPool
  readonly #settings: () => QueueSettings
  #bytesPerOffset = 2048
  #batchBytesMax = 0
  /** The last range in which a read found no batch. Reading it again would spin. */
  #empty = { offset: -1, upTo: -1 }

  constructor(partition: Partition, buffers: BufferPool, settings: () => QueueSettings) {
    this.#partition = partition
    this.#buffers = buffers
    this.#settings = settings
  }

  /** Estimates the readable bytes from an offset on. Returns 0 only if there are none. */
  bytesFrom(offset: number): number {
    const upTo = this.#partition.readableEnd(this.#settings().reader)
    if (offset >= upTo || (offset === this.#empty.offset && upTo === this.#empty.upTo)) return 0
    const bytes = availableBytes(this.#partition.log.segments, offset, upTo)
    return bytes === 'many' ? Infinity : Math.max(bytes, 1)
  }

  /** Estimates the size of the batches that hold this many records. */
  bytesFor(records: number): number {
    const bytes = Math.min(records, this.#settings().inFlightMax) * this.#bytesPerOffset + 2 * this.#batchBytesMax
    return Math.max(Math.ceil(bytes), READ_BYTES_MIN)
  }

  /** The batches are in a pooled buffer. NONE means that there are none, or that the log changed during the read. */
  read(offset: number, { maxBytes, atLeastOne }: ByteLimit, done: (read: ReadBatches | ErrorCode) => void): void {
    const { log } = this.#partition
    const { reader } = this.#settings()
    const upTo = this.#partition.endOfRead(reader, offset)
    assert(offset < upTo, 'a read starts at a readable offset')
    const wasRewritten = log.watchRewrites(offset)
    const finish = (error: DiskError | undefined, read: ReadBatches): void => {
      const isStale = offset < log.startOffset || wasRewritten()
      if (error === undefined && !isStale && read.batches.length > 0) return done(read)
      this.#buffers.give(read.batches)
      if (error === undefined && !isStale && atLeastOne) this.#empty = { offset, upTo }
      done(error === undefined || isStale ? errorCode.NONE : this.#partition.codeOfFailedRead(error))
    }
    log.read(
      { offset, upTo, maxBytes, atLeastOne, skipsEmptyBatches: true, buffers: this.#buffers },
      (error, batches) => {
        const endOffset = batches.length > 0 ? this.#measure(batches) : undefined
        if (endOffset === undefined || reader !== 'committed') return finish(error, { offset, batches, aborted: [] })
        log.abortedTransactions(offset, endOffset, (failure, aborted) => finish(failure, { offset, batches, aborted }))
      },
    )
  }

  /** Updates the estimates, and returns the offset after the batches. */
  #measure(batches: Uint8Array): number {
    let offsets = 0
    let endOffset = 0
    this.#batchBytesMax = 0
    for (let at = 0; at < batches.length; at += batchBytes(batches, at)) {
      endOffset = batchLastOffset(batches, at) + 1
      offsets += endOffset - batchBaseOffset(batches, at)
      this.#batchBytesMax = Math.max(this.#batchBytesMax, batchBytes(batches, at))
    }
    this.#bytesPerOffset = batches.length / offsets
    return endOffset
  }
}
