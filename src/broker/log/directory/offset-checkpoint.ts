/**
 * One offset checkpoint file of the log directory. It is rewritten only if its contents have changed.
 *
 * A write is durable before `done` is called. One write runs at a time, and all requests that arrive during it share
 * the next one. A full disk only postpones a checkpoint; callers that depend on it wait for `done`.
 *
 * One wrong digit of a start offset would delete records on every replica. So the last entry is a checksum of the others, for a topic
 * that cannot exist. Kafka ignores it, and a file without it is taken as it is.
 */

import { assert } from '../../../world/assert.ts'
import type { DiskError } from '../../../world/disk.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'
import type { Observer } from '../../observe/observer.ts'
import { encodeOffsetCheckpoint, parseOffsetCheckpoint } from '../checkpoint-text.ts'
import { readWhole, replaceFile } from '../files.ts'

type Done = (error: DiskError | undefined) => void

const CHECKSUM = '#crc32c-0'

export class OffsetCheckpoint {
  readonly #world: World
  readonly #observer: Observer
  readonly #name: string
  readonly #current: () => ReadonlyMap<string, number>
  #underWay = false
  #waiting: Done[] = []
  /** Undefined if the file must be written again in any case. */
  #written: string | undefined = ''
  #wasVerified = false
  #wasCorrupt = false
  #persistedOffsets: ReadonlyMap<string, number> = new Map()

  /** `current` gives the offsets by partition directory at the time of a write. */
  constructor(world: World, observer: Observer, name: string, current: () => ReadonlyMap<string, number>) {
    this.#world = world
    this.#observer = observer
    this.#name = name
    this.#current = current
  }

  /** Whether the file that was read had a matching checksum, so that samsa has written it. */
  get wasVerified(): boolean {
    return this.#wasVerified
  }

  /** Whether the file that was read had contents, but no valid ones. */
  get wasCorrupt(): boolean {
    return this.#wasCorrupt
  }

  /** Reads the stored offsets. Returns undefined if the checkpoint is missing or damaged. */
  async read(): Promise<Map<string, number> | undefined> {
    const bytes = await readWhole(this.#world, this.#name)
    if (bytes === undefined) return undefined
    const offsets = parseOffsetCheckpoint(bytes)
    const checksum = offsets?.get(CHECKSUM)
    offsets?.delete(CHECKSUM)
    this.#wasVerified = offsets !== undefined && checksum === this.#checksumOf(offsets)
    // Remember the file's contents, so that it is rewritten even if all its logs are gone.
    this.#written = offsets !== undefined && (this.#wasVerified || offsets.size === 0) ? contentOf(offsets) : undefined
    if (offsets !== undefined && (checksum === undefined || this.#wasVerified)) return offsets
    // Kafka creates its checkpoints as empty files.
    this.#wasCorrupt = bytes.length > 0
    if (this.#wasCorrupt)
      this.#observer.warn(`${this.#name} is corrupt, so its offsets are derived from the logs`, { cause: 'corruption' })
    return undefined
  }

  #checksumOf(offsets: ReadonlyMap<string, number>): number {
    const bytes = encodeOffsetCheckpoint(offsets)
    return this.#world.codecs.crc32c(bytes, 0, bytes.length)
  }

  /** Durably writes an empty checkpoint, which shows that there were no logs. @throws {DiskError} */
  begin(): Promise<void> {
    const { disk, promises } = this.#world
    const empty = encodeOffsetCheckpoint(new Map())
    return promised<void>(promises, (done) =>
      replaceFile(disk, '', this.#name, empty, (error) => done(error, undefined)),
    )
  }

  /** The durable offset of a partition directory, as of the last completed write. If that has failed, the file may have a higher one. */
  persisted(directory: string): number | undefined {
    return this.#persistedOffsets.get(directory)
  }

  /** Whether the file has this offset, and is not being replaced. A missing entry means 0. */
  isSettledAt(entry: string, offset: number): boolean {
    return !this.#underWay && this.#written !== undefined && (this.persisted(entry) ?? 0) === offset
  }

  write(done: Done): void {
    this.#waiting.push(done)
    if (!this.#underWay) this.#start()
  }

  #start(): void {
    assert(!this.#underWay, 'one write of a checkpoint runs at a time')
    const waiting = this.#waiting
    this.#waiting = []
    const offsets = this.#current()
    const content = contentOf(offsets)
    if (content === this.#written) {
      // An earlier incarnation may have written these offsets.
      this.#persistedOffsets = offsets
      for (const done of waiting) done(undefined)
      return
    }
    this.#underWay = true
    const entries = offsets.size === 0 ? offsets : new Map(offsets).set(CHECKSUM, this.#checksumOf(offsets))
    replaceFile(this.#world.disk, '', this.#name, encodeOffsetCheckpoint(entries), (error) => {
      this.#underWay = false
      // A write may fail after its rename, so the file then has either contents.
      this.#written = error === undefined ? content : undefined
      this.#persistedOffsets = error === undefined ? offsets : lowerOf(this.#persistedOffsets, offsets)
      for (const done of waiting) done(error)
      if (this.#waiting.length > 0 && !this.#underWay) this.#start()
      if (this.#world.checksState) this.#check()
    })
  }

  #check(): void {
    assert(this.#underWay || this.#waiting.length === 0, 'a checkpoint is being written if one was requested')
    if (this.#written === undefined) return
    const isWritten = this.#persistedOffsets.size === 0 || contentOf(this.#persistedOffsets) === this.#written
    assert(isWritten, 'the persisted offsets are those of the last write')
  }
}

/** The entries that both checkpoints have, each with its lower offset. */
function lowerOf(one: ReadonlyMap<string, number>, other: ReadonlyMap<string, number>): Map<string, number> {
  const shared = [...one].filter(([entry]) => other.has(entry))
  return new Map(shared.map(([entry, offset]) => [entry, Math.min(offset, other.get(entry)!)]))
}

/** A string for comparing two checkpoints. */
function contentOf(offsets: ReadonlyMap<string, number>): string {
  return [...offsets].join(';')
}
