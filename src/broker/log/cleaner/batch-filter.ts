/**
 * Decides what the cleaner keeps of each batch.
 *
 * - For each key, the last record that the offset map knows is kept; a tombstone only until its delete horizon. Records
 *   after the mapped range are all kept. Records without a key are removed.
 * - Records of aborted transactions are removed. A marker is kept until a round finds no batch of its transaction
 *   before it, and then until its delete horizon. No horizon passes while a replica is out of sync.
 * - A batch that loses all its records is kept empty if it is one of its producer's last five, because it holds the
 *   sequence and epoch. So is the last batch of a segment, so that a gap after a segment always means that data was lost.
 * - Unlike in Kafka, so is the first batch of a leader epoch. A replica that copied the log without it would think that the
 *   previous epoch ends later. As the leader, it would then let a follower keep uncommitted records of that epoch.
 *
 * Source: KIP-98, KIP-534; Kafka's `Cleaner.cleanInto`.
 */

import type { Crc32c } from '../../../compression/crc32c.ts'
import { type BatchHeader, batchDeleteHorizon } from '../../../protocol/record-batch.ts'
import { emptiedBatch, selectRecords } from '../../../protocol/record-batch-selection.ts'
import type { RecordPlace } from '../../../protocol/records.ts'
import type { JobCodecs } from '../../../world/lanes.ts'
import type { Steps } from '../../../world/steps.ts'
import type { EpochEntry } from '../checkpoint-text.ts'
import type { KeyFilter } from '../overrides.ts'
import type { ProducerEntry } from '../producers/producer-entry.ts'
import type { LogRules } from '../rules.ts'
import { markerIn } from '../segments/scan.ts'
import type { TransactionEntry } from '../segments/transaction-index.ts'
import type { CleanedTransactions } from './cleaned-transactions.ts'
import { KEY_BYTES_MAX, type OffsetMap } from './offset-map.ts'

export interface FilterParts {
  readonly rules: LogRules
  readonly crc32c: Crc32c
  readonly map: OffsetMap
  /** Decides in place of the map. */
  readonly keyFilter: KeyFilter | undefined
  /** The map covers every dirty record below this offset. */
  readonly mappedEnd: number
  readonly transactions: CleanedTransactions
  /** The log's current producer state. */
  readonly producers: readonly ProducerEntry[]
  readonly epochs: readonly EpochEntry[]
  /** When the round began, in milliseconds since the Unix epoch. */
  readonly nowMs: number
  readonly deleteRetentionMs: number
  /** If false, no delete horizon counts as passed. */
  readonly removesTombstones: boolean
  /** The offset after the last batch of the new segment. That batch stays, so that a gap between segments shows a loss. */
  readonly segmentEnd: number
  /** Receives each aborted transaction whose marker is kept. */
  readonly indexAborted: (entry: TransactionEntry) => void
}

/** What may happen to the records of a batch, regardless of their keys. */
interface Fate {
  readonly areDiscarded: boolean
  /** The batch is a marker that may be removed after its delete horizon. */
  readonly isMarkerToGo: boolean
}

export class BatchFilter {
  readonly #parts: FilterParts
  readonly #producers: ReadonlyMap<number, ProducerEntry>
  readonly #epochStarts: ReadonlySet<number>
  readonly #deleteHorizon: number

  constructor(parts: FilterParts) {
    this.#parts = parts
    this.#producers = new Map(parts.producers.map((entry) => [entry.producerId, entry]))
    this.#epochStarts = new Set(parts.epochs.filter(({ epoch }) => epoch > 0).map(({ startOffset }) => startOffset))
    this.#deleteHorizon = parts.rules.deleteHorizon(parts.nowMs, parts.deleteRetentionMs)
  }

  /**
   * Filters the next batch, which starts at `at`. Returns a view of it if nothing changes, and undefined if nothing is
   * kept. @throws {ProtocolError | CompressionError}
   */
  *filter(codecs: JobCodecs, bytes: Uint8Array, at: number, header: BatchHeader): Steps<Uint8Array | undefined> {
    const { crc32c, rules, nowMs, removesTombstones } = this.#parts
    const horizon = removesTombstones ? batchDeleteHorizon(bytes, at) : undefined
    const isHorizonPast = horizon !== undefined && horizon <= nowMs
    const { areDiscarded, isMarkerToGo } = this.#fateOf(bytes, at, header, isHorizonPast)
    const isByKey = rules.isCompactedByKey(header.isControl)
    const keeps = (record: RecordPlace, records: Uint8Array) =>
      !isByKey || this.#isLast(record, records, horizon, isHorizonPast)
    const selection = { keeps, isMarkerToGo, deleteHorizon: this.#deleteHorizon }
    const kept = areDiscarded ? undefined : yield* selectRecords(bytes, at, selection, { codecs, crc32c })
    if (kept !== undefined || !this.#staysEmpty(header)) return kept
    return header.recordCount === 0 ? bytes.subarray(at, at + header.sizeBytes) : emptiedBatch(bytes, at, crc32c)
  }

  #fateOf(bytes: Uint8Array, at: number, header: BatchHeader, isHorizonPast: boolean): Fate {
    const { transactions, indexAborted } = this.#parts
    if (!header.isControl) {
      return { areDiscarded: header.isTransactional && transactions.isAborted(header), isMarkerToGo: false }
    }
    const marker = markerIn(bytes, at, header)
    // An empty control batch has lost its marker already. A control record of an unknown type is kept.
    if (marker === undefined) return { areDiscarded: false, isMarkerToGo: false }
    const { hasBatches, entry } = transactions.ended(header, marker.isAborted)
    if (hasBatches && entry !== undefined) indexAborted(entry)
    return { areDiscarded: !hasBatches && isHorizonPast, isMarkerToGo: !hasBatches }
  }

  #isLast(record: RecordPlace, records: Uint8Array, horizon: number | undefined, isHorizonPast: boolean) {
    const { offset, keyStart, keyLength, valueLength } = record
    const { map, keyFilter, mappedEnd } = this.#parts
    if (offset >= mappedEnd) return true
    if (keyFilter !== undefined && keyLength >= 0) return keyFilter.keeps(record, records, horizon)
    if (keyLength < 0 || (valueLength < 0 && isHorizonPast)) return false
    if (keyLength > KEY_BYTES_MAX) return isLastOfLongKey(map, records.subarray(keyStart, keyStart + keyLength), offset)
    return offset >= map.get(records, keyStart, keyStart + keyLength)
  }

  #staysEmpty({ producerId, producerEpoch, baseOffset, lastOffset, isControl, isTransactional }: BatchHeader): boolean {
    if (lastOffset + 1 === this.#parts.segmentEnd || this.#epochStarts.has(baseOffset)) return true
    const producer = this.#producers.get(producerId)
    if (producer === undefined) return false
    if (producer.batches.length === 0) return isControl && producerEpoch === producer.epoch
    // Kafka keeps only the last. A replica that copies this log must recognise the retry of any batch in flight.
    // A transaction is cleaned only after it has ended, so none of its batches is in flight.
    return producer.batches.slice(isTransactional ? -1 : 0).some((batch) => batch.lastOffset === lastOffset)
  }
}

function* isLastOfLongKey(map: OffsetMap, key: Uint8Array, offset: number): Steps<boolean> {
  const digest = yield* map.digestOf(key)
  return offset >= map.get(digest, 0, digest.length)
}
