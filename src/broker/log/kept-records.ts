/**
 * What a damaged replica had from its damage on, before its repair truncated it (`saved-records.ts`). Each file is kept until the log
 * has its offsets again, durably. Until then it can supply the batches that the leader cannot read.
 */

import type { BatchHeader } from '../../protocol/record-batch.ts'
import type { World } from '../../world/world.ts'
import { joinPath } from './files.ts'
import { type RangeFile, rangeFilesOf } from './range-files.ts'
import type { Place } from './segments/invalid-batch.ts'
import { surveyBatches } from './segments/survey.ts'

/** One read returns batches until it has this many bytes. */
const READ_BYTES = 1024 * 1024

/** Intact batches of one leader epoch, between which no record is missing. */
export interface KeptBatches {
  readonly batches: readonly Uint8Array[]
  readonly leaderEpoch: number
  readonly baseOffset: number
}

export class KeptRecords {
  readonly #world: World
  readonly #directory: string
  #files: readonly RangeFile[]
  /** Where the last read of each file has reached its offset, so that the next one need not begin at the start. */
  readonly #places = new WeakMap<RangeFile, Place>()
  #isReading = false

  /** `names` are those of the files in the directory. */
  constructor(world: World, directory: string, names: Iterable<string>) {
    this.#world = world
    this.#directory = directory
    this.#files = rangeFilesOf(names, 'kept')
  }

  /** The lowest offset at which a file ends, or infinity if there is none. */
  get firstEnd(): number {
    return Math.min(...this.#files.map(({ until }) => until))
  }

  /** Whether `read` may be called, and a file has this offset. */
  mayRead(offset: number): boolean {
    return !this.#isReading && this.#filesAt(offset).length > 0
  }

  add(file: RangeFile): void {
    this.#files = [...this.#files, file]
  }

  /** Deletes the files that end at or below the offset, unless one is being read. @throws {DiskError} */
  release(offset: number): void {
    if (this.#isReading) return
    for (const file of this.#files.filter(({ until }) => until <= offset)) {
      this.#files = this.#files.filter((other) => other !== file)
      this.#world.disk.remove(joinPath(this.#directory, file.name))
    }
  }

  /** The batches that continue a log which ends at this offset, if a file has them intact. @throws {DiskError} */
  async read(offset: number, mayHaveGaps: boolean): Promise<KeptBatches | undefined> {
    this.#isReading = true
    try {
      for (const file of this.#filesAt(offset)) {
        const found = await this.#readFile(file, offset, mayHaveGaps)
        if (found !== undefined) return found
      }
      return undefined
    } finally {
      this.#isReading = false
    }
  }

  #filesAt(offset: number): readonly RangeFile[] {
    return this.#files.filter(({ from, until }) => from <= offset && offset < until)
  }

  async #readFile(kept: RangeFile, offset: number, mayHaveGaps: boolean): Promise<KeptBatches | undefined> {
    const file = this.#world.disk.open(joinPath(this.#directory, kept.name), { create: false })
    const place = this.#places.get(kept)
    let first: BatchHeader | undefined
    const batches: Uint8Array[] = []
    let bytes = 0
    let isOver = false
    await surveyBatches({
      world: this.#world,
      segment: { file, bytes: file.size, baseOffset: kept.from, readBytes: READ_BYTES },
      start: place !== undefined && place.offset <= offset ? place : undefined,
      flushedEnd: Infinity,
      mayFollowGap: ({ lastOffset }) => mayHaveGaps && lastOffset < kept.until,
      isOver: () => isOver || bytes >= READ_BYTES,
      onBatch: (header, position, read, at) => {
        if (header.lastOffset < offset)
          return void this.#places.set(kept, { position: position + header.sizeBytes, offset: header.lastOffset + 1 })
        isOver = header.baseOffset < offset || header.leaderEpoch !== (first ?? header).leaderEpoch
        if (isOver) return
        first ??= header
        batches.push(read.slice(at, at + header.sizeBytes))
        bytes += header.sizeBytes
      },
      onDamage: ({ header }) => {
        isOver = header.lastOffset >= offset
      },
    }).finally(() => file.close())
    return first && { batches, leaderEpoch: first.leaderEpoch, baseOffset: first.baseOffset }
  }
}
