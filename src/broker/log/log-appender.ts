/**
 * Appends batches to a log's active segment, after a roll if one is due.
 *
 * The batch is written first. Only then are the producer state and the leader epochs updated, so a failed write changes
 * neither. Each append also starts or schedules the flush that `flush.messages` and `flush.ms` require.
 */

import { type EndTxnMarker, encodeEndTxnMarker } from '../../protocol/control-records.ts'
import { type BatchHeader, readBatchHeader } from '../../protocol/record-batch.ts'
import { assignOffsets, setLogAppendTime } from '../../protocol/record-batch-patch.ts'
import { assert } from '../../world/assert.ts'
import type { DiskError } from '../../world/disk.ts'
import type { LogConfig } from '../config/topic-settings.ts'
import type { LogAccess } from './log-access.ts'
import type { LogFlusher } from './log-flusher.ts'
import type { LogParts } from './log-parts.ts'
import type { SequenceVerdict } from './producers/producer-state.ts'
import type { TransactionMarker } from './producers/transaction-marker.ts'
import { rollOffset, shouldRoll } from './segments/roll.ts'
import { markerIn } from './segments/scan.ts'
import type { SegmentList } from './segments/segment-list.ts'

/** The result of writing a batch. `timestamp` is the log append time, or −1 if the batch keeps its own times. */
export type WriteResult =
  | { readonly kind: 'appended'; readonly baseOffset: number; readonly endOffset: number; readonly timestamp: number }
  | { readonly kind: 'failed'; readonly error: DiskError }

/** The result of a leader's append. The batch is not written if it is a duplicate, out of order or fenced. */
export type AppendResult = WriteResult | Exclude<SequenceVerdict, { kind: 'append' }>

/** What an append needs to know that is not in its batch. */
interface AppendContext {
  readonly nowMs: number
  /** See `WriteResult`. */
  readonly timestamp: number
  /** That of a marker on the leader, otherwise 0. */
  readonly transactionVersion: number
}

export class LogAppender {
  readonly #parts: LogParts
  readonly #segments: SegmentList
  readonly #flusher: LogFlusher
  readonly #access: LogAccess
  /** Whether the epoch checkpoint has an entry at the log end that the next append must remove. */
  #areEpochsStale: boolean

  constructor(parts: LogParts, segments: SegmentList, flusher: LogFlusher, access: LogAccess) {
    this.#parts = parts
    this.#segments = segments
    this.#flusher = flusher
    this.#access = access
    this.#areEpochsStale = parts.areEpochsStale === true
  }

  /** Checks the producer's sequence, and then assigns offsets and the leader epoch in place. */
  appendAsLeader(batch: Uint8Array, leaderEpoch: number, config: LogConfig): AppendResult {
    if (this.#access.failure !== undefined) return { kind: 'failed', error: this.#access.failure }
    const { clock, codecs } = this.#parts.world
    const producerSide = readBatchHeader(batch, 0)
    if (producerSide.producerId >= 0 && !producerSide.isControl) {
      const verdict = this.#parts.producers.checkSequence(producerSide)
      if (verdict.kind !== 'append') return verdict
    }
    const nowMs = clock.wallMs()
    assignOffsets(batch, 0, this.#endOffset, leaderEpoch)
    if (this.#parts.rules.givesAppendTime(config.timestampType) && !producerSide.isControl) {
      setLogAppendTime(batch, 0, nowMs, codecs.crc32c)
    }
    const timestamp = config.timestampType === 'LogAppendTime' ? nowMs : -1
    return this.#append(batch, { nowMs, timestamp, transactionVersion: 0 }, config)
  }

  /** Checks the marker's epochs, and appends it with the current time. */
  appendMarker(marker: TransactionMarker, leaderEpoch: number, config: LogConfig): AppendResult {
    if (this.#access.failure !== undefined) return { kind: 'failed', error: this.#access.failure }
    const error = this.#parts.producers.markerProblem(marker)
    if (error !== undefined) return { kind: 'refused', error }
    const { clock, codecs } = this.#parts.world
    const nowMs = clock.wallMs()
    const type = marker.isCommitted ? 'COMMIT' : 'ABORT'
    const batch = encodeEndTxnMarker({ ...marker, type, timestamp: nowMs }, codecs.crc32c)
    assignOffsets(batch, 0, this.#endOffset, leaderEpoch)
    return this.#append(batch, { nowMs, timestamp: -1, transactionVersion: marker.transactionVersion }, config)
  }

  /** Appends a batch with its offsets and epoch unchanged. */
  appendAsFollower(batch: Uint8Array, config: LogConfig): WriteResult {
    if (this.#access.failure !== undefined) return { kind: 'failed', error: this.#access.failure }
    const nowMs = this.#parts.world.clock.wallMs()
    return this.#append(batch, { nowMs, timestamp: -1, transactionVersion: 0 }, config)
  }

  /** Starts the flush that records that the log may have gaps, unless that has been done. */
  prepareGap(): DiskError | undefined {
    if (this.#access.failure !== undefined || this.#flusher.hasGaps) return this.#access.failure
    try {
      this.#flusher.allowGaps()
    } catch (error) {
      return this.#access.failedWith(error)
    }
    this.#flush()
    return undefined
  }

  get #endOffset(): number {
    return this.#segments.active.endOffset
  }

  #append(batch: Uint8Array, { nowMs, timestamp, transactionVersion }: AppendContext, config: LogConfig): WriteResult {
    const header = readBatchHeader(batch, 0)
    const marker = markerIn(batch, 0, header)
    assert(this.#access.isOpen, 'nothing is appended to a log while it is truncated or removed')
    assert(header.baseOffset >= this.#endOffset, 'a batch lies at or above the end of the log')
    try {
      if (header.baseOffset > this.#endOffset) this.#flusher.allowGaps()
      const { active } = this.#segments
      if (shouldRoll(active, header, config, nowMs, this.#parts.rules))
        this.#segments.roll(rollOffset(active, header), config)
      this.#write(batch, header, marker)
    } catch (error) {
      return { kind: 'failed', error: this.#access.failedWith(error) }
    }
    this.#parts.producers.remember(header, marker, transactionVersion)
    this.#parts.producers.noteActive(nowMs, header.producerId)
    this.#appended(header, batch, config)
    return { kind: 'appended', baseOffset: header.baseOffset, endOffset: header.lastOffset + 1, timestamp }
  }

  /** Writes the batch. For an abort marker, it writes the transaction index entry first. @throws {DiskError} */
  #write(batch: Uint8Array, header: BatchHeader, marker: EndTxnMarker | undefined): void {
    const { active } = this.#segments
    const ended = marker?.isAborted === true ? this.#parts.producers.transactionEndedBy(header) : undefined
    if (ended === undefined) return active.append(batch, header)
    if (active.transactions.file === undefined) this.#flusher.entriesChanged()
    const takeBack = active.transactions.append(ended)
    try {
      active.append(batch, header)
    } catch (error) {
      takeBack()
      throw error
    }
  }

  #appended(header: BatchHeader, batch: Uint8Array, config: LogConfig): void {
    const { observer, directory, epochs } = this.#parts
    if (epochs.assign(header.leaderEpoch, header.baseOffset) || this.#areEpochsStale) this.#flusher.epochsChanged()
    this.#areEpochsStale = false
    if (observer.watching) {
      const { baseOffset, lastOffset } = header
      observer.tell({ type: 'BatchAppended', partition: directory, baseOffset, endOffset: lastOffset + 1, batch })
    }
    if (this.#endOffset - this.#flusher.flushedEnd >= config.flushMessages) this.#flush()
    else this.#flusher.flushWithin(config.flushMs)
  }

  #flush(): void {
    this.#flusher.flushTo(this.#endOffset, () => undefined)
  }
}
