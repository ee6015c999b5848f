/** Reads log directories from the simulated disk, independently of the broker's code. */

import { METADATA_DIRECTORY } from '../../broker/log/directory/log-directory.ts'
import { BATCH_HEADER_BYTES, batchBytes, readBatchHeader } from '../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../protocol/record-batch-validation.ts'
import { decodeUtf8 } from '../../protocol/utf8.ts'
import { simCodecs } from '../devices/sim-codecs.ts'
import type { Batch } from './batch.ts'
import type { DiskView } from './disk-view.ts'

export interface DiskBatch extends Batch {
  /** The position of its first byte in the segment. */
  readonly position: number
}

export interface DiskSegment {
  readonly baseOffset: number
  readonly batches: readonly DiskBatch[]
  /** The bytes after the last valid batch. */
  readonly garbageBytes: number
}

/** The names of the partition directories, without stray ones and those that wait to be deleted. */
export function partitionsOn(disk: DiskView): string[] {
  return disk
    .directories()
    .filter((name) => !/-(stray|delete)$/.test(name) && disk.filesIn(name).some((file) => file.endsWith('.log')))
}

/** The segments of a partition from a base offset on, ascending. */
export function segmentsOn(disk: DiskView, partition: string, from = 0): DiskSegment[] {
  return disk
    .numbered(partition, 'log', from)
    .map(({ offset, name }) => readSegment(offset, disk.read(partition, name)!))
}

function readSegment(baseOffset: number, bytes: Uint8Array): DiskSegment {
  const batches: DiskBatch[] = []
  let at = 0
  while (at + BATCH_HEADER_BYTES <= bytes.length) {
    if (checkBatchFrame(bytes, at, bytes.length, simCodecs.crc32c) !== undefined) break
    const end = at + batchBytes(bytes, at)
    batches.push({ header: readBatchHeader(bytes, at), position: at, bytes: bytes.subarray(at, end) })
    at = end
  }
  return { baseOffset, batches, garbageBytes: bytes.length - at }
}

/** The exclusive end offsets of the complete metadata snapshots. */
export function snapshotEndsOn(disk: DiskView): number[] {
  return snapshotNames(disk).map((name) => Number(name.slice(0, name.indexOf('-'))))
}

/** The batches of the newest metadata snapshot, if there is one. */
export function latestSnapshotOn(disk: DiskView): readonly DiskBatch[] {
  const latest = [...snapshotNames(disk)].sort().at(-1)
  return latest === undefined ? [] : readSegment(0, disk.read(METADATA_DIRECTORY, latest)!).batches
}

function snapshotNames(disk: DiskView): readonly string[] {
  return disk.filesIn(METADATA_DIRECTORY).filter((name) => /^\d{20}-\d{10}\.checkpoint$/.test(name))
}

/** The batches of a partition in `[from, to)`. */
export function readBatches(disk: DiskView, partition: string, from: number, to: number): Uint8Array[] {
  return segmentsOn(disk, partition)
    .flatMap(({ batches }) => batches)
    .filter(({ header }) => header.baseOffset >= from && header.lastOffset < to)
    .map(({ bytes }) => bytes)
}

/** The topic id in a directory's `partition.metadata`, or undefined if the file is missing or incomplete. */
export function topicIdOn(disk: DiskView, partition: string): string | undefined {
  const bytes = disk.read(partition, 'partition.metadata')
  return bytes && /topic_id: ([\w-]{22})/.exec(decodeUtf8(bytes, 0, bytes.length) ?? '')?.[1]
}

/** The name of a file that belongs to the segment at this offset. */
export function segmentFileName(baseOffset: number, extension: string): string {
  return `${String(baseOffset).padStart(20, '0')}.${extension}`
}

/** The entries of a checkpoint such as `recovery-point-offset-checkpoint`, by the name of the partition's directory. */
export function offsetCheckpointOn(disk: DiskView, file: string): ReadonlyMap<string, number> {
  const bytes = disk.read('', file)
  const lines = (bytes && decodeUtf8(bytes, 0, bytes.length))?.trimEnd().split('\n').slice(2) ?? []
  return new Map(
    lines.map((line) => line.split(' ')).map(([topic, index, offset]) => [`${topic}-${index}`, Number(offset)]),
  )
}
