/** A copy of one partition's directory with the files of the log directory that a start reads for it, and edits of such a copy. */

import { encodeOffsetCheckpoint, parseOffsetCheckpoint } from '../../../broker/log/checkpoint-text.ts'
import {
  CLEAN_SHUTDOWN_MARKER,
  CLEANED_OFFSETS,
  META_PROPERTIES,
  RECOVERY_POINTS,
  START_OFFSETS,
} from '../../../broker/log/directory/file-names.ts'
import { encodeMetaProperties } from '../../../broker/log/directory/meta-properties.ts'
import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import { batchBaseOffset, batchLastOffset } from '../../../protocol/record-batch.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import type { SimDisk } from '../../devices/sim-disk/sim-disk.ts'
import type { Backup } from './backup.ts'
import { batchesOf } from './metadata-batches.ts'
import { SPARE } from './spare-machine.ts'

const SHARED_FILES = [CLEAN_SHUTDOWN_MARKER, RECOVERY_POINTS, CLEANED_OFFSETS, START_OFFSETS]

/** Later segments are left out, as if a crash had lost them, so that a load takes few events. */
const SEGMENTS_MAX = 6

export class LogBackup {
  /** The name of the partition's directory. */
  readonly name: string
  readonly files: Backup

  constructor(name: string, files: Backup) {
    this.name = name
    this.files = files
  }

  /** Copies the files as the kill of the process would leave them. */
  static of(disk: SimDisk, name: string, segmentsMax = SEGMENTS_MAX): LogBackup {
    const names = disk.filesIn(name).map((file) => file.name)
    const end = Number.parseInt(names.filter((each) => each.endsWith('.log'))[segmentsMax] ?? '', 10)
    const own = names.filter((each) => !(Number.parseInt(each, 10) >= end)).map((each) => `${name}/${each}`)
    const shared = SHARED_FILES.filter((each) => disk.look('', each) !== undefined)
    const files = new Map([...shared, ...own].map((path) => [path, disk.peek(path)]))
    files.set(META_PROPERTIES, encodeMetaProperties({ clusterId: 'spare', nodeId: SPARE.id, directoryId: ZERO_UUID }))
    const points =
      own.length < names.length ? parseOffsetCheckpoint(files.get(RECOVERY_POINTS) ?? new Uint8Array()) : undefined
    // With its checksum and notes, the broker would know that the segments are missing.
    if (points !== undefined)
      files.set(RECOVERY_POINTS, encodeOffsetCheckpoint(new Map([...points].filter(([key]) => !key.startsWith('#')))))
    return new LogBackup(name, files)
  }

  /** The paths in the partition's directory with this ending, in the order of their offsets. */
  paths(ending: string): readonly string[] {
    return [...this.files.keys()].filter((path) => path.includes('/') && path.endsWith(ending)).sort()
  }

  /** One of the files with this ending that are not empty, if there is any. */
  pick(ending: string, at: number): string | undefined {
    const paths = this.paths(ending).filter((path) => this.files.get(path)!.length > 0)
    return paths[at % Math.max(paths.length, 1)]
  }

  /** Replaces a file by what `change` makes of a copy of it. Does nothing without a path. */
  edit(path: string | undefined, change: (bytes: Uint8Array) => Uint8Array): void {
    if (path !== undefined) this.files.set(path, change(this.files.get(path)?.slice() ?? new Uint8Array(0)))
  }

  remove(paths: readonly (string | undefined)[]): void {
    for (const path of paths) this.files.delete(path ?? '')
  }

  get isClean(): boolean {
    return this.files.has(CLEAN_SHUTDOWN_MARKER)
  }

  get batches(): readonly Uint8Array[] {
    return this.paths('.log').flatMap((path) => batchesOf(this.files.get(path)!))
  }

  /** Only a compacted log may have gaps. */
  get hasGaps(): boolean {
    const { batches } = this
    const start = this.offsetOf(this.paths('.log')[0] ?? '')
    return batches.some(
      (batch, at) => batchBaseOffset(batch, 0) > (at === 0 ? start : batchLastOffset(batches[at - 1]!, 0) + 1),
    )
  }

  offsetOf(path: string): number {
    return Number.parseInt(path.slice(this.name.length + 1), 10)
  }

  pathOf(offset: number, extension: string): string {
    return `${this.name}/${String(offset).padStart(20, '0')}.${extension}`
  }

  /** Makes the next start recover the segments from this offset on. */
  markCrashed(recoveryPoint: number): void {
    this.files.delete(CLEAN_SHUTDOWN_MARKER)
    this.files.set(RECOVERY_POINTS, encodeOffsetCheckpoint(new Map([[this.name, recoveryPoint]])))
  }
}

/** Chooses a partition that has records. One with aborted transactions has the most files to damage, so it is preferred. */
export function pickPartition(disk: SimDisk, at: number): string | undefined {
  const has = (directory: string, ending: string) =>
    disk.filesIn(directory).some(({ name }) => name.endsWith(ending) && disk.look(directory, name)!.length > 0)
  const all = disk
    .directories()
    .filter((name) => /-\d+$/.test(name) && name !== METADATA_PARTITION && has(name, '.log'))
  const preferred = at % 4 === 0 ? [] : all.filter((name) => has(name, '.txnindex'))
  const names = preferred.length > 0 ? preferred : all
  return names[(at >> 2) % Math.max(names.length, 1)]
}
