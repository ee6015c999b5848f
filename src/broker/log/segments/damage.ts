/**
 * A part of a segment that cannot be read. Its bytes stay in the file, and its offsets stay in the log: if the log ended earlier,
 * followers would truncate their intact copies.
 */

import type { EndTxnMarker } from '../../../protocol/control-records.ts'
import { BATCH_HEADER_BYTES, type BatchHeader, MAGIC, readBatchHeader } from '../../../protocol/record-batch.ts'

export interface Damage {
  readonly position: number
  /**
   * The offsets and the size, which is 0 if the end of the file is missing. If only one byte is wrong, this is the batch's true
   * header. Otherwise it has no producer, epoch or timestamp.
   */
  readonly header: BatchHeader
  /** Set if the batch is known to end a transaction. */
  readonly marker: EndTxnMarker | undefined
}

/** The bytes `[position, endPosition)`, of which it is only known that they held the offsets `[baseOffset, endOffset)`. */
export function unknownBatches(position: number, endPosition: number, baseOffset: number, endOffset: number): Damage {
  const unknown = { leaderEpoch: -1, baseTimestamp: -1, maxTimestamp: -1, producerId: -1 }
  const range = { baseOffset, lastOffset: endOffset - 1, sizeBytes: endPosition - position }
  const header = { ...readBatchHeader(new Uint8Array(BATCH_HEADER_BYTES), 0), ...unknown, ...range }
  return { position, header, marker: undefined }
}

/** Whether this is the header of `unknownBatches`, which may have been anything, including the markers of transactions. */
export function isUnknown({ magic }: BatchHeader): boolean {
  return magic !== MAGIC
}

/** For log lines and errors. */
export function describeDamage(path: string, { position, header: { baseOffset, lastOffset } }: Damage): string {
  const records = baseOffset === lastOffset ? `offset ${baseOffset}` : `offsets ${baseOffset} to ${lastOffset}`
  return `${path} is corrupt at byte ${position}: ${records} cannot be read, and reading can resume at offset ${lastOffset + 1}`
}
