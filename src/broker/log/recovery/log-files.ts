/** The files in a partition's directory at a load: which segments and snapshots belong to the log, and what is cleared away. */

import type { World } from '../../../world/world.ts'
import type { Observer } from '../../observe/observer.ts'
import {
  asDiskError,
  isLeftover,
  joinPath,
  offsetFileName,
  parseOffsetFileName,
  STRAY_ADVICE,
  unusedName,
} from '../files.ts'
import { describeStray, saveEnd } from '../saved-records.ts'
import { findBatchAfter } from '../segments/invalid-batch.ts'
import type { Segment } from '../segments/segment.ts'
import { finishSwap, isSwapped } from './swap-recovery.ts'

export interface LogFilesOptions {
  readonly world: World
  readonly observer: Observer
  readonly directory: string
}

export class LogFiles {
  /** The names of the files, as of `list`, without those that `keepSegments` has cleared away. */
  names = new Set<string>()
  /** The offsets of the segments and of the producer snapshots, ascending. */
  bases: readonly number[] = []
  snapshots: readonly number[] = []
  readonly #options: LogFilesOptions

  constructor(options: LogFilesOptions) {
    this.#options = options
  }

  /** Completes the cleaner's swaps and removes leftovers. Returns the offset up to which those swaps have compacted the log, or 0. */
  async list(): Promise<number> {
    const { world, directory } = this.#options
    const namesNow = (): string[] => world.disk.list(directory).map(({ name }) => name)
    let names = namesNow()
    let cleanedTo = 0
    if (names.some(isSwapped)) {
      cleanedTo = await finishSwap(world, directory, names)
      names = namesNow()
    }
    for (const name of names.filter(isLeftover)) world.disk.remove(joinPath(directory, name))
    const parsed = names.flatMap((name) => parseOffsetFileName(name) ?? [])
    const offsetsOf = (kind: string) =>
      parsed.flatMap((file) => (file.kind === kind ? [file.offset] : [])).sort((a, b) => a - b)
    this.names = new Set(names)
    this.bases = offsetsOf('log')
    this.snapshots = offsetsOf('snapshot')
    return cleanedTo
  }

  /** Clears away the files of the segments that end at or below `startOffset`. With `none`, all segments are set aside. */
  keepSegments(startOffset: number | 'none'): void {
    const { world, directory } = this.#options
    const { bases } = this
    this.bases =
      startOffset === 'none'
        ? []
        : bases.filter((base, at) => base >= startOffset || (bases[at + 1] ?? Infinity) > startOffset)
    const kept = new Set(this.bases)
    for (const name of [...this.names]) {
      const parsed = parseOffsetFileName(name)
      if (parsed === undefined || parsed.kind === 'snapshot' || kept.has(parsed.offset)) continue
      this.names.delete(name)
      if (startOffset === 'none' && parsed.kind === 'log') this.setAside(parsed.offset)
      else world.disk.remove(joinPath(directory, name))
    }
  }

  /** Keeps a segment as `.stray`: the remains of a power loss look the same as files copied without their checkpoints. */
  setAside(base: number): void {
    const { world, observer, directory } = this.#options
    const name = offsetFileName(base, 'log')
    const path = joinPath(directory, name)
    const stray = unusedName(
      name,
      'stray',
      world.disk.list(directory).map((entry) => entry.name),
    )
    world.disk.rename(path, joinPath(directory, stray))
    const message = `${path} is not loaded, because the records before it are missing; renamed to ${stray}; ${STRAY_ADVICE}`
    observer.warn(message, { cause: 'crash', partition: directory })
  }

  /** Saves the valid batches after the torn one at this position, unless the disk is full. @throws {DiskError} */
  async setEndAside(segment: Segment, position: number): Promise<void> {
    const { world, observer, directory } = this.#options
    const next = await findBatchAfter(world, segment, { position, offset: segment.endOffset })
    if (next === undefined) return
    try {
      const saved = await saveEnd(
        world,
        segment,
        { position: next.position, from: next.offset, until: Infinity },
        'stray',
      )
      observer.warn(describeStray(directory, saved), { cause: 'crash', partition: directory })
    } catch (error) {
      if (asDiskError(error).code !== 'FULL') throw error
    }
  }

  /** Whether the segment had its offset index and its time index when the load began. */
  isIndexed(base: number): boolean {
    return this.names.has(offsetFileName(base, 'index')) && this.names.has(offsetFileName(base, 'timeindex'))
  }

  isEmpty(base: number): boolean {
    const { world, directory } = this.#options
    const file = world.disk.open(joinPath(directory, offsetFileName(base, 'log')), { create: false })
    const { size } = file
    file.close()
    return size === 0
  }
}
