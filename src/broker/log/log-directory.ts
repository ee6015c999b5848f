/**
 * The log directory of a broker: its lock and identity, the logs in it, its checkpoints, and how it is started and
 * stopped so that the next life knows what to trust.
 *
 * Start: lock, `meta.properties`, then the ordered steps of the rules. Stop: flush every log, put on record what a next
 * life needs, write the checkpoints, and last the clean-shutdown marker. After an operating failure of the disk that
 * leaves it unknown what is durable, the life ends (`onFailed`); nothing goes on with half a log.
 */

import type { Uuid } from '../../protocol/uuid.ts'
import { assert } from '../../world/assert.ts'
import type { DiskError } from '../../world/disk.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { LogConfig } from '../config/topic-settings.ts'
import { inSlices } from '../delayed/slices.ts'
import type { Observer } from '../observe/observer.ts'
import { readMarker, removeMarker, writeMarker } from './clean-shutdown.ts'
import { Cleaner, type CleanerOptions } from './cleaner/cleaner.ts'
import { takeDirectory } from './directory-lock.ts'
import { asDiskError, syncDirectory } from './files.ts'
import { LeaderEpochs } from './leader-epochs.ts'
import { loadLog } from './log-loader.ts'
import { LogRemoval } from './log-removal.ts'
import { type Belonging, type MetaProperties, openMetaProperties } from './meta-properties.ts'
import { OffsetCheckpoint } from './offset-checkpoint.ts'
import { PartitionLog } from './partition-log.ts'
import { readTopicId, writeTopicId } from './partition-metadata.ts'
import { ProducerState } from './producer-state.ts'
import type { Room } from './room/room.ts'
import type { LogRules } from './rules.ts'
import { Segment } from './segment.ts'

export interface LogDirectoryOptions extends Belonging {
  readonly world: World
  readonly observer: Observer
  readonly rules: LogRules
  /** Whether there is room on the disk. Default: nobody looks; a full disk is met by each write on its own. */
  readonly room?: Room
}

/** How long a stop waits for room on a full disk, all logs together. */
const STOP_WAIT_US = 2_000_000

/** The directory of the metadata log; it keeps its own account of what is durable and is always recovered. */
export const METADATA_DIRECTORY = '__cluster_metadata-0'

/** Small files that are read at the same time at a start. */
const READS_AT_ONCE = 16
/** Logs whose expired segments are deleted in one event. */
const REMOVALS_PER_EVENT = 10

export class LogDirectory {
  readonly meta: MetaProperties
  /** The broker epoch that a clean stop left on record; -1 where the life before left none. */
  readonly previousBrokerEpoch: number
  readonly #options: LogDirectoryOptions
  readonly #logs = new Map<string, PartitionLog>()
  readonly #isClean: boolean
  readonly #recoveryPoints: OffsetCheckpoint
  readonly #startOffsets: OffsetCheckpoint
  readonly #cleanedOffsets: OffsetCheckpoint
  readonly #removal: LogRemoval
  /** Whether recovery points are on record at all: else the logs here came without their checkpoints. */
  #hasRecord = true
  /** Whether something is on record of a log that is gone. */
  #isOutdated = false
  #isStopping = false
  /** What the life before put on record of logs that are not loaded yet. */
  #knownRecoveryPoints = new Map<string, number>()
  #knownStartOffsets = new Map<string, number>()
  #knownCleaned = new Map<string, number>()

  private constructor(options: LogDirectoryOptions, meta: MetaProperties, marker: number | undefined) {
    const { world } = options
    this.meta = meta
    this.#options = options
    this.#isClean = marker !== undefined
    this.previousBrokerEpoch = marker ?? -1
    this.#recoveryPoints = new OffsetCheckpoint(world, 'recovery-point-offset-checkpoint', () =>
      this.#offsets((log) => log.recoveryPoint, this.#knownRecoveryPoints),
    )
    this.#startOffsets = new OffsetCheckpoint(world, 'log-start-offset-checkpoint', () =>
      this.#offsets((log) => log.startOffset, this.#knownStartOffsets),
    )
    this.#cleanedOffsets = new OffsetCheckpoint(world, 'cleaner-offset-checkpoint', () =>
      this.#offsets(
        (log) => log.cleanedTo,
        this.#knownCleaned,
        (offset) => offset > 0,
      ),
    )
    this.#removal = new LogRemoval({
      world,
      checkpoint: (done) => this.checkpoint(done),
      tolerate: (error) => this.tolerate(error),
      isFull: () => this.isFull,
    })
  }

  /** Takes the directory. @throws {DirectoryError | DiskError} with what to do about it. */
  static async open(options: LogDirectoryOptions): Promise<LogDirectory> {
    const { world } = options
    await takeDirectory(world)
    const meta = await openMetaProperties(world, options)
    return new LogDirectory(options, meta, await readMarker(world))
  }

  /** Whether the disk is full, and records have to wait. */
  get isFull(): boolean {
    return this.#options.room?.isShort === true
  }

  /** Whether the life before ended cleanly. */
  get isClean(): boolean {
    return this.#isClean
  }

  /** Goes through the steps of a start; `loadLogs` is expected to load every log there is. */
  async start(loadLogs: () => Promise<void>): Promise<void> {
    const { world, observer, rules, room } = this.#options
    observer.tell({ type: 'BrokerStarting', clean: this.#isClean })
    await room?.open()
    const recoveryPoints = await this.#recoveryPoints.read()
    this.#hasRecord = recoveryPoints !== undefined || this.#partitionNames().length === 0
    if (recoveryPoints === undefined && this.#hasRecord) await this.#recoveryPoints.begin()
    this.#knownRecoveryPoints = recoveryPoints ?? new Map()
    this.#knownStartOffsets = (await this.#startOffsets.read()) ?? new Map()
    this.#knownCleaned = (await this.#cleanedOffsets.read()) ?? new Map()
    for (const step of rules.startSteps) {
      if (step === 'remove-marker') removeMarker(world)
      else if (step === 'sync-log-directory') await syncDirectory(world, '')
      else await loadLogs()
    }
    // What is on record of a log that is gone must not be believed of a new one in a directory of the same name.
    for (const known of this.#known) for (const directory of [...known.keys()]) this.#forget(directory)
    if (!this.#hasRecord || this.#isOutdated) {
      await promised<void>(world.promises, (done) => this.checkpoint((error) => done(error, undefined)))
    }
    // Entries of partition directories made by a life that was killed may not be durable yet.
    if (!this.#isClean) await syncDirectory(world, '')
  }

  /** Directories of partitions that lie here, with the topic they say they belong to. */
  async partitionDirectories(): Promise<{ readonly directory: string; readonly topicId: Uuid | undefined }[]> {
    const { world } = this.#options
    const names = this.#partitionNames()
    const found: { directory: string; topicId: Uuid | undefined }[] = []
    // One after the other they would mostly wait for the disk.
    for (let from = 0; from < names.length; from += READS_AT_ONCE) {
      const some = names.slice(from, from + READS_AT_ONCE).map(async (directory) => {
        return { directory, topicId: await readTopicId(world, directory) }
      })
      found.push(...(await Promise.all(some)))
    }
    return found
  }

  /** Loads the log in a directory that exists. That of the metadata begins at `metadataStart`, its first snapshot. */
  async load(directory: string, config: LogConfig, metadataStart = 0): Promise<PartitionLog> {
    const { world, observer, rules } = this.#options
    const isMetadata = directory === METADATA_DIRECTORY
    const recoveryPoint = this.#knownRecoveryPoints.get(directory) ?? (this.#hasRecord ? 0 : undefined)
    const log = await loadLog({
      world,
      observer,
      rules,
      directory,
      config,
      onFailed: (error) => this.fail(error),
      checkpoint: (done, sufficient) => this.#checkpointFor(directory, sufficient, done),
      recoveryPoint: isMetadata ? 0 : recoveryPoint,
      startOffset: isMetadata ? metadataStart : (this.#knownStartOffsets.get(directory) ?? 0),
      cleanedTo: this.#knownCleaned.get(directory) ?? 0,
      isClean: this.#isClean && !isMetadata,
    })
    for (const known of this.#known) known.delete(directory)
    this.#hold(log)
    // A log that was cut in a gap ends before it now, and grows again: what is written there must not count as flushed.
    if ((recoveryPoint ?? 0) > log.endOffset) {
      await promised<void>(world.promises, (done) => this.checkpoint((error) => done(error, undefined)))
    }
    return log
  }

  /** Makes the directory and the empty log of a partition. @throws {DiskError} */
  create(directory: string, topicId: Uuid, config: LogConfig): PartitionLog {
    const { world, observer, rules, room } = this.#options
    assert(!this.isTaken(directory), 'a partition has one log')
    if (directory !== METADATA_DIRECTORY) room?.admit(directory)
    this.#forget(directory)
    world.disk.makeDirectory(directory)
    const metadata = writeTopicId(world, directory, topicId)
    const log = new PartitionLog({
      world,
      observer,
      rules,
      directory,
      config,
      segments: [new Segment(world, directory, 0, config.indexIntervalBytes)],
      startOffset: 0,
      cleanedTo: 0,
      producers: new ProducerState(rules),
      epochs: new LeaderEpochs(),
      isDurable: false,
      unsynced: [metadata],
      onFailed: (error) => this.fail(error),
      checkpoint: (done, sufficient) => this.#checkpointFor(directory, sufficient, done),
    })
    return this.#hold(log)
  }

  /** What compacts logs of this directory; it has not begun yet. */
  newCleaner(settings: BrokerSettings, logs: CleanerOptions['logs']): Cleaner {
    const { world, observer, rules } = this.#options
    const tolerate = (error: DiskError): void => this.tolerate(error)
    const checkpoint = (): void => this.checkpoint((error) => error && tolerate(error))
    return new Cleaner({ world, observer, rules, settings, logs, tolerate, checkpoint })
  }

  /** Whether there is a log of that directory, or one on its way out, so that another cannot be created yet. */
  isTaken(directory: string): boolean {
    return this.#logs.has(directory) || this.#removal.isLeaving(directory)
  }

  /** Takes away the log of a partition that is gone; its files go `delayMs` later. `done` when its name is free. */
  remove(log: PartitionLog, delayMs: number, done: () => void): void {
    assert(this.#logs.get(log.directory) === log, 'a log is removed once')
    this.#logs.delete(log.directory)
    this.#removal.remove(log, delayMs, done)
  }

  /** Sees to directories of logs that an earlier life took away and did not get to delete. */
  removeLeftovers(delayMs: number): void {
    this.#removal.removeLeftovers(delayMs)
  }

  /** Puts a directory aside that belongs to no known partition: `<name>.<n>-stray`. Nothing is deleted. */
  setAside(directory: string): void {
    const { world, observer } = this.#options
    const taken = new Set(world.disk.list('').map(({ name }) => name))
    let count = 0
    while (taken.has(`${directory}.${count}-stray`)) count++
    world.disk.rename(directory, `${directory}.${count}-stray`)
    observer.warn(`${directory} belongs to no known partition; renamed to ${directory}.${count}-stray`)
  }

  /** Puts the recovery points and log start offsets on record, for good. */
  checkpoint(done: (error: DiskError | undefined) => void): void {
    // The start goes first: a recovery point never lies below it.
    const steps = [this.#startOffsets, this.#recoveryPoints, this.#cleanedOffsets]
    const next = (error: DiskError | undefined): void => {
      const step = error === undefined ? steps.shift() : undefined
      if (step === undefined) done(error)
      else step.write(next)
    }
    next(undefined)
  }

  /** Implements `LogParts.checkpoint`. */
  #checkpointFor(
    directory: string,
    sufficient: number | undefined,
    done: (error: DiskError | undefined) => void,
  ): void {
    const log = this.#logs.get(directory)
    const isPersisted =
      log !== undefined &&
      sufficient !== undefined &&
      (this.#recoveryPoints.onRecord(directory) ?? 0) >= sufficient &&
      this.startOnRecord(log) >= log.startOffset
    if (isPersisted) done(undefined)
    else this.checkpoint(done)
  }

  /** Puts the log start offsets on record, for good. */
  checkpointStarts(done: (error: DiskError | undefined) => void): void {
    this.#startOffsets.write(done)
  }

  /** The log's start that is on record for good; 0 where none is yet. */
  startOnRecord({ directory }: PartitionLog): number {
    return this.#startOffsets.onRecord(directory) ?? 0
  }

  /** Removes segments below the logs' starts, once the starts are on record for good. */
  removeDeleted(): void {
    this.#startOffsets.write((error) => {
      if (error !== undefined) return this.tolerate(error)
      const slices = { clock: this.#options.world.clock, stepsMax: REMOVALS_PER_EVENT, goesOn: () => !this.#isStopping }
      inSlices(slices, this.#removeBelowStarts(), () => undefined)
    })
  }

  *#removeBelowStarts(): Generator<void, void> {
    try {
      for (const [directory, log] of this.#logs) {
        // A start offset that has moved since the write began is not persisted yet. The producer snapshot of the first
        // remaining segment may not be durable either, if that segment was created after the last flush.
        const start = this.#startOffsets.onRecord(directory)
        if (start === undefined || log.recoveryPoint < start || !log.hasRemovable) continue
        log.removeBelow(start)
        yield
      }
    } catch (failed) {
      this.tolerate(asDiskError(failed))
    }
  }

  /**
   * Flushes and closes every log and leaves the clean-shutdown marker, with the epoch of the broker that stops (default:
   * -1, none). Nothing may be appended any more.
   */
  async stop(brokerEpoch = -1): Promise<void> {
    const { world, observer, room } = this.#options
    this.#isStopping = true
    observer.tell({ type: 'LogsClosing' })
    const waitsUntilUs = world.clock.monotonicUs() + STOP_WAIT_US
    let isFlushed = true
    for (const log of this.#logs.values()) {
      await log.prepareClose()
      isFlushed = (await this.#flushed(log, waitsUntilUs)) && isFlushed
    }
    // Without the marker nothing is trusted that is not on record.
    if (!isFlushed || !(await this.#leaveInOrder(brokerEpoch))) {
      observer.warn('the disk has no room for the marker of a clean stop: the next start looks through the logs')
    }
    room?.close()
  }

  /** Writes what the next start trusts, and the marker last; false where the disk is full. */
  async #leaveInOrder(brokerEpoch: number): Promise<boolean> {
    const { world } = this.#options
    try {
      await promised<void>(world.promises, (done) => this.checkpoint((error) => done(error, undefined)))
      for (const log of this.#logs.values()) log.close()
      await promised<void>(world.promises, (done) => writeMarker(world, brokerEpoch, (error) => done(error, undefined)))
      return true
    } catch (error) {
      if (asDiskError(error).code !== 'FULL') throw error
      return false
    }
  }

  /** Flushes a log before it is closed; false where the disk is full, and nobody has made room until then. */
  #flushed(log: PartitionLog, untilUs: number): Promise<boolean> {
    const { clock, promises } = this.#options.world
    return promised<boolean>(promises, (done) => {
      let isOver = false
      const end = (isFlushed: boolean): void => {
        if (!isOver) done(undefined, isFlushed)
        isOver = true
      }
      const giveUp = (): void => {
        if (isOver) return
        if (this.isFull) end(false)
        else clock.setTimer(STOP_WAIT_US, giveUp)
      }
      log.flush(() => end(true))
      if (this.isFull) clock.setTimer(Math.max(0, untilUs - clock.monotonicUs()), giveUp)
    })
  }

  /** A full disk is lived with (the next try comes); after any other failure this life ends. */
  tolerate(error: DiskError): void {
    const { room, observer } = this.#options
    if (error.code !== 'FULL') this.fail(error)
    // That the disk is full has been said.
    else if (room?.isShort !== true) observer.warn(`${error.path}: ${error.message}`)
  }

  /** Ends this life: it is unknown what the disk holds. */
  fail(error: DiskError): void {
    const { observer, world } = this.#options
    if (observer.watching) observer.tell({ type: 'DiskFailed', path: error.path, code: error.code })
    observer.error(`${error.path}: ${error.message}; the broker stops, for it is unknown what is on the disk`)
    world.halt(error)
  }

  /** The log that something is on record of is gone. */
  #forget(directory: string): void {
    for (const known of this.#known) if (known.delete(directory)) this.#isOutdated = true
  }

  /** What is on record of logs that are not loaded yet, by checkpoint. */
  get #known(): readonly Map<string, number>[] {
    return [this.#knownRecoveryPoints, this.#knownStartOffsets, this.#knownCleaned]
  }

  #partitionNames(): string[] {
    return this.#options.world.disk
      .list('')
      .filter(({ name, kind }) => kind === 'directory' && /^.+-\d+$/.test(name) && name !== METADATA_DIRECTORY)
      .map(({ name }) => name)
  }

  #hold(log: PartitionLog): PartitionLog {
    this.#logs.set(log.directory, log)
    return log
  }

  /**
   * Of every log for which there is something to say; `known`: of those that are not loaded yet, for a crash may come before
   * they are.
   */
  #offsets(
    of: (log: PartitionLog) => number,
    known: ReadonlyMap<string, number>,
    isTold: (offset: number) => boolean = () => true,
  ): Map<string, number> {
    const offsets = new Map(known)
    for (const [directory, log] of this.#logs) {
      if (directory !== METADATA_DIRECTORY && isTold(of(log))) offsets.set(directory, of(log))
    }
    return offsets
  }
}
