/**
 * A broker's log directory: its lock, identity, logs and checkpoints, and the startup and shutdown sequences that tell
 * the next start what it can trust.
 *
 * Startup takes the lock, reads `meta.properties`, and runs the rules' start steps. Shutdown flushes every log, writes
 * the checkpoints, and writes the clean-shutdown marker last. After a disk failure that leaves durability unknown, the
 * broker stops (`fail`).
 */

import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { assert } from '../../../world/assert.ts'
import type { DiskError } from '../../../world/disk.ts'
import { promised } from '../../../world/promises.ts'
import { stopWaitUs } from '../../../world/sizes.ts'
import type { BrokerSettings } from '../../config/broker-settings.ts'
import type { LogConfig } from '../../config/topic-settings.ts'
import { inSlices } from '../../delayed/slices.ts'
import type { Observer } from '../../observe/observer.ts'
import { Cleaner, type CleanerOptions } from '../cleaner/cleaner.ts'
import { emptyLog, type LogSurroundings } from '../empty-log.ts'
import { asDiskError, STRAY_ADVICE, syncDirectory, whenThereIsRoom } from '../files.ts'
import type { PartitionLog } from '../partition-log.ts'
import type { LoadOptions } from '../recovery/load-options.ts'
import { loadLog } from '../recovery/log-loader.ts'
import type { Room } from '../room/room.ts'
import type { LogRules } from '../rules.ts'
import { readMarker, removeMarker, writeMarker } from './clean-shutdown.ts'
import { takeDirectory } from './directory-lock.ts'
import { withSuffix } from './file-names.ts'
import { LogCheckpoints } from './log-checkpoints.ts'
import { LogRemoval, type LogRemovalOptions } from './log-removal.ts'
import type { MetaProperties } from './meta-properties.ts'
import { type IdentityOptions, openIdentity } from './node-identity.ts'
import { refuseOldMessages } from './old-messages.ts'
import { readTopicId, writeTopicId } from './partition-metadata.ts'
import { ignoresCase } from './portable-disk.ts'

export interface LogDirectoryOptions extends IdentityOptions {
  readonly observer: Observer
  readonly rules: LogRules
  /** Tracks whether the disk is full. By default, each write discovers that on its own. */
  readonly room?: Room
}

type KnownOfLog = Partial<
  Pick<LoadOptions, 'recoveryPoint' | 'startOffset' | 'committedEnd' | 'epochMax' | 'isReplicated' | 'onBatch'>
>

/** The total time that a shutdown waits for space on a full disk. */
const STOP_WAIT_US = 2_000_000

/** The number of small files that are read concurrently at startup. */
const READS_AT_ONCE = 16
/** The number of logs that are flushed concurrently at shutdown. */
const FLUSHES_AT_ONCE = 16

export class LogDirectory {
  readonly meta: MetaProperties
  /** The broker epoch in the clean-shutdown marker, or -1. */
  readonly previousBrokerEpoch: number
  /** Whether names that differ only in case are the same directory. */
  readonly ignoresCase: boolean
  readonly #options: LogDirectoryOptions
  readonly #logs = new Map<string, PartitionLog>()
  /** The names of the logs that exist or are still being removed, by `keyOf`. */
  readonly #holders = new Map<string, string>()
  /** The directories that failed creations have left behind, by `keyOf`. */
  readonly #unfinished = new Map<string, string>()
  readonly #isClean: boolean
  readonly #checkpoints: LogCheckpoints
  readonly #removal: LogRemoval
  #ownersCheckpoint: LogRemovalOptions['checkpoint'] = (done) => done(undefined)
  #isStopping = false

  private constructor(options: LogDirectoryOptions, meta: MetaProperties, marker: number | undefined) {
    const { world } = options
    this.meta = meta
    this.ignoresCase = options.rules.detectsIgnoredCase && ignoresCase(world.disk)
    this.#options = options
    this.#isClean = marker !== undefined
    this.previousBrokerEpoch = marker ?? -1
    this.#checkpoints = new LogCheckpoints(world, options.observer, this.#logs)
    this.#removal = new LogRemoval({
      world,
      checkpoint: (done) =>
        this.checkpoint((error) => (error === undefined ? this.#ownersCheckpoint(done) : done(error))),
      haltUnlessFull: (error) => this.haltUnlessFull(error),
      isFull: () => this.isFull,
    })
  }

  /** Locks and opens the directory. @throws {DirectoryError | DiskError} with advice. */
  static async open(options: LogDirectoryOptions): Promise<LogDirectory> {
    const { world } = options
    await takeDirectory(world)
    const meta = await openIdentity(options)
    return new LogDirectory(options, meta, await readMarker(world))
  }

  /** Whether the disk is full, so that records are rejected. */
  get isFull(): boolean {
    return this.#options.room?.isShort === true
  }

  /** See `Room.onShort`. */
  onFull(listener: () => void): void {
    this.#options.room?.onShort(listener)
  }

  /** See `Room.look`. */
  checkRoom(): void {
    this.#options.room?.look()
  }

  /** Whether the last shutdown was clean. */
  get isClean(): boolean {
    return this.#isClean
  }

  /** Runs the startup steps. `loadLogs` must load every log. */
  async start(loadLogs: () => Promise<void>): Promise<void> {
    const { world, observer, rules, room } = this.#options
    observer.tell({ type: 'BrokerStarting', clean: this.#isClean })
    await this.#checkpoints.read()
    const names = this.#partitionNames()
    for (const name of this.#checkpoints.areOwn ? [] : names)
      await refuseOldMessages(world, name, this.#checkpoints.of(name).startOffset)
    await room?.open()
    if (names.length === 0) await this.#checkpoints.beginEmpty()
    for (const step of rules.startSteps) {
      if (step === 'remove-marker') removeMarker(world)
      else if (step === 'sync-log-directory') await syncDirectory(world, '')
      else await loadLogs()
    }
    await this.forgetMissingLogs(new Set())
    await whenThereIsRoom(world, () => this.#checkpoints.complete())
    // Partition directories created before a kill may not be durable yet.
    if (!this.#isClean) await syncDirectory(world, '')
  }

  /**
   * Durably drops the checkpoint entries of the logs that are neither loaded nor in `present`. At startup, this must precede
   * `create`: after a crash, an old entry would apply to a new log with the same name. @throws {DiskError}
   */
  async forgetMissingLogs(present: ReadonlySet<string>): Promise<void> {
    if (this.#checkpoints.forgetMissing(present)) await this.#persistAtStart()
  }

  #persistAtStart(): Promise<void> {
    return whenThereIsRoom(this.#options.world, () => this.#checkpoints.persist())
  }

  /** Whether a log that is not loaded had flushed records, according to the checkpoints, and this broker has not begun to remove it. */
  hadRecords(directory: string): boolean {
    const { recoveryPoint = 0, startOffset } = this.#checkpoints.of(directory)
    return recoveryPoint > startOffset && !this.#removal.hasLeftoverOf(directory)
  }

  /** The metadata log is committed and flushed below this offset, as far as the checkpoints know. */
  get committedMetadataEnd(): number {
    return this.#checkpoints.committedMetadataEnd
  }

  /** The next checkpoint includes it. */
  noteCommittedMetadata(endOffset: number): void {
    this.#checkpoints.committedMetadataEnd = Math.max(this.committedMetadataEnd, endOffset)
  }

  /** Must precede giving up committed metadata, which the next start would otherwise miss. @throws {DiskError} */
  async forgetCommittedMetadata(): Promise<void> {
    if (this.committedMetadataEnd === 0) return
    this.#checkpoints.committedMetadataEnd = 0
    await this.#checkpoints.persist()
  }

  /** Lists the partition directories with their topic ids. See `readTopicId` for `expected`. */
  async partitionDirectories(
    expected?: ReadonlyMap<string, Uuid>,
  ): Promise<{ readonly directory: string; readonly topicId: Uuid | undefined }[]> {
    const { world } = this.#options
    const names = this.#partitionNames()
    const found: { directory: string; topicId: Uuid | undefined }[] = []
    // Read several at once, because sequential reads would mostly wait for the disk.
    const atOnce = world.sizes?.logsAtOnce ?? READS_AT_ONCE
    for (let from = 0; from < names.length; from += atOnce) {
      const some = names.slice(from, from + atOnce).map(async (directory) => {
        return { directory, topicId: await readTopicId(world, directory, expected?.get(directory)) }
      })
      found.push(...(await Promise.all(some)))
    }
    return found
  }

  /** Loads the log in an existing directory. The checkpoints know nothing of the metadata log, so its caller gives those offsets. */
  async load(directory: string, config: LogConfig, known: KnownOfLog = {}): Promise<PartitionLog> {
    const checkpointed = this.#checkpoints.of(directory)
    const log = await loadLog({
      ...this.#surroundingsOf(directory),
      config,
      isClean: this.#isClean && directory !== METADATA_PARTITION,
      ...checkpointed,
      ...known,
    })
    this.#checkpoints.loaded(directory)
    this.#hold(log)
    // A log that was truncated inside a gap now ends below its recovery point. New records there must not count as
    // flushed.
    if ((checkpointed.recoveryPoint ?? 0) > log.endOffset) await this.#persistAtStart()
    return log
  }

  /**
   * Creates the directory and the empty log of a partition.
   * @throws {DiskError} without leaving a file open. The directory may remain, and the next attempt uses it.
   */
  create(directory: string, topicId: Uuid, config: LogConfig): PartitionLog {
    const { world, room } = this.#options
    assert(!this.isTaken(directory), 'a partition has one log')
    if (directory !== METADATA_PARTITION) room?.admit(directory)
    this.#makeDirectory(directory)
    const metadata = writeTopicId(world, directory, topicId)
    let log: PartitionLog
    try {
      log = emptyLog({ ...this.#surroundingsOf(directory), config, unsynced: [metadata] })
    } catch (error) {
      metadata.close()
      throw error
    }
    this.#unfinished.delete(this.keyOf(directory))
    return this.#hold(log)
  }

  #surroundingsOf(directory: string): Omit<LogSurroundings, 'config'> {
    const { world, observer, rules } = this.#options
    return {
      world,
      observer,
      rules,
      directory,
      onFailed: (error) => this.fail(error),
      checkpoint: (done, sufficient) => this.#checkpointFor(directory, sufficient, done),
    }
  }

  #makeDirectory(directory: string): void {
    const key = this.keyOf(directory)
    const leftover = this.#unfinished.get(key)
    // A directory keeps its spelling, so the next start would not find the new log in it.
    if (leftover !== undefined && leftover !== directory) {
      this.setAside(leftover)
      this.#unfinished.delete(key)
    }
    this.#removal.reuseName(directory)
    this.#options.world.disk.makeDirectory(directory)
    this.#unfinished.set(key, directory)
  }

  /** Creates the cleaner for this directory, without starting it. */
  newCleaner(settings: BrokerSettings, logs: CleanerOptions['logs']): Cleaner {
    const { world, observer, rules } = this.#options
    const haltUnlessFull = (error: DiskError): void => this.haltUnlessFull(error)
    const checkpoint = (): void => this.checkpoint((error) => error && haltUnlessFull(error))
    return new Cleaner({
      world,
      observer: observer.named('cleaner'),
      rules,
      settings,
      logs,
      tolerate: haltUnlessFull,
      checkpoint,
    })
  }

  /** Whether a log with this directory exists or is still being removed. */
  isTaken(directory: string): boolean {
    return this.#holders.has(this.keyOf(directory))
  }

  /** The log that has this directory under another spelling, unless it is being removed. */
  rivalOf(directory: string): string | undefined {
    const holder = this.#holders.get(this.keyOf(directory))
    return holder !== undefined && holder !== directory && this.#logs.has(holder) ? holder : undefined
  }

  /** Names with the same key are the same directory. */
  keyOf(directory: string): string {
    return this.ignoresCase ? directory.toLowerCase() : directory
  }

  /** Removes a log, and deletes its files after `delayMs`. Calls `done` when its name can be reused. */
  remove(log: PartitionLog, delayMs: number, done: () => void): void {
    assert(this.#logs.get(log.directory) === log, 'a log is removed once')
    this.#logs.delete(log.directory)
    this.#removal.remove(log, delayMs, () => {
      this.#holders.delete(this.keyOf(log.directory))
      done()
    })
    if (this.#options.world.checksState) this.#check(log.directory)
  }

  /** Names another checkpoint that lists logs by name. It is written before the name of a removed log can be reused. */
  checkpointAtRemoval(write: LogRemovalOptions['checkpoint']): void {
    this.#ownersCheckpoint = write
  }

  /** Deletes the directories that an earlier incarnation had renamed for removal. */
  removeLeftovers(delayMs: number): void {
    this.#removal.removeLeftovers(delayMs)
  }

  /** Renames a directory that belongs to no known partition to `<name>.<n>-stray`. Nothing is deleted. */
  setAside(directory: string): void {
    const { world, observer } = this.#options
    const taken = new Set(world.disk.list('').map(({ name }) => name.toLowerCase()))
    const strayName = (count: number): string => withSuffix(directory, `.${count}-stray`)
    let count = 0
    while (taken.has(strayName(count).toLowerCase())) count++
    world.disk.rename(directory, strayName(count))
    observer.warn(`${directory} belongs to no known partition; renamed to ${strayName(count)}; ${STRAY_ADVICE}`)
  }

  /** Writes the start offset, recovery point and cleaner checkpoints durably. */
  checkpoint(done: (error: DiskError | undefined) => void): void {
    this.#checkpoints.write(done)
  }

  /** Implements `LogParts.checkpoint`. */
  #checkpointFor(
    directory: string,
    sufficient: number | undefined,
    done: (error: DiskError | undefined) => void,
  ): void {
    const log = this.#logs.get(directory)
    const isPersisted = log !== undefined && sufficient !== undefined && this.#checkpoints.covers(log, sufficient)
    if (isPersisted || directory === METADATA_PARTITION) done(undefined)
    else this.checkpoint(done)
  }

  /** Writes a log's start offset durably. `done` may be called synchronously. */
  checkpointStart(log: PartitionLog, done: (error: DiskError | undefined) => void): void {
    this.#checkpoints.writeStart(log, done)
  }

  /** The log's persisted start offset, or `initial` if this process has not persisted one. */
  checkpointedStart(log: PartitionLog, initial = 0): number {
    return this.#checkpoints.startOf(log, initial)
  }

  /** Persists the start offsets, and then removes the segments below them, from `logsMax` logs in one event. */
  removeDeleted(logsMax: number): void {
    this.checkpoint((error) => {
      if (error !== undefined) return this.haltUnlessFull(error)
      const slices = { clock: this.#options.world.clock, stepsMax: logsMax, goesOn: () => !this.#isStopping }
      inSlices(slices, this.#removeBelowStarts(), () => undefined)
    })
  }

  *#removeBelowStarts(): Generator<void, void> {
    try {
      for (const log of this.#logs.values()) {
        // A start offset that has moved since the write began is not persisted yet. The producer snapshot of the first
        // remaining segment may not be durable either, if that segment was created after the last flush.
        const start = this.#checkpoints.startOf(log)
        if (start === 0 || log.recoveryPoint < start || !log.hasRemovable) continue
        log.removeBelow(start)
        yield
      }
    } catch (failed) {
      this.haltUnlessFull(asDiskError(failed))
    }
  }

  /**
   * Flushes and closes every log, and writes the clean-shutdown marker with the broker epoch (default: -1, none).
   * Truncations, restarts and removals in progress are completed first. No other change may start after this call.
   */
  async stop(brokerEpoch = -1): Promise<void> {
    const { world, observer, room } = this.#options
    this.#isStopping = true
    observer.tell({ type: 'LogsClosing' })
    observer.enter('closing-logs')
    const waitsUntilUs = world.clock.monotonicUs() + stopWaitUs(world, STOP_WAIT_US)
    let isFlushed = true
    const remaining = this.#logs.values()
    const flushRemaining = async (): Promise<void> => {
      for (const log of remaining) if (!(await this.#flushForStop(log, waitsUntilUs))) isFlushed = false
    }
    await Promise.all(Array.from({ length: world.sizes?.logsAtOnce ?? FLUSHES_AT_ONCE }, flushRemaining))
    // The next start would trust a discarded log that is not renamed yet.
    isFlushed &&= await this.#unlessFull((done) => this.#removal.whenIdle(done), waitsUntilUs)
    // Without the marker, the next start trusts only the checkpoints.
    if (!isFlushed || !(await this.#leaveInOrder(brokerEpoch))) {
      observer.warn('the disk is too full to write the clean shutdown marker; the next start will run log recovery', {
        cause: 'disk',
      })
    }
    room?.close()
  }

  /** Returns false if the disk is too full for the flush, or for a truncation in progress. */
  async #flushForStop(log: PartitionLog, untilUs: number): Promise<boolean> {
    const prepared = log.prepareClose()
    if (!(await this.#unlessFull((done) => void prepared.then(done, done), untilUs))) return false
    await prepared
    // A removal that waited for a truncation may have begun in the meantime.
    return !log.isOpen || this.#unlessFull((done) => log.flush(done), untilUs)
  }

  /** Writes the checkpoints and then the marker. Returns false if the disk is full. */
  async #leaveInOrder(brokerEpoch: number): Promise<boolean> {
    const { world } = this.#options
    try {
      await this.#checkpoints.persist(true)
      for (const log of this.#logs.values()) {
        assert(log.recoveryPoint === log.endOffset, 'a log needs no recovery after a clean shutdown')
        log.close()
      }
      await promised<void>(world.promises, (done) => writeMarker(world, brokerEpoch, (error) => done(error, undefined)))
      return true
    } catch (error) {
      if (asDiskError(error).code !== 'FULL') throw error
      return false
    }
  }

  /** Waits for a step of the shutdown. Gives up and returns false if the disk is full at `untilUs` or later. */
  #unlessFull(step: (done: () => void) => void, untilUs: number): Promise<boolean> {
    const { clock, promises } = this.#options.world
    return promised<boolean>(promises, (done) => {
      const giveUpIfFull = (): void => {
        if (this.isFull) done(undefined, false)
        else timer = clock.setTimer(STOP_WAIT_US, giveUpIfFull)
      }
      let timer = clock.setTimer(Math.max(0, untilUs - clock.monotonicUs()), giveUpIfFull)
      step(() => {
        timer.cancel()
        done(undefined, true)
      })
    })
  }

  /** Stops the broker after any disk error except a full disk, after which the caller retries. */
  haltUnlessFull(error: DiskError): void {
    const { room, observer } = this.#options
    if (error.code !== 'FULL') this.fail(error)
    // `Room` has already logged a shortage that it knows about.
    else if (room?.isShort !== true) observer.warn(`${error.path}: ${error.message}`, { cause: 'disk' })
  }

  /** Stops the broker, because the contents of the disk are unknown. */
  fail(error: DiskError): void {
    const { observer, world } = this.#options
    if (observer.watching) observer.tell({ type: 'DiskFailed', path: error.path, code: error.code })
    observer.error(`${error.path}: ${error.message}; stopping the broker, because the state of the disk is unknown`)
    world.halt(error)
  }

  #partitionNames(): string[] {
    return this.#options.world.disk
      .list('')
      .filter(({ name, kind }) => kind === 'directory' && /^.+-\d+$/.test(name) && name !== METADATA_PARTITION)
      .map(({ name }) => name)
  }

  #hold(log: PartitionLog): PartitionLog {
    this.#logs.set(log.directory, log)
    this.#holders.set(this.keyOf(log.directory), log.directory)
    if (this.#options.world.checksState) this.#check(log.directory)
    return log
  }

  /** Asserts that a directory name has one owner: a log, a removal, or the checkpoint entries of a log that is not loaded. */
  #check(directory: string): void {
    assert(this.#logs.has(directory) !== this.#removal.isLeaving(directory), 'a log is either in use or being removed')
    assert(!this.#checkpoints.hasUnloaded(directory), 'the checkpoint entries of an earlier log are dropped')
  }
}
