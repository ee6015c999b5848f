/**
 * Finds out what is wrong with a segment in use, after a reader has met something wrong there. It reads the whole segment, notes its
 * damage, and removes the index entries that name no intact batch. Readers that come meanwhile share the inspection.
 */

import type { World } from '../../../world/world.ts'
import { type Damage, unknownBatches } from './damage.ts'
import type { Segment } from './segment.ts'
import { surveyBatches } from './survey.ts'

/** Does nothing unless an inspection is due. @throws {DiskError} if the segment cannot be read, or its index cannot be written. */
export async function inspect(world: World, segment: Segment): Promise<void> {
  if (segment.inspection === 'due') {
    segment.inspection = inspectNow(world, segment).finally(() => {
      segment.inspection = undefined
    })
  }
  await segment.inspection
}

async function inspectNow(world: World, segment: Segment): Promise<void> {
  const { cuts, bytes, batchesEnd, offsets } = segment
  const damage: Damage[] = []
  const wrongEntries = new Set(Array.from({ length: offsets.entries }, (_, entry) => offsets.valueAt(entry)!))
  const end = await surveyBatches({
    world,
    segment,
    flushedEnd: Infinity,
    mayFollowGap: ({ lastOffset }) => lastOffset < batchesEnd,
    onBatch: ({ lastOffset }, position) => {
      if (wrongEntries.has(position) && offsets.keyAt(offsets.floorOfValue(position)) === lastOffset)
        wrongEntries.delete(position)
    },
    onDamage: (found) => damage.push(found),
  })
  if (segment.cuts !== cuts || segment.isClosed) return
  if (end.offset < batchesEnd) damage.push(unknownBatches(end.position, bytes, end.offset, batchesEnd))
  segment.damage = damage
  offsets.remove(wrongEntries)
}
