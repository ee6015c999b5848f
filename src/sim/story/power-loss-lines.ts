/** Describes what a power loss did to a disk. A missing sync has no event of its own, so this is where it shows. */

import { areSameBytes } from '../../protocol/bytes.ts'
import {
  BATCH_HEADER_BYTES,
  type BatchHeader,
  batchBytes,
  batchMagic,
  MAGIC,
  readBatchHeader,
} from '../../protocol/record-batch.ts'
import { counted } from '../../render/figures.ts'
import type { FileContents } from '../devices/sim-disk/power-loss.ts'
import type { Line } from './entry.ts'
import { offsetRange } from './narration.ts'

type EndOf = (partition: string) => number

const NO_BYTES = new Uint8Array()

/**
 * One line for each file that has changed, but only one for all segments that are missing from a log. Indexes are routine, and so are
 * the other files of a log that lost records. `endOf` returns a log's end offset, beyond which an append has not finished.
 */
export function powerLossLines(before: FileContents, after: FileContents, endOf: EndOf): readonly Line[] {
  const files = Map.groupBy(new Set([...before.keys(), ...after.keys()]), (path) => {
    const isMissingSegment = path.endsWith('.log') && !after.has(path)
    return isMissingSegment ? (partitionOf(path) ?? path) : path
  })
  const lines = [...files.values()].flatMap((paths) => lineOf(paths.sort(), before, after, endOf) ?? [])
  const damaged = new Set(lines.filter(({ kind }) => kind === 'cause').map(({ partition }) => partition))
  return lines.map((line) =>
    line.kind === 'decision' && damaged.has(line.partition) ? { ...line, kind: 'routine' } : line,
  )
}

function lineOf(paths: readonly string[], before: FileContents, after: FileContents, endOf: EndOf): Line | undefined {
  const path = paths[0]!
  const what =
    paths.length === 1
      ? changeOf(path, before, after)
      : `loses ${path} and ${counted(paths.length - 1, 'later segment')}, because their directory entries were not synced`
  if (what === undefined) return undefined
  const partition = partitionOf(path)
  const kind = path.endsWith('.log') ? 'cause' : /\.(time)?index$|\.tmp$/.test(path) ? 'routine' : 'decision'
  const line = { what, kind, ...(partition !== undefined && { partition }) } as const
  if (kind !== 'cause' || partition === undefined) return line
  const lost = paths
    .flatMap((each) => lostBatches(before.get(each)?.bytes, after.get(each)?.bytes))
    .filter(({ lastOffset }) => lastOffset < endOf(partition))
  if (lost.length === 0) return line
  const offsets = [lost[0]!.baseOffset, lost.at(-1)!.lastOffset + 1] as const
  return { ...line, what: `${what}; that costs ${contentOf(lost, offsets)}`, offsets }
}

function partitionOf(path: string): string | undefined {
  return /([^/]+-\d+)\/[^/]+$/.exec(path)?.[1]
}

function changeOf(path: string, before: FileContents, after: FileContents): string | undefined {
  const old = before.get(path)
  const now = after.get(path)
  if (old === undefined) return `has ${path} again, because its removal was not synced`
  if (now === undefined) return `loses ${path} (${old.bytes.length} bytes), because its directory entry was not synced`
  if (now.inode !== old.inode) return `has an older ${path} again, because its replacement was not synced`
  if (areSameBytes(old.bytes, now.bytes)) return undefined
  const isTorn = !areSameBytes(old.bytes.subarray(0, now.bytes.length), now.bytes)
  return `loses unsynced writes to ${path}: it has ${now.bytes.length} of ${old.bytes.length} bytes${isTorn ? ', some of them damaged' : ''}`
}

/** The batches of a segment that are no longer whole in their place. */
function lostBatches(old: Uint8Array = NO_BYTES, now: Uint8Array = NO_BYTES): readonly BatchHeader[] {
  const lost: BatchHeader[] = []
  for (let at = 0; at + BATCH_HEADER_BYTES <= old.length && batchMagic(old, at) === MAGIC;) {
    const end = at + batchBytes(old, at)
    if (end < at + BATCH_HEADER_BYTES || end > old.length) break
    if (!areSameBytes(old.subarray(at, end), now.subarray(at, end))) lost.push(readBatchHeader(old, at))
    at = end
  }
  return lost
}

/** A marker takes an offset, and is no record for a client. */
function contentOf(batches: readonly BatchHeader[], [start, end]: readonly [number, number]): string {
  const markers = batches.filter(({ isControl, isTransactional }) => isControl && isTransactional).length
  const count = batches.reduce((sum, { recordCount }) => sum + recordCount, 0)
  const range = offsetRange(start, end)
  if (markers === 0) return count === end - start ? range : `${counted(count, 'record')} in ${range}`
  return `${range} (${counted(count - markers, 'record')} and ${counted(markers, 'transaction marker')})`
}
