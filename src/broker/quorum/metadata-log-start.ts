/**
 * Derives the start offset of the metadata log from its file names; there is no checkpoint for it. It is 0 if nothing
 * was deleted, and otherwise the end of the first snapshot from which the segments continue.
 *
 * As in Kafka, it needs no checkpoint, because its start only moves to the end of a snapshot that is already durable. After a
 * crash it may start at an earlier snapshot than before. That is harmless, because the records in between are committed.
 *
 * Segments covered by a snapshot are removed without a sync in between, so a power loss can bring back an older segment
 * but not the next one. Segments before such a gap are not part of the log. Recovery would otherwise mistake the gap
 * for the log end and drop the committed records after it. Source: KIP-630.
 */

import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { readBatchHeader } from '../../protocol/record-batch.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import { joinPath, offsetFileName, parseOffsetFileName } from '../log/files.ts'
import { scanBatches } from '../log/segments/scan.ts'
import type { Observer } from '../observe/observer.ts'
import type { SnapshotId } from './snapshots/snapshot-id.ts'

/** `snapshots` is ordered oldest first and excludes the bootstrap snapshot. @throws {DiskError} */
export async function metadataLogStart(
  world: World,
  observer: Observer,
  snapshots: readonly SnapshotId[],
): Promise<number> {
  const bases = segmentBases(world)
  const firstBase = await firstWithoutGap(world, bases, snapshots.at(-1)?.endOffset ?? 0)
  if (firstBase !== bases[0]) {
    observer.warn(
      `${METADATA_PARTITION}: some deleted segments below offset ${firstBase} reappeared after a crash; deleting them again`,
      { cause: 'crash', partition: METADATA_PARTITION },
    )
  }
  if (firstBase === 0) return 0
  const first = snapshots.find(({ endOffset }) => endOffset >= (firstBase ?? Number.MAX_SAFE_INTEGER))
  return first?.endOffset ?? snapshots.at(-1)?.endOffset ?? 0
}

/** The base offsets of all segments, ascending. */
function segmentBases(world: World): readonly number[] {
  const bases = world.disk.list(METADATA_PARTITION).flatMap(({ name }) => {
    const parsed = parseOffsetFileName(name)
    return parsed?.kind === 'log' ? [parsed.offset] : []
  })
  return bases.sort((a, b) => a - b)
}

/**
 * Returns the base offset of the first segment after which there is no gap. Only gaps below the end of the newest
 * snapshot count, because the snapshot covers the missing records.
 */
async function firstWithoutGap(
  world: World,
  bases: readonly number[],
  snapshotEnd: number,
): Promise<number | undefined> {
  let [first] = bases
  for (const [index, base] of bases.entries()) {
    const next = bases[index + 1]
    if (next === undefined || next > snapshotEnd) break
    if ((await endOfSegment(world, base)) !== next) first = next
  }
  return first
}

/** The offset after the segment's last contiguous batch. @throws {DiskError} */
async function endOfSegment(world: World, base: number): Promise<number> {
  const file = world.disk.open(joinPath(METADATA_PARTITION, offsetFileName(base, 'log')), { create: false })
  let end = base
  try {
    await promised<number>(world.promises, (done) =>
      scanBatches(
        {
          source: { file },
          from: 0,
          until: file.size,
          visit: (bytes, at) => {
            const { baseOffset, lastOffset } = readBatchHeader(bytes, at)
            if (baseOffset !== end) return false
            end = lastOffset + 1
            return true
          },
        },
        done,
      ),
    )
  } finally {
    file.close()
  }
  return end
}
