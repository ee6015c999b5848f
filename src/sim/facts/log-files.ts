/** Reads log directories from the simulated disk, independently of the broker's code. */

import { RECOVERY_POINTS, START_OFFSETS } from '../../broker/log/directory/file-names.ts'
import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { BATCH_HEADER_BYTES, batchBytes, batchMagic, MAGIC } from '../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../protocol/record-batch-validation.ts'
import { decodeUtf8 } from '../../protocol/utf8.ts'
import { simCodecs } from '../devices/sim-codecs.ts'
import { Batch } from './batch.ts'
import type { DiskView } from './disk-view.ts'
import { firstFileFrom } from './listing.ts'

class DiskBatch extends Batch {
  /** The position of its first byte in the segment. */
  readonly position: number

  constructor(bytes: Uint8Array, position: number) {
    super(bytes)
    this.position = position
  }
}

export interface DiskSegment {
  readonly baseOffset: number
  readonly batches: readonly DiskBatch[]
  /** The bytes after the last valid batch. */
  readonly garbageBytes: number
  /** The valid batches among those bytes. */
  readonly afterGarbage: readonly DiskBatch[]
}

/** The names of the partition directories, without stray ones and those that wait to be deleted. */
export function partitionsOn(disk: DiskView): string[] {
  return disk.directories().filter((name) => !/-(stray|delete)$/.test(name) && disk.numbered(name, 'log').length > 0)
}

/** The segments of a partition from a base offset on, ascending. */
export function segmentsOn(disk: DiskView, partition: string, from = 0): DiskSegment[] {
  return disk
    .numbered(partition, 'log', from)
    .map(({ offset, name }) => disk.decoded(partition, name, (bytes) => readSegment(offset, bytes))!)
}

/** The batches of a partition that end at or above an offset. Those after damage in their segment count only with `skipsDamage`. */
export function batchesOn(disk: DiskView, partition: string, offset = 0, skipsDamage = false): DiskBatch[] {
  const files = disk.numbered(partition, 'log')
  const from = files[Math.max(0, firstFileFrom(files, offset + 1) - 1)]?.offset
  const found: DiskBatch[] = []
  for (const { batches, afterGarbage } of segmentsOn(disk, partition, from)) {
    const all = skipsDamage && afterGarbage.length > 0 ? [...batches, ...afterGarbage] : batches
    for (const batch of all) if (batch.header.lastOffset >= offset) found.push(batch)
  }
  return found
}

/** The last valid batch before a byte of the segment with this base offset, and the first one after it. They may be in other segments. */
export function batchesAround(
  disk: DiskView,
  partition: string,
  base: number,
  position: number,
): [before: Batch | undefined, after: Batch | undefined] {
  const placed = segmentsOn(disk, partition).flatMap(({ baseOffset, batches, afterGarbage }) =>
    [...batches, ...afterGarbage].map((batch) => ({ batch, order: baseOffset - base })),
  )
  return [
    placed.findLast(({ batch, order }) => (order || batch.position + batch.bytes.length - position) <= 0)?.batch,
    placed.find(({ batch, order }) => (order || batch.position - position) > 0)?.batch,
  ]
}

/** The identities of the valid batches in a partition's files with these extensions, including those after damage. */
export function intactBatchesOn(disk: DiskView, partition: string, ...extensions: readonly string[]): Set<string> {
  const files = extensions.flatMap((extension) => disk.withExtension(partition, extension))
  return new Set(files.flatMap(({ name }) => validBatchesIn(disk.read(partition, name)!, 0).map(identityOf)))
}

function validBatchesIn(bytes: Uint8Array, from: number): DiskBatch[] {
  const found: DiskBatch[] = []
  for (let at = from; at + BATCH_HEADER_BYTES <= bytes.length;) {
    const isValid = batchMagic(bytes, at) === MAGIC && !checkBatchFrame(bytes, at, bytes.length, simCodecs.crc32c)
    if (isValid) found.push(new DiskBatch(bytes.subarray(at, at + batchBytes(bytes, at)), at))
    at += isValid ? batchBytes(bytes, at) : 1
  }
  return found
}

/** Equal for two copies of a batch, unless one is damaged or compacted. */
export function identityOf({ header }: Pick<Batch, 'header'>): string {
  return `${header.baseOffset} ${header.leaderEpoch} ${header.crc}`
}

function readSegment(baseOffset: number, bytes: Uint8Array): DiskSegment {
  const batches: DiskBatch[] = []
  let at = 0
  while (at + BATCH_HEADER_BYTES <= bytes.length) {
    if (checkBatchFrame(bytes, at, bytes.length, simCodecs.crc32c) !== undefined) break
    const end = at + batchBytes(bytes, at)
    batches.push(new DiskBatch(bytes.subarray(at, end), at))
    at = end
  }
  return { baseOffset, batches, garbageBytes: bytes.length - at, afterGarbage: validBatchesIn(bytes, at) }
}

/** The exclusive end offsets of the complete metadata snapshots. */
export function snapshotEndsOn(disk: DiskView): number[] {
  // The snapshot with the initial voters covers no records.
  return snapshotNames(disk)
    .map((name) => Number(name.slice(0, name.indexOf('-'))))
    .filter((end) => end > 0)
}

/** The size of the newest complete metadata snapshot, or 0 if there is none. */
export function newestSnapshotBytesOn(disk: DiskView): number {
  const name = snapshotNames(disk).at(-1)
  return name === undefined ? 0 : disk.read(METADATA_PARTITION, name)!.length
}

function snapshotNames(disk: DiskView): readonly string[] {
  return disk
    .withExtension(METADATA_PARTITION, 'checkpoint')
    .map(({ name }) => name)
    .filter((name) => /^\d{20}-\d{10}\.checkpoint$/.test(name))
}

/** The topic id in a directory's `partition.metadata`, or undefined if the file is missing or incomplete. */
export function topicIdOn(disk: DiskView, partition: string): string | undefined {
  const bytes = disk.read(partition, 'partition.metadata')
  return bytes && /topic_id: ([\w-]{22})/.exec(decodeUtf8(bytes) ?? '')?.[1]
}

/** The entries of a checkpoint such as `recovery-point-offset-checkpoint`, by the name of the partition's directory. */
export function offsetCheckpointOn(disk: DiskView, file: string): ReadonlyMap<string, number> {
  return disk.decoded('', file, readOffsetCheckpoint) ?? new Map()
}

function readOffsetCheckpoint(bytes: Uint8Array): ReadonlyMap<string, number> {
  // The checksum and the notes are entries of topics that cannot exist.
  const entries = (checkpointEntries(bytes) ?? []).filter(([topic]) => !topic!.startsWith('#'))
  return new Map(entries.map(([topic, index, offset]) => [`${topic}-${index}`, Number(offset)]))
}

/** The fields of each line after the version and the count. Returns undefined if the file is not text. */
export function checkpointEntries(bytes: Uint8Array): readonly (readonly string[])[] | undefined {
  const lines = decodeUtf8(bytes)?.trimEnd().split('\n')
  return lines?.slice(2).map((line) => line.split(' '))
}

/** A note about a log among the recovery points: the copy of its start offset, or where the gap around its recovery point begins. */
export function noteOn(disk: DiskView, note: 'start' | 'flushed', name: string): number | undefined {
  const entries = checkpointEntries(disk.read('', RECOVERY_POINTS) ?? new Uint8Array(0))
  const entry = entries?.find(([topic, index]) => `${topic}-${index}` === `#${note}#${name}`)
  return entry && Number(entry[2])
}

/**
 * The offset from which a restart would load a partition's log, by the start offsets or by their copy. A log that was restarted at an
 * offset has no segment below it.
 */
export function restoredStart(disk: DiskView, name: string, isFromCopy = false): number {
  const checkpointed = isFromCopy ? noteOn(disk, 'start', name) : offsetCheckpointOn(disk, START_OFFSETS).get(name)
  return Math.max(checkpointed ?? 0, disk.numbered(name, 'log')[0]?.offset ?? Infinity)
}
