/**
 * What a compacted log must still say: to whoever folds its committed records into a table, what it said before; and what of it may
 * have gone, and when. Nothing here knows how a cleaner works.
 */

import { expect } from 'vitest'
import type { AbortedTransaction } from '../../src/broker/log/segments/transaction-index.ts'
import { type EndTxnMarker, readEndTxnMarker } from '../../src/protocol/control-records.ts'
import { type BatchHeader, readBatchHeader } from '../../src/protocol/record-batch.ts'
import { decompressBatch } from '../../src/protocol/record-batch-compression.ts'
import { type DecodedRecord, decodeRecords } from '../../src/protocol/records.ts'
import { simCodecs } from '../../src/sim/devices/sim-codecs.ts'

export interface StoredBatch {
  readonly header: BatchHeader
  readonly records: readonly DecodedRecord[]
  /** What it says of a transaction that ends. */
  readonly marker: EndTxnMarker | undefined
}

export function storedBatch(bytes: Uint8Array): StoredBatch {
  const plain = decompressBatch(bytes, 0, simCodecs)
  if (!(plain instanceof Uint8Array)) throw plain
  const header = readBatchHeader(bytes, 0)
  const marker = header.isControl ? readEndTxnMarker(bytes, 0) : undefined
  return { header, records: decodeRecords(plain.slice(), 0), marker }
}

/** The last value by key; without those that are deleted. */
type Table = Record<string, string>

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')

function fold(records: readonly DecodedRecord[], upTo: number): Table {
  const table = new Map<string, string>()
  for (const { offset, key, value } of records) {
    if (offset >= upTo) break
    if (value === null) table.delete(textOf(key!))
    else table.set(textOf(key!), textOf(value))
  }
  return Object.fromEntries([...table].sort())
}

/** A transaction of the log as it was written. */
interface Transaction {
  readonly firstOffset: number
  readonly batches: StoredBatch[]
  marker?: StoredBatch
}

/** What readers of committed records keep of the batches, given the list of aborted transactions, in the order of the markers. */
function committed(batches: readonly StoredBatch[], aborted: readonly AbortedTransaction[]): DecodedRecord[] {
  const coming = [...aborted].sort((a, b) => a.firstOffset - b.firstOffset)
  const open = new Set<number>()
  return batches.flatMap(({ header, records, marker }) => {
    while (coming.length > 0 && coming[0]!.firstOffset <= header.lastOffset) open.add(coming.shift()!.producerId)
    if (header.isControl) {
      if (marker?.isAborted === true) open.delete(header.producerId)
      return []
    }
    return header.isTransactional && open.has(header.producerId) ? [] : records
  })
}

export interface FoundLog {
  readonly batches: readonly StoredBatch[]
  readonly aborted: readonly AbortedTransaction[]
  /** Everything is committed, as far as transactions let it be. */
  readonly lastStableOffset: number
  readonly endOffset: number
  readonly cleanedTo: number
  readonly nowMs: number
}

export class CompactionModel {
  /** As they were written. */
  #written: StoredBatch[] = []
  /** When a cleaner first came by each batch, by its last offset. */
  readonly #metMs = new Map<number, number>()
  readonly #deleteRetentionMs: number
  #reachedMax = 0

  constructor(deleteRetentionMs: number) {
    this.#deleteRetentionMs = deleteRetentionMs
  }

  get endOffset(): number {
    return (this.#written.at(-1)?.header.lastOffset ?? -1) + 1
  }

  append(bytes: Uint8Array): void {
    this.#written.push(storedBatch(bytes))
  }

  cut(endOffset: number): void {
    this.#written = this.#written.filter(({ header }) => header.lastOffset < endOffset)
    for (const offset of [...this.#metMs.keys()]) if (offset >= endOffset) this.#metMs.delete(offset)
  }

  /** Where the transaction of a producer that is open began; undefined if none is. */
  openSince(producerId: number): number | undefined {
    const transaction = this.#transactions().findLast(({ batches }) => batches[0]!.header.producerId === producerId)
    return transaction?.marker === undefined ? transaction?.firstOffset : undefined
  }

  lastOf(producerId: number): BatchHeader | undefined {
    return this.#written.findLast(({ header }) => header.producerId === producerId && !header.isControl)?.header
  }

  /** A cleaner that did not end may have replaced segments with the keys of everything below. */
  cleanerBrokeOff(reachedMax: number): void {
    this.#reachedMax = Math.max(this.#reachedMax, reachedMax)
  }

  /** A cleaner may have come by everything there is. */
  cleanerBegins(nowMs: number): void {
    for (const { header } of this.#written) {
      if (!this.#metMs.has(header.lastOffset)) this.#metMs.set(header.lastOffset, nowMs)
    }
  }

  verify(found: FoundLog): void {
    expect(found.endOffset, 'end').toBe(this.endOffset)
    const open = this.#transactions().find(({ marker }) => marker === undefined)
    expect(found.lastStableOffset, 'last stable offset').toBe(open?.firstOffset ?? this.endOffset)
    this.#verifyRecords(found)
    this.#verifyTable(found)
    this.#verifyMarkers(found)
  }

  /** Each record is as it was written, where it was; of each key there is one in the part that is clean. */
  #verifyRecords({ batches, cleanedTo }: FoundLog): void {
    const written = new Map(this.#written.flatMap(({ records }) => records.map((record) => [record.offset, record])))
    const clean = new Set<string>()
    for (const { header, records } of batches) {
      const original = this.#written.find((batch) => batch.header.lastOffset === header.lastOffset)
      const { baseOffset, leaderEpoch, producerId, producerEpoch, baseSequence, isTransactional, isControl } = header
      const place = { baseOffset, leaderEpoch, producerId, producerEpoch, baseSequence, isTransactional, isControl }
      expect(original?.header, 'a batch keeps its place').toMatchObject(place)
      for (const record of records) {
        expect(record, 'a record stays as it was').toEqual(written.get(record.offset))
        if (record.offset >= cleanedTo || header.isControl) continue
        expect(clean, `one record below ${cleanedTo}`).not.toContain(textOf(record.key!))
        clean.add(textOf(record.key!))
      }
    }
  }

  #verifyTable({ batches, aborted, cleanedTo, lastStableOffset, nowMs }: FoundLog): void {
    const isAborted = new Set(
      this.#transactions().flatMap(({ batches, marker }) => (marker?.marker?.isAborted === true ? batches : [])),
    )
    const written = this.#written
      .filter((batch) => !batch.header.isControl && !isAborted.has(batch))
      .flatMap(({ records }) => records)
    const left = committed(batches, aborted)
    expect(cleanedTo).toBeLessThanOrEqual(lastStableOffset)
    // The cleaner's checkpoint is written periodically, so a crash can take `cleanedTo` back below what was cleaned.
    this.#reachedMax = Math.max(cleanedTo, this.#reachedMax)
    for (const upTo of [this.#reachedMax, lastStableOffset]) {
      expect(fold(left, upTo), `the table at ${upTo}`).toEqual(fold(written, upTo))
    }
    const stable = written.filter(({ offset }) => offset < lastStableOffset)
    const last = new Map(stable.map((record) => [textOf(record.key!), record]))
    for (const { offset, value } of last.values()) {
      if (value !== null || left.some((record) => record.offset === offset)) continue
      const batch = this.#written.find(({ header }) => header.lastOffset >= offset)!
      expect(nowMs, `the tombstone at ${offset} is gone`).toBeGreaterThanOrEqual(this.#horizonOf(batch))
    }
  }

  /** A marker is there as long as any batch of its transaction is, and then until its time has come. */
  #verifyMarkers({ batches, nowMs }: FoundLog): void {
    const there = new Map(batches.map((batch) => [batch.header.lastOffset, batch]))
    for (const { batches: ofIt, marker } of this.#transactions()) {
      if (marker === undefined) continue
      const { lastOffset } = marker.header
      if (there.get(lastOffset)?.marker?.isAborted === marker.marker!.isAborted) continue
      expect(
        ofIt.some(({ header }) => there.has(header.lastOffset)),
        `the marker at ${lastOffset} is gone`,
      ).toBe(false)
      expect(nowMs, `the marker at ${lastOffset} is gone`).toBeGreaterThanOrEqual(this.#horizonOf(marker))
    }
  }

  #horizonOf({ header }: StoredBatch): number {
    return (this.#metMs.get(header.lastOffset) ?? Infinity) + this.#deleteRetentionMs
  }

  #transactions(): Transaction[] {
    const found: Transaction[] = []
    const open = new Map<number, Transaction>()
    for (const batch of this.#written) {
      const { producerId, isTransactional, isControl } = batch.header
      if (!isTransactional) continue
      const transaction = open.get(producerId)
      if (isControl) {
        open.delete(producerId)
        if (transaction !== undefined) transaction.marker = batch
      } else if (transaction === undefined) {
        open.set(producerId, { firstOffset: batch.header.baseOffset, batches: [batch] })
        found.push(open.get(producerId)!)
      } else transaction.batches.push(batch)
    }
    return found
  }
}
