/** Flips a bit in a batch of a log that is in use on the spare machine, and then reads that batch. */

import { BATCH_FIELD, batchBytes, batchLastOffset, isControlBatch } from '../../../protocol/record-batch.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import type { SimDisk } from '../../devices/sim-disk/sim-disk.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { SpareLog } from './spare-log.ts'

export interface RottenRead {
  readonly offset: number
  readonly field: keyof typeof FIELD_BYTES
  /** The code of the read's error, or the number of bytes that it returned. */
  readonly result: string | number
  readonly isLogged: boolean
}

/** The checksum, and the bytes that it does not cover. A small change of the base offset can look like a gap from compaction, so it is left out. */
const FIELD_BYTES = { baseOffset: 4, batchLength: 4, magic: 1, crc: 4 }

/** Returns undefined if the log has no records. */
export async function readAfterRot(
  { promises }: World,
  disk: SimDisk,
  { log, problems }: SpareLog,
  choose: Chooser,
): Promise<RottenRead | undefined> {
  const segments = log.segments.filter(({ bytes, batchesEnd }) => bytes > 0 && batchesEnd > log.startOffset)
  if (segments.length === 0) return undefined
  const { file, baseOffset, batchesEnd } = choose.pick('segment', segments)
  const offset = choose.between('offset', Math.max(baseOffset, log.startOffset), batchesEnd - 1)
  const bytes = disk.peek(file.path)
  let at = 0
  while (batchLastOffset(bytes, at) < offset) at += batchBytes(bytes, at)
  const isMarker = isControlBatch(bytes, at)
  const chosen = choose.pick('field', ['baseOffset', 'batchLength', 'crc', 'magic'] as const)
  // A marker with a wrong offset is put at the start of its gap, and a reader after that misses no record.
  const field = isMarker && chosen === 'baseOffset' ? 'magic' : chosen
  disk.rot(
    file.path,
    at + BATCH_FIELD[field] + choose.between('byte', 0, FIELD_BYTES[field] - 1),
    choose.between('bit', 0, 7),
  )
  const linesBefore = problems.length
  const read = { offset, upTo: log.endOffset, maxBytes: choose.pick('bytes', [1, 65_536]), atLeastOne: true }
  const result = await promised<string | number>(promises, (done) =>
    log.read(read, (error, batches) => done(undefined, error?.code ?? batches.length)),
  )
  return { offset, field, result, isLogged: problems.length > linesBefore }
}
