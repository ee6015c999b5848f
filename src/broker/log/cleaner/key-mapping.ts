/**
 * Fills the offset map with the last offset of each key, batch by batch, until the map is full. Markers and the records
 * of aborted transactions supersede nothing, so they are left out.
 */

import type { BatchHeader } from '../../../protocol/record-batch.ts'
import { plainRecords } from '../../../protocol/record-batch-compression.ts'
import { RecordCursor } from '../../../protocol/records.ts'
import { assert } from '../../../world/assert.ts'
import type { Codecs } from '../../../world/codecs.ts'
import type { KeyFilter } from '../overrides.ts'
import type { LogRules } from '../rules.ts'
import { markerIn } from '../segments/log-walk.ts'
import type { CleanedTransactions } from './cleaned-transactions.ts'
import type { OffsetMap } from './offset-map.ts'

export interface MappingParts {
  readonly rules: LogRules
  readonly codecs: Codecs
  readonly map: OffsetMap
  readonly keyFilter: KeyFilter | undefined
  readonly transactions: CleanedTransactions
  /** Records below this offset are clean. */
  readonly fromOffset: number
}

export class KeyMapping {
  readonly #parts: MappingParts
  #endOffset: number

  constructor(parts: MappingParts) {
    this.#parts = parts
    this.#endOffset = parts.fromOffset
  }

  /** The map covers every record in `[fromOffset, endOffset)`. */
  get endOffset(): number {
    return this.#endOffset
  }

  /** Notes that every record below `offset` has been visited. */
  reached(offset: number): void {
    assert(offset >= this.#endOffset, 'a mapping goes on towards the end of the log')
    this.#endOffset = offset
  }

  /**
   * Maps the next batch, which starts at `at`. Returns false if the map became full before the end of the batch.
   * @throws {ProtocolError | CompressionError}
   */
  visit(bytes: Uint8Array, at: number, header: BatchHeader): boolean {
    const isWhole = !this.#isCounted(bytes, at, header) || this.#mapRecords(bytes, at)
    if (isWhole && header.lastOffset >= this.#endOffset) this.#endOffset = header.lastOffset + 1
    return isWhole
  }

  #isCounted(bytes: Uint8Array, at: number, header: BatchHeader): boolean {
    const { rules, transactions } = this.#parts
    if (!header.isControl) return !header.isTransactional || !transactions.isAborted(header)
    const marker = markerIn(bytes, at, header)
    if (marker !== undefined) transactions.ended(header, marker.isAborted)
    return rules.isCompactedByKey(true)
  }

  #mapRecords(bytes: Uint8Array, at: number): boolean {
    const { map, keyFilter, codecs, fromOffset } = this.#parts
    const records = plainRecords(bytes, at, codecs)
    const cursor = new RecordCursor(bytes, at, records)
    while (cursor.next()) {
      const { keyStart, keyLength, offset } = cursor
      if (keyLength < 0 || offset < fromOffset) continue
      if (map.isFull) return false
      map.put(records ?? bytes, keyStart, keyStart + keyLength, offset)
      keyFilter?.note(cursor, records ?? bytes)
      this.#endOffset = offset + 1
    }
    cursor.throwProblem()
    return true
  }
}
