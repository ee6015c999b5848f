/**
 * The records that were printed last, which a reader that leaves may never have handled. A pipe and the buffer of its reader
 * hold less than a MiB.
 */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import type { EndOffset } from '../../../client/topic-partition.ts'
import { partitionKey } from '../places.ts'

const BYTES_MIN = 2 ** 20
/** Small writes are joined up to this size, which bounds their number. */
const PIECE_BYTES = 2 ** 14

interface Piece {
  bytes: number
  /** The lowest offset of each partition. */
  readonly starts: Map<string, EndOffset>
}

export class RecentOutput {
  readonly #pieces: Piece[] = []
  #bytes = 0

  /** Notes one write of `bytes` bytes. It is forgotten as a whole. */
  add(records: readonly ConsumedRecord[], bytes: number): void {
    if ((this.#pieces.at(-1)?.bytes ?? PIECE_BYTES) >= PIECE_BYTES) this.#pieces.push({ bytes: 0, starts: new Map() })
    const piece = this.#pieces.at(-1)!
    lower(piece.starts, records)
    piece.bytes += bytes
    this.#bytes += bytes
    while (this.#bytes - this.#pieces[0]!.bytes >= BYTES_MIN) this.#bytes -= this.#pieces.shift()!.bytes
  }

  /** The offsets from which all these records are read again. */
  starts(): readonly EndOffset[] {
    const starts = new Map<string, EndOffset>()
    for (const piece of this.#pieces) lower(starts, piece.starts.values())
    return [...starts.values()]
  }
}

function lower(starts: Map<string, EndOffset>, places: Iterable<EndOffset>): void {
  for (const { topic, partition, offset } of places) {
    const key = partitionKey({ topic, partition })
    if (offset < (starts.get(key)?.offset ?? Number.POSITIVE_INFINITY)) starts.set(key, { topic, partition, offset })
  }
}
