/** Repeats a broker's search for an offset in the files of a partition, and keeps the bytes of each step. */

import { offsetFileName, parseOffsetFileName } from '../../broker/log/files.ts'
import { parseOffsetIndex } from '../../broker/log/segments/offset-index.ts'
import { batchBaseOffset, batchBytes, batchLastOffset } from '../../protocol/record-batch.ts'
import type { SimDisk } from '../../sim/devices/sim-disk/sim-disk.ts'

export interface IndexEntry {
  readonly offset: number
  readonly position: number
}

export interface BatchPlace {
  readonly baseOffset: number
  readonly lastOffset: number
  /** Its first byte in the `.log` file. */
  readonly position: number
}

export interface Lookup {
  readonly offset: number
  /** The base offsets of all segments, and of the one that has the batch. */
  readonly segments: readonly number[]
  readonly segment: number
  /** The segment's `.index` file. */
  readonly index: Uint8Array
  /** The entries of that file with absolute offsets, and the batches of the `.log` file. */
  readonly entries: readonly IndexEntry[]
  readonly batches: readonly BatchPlace[]
  /** The last index entry at or below the offset, or −1. */
  readonly entry: number
  /** The positions in the `.log` file at which the scan and the batch begin. */
  readonly scanStart: number
  readonly batchStart: number
  readonly passedBatches: number
  /** The `.log` file from `scanStart` to the end of the batch. */
  readonly scanned: Uint8Array
}

/** Finds the first batch that ends at or after the offset, if there is one. The log must be open. */
export function lookUp(disk: SimDisk, partition: string, offset: number): Lookup | undefined {
  const segments = disk.filesIn(partition).flatMap(({ name }) => {
    const file = parseOffsetFileName(name)
    return file?.kind === 'log' ? file.offset : []
  })
  const first = segments.findLastIndex((base) => base <= offset)
  if (first < 0) return undefined
  // If compaction has removed the end of a segment, the batch is in a later one.
  for (const segment of segments.slice(first)) {
    const log = disk.look(partition, offsetFileName(segment, 'log'))!
    const index = disk.look(partition, offsetFileName(segment, 'index'))?.slice() ?? new Uint8Array(0)
    const { keys = [], values = [] } = parseOffsetIndex(index, segment, log.length) ?? {}
    const entry = keys.findLastIndex((key) => key <= offset)
    const scanStart = values[entry] ?? 0
    const batches = placesIn(log)
    const ahead = batches.filter(({ position }) => position >= scanStart)
    const passedBatches = ahead.findIndex(({ lastOffset }) => lastOffset >= offset)
    if (passedBatches < 0) continue
    const batchStart = ahead[passedBatches]!.position
    const scanned = log.slice(scanStart, batchStart + batchBytes(log, batchStart))
    const entries = keys.map((key, at) => ({ offset: key, position: values[at]! }))
    return { offset, segments, segment, index, entries, batches, entry, scanStart, batchStart, passedBatches, scanned }
  }
  return undefined
}

/** The bytes must consist of whole batches. */
function placesIn(log: Uint8Array): readonly BatchPlace[] {
  const places: BatchPlace[] = []
  for (let position = 0; position < log.length; position += batchBytes(log, position))
    places.push({ baseOffset: batchBaseOffset(log, position), lastOffset: batchLastOffset(log, position), position })
  return places
}

export function foundBatch({ scanned, scanStart, batchStart }: Lookup): Uint8Array {
  return scanned.subarray(batchStart - scanStart)
}
