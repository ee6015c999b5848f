/**
 * Finds the offset at which the copying of a partition continues after a start or a failure.
 *
 * The target usually holds more than the offset map says: records that were written after the last save, or never
 * acknowledged. If this tail equals the next records of the source, it counts as copied, so a crash causes no
 * duplicates. If any record differs, the whole tail is copied again. Accepting only a part would leave copies that are
 * not followed by all later records, and a checkpoint of an earlier incarnation may point at one of them.
 *
 * The tail is also copied again if a later epoch than its own may have begun to write. That epoch's first batch can still arrive,
 * and may repeat only the beginning of the tail. Its older values would then be the last ones.
 */

import { partitionName } from '../../client/topic-partition.ts'
import type { MirrorContext } from './context.ts'
import { OffsetMap } from './offset-map.ts'
import type { OffsetSyncs } from './offset-syncs.ts'
import { type Range, rangeOf, readRange, recordAt } from './read-range.ts'
import type { Run } from './records.ts'
import type { TargetWriter } from './target-writer.ts'
import type { Route } from './topics.ts'

/** The parts of a mirror that know what has been written. */
export interface Written {
  readonly syncs: OffsetSyncs
  readonly writer: TargetWriter
}

/** The offset of the source to read next. @throws {MirrorError} */
export async function resume(context: MirrorContext, { syncs, writer }: Written, route: Route): Promise<number> {
  const { source, target, log } = context
  const name = partitionName(route)
  const original = await rangeOf(source, route)
  const copy = await rangeOf(target, { topic: route.remote, partition: route.partition })
  const end = syncs.mapOf(route)?.end
  if (end !== undefined && !(await holds(context, end, original, copy))) {
    log('warn', `the source or the target has lost records of ${name}; starting over at offset ${original.start}`)
    syncs.forget(route)
  }
  await syncs.saveForgotten(route)
  const { upstream = original.start, downstream = copy.start } = syncs.mapOf(route)?.end ?? {}
  if (upstream < original.start) {
    log(
      'warn',
      `the source deleted offsets ${upstream} to ${original.start - 1} of ${name}; records there may be missing in the copy`,
    )
    return original.start
  }
  const tail = { ...copy, start: Math.max(downstream, copy.start) }
  const found = await matched(context, writer, { ...original, start: upstream }, tail)
  if (found === undefined)
    log('info', `the copy of ${name} ends with other records than expected; it may get duplicates`)
  else syncs.add(route, found.runs)
  return found?.end?.upstream ?? upstream
}

/** Whether both logs reach the end of the map, and agree on its last record if both still have it. */
async function holds(context: MirrorContext, end: Omit<Run, 'count'>, original: Range, copy: Range): Promise<boolean> {
  if (end.upstream > original.end || end.downstream > copy.end) return false
  const record = await recordAt(context.source, original, end.upstream - 1)
  const found = await recordAt(context.target, copy, end.downstream - 1)
  return record === undefined || found === undefined || context.rules.isCopy(found, record)
}

/** Undefined unless the whole tail is a copy of the first records of `original`, and cannot be overtaken. */
async function matched(
  context: MirrorContext,
  writer: TargetWriter,
  original: Range,
  tail: Range,
): Promise<OffsetMap | undefined> {
  const { source, target, settings, rules } = context
  const map = new OffsetMap(settings.offsetLagMax)
  const originals = readRange(source, original)
  let mayBeOvertaken = false
  try {
    for await (const found of readRange(target, tail)) {
      const { value: record } = await originals.next()
      if (record === undefined || !rules.isCopy(found, record)) return undefined
      map.add(record.offset, found.offset, 1)
      mayBeOvertaken = writer.mayBeOvertaken(found)
    }
    return mayBeOvertaken ? undefined : map
  } finally {
    await originals.return(undefined)
  }
}
