/**
 * The flipped bits on one node's disk that the durability contract covers. Unlike `damage.ts`, they excuse nothing at another node,
 * and nothing that a client sees.
 */

import { RECOVERY_POINTS, START_OFFSETS } from '../../../broker/log/directory/file-names.ts'
import { parseOffsetFileName } from '../../../broker/log/files.ts'
import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { DiskView } from '../../facts/disk-view.ts'
import { batchesAround } from '../../facts/log-files.ts'

interface Flip {
  /** Empty for a file at the top of the log directory. */
  readonly directory: string
  readonly file: string
  readonly position: number
  readonly value: number | undefined
  /** Whether the node has become ready with it. */
  isAccepted: boolean
  /** Whether it was on the disk during a start. */
  isMet: boolean
  /** How far the first complete start after the flip has come. */
  load: 'due' | 'running' | 'over'
}

export class Rot {
  readonly #disk: () => DiskView
  #flips: Flip[] = []
  #isStarting = false

  constructor(disk: () => DiskView) {
    this.#disk = disk
  }

  /** Whether a bit has flipped on the current disk. */
  get hasOccurred(): boolean {
    return this.#flips.length > 0
  }

  /** Whether a bit has ever flipped in a log's directory of the current disk, or in a file that is about all logs. */
  reaches(log: string): boolean {
    return this.#flips.some((flip) => isAbout(flip, log))
  }

  /** Whether a flip may ever have made a log's records look damaged: one in its directory, or the loss of both copies of its start. */
  mayHaveDamaged(log: string): boolean {
    const hasHit = (name: string): boolean => this.#flips.some(({ file }) => file === name)
    return this.#flips.some(({ directory }) => directory === log) || (hasHit(START_OFFSETS) && hasHit(RECOVERY_POINTS))
  }

  /** Whether a bit has ever flipped in this index of a segment. An entry that it made invalid may have been dropped since. */
  hasHitIndex(log: string, baseOffset: number, index: 'index' | 'timeindex'): boolean {
    return this.#flips.some(({ directory, file }) => {
      const { kind, offset } = parseOffsetFileName(file) ?? {}
      return directory === log && offset === baseOffset && kind === index
    })
  }

  /** Like `reaches`, but only while the file has the flipped bit, or no start has dealt with it. Default: any log. */
  isInFilesOf(log?: string): boolean {
    return this.#flips.some((flip) => this.#isInFiles(flip, log))
  }

  /** Like `isInFilesOf`, without the files that are about all logs. */
  isInDirectoryOf(log: string): boolean {
    return this.#flips.some((flip) => flip.directory === log && this.#isInFiles(flip, log))
  }

  /** Like `isInFilesOf`, for one file at the top of the log directory. */
  isInFile(name: string): boolean {
    return this.#flips.some((flip) => flip.file === name && this.#isInFiles(flip, ''))
  }

  /** Whether a file in a log's directory still has a flipped bit. */
  isUnrepairedIn(log: string): boolean {
    return this.#flips.some((flip) => flip.directory === log && this.#isOnDisk(flip))
  }

  /** Like `isInFilesOf`, for a reader that needs the offsets `[from, to]`. A flip in a segment reaches only the batches next to it. */
  isAtOffsets(log: string, from: number, to: number): boolean {
    return this.#flips.some((flip) => {
      if (!this.#isInFiles(flip, log)) return false
      const { kind, offset } = parseOffsetFileName(flip.file) ?? {}
      if (kind !== 'log') return true
      const [before, after] = batchesAround(this.#disk(), log, offset!, flip.position)
      return (before?.header.baseOffset ?? 0) <= to && from <= (after?.header.lastOffset ?? Infinity)
    })
  }

  /** Whether the current start has met a flipped bit in this file at the top of the log directory, or the next one would. */
  isNewIn(name: string): boolean {
    return this.#flips.some((flip) => {
      const { directory, file, load, isMet } = flip
      return directory === '' && file === name && load !== 'over' && (isMet || this.#isOnDisk(flip))
    })
  }

  /** Whether a start has neither the start offsets nor their copy among the recovery points. */
  get hidesStartOffsets(): boolean {
    return this.isNewIn(START_OFFSETS) && this.isNewIn(RECOVERY_POINTS)
  }

  /**
   * Whether the current start may take a flip for a torn write, and end the log at this offset. It must be the first start after the
   * flip in that segment, or after a flip in the recovery points, which said that the segment was flushed. Without start offsets,
   * the removed segments of a log that has deleted records look torn too.
   */
  mayLookTorn(log: string, startOffset: number, endOffset: number): boolean {
    if (startOffset > 0 && this.hidesStartOffsets) return true
    return this.#flips.some(({ directory, file, load }) => {
      const { kind, offset = Infinity } = parseOffsetFileName(file) ?? {}
      const isInSegment = directory === log && kind === 'log' && offset <= endOffset
      return isInSegment && (load !== 'over' || this.isNewIn(RECOVERY_POINTS))
    })
  }

  /** Whether the next start may refuse the disk, which is then replaced. */
  get mayPreventStart(): boolean {
    return this.reaches(METADATA_PARTITION)
  }

  /** Whether the node's replica of this partition may be incomplete, now or after its next start. */
  endangers(partition: string): boolean {
    const mayBeRefused = this.#flips.some((flip) => isAbout(flip, METADATA_PARTITION) && !flip.isAccepted)
    return mayBeRefused || (partition !== METADATA_PARTITION && this.isUnrepairedIn(partition))
  }

  applyFlip(path: string, position: number): void {
    const directory = path.slice(0, Math.max(0, path.indexOf('/')))
    const file = path.slice(path.indexOf('/') + 1)
    const value = this.#disk().read(directory, file)?.[position]
    this.#flips.push({ directory, file, position, value, isAccepted: false, isMet: this.#isStarting, load: 'due' })
  }

  applyStart(): void {
    this.#isStarting = true
    for (const flip of this.#flips) {
      flip.isMet ||= this.#isOnDisk(flip)
      if (flip.load === 'due') flip.load = 'running'
    }
  }

  applyReady(): void {
    this.#isStarting = false
    for (const flip of this.#flips) {
      flip.isAccepted = true
      if (flip.load === 'running') flip.load = 'over'
    }
  }

  applyWipe(): void {
    this.#flips = []
  }

  #isInFiles(flip: Flip, log: string | undefined): boolean {
    return isAbout(flip, log) && (flip.load !== 'over' || this.#isOnDisk(flip))
  }

  #isOnDisk({ directory, file, position, value }: Flip): boolean {
    return this.#disk().read(directory, file)?.[position] === value
  }
}

function isAbout({ directory }: Flip, log: string | undefined): boolean {
  return directory === '' || directory === (log ?? directory)
}
