/**
 * Reads a segment for the cleaner, several whole batches at a time, and verifies each. A corrupt batch must not be
 * rewritten with a new checksum that hides the damage.
 */

import { BATCH_HEADER_BYTES, batchBytes } from '../../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../../protocol/record-batch-validation.ts'
import type { DiskError } from '../../../world/disk.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import type { Segment } from '../segments/segment.ts'

/** The log cannot be cleaned and is left unchanged. If a read failed, its error is the cause. */
export class UncleanableError extends Error {
  override readonly name = 'UncleanableError'
}

/** A failed read does not stop the broker. Its file may just have been closed by retention, a truncation or a removal. */
export function failedRead(error: DiskError): UncleanableError {
  return new UncleanableError(error.message, { cause: error })
}

export class BatchReader {
  readonly #world: World
  readonly #buffer: Uint8Array
  /** For batches that do not fit into `#buffer`. It is reused, because allocating it costs more than the read. */
  #large = new Uint8Array(0)

  /** `bufferBytes` is the size of one read, unless a batch is larger. */
  constructor(world: World, bufferBytes: number) {
    this.#world = world
    this.#buffer = new Uint8Array(Math.max(bufferBytes, BATCH_HEADER_BYTES))
  }

  /**
   * Reads at least one batch, starting with the one at `position`. The bytes are valid until the next read. @throws
   * {UncleanableError} if the read fails or a batch is corrupt.
   */
  async read(segment: Segment, position: number): Promise<Uint8Array> {
    const left = segment.bytes - position
    let bytes = await this.#fill(segment, position, this.#buffer.subarray(0, left))
    const first = bytes.length < BATCH_HEADER_BYTES ? 0 : batchBytes(bytes, 0)
    if (first > bytes.length && first <= left) bytes = await this.#fill(segment, position, this.#roomFor(first))
    let end = 0
    while (end + BATCH_HEADER_BYTES <= bytes.length) {
      const size = batchBytes(bytes, end)
      if (end > 0 && end + size > bytes.length) break
      const problem = checkBatchFrame(bytes, end, bytes.length, this.#world.codecs.crc32c)
      if (problem !== undefined)
        throw new UncleanableError(`${segment.file.path} at ${position + end}: ${problem.message}`)
      end += size
    }
    if (end === 0)
      throw new UncleanableError(`${segment.file.path} at ${position}: ${left} bytes are not a complete batch`)
    return bytes.subarray(0, end)
  }

  #roomFor(bytes: number): Uint8Array {
    // An eighth more, so that a slightly larger batch needs no new buffer.
    if (bytes > this.#large.length) this.#large = new Uint8Array(bytes + (bytes >>> 3))
    return this.#large.subarray(0, bytes)
  }

  async #fill(segment: Segment, position: number, into: Uint8Array): Promise<Uint8Array> {
    const count = await promised<number>(this.#world.promises, (done) =>
      segment.file.read(position, into, (error, count) => done(error && failedRead(error), count)),
    )
    return into.subarray(0, count)
  }
}
