/**
 * Removes the logs of deleted partitions from the disk.
 *
 * The log is closed as soon as no I/O is in progress, without a flush. Its directory is renamed to
 * `<partition>.<id>-delete`, as in Kafka. Then the rename is synced and the checkpoints are written without the log; one
 * write covers all logs that were renamed during the previous write. Only then can the name be reused, because the old
 * checkpoint entries must never apply to a new log. The files are deleted after a delay, or at the next start after a
 * crash. The renamed directory itself stays as long as the checkpoints name the log, which would otherwise look lost.
 */

import { uuidToBytes } from '../../../protocol/uuid.ts'
import { assert } from '../../../world/assert.ts'
import { type DiskError, stillBusy } from '../../../world/disk.ts'
import { retryPauseUs } from '../../../world/sizes.ts'
import type { World } from '../../../world/world.ts'
import { inSlices } from '../../delayed/slices.ts'
import { asDiskError } from '../files.ts'
import type { PartitionLog } from '../partition-log.ts'
import { DELETED_SUFFIX, withSuffix } from './file-names.ts'
import { newUuid } from './uuids.ts'

export interface LogRemovalOptions {
  readonly world: World
  /** Writes the checkpoints of the remaining logs durably. */
  readonly checkpoint: (done: (error: DiskError | undefined) => void) => void
  /** Handles a disk error. Any error except a full disk stops the broker. */
  readonly haltUnlessFull: (error: DiskError) => void
  /** While the disk is full, files are deleted without the delay. */
  readonly isFull: () => boolean
}

/** The retry interval for a step that found the disk full or a directory in use. */
const RETRY_US = 1_000_000
/** How often a directory that is in use is tried. */
const BUSY_ATTEMPTS_MAX = 600

/** Names that become free in one event. */
const EVENT_NAMES = 40

interface Leaving {
  readonly directory: string
  readonly delayMs: number
  readonly done: () => void
}

interface Renamed extends Leaving {
  readonly newName: string
}

export class LogRemoval {
  readonly #options: LogRemovalOptions
  readonly #leaving = new Set<string>()
  /** Logs that are renamed but still in the checkpoints. */
  #renamed: Renamed[] = []
  /** The new names of all logs that the checkpoints still have, and whether their files are deleted. */
  readonly #isEmptied = new Map<string, boolean>()
  #isForgetting = false
  #whenIdle: (() => void) | undefined

  constructor(options: LogRemovalOptions) {
    this.#options = options
  }

  /** Whether a log with this directory is being removed, so that a new one cannot be created yet. */
  isLeaving(directory: string): boolean {
    return this.#leaving.has(directory)
  }

  /** Removes a log, and deletes its files after `delayMs`. Calls `done` when its name can be reused. */
  remove(log: PartitionLog, delayMs: number, done: () => void): void {
    const { directory } = log
    assert(!this.#leaving.has(directory), 'a name is not reused while its log is being removed')
    this.#leaving.add(directory)
    log.discard(() => this.#rename({ directory, delayMs, done }))
  }

  /** For a shutdown: calls `done` once every removed log is durably renamed and no longer in the checkpoints. */
  whenIdle(done: () => void): void {
    if (this.#leaving.size === 0) done()
    else this.#whenIdle = done
  }

  /** Whether an earlier incarnation has renamed a directory of this name, and not deleted it yet. */
  hasLeftoverOf(directory: string): boolean {
    const isLeftover = (name: string): boolean => name === withSuffix(directory, name.slice(name.lastIndexOf('.')))
    return this.#options.world.disk.list('').some(({ name }) => name.endsWith(DELETED_SUFFIX) && isLeftover(name))
  }

  /** Deletes the directories that an earlier incarnation renamed. */
  removeLeftovers(delayMs: number): void {
    for (const { name, kind } of this.#options.world.disk.list('')) {
      if (kind === 'directory' && name.endsWith(DELETED_SUFFIX)) this.#removeLater(name, delayMs)
    }
  }

  #rename(leaving: Leaving, attempt = 1): void {
    const { world } = this.#options
    const suffix = `.${hexadecimal(uuidToBytes(newUuid(world.random)))}${DELETED_SUFFIX}`
    const renamed = withSuffix(leaving.directory, suffix)
    try {
      world.disk.rename(leaving.directory, renamed)
    } catch (error) {
      return this.#again(asDiskError(error), () => this.#rename(leaving, attempt + 1), attempt)
    }
    this.#removeLater(renamed, leaving.delayMs)
    this.#isEmptied.set(renamed, false)
    this.#renamed.push({ newName: renamed, ...leaving })
    this.#forgetRenamed()
    if (world.checksState) this.#check()
  }

  /** Syncs the renames, and then writes the checkpoints without those logs. Their names cannot be reused before that. */
  #forgetRenamed(): void {
    if (this.#isForgetting || this.#renamed.length === 0) return
    this.#isForgetting = true
    const group = this.#renamed
    this.#renamed = []
    this.#sync(group)
  }

  #sync(group: readonly Renamed[]): void {
    this.#options.world.disk.syncDirectory('', (error) => {
      if (error !== undefined) this.#again(error, () => this.#sync(group))
      else this.#forget(group)
    })
  }

  #forget(group: readonly Renamed[]): void {
    this.#options.checkpoint((error) => {
      if (error !== undefined) return this.#again(error, () => this.#forget(group))
      this.#isForgetting = false
      for (const { newName } of group) {
        if (this.#isEmptied.get(newName)) this.#removeLater(newName, 0)
        this.#isEmptied.delete(newName)
      }
      const { clock, sizes } = this.#options.world
      inSlices({ clock, stepsMax: sizes?.logsAtOnce ?? EVENT_NAMES }, this.#free(group), () => undefined)
      this.#forgetRenamed()
      if (this.#options.world.checksState) this.#check()
    })
  }

  #check(): void {
    assert(this.#isForgetting || this.#renamed.length === 0, 'a renamed log waits only for the previous checkpoint')
    for (const { directory } of this.#renamed)
      assert(this.isLeaving(directory), 'the name of a renamed log is reserved')
  }

  /** Releases the names for new logs. */
  *#free(group: readonly Leaving[]): Generator<void, void> {
    for (const { directory, done } of group) {
      this.#leaving.delete(directory)
      done()
      if (this.#leaving.size === 0) this.#whenIdle?.()
      yield
    }
  }

  #again(error: DiskError, step: () => void, attempt = 1): void {
    if (error.code !== 'BUSY') this.#options.haltUnlessFull(error)
    else if (attempt >= BUSY_ATTEMPTS_MAX) this.#options.haltUnlessFull(stillBusy(error))
    this.#options.world.clock.setTimer(retryPauseUs(this.#options.world, RETRY_US), step)
  }

  #removeLater(directory: string, delayMs: number, attempt = 1): void {
    const { world, haltUnlessFull, isFull } = this.#options
    world.clock.setTimer(isFull() ? 0 : delayMs * 1000, () => {
      try {
        if (this.#isEmptied.has(directory)) this.#empty(directory)
        else world.disk.remove(directory)
      } catch (thrown) {
        const error = asDiskError(thrown)
        if (error.code === 'BUSY') this.#again(error, () => this.#removeLater(directory, 0, attempt + 1), attempt)
        else if (error.code !== 'NOT_FOUND') haltUnlessFull(error)
      }
    })
  }

  /** Makes room, which a full disk needs for the checkpoints. */
  #empty(directory: string): void {
    const { disk } = this.#options.world
    for (const { name } of disk.list(directory)) disk.remove(`${directory}/${name}`)
    this.#isEmptied.set(directory, true)
  }
}

function hexadecimal(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')
}
