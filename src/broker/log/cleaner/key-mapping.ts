/**
 * Fills the offset map with the last offset of each key, batch by batch, until the map is full. Markers and the records
 * of aborted transactions supersede nothing, so they are left out.
 */

import type { BatchHeader } from '../../../protocol/record-batch.ts'
import { recordsInSteps } from '../../../protocol/record-batch-compression.ts'
import { RecordCursor } from '../../../protocol/records.ts'
import { visitRecords } from '../../../protocol/visit-records.ts'
import { assert } from '../../../world/assert.ts'
import { CompressionError } from '../../../world/codecs.ts'
import type { JobCodecs } from '../../../world/lanes.ts'
import type { Steps } from '../../../world/steps.ts'
import type { KeyFilter } from '../overrides.ts'
import type { LogRules } from '../rules.ts'
import { markerIn } from '../segments/scan.ts'
import type { CleanedTransactions } from './cleaned-transactions.ts'
import { KEY_BYTES_MAX, type OffsetMap } from './offset-map.ts'

export interface MappingParts {
  readonly rules: LogRules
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
  *visit(codecs: JobCodecs, bytes: Uint8Array, at: number, header: BatchHeader): Steps<boolean> {
    const isWhole = !this.#isCounted(bytes, at, header) || (yield* this.#mapRecords(codecs, bytes, at))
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

  *#mapRecords(codecs: JobCodecs, bytes: Uint8Array, at: number): Steps<boolean> {
    const { map, keyFilter, fromOffset } = this.#parts
    const plain = yield* recordsInSteps(bytes, at, codecs)
    if (plain instanceof CompressionError) throw plain
    const cursor = new RecordCursor(bytes, at, plain?.bytes)
    let isWhole = true
    yield* visitRecords(cursor, () => {
      const { keyStart, keyLength, offset } = cursor
      if (keyLength < 0 || offset < fromOffset) return true
      isWhole = !map.isFull
      if (!isWhole) return false
      keyFilter?.note(cursor, cursor.bytes)
      this.#endOffset = offset + 1
      if (keyLength > KEY_BYTES_MAX)
        return putLongKey(map, cursor.bytes.subarray(keyStart, keyStart + keyLength), offset)
      map.put(cursor.bytes, keyStart, keyStart + keyLength, offset)
      return true
    })
    cursor.throwProblem()
    return isWhole
  }
}

function* putLongKey(map: OffsetMap, key: Uint8Array, offset: number): Steps<true> {
  const digest = yield* map.digestOf(key)
  map.put(digest, 0, digest.length, offset)
  return true
}
