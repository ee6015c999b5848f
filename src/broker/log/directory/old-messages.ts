/**
 * Refuses a log that has messages of format 0 or 1. Kafka still serves them if a cluster once ran a version before 0.11, and samsa
 * would take them for damage. Such messages come before the batches of format 2, so only the start of each segment is read.
 *
 * ```
 * [offset i64][size i32][crc u32, CRC-32 of the rest][magic i8]…
 * ```
 */

import { crc32 } from '../../../compression/crc32.ts'
import { BATCH_FIELD, batchBytes, batchMagic, LOG_OVERHEAD, MAGIC } from '../../../protocol/record-batch.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import { joinPath, offsetFileName, parseOffsetFileName } from '../files.ts'
import { DirectoryError } from './meta-properties.ts'

const HEADER_BYTES = BATCH_FIELD.magic + 1

/** Segments that end at or below `startOffset` do not count. Changes nothing. @throws {DirectoryError | DiskError} */
export async function refuseOldMessages(world: World, directory: string, startOffset: number): Promise<void> {
  const files = world.disk.list(directory).flatMap(({ name }) => parseOffsetFileName(name) ?? [])
  const bases = files.flatMap(({ kind, offset }) => (kind === 'log' ? [offset] : []))
  let next: number | undefined
  for (const base of bases.toReversed()) {
    if ((next ?? Infinity) <= startOffset) return
    const path = joinPath(directory, offsetFileName(base, 'log'))
    if (await beginsWithOldMessage(world, path)) {
      const which =
        next === undefined ? `all records of ${directory}` : `the records of ${directory} below offset ${next}`
      throw new DirectoryError(
        `${path} has messages in a format from before Kafka 0.11, which samsa cannot read; nothing was changed. With Apache Kafka, delete ${which}, after copying them to another topic if you need them`,
      )
    }
    next = base
  }
}

async function beginsWithOldMessage({ disk, promises }: World, path: string): Promise<boolean> {
  const file = disk.open(path, { create: false })
  const read = async (count: number): Promise<Uint8Array> => {
    const bytes = new Uint8Array(count)
    await promised<number>(promises, (done) => file.read(0, bytes, done))
    return bytes
  }
  try {
    if (file.size < HEADER_BYTES) return false
    const header = await read(HEADER_BYTES)
    const size = batchBytes(header, 0)
    if (batchMagic(header, 0) >= MAGIC || size < HEADER_BYTES || size > file.size) return false
    const checksum = new DataView(header.buffer).getUint32(LOG_OVERHEAD)
    return crc32(await read(size), BATCH_FIELD.magic, size) === checksum
  } finally {
    file.close()
  }
}
