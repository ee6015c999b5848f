/**
 * Tracks whether the disk is full, and keeps a reserve for that case.
 *
 * Freeing space needs some space: a start offset is persisted before segments are deleted, a topic deletion must be
 * committed, and a clean shutdown writes checkpoints. The file `.samsa-reserve` holds that space. It is deleted when a
 * small write fails, and recreated once twice its size is free.
 *
 * The disk counts as full from any write that fails for lack of space until the reserve is restored. Client records are
 * rejected in the meantime, because they would use the released space. `guarded-disk.ts` decides which writes are
 * allowed.
 */

import { assert } from '../../../world/assert.ts'
import type { Clock, Timer } from '../../../world/clock.ts'
import { type Disk, DiskError, type DiskFile, type DiskVolume } from '../../../world/disk.ts'
import { type Promises, promised } from '../../../world/promises.ts'
import { retryPauseUs, type Sizes } from '../../../world/sizes.ts'
import type { Observer } from '../../observe/observer.ts'

export interface RoomOptions {
  readonly disk: Disk
  readonly clock: Clock
  readonly sizes?: Sizes | undefined
  readonly promises: Promises
  readonly observer: Observer
  /** Bytes of the reserve; it is smaller on a small volume. */
  readonly reserveBytes: number
}

const FILE = '.samsa-reserve'
/** The reserve is at most the volume's size divided by this. */
const VOLUME_SHARE = 16
/** The interval between checks for free space. */
const LOOK_US = 1_000_000
/** The minimum interval between log lines about a full disk: for a new shortage, and for a continuing one. */
const LINE_US = 10_000_000
const REMINDER_US = 600_000_000
/** Longer than the match window of compressing file systems. */
const PATTERN_BYTES = 131_072

export class Room {
  readonly #options: RoomOptions
  #reserveBytes: number
  /** Bytes that the reserve has now. */
  #heldBytes = 0
  /** The time at which the disk became full. */
  #shortSinceUs: number | undefined
  #saidUs = Number.NEGATIVE_INFINITY
  /** Whether the current shortage has been logged. */
  #isSaid = false
  #refused = 0
  #timer: Timer | undefined
  #listener: () => void = () => undefined

  constructor(options: RoomOptions) {
    this.#options = options
    this.#reserveBytes = options.reserveBytes
  }

  /** Whether the disk is full, so that client records are rejected. */
  get isShort(): boolean {
    return this.#shortSinceUs !== undefined
  }

  /** Calls `listener` whenever the disk becomes full, from inside the write that failed. */
  onShort(listener: () => void): void {
    this.#listener = listener
  }

  /** Finds out whether the disk is full, without waiting for a write to fail. */
  look(): void {
    if (!this.isShort && !this.#hasRoom()) this.ranOut()
  }

  /** Creates or completes the reserve. The directory must be locked. @throws {DiskError} */
  async open(): Promise<void> {
    const { disk, promises } = this.#options
    const volume = await promised<DiskVolume | undefined>(promises, (done) => disk.measure(done))
    const totalBytes = volume?.totalBytes ?? -1
    if (totalBytes >= 0) this.#reserveBytes = Math.min(this.#reserveBytes, Math.floor(totalBytes / VOLUME_SHARE))
    this.#withFile((file) => {
      this.#heldBytes = file.size
    })
    if (this.#heldBytes < this.#reserveBytes && !this.#resize(this.#reserveBytes)) this.ranOut()
  }

  /** A write has found the disk full. */
  ranOut(): void {
    if (this.isShort) return
    const { clock, observer } = this.#options
    this.#shortSinceUs = clock.monotonicUs()
    this.#refused = 0
    this.#isSaid = false
    if (observer.watching) observer.tell({ type: 'DiskFilled' })
    this.#sayFull()
    this.#lookLater()
    this.#listener()
  }

  /** Checks a write to `path` that is not allowed on a full disk. @throws {DiskError} `FULL` if the disk is full. */
  admit(path: string): void {
    if (!this.isShort) return
    this.#refused++
    throw new DiskError('FULL', path, `${path}: the disk is full`)
  }

  /** Releases the reserve for an essential write. Returns false if there is no reserve. */
  giveBack(): boolean {
    this.ranOut()
    if (this.#heldBytes === 0) return false
    this.#heldBytes = 0
    this.#options.disk.remove(FILE)
    return true
  }

  /** After the last write, restores as much of the reserve as fits, because the next start may need it. */
  close(): void {
    this.#timer?.cancel()
    let bytes = this.#reserveBytes
    while (bytes > this.#heldBytes && !this.#canHold(bytes)) bytes = Math.floor(bytes / 2)
  }

  #lookLater(): void {
    this.#timer = this.#options.clock.setTimer(retryPauseUs(this.#options, LOOK_US), () => {
      if (this.#hasRoom()) return this.#goOn()
      this.#sayFull()
      this.#lookLater()
    })
  }

  /** Requires twice the reserve, or the next records would fill the disk again at once. */
  #hasRoom(): boolean {
    return this.#canHold(2 * this.#reserveBytes) && this.#canHold(this.#reserveBytes)
  }

  #goOn(): void {
    assert(this.#shortSinceUs !== undefined, 'room comes back to a full disk')
    assert(this.#heldBytes === this.#reserveBytes, 'records are accepted again only with the whole reserve')
    const { clock, observer } = this.#options
    const seconds = Math.ceil((clock.monotonicUs() - this.#shortSinceUs) / 1_000_000)
    this.#shortSinceUs = undefined
    if (observer.watching) observer.tell({ type: 'DiskHasRoom' })
    if (this.#isSaid) {
      observer.info(
        `the disk has room again and writes are accepted; it was full for ${seconds} s, ${this.#refusedText}`,
      )
    }
  }

  /** Logs that the disk is full, unless that was logged recently. */
  #sayFull(): void {
    const { clock, observer } = this.#options
    const nowUs = clock.monotonicUs()
    if (nowUs - this.#saidUs < (this.#isSaid ? REMINDER_US : LINE_US)) return
    const what = this.#isSaid ? `the disk is still full, ${this.#refusedText}` : 'the disk is full'
    const needed = `${Math.ceil((2 * this.#reserveBytes) / 1024)} KiB`
    observer.error(
      `${what}: records are refused until ${needed} are free. Retention continues; deleting topics or records also frees space`,
      { cause: 'disk' },
    )
    this.#saidUs = nowUs
    this.#isSaid = true
  }

  get #refusedText(): string {
    return `${this.#refused} ${this.#refused === 1 ? 'write was' : 'writes were'} refused`
  }

  /** Tries to resize the reserve. If that fails, it is unchanged and the result is false. */
  #canHold(bytes: number): boolean {
    try {
      return this.#resize(bytes)
    } catch (error) {
      if (error instanceof DiskError) return false
      throw error
    }
  }

  /** Returns false if the disk is too full. @throws {DiskError} for other failures. */
  #resize(bytes: number): boolean {
    try {
      this.#withFile((file) => {
        if (bytes < file.size) file.truncate(bytes)
        else file.append(patternOf(bytes - file.size))
        assert(file.size === bytes, 'the reserve has the size that was requested')
        this.#heldBytes = bytes
      })
      return true
    } catch (error) {
      if (error instanceof DiskError && error.code === 'FULL') return false
      throw error
    }
  }

  #withFile(act: (file: DiskFile) => void): void {
    const file = this.#options.disk.open(FILE, { create: true })
    try {
      act(file)
    } finally {
      file.close()
    }
  }
}

/** Generates incompressible bytes. */
function patternOf(bytes: number): readonly Uint8Array[] {
  const pattern = new Uint8Array(Math.min(bytes, PATTERN_BYTES))
  let state = 0x9e3779b9
  for (let at = 0; at < pattern.length; at++) {
    state ^= state << 13
    state ^= state >>> 17
    state ^= state << 5
    pattern[at] = state
  }
  const parts: Uint8Array[] = []
  for (let left = bytes; left > 0; left -= pattern.length) parts.push(pattern.subarray(0, left))
  return parts
}
