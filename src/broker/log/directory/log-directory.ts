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
import { asDiskError, STRAY_ADVICE, syncDirectory } from '../files.ts'
import { LeaderEpochs } from '../leader-epochs.ts'
import { PartitionLog } from '../partition-log.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { type LoadOptions, loadLog } from '../recovery/log-loader.ts'
import type { Room } from '../room/room.ts'
import type { LogRules } from '../rules.ts'
import { Segment } from '../segments/segment.ts'
import { readMarker, removeMarker, writeMarker } from './clean-shutdown.ts'
import { takeDirectory } from './directory-lock.ts'
import { CLEANED_OFFSETS, RECOVERY_POINTS, START_OFFSETS, withSuffix } from './file-names.ts'
import { LogRemoval, type LogRemovalOptions } from './log-removal.ts'
import type { MetaProperties } from './meta-properties.ts'
import { type IdentityOptions, openIdentity } from './node-identity.ts'
import { OffsetCheckpoint } from './offset-checkpoint.ts'
import { readTopicId, writeTopicId } from './partition-metadata.ts'
import { ignoresCase } from './portable-disk.ts'

export interface LogDirectoryOptions extends IdentityOptions {
  readonly observer: Observer
  readonly rules: LogRules
  /** Tracks whether the disk is full. By default, each write discovers that on its own. */
  readonly room?: Room
}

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
  readonly #isClean: boolean
  readonly #recoveryPoints: OffsetCheckpoint
  readonly #startOffsets: OffsetCheckpoint
  readonly #cleanedOffsets: OffsetCheckpoint
  readonly #removal: LogRemoval
  #ownersCheckpoint: LogRemovalOptions['checkpoint'] = (done) => done(undefined)
  /** False if the directory has logs but no recovery point checkpoint, as when only the partitions were copied. */
  #hasCheckpoint = true
  #isStopping = false
  /** The checkpoint entries of logs that are not loaded yet. */
  #knownRecoveryPoints = new Map<string, number>()
  #knownStartOffsets = new Map<string, number>()
  #knownCleaned = new Map<string, number>()

  private constructor(options: LogDirectoryOptions, meta: MetaProperties, marker: number | undefined) {
    const { world } = options
    this.meta = meta
    this.ignoresCase = options.rules.detectsIgnoredCase && ignoresCase(world.disk)
    this.#options = options
    this.#isClean = marker !== undefined
    this.previousBrokerEpoch = marker ?? -1
    this.#recoveryPoints = new OffsetCheckpoint(world, RECOVERY_POINTS, () =>
      this.#offsets((log) => log.recoveryPoint, this.#knownRecoveryPoints),
    )
    this.#startOffsets = new OffsetCheckpoint(world, START_OFFSETS, () =>
      this.#offsets((log) => log.startToCheckpoint, this.#knownStartOffsets),
    )
    this.#cleanedOffsets = new OffsetCheckpoint(world, CLEANED_OFFSETS, () =>
      this.#offsets(
        (log) => log.cleanedToCheckpoint,
        this.#knownCleaned,
        (offset) => offset > 0,
      ),
    )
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

  /** Whether the last shutdown was clean. */
  get isClean(): boolean {
    return this.#isClean
  }

  /** Runs the startup steps. `loadLogs` must load every log. */
  async start(loadLogs: () => Promise<void>): Promise<void> {
    const { world, observer, rules, room } = this.#options
    observer.tell({ type: 'BrokerStarting', clean: this.#isClean })
    await room?.open()
    const recoveryPoints = await this.#recoveryPoints.read()
    this.#hasCheckpoint = recoveryPoints !== undefined || this.#partitionNames().length === 0
    if (recoveryPoints === undefined && this.#hasCheckpoint) await this.#recoveryPoints.begin()
    this.#knownRecoveryPoints = recoveryPoints ?? new Map()
    this.#knownStartOffsets = (await this.#startOffsets.read()) ?? new Map()
    this.#knownCleaned = (await this.#cleanedOffsets.read()) ?? new Map()
    for (const step of rules.startSteps) {
      if (step === 'remove-marker') removeMarker(world)
      else if (step === 'sync-log-directory') await syncDirectory(world, '')
      else await loadLogs()
    }
    await this.forgetMissingLogs(new Set())
    if (!this.#hasCheckpoint) await this.#writeCheckpoints()
    // Partition directories created before a kill may not be durable yet.
    if (!this.#isClean) await syncDirectory(world, '')
  }

  /**
   * Durably drops the checkpoint entries of the logs that are neither loaded nor in `present`. At startup, this must precede
   * `create`: after a crash, an old entry would apply to a new log with the same name. @throws {DiskError}
   */
  async forgetMissingLogs(present: ReadonlySet<string>): Promise<void> {
    const missing = this.#known.flatMap((known) => [...known.keys()]).filter((directory) => !present.has(directory))
    for (const known of this.#known) for (const directory of missing) known.delete(directory)
    if (missing.length > 0) await this.#writeCheckpoints()
  }

  /** Lists the partition directories with their topic ids. */
  async partitionDirectories(): Promise<{ readonly directory: string; readonly topicId: Uuid | undefined }[]> {
    const { world } = this.#options
    const names = this.#partitionNames()
    const found: { directory: string; topicId: Uuid | undefined }[] = []
    // Read several at once, because sequential reads would mostly wait for the disk.
    const atOnce = world.sizes?.logsAtOnce ?? READS_AT_ONCE
    for (let from = 0; from < names.length; from += atOnce) {
      const some = names.slice(from, from + atOnce).map(async (directory) => {
        return { directory, topicId: await readTopicId(world, directory) }
      })
      found.push(...(await Promise.all(some)))
    }
    return found
  }

  /** Loads the log in an existing directory. `metadataStart` is the start offset of the metadata log. */
  async load(
    directory: string,
    config: LogConfig,
    metadataStart = 0,
    onBatch?: LoadOptions['onBatch'],
  ): Promise<PartitionLog> {
    const { world, observer, rules } = this.#options
    const isMetadata = directory === METADATA_PARTITION
    const recoveryPoint = this.#knownRecoveryPoints.get(directory) ?? (this.#hasCheckpoint ? 0 : undefined)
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
      onBatch,
    })
    for (const known of this.#known) known.delete(directory)
    this.#hold(log)
    // A log that was truncated inside a gap now ends below its recovery point. New records there must not count as
    // flushed.
    if ((recoveryPoint ?? 0) > log.endOffset) await this.#writeCheckpoints()
    return log
  }

  /** Creates the directory and the empty log of a partition. @throws {DiskError} */
  create(directory: string, topicId: Uuid, config: LogConfig): PartitionLog {
    const { world, observer, rules, room } = this.#options
    assert(!this.isTaken(directory), 'a partition has one log')
    if (directory !== METADATA_PARTITION) room?.admit(directory)
    world.disk.makeDirectory(directory)
    const metadata = writeTopicId(world, directory, topicId)
    const log = new PartitionLog({
      world,
      observer,
      rules,
      directory,
      config,
      segments: [new Segment(world, directory, 0, config)],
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
    // Start offsets come first, so that a recovery point is never below one.
    const steps = [this.#startOffsets, this.#recoveryPoints, this.#cleanedOffsets]
    const next = (error: DiskError | undefined): void => {
      const step = error === undefined ? steps.shift() : undefined
      if (step === undefined) done(error)
      else step.write(next)
    }
    next(undefined)
  }

  #writeCheckpoints(): Promise<void> {
    return promised<void>(this.#options.world.promises, (done) => this.checkpoint((error) => done(error, undefined)))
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
      (this.#recoveryPoints.persisted(directory) ?? 0) >= sufficient &&
      this.checkpointedStart(log) >= log.startOffset
    if (isPersisted || directory === METADATA_PARTITION) done(undefined)
    else this.checkpoint(done)
  }

  /** Writes the log start offsets durably. */
  checkpointStarts(done: (error: DiskError | undefined) => void): void {
    this.#startOffsets.write(done)
  }

  /** Whether `checkpointStarts` has nothing to do for this log. Unlike that, it does not visit the other logs. */
  hasCheckpointedStart(log: PartitionLog): boolean {
    return this.#startOffsets.isSettledAt(log.directory, log.startToCheckpoint)
  }

  /** The log's persisted start offset, or `initial` if this process has not persisted one. */
  checkpointedStart({ directory }: PartitionLog, initial = 0): number {
    return this.#startOffsets.persisted(directory) ?? initial
  }

  /** Persists the start offsets, and then removes the segments below them, from `logsMax` logs in one event. */
  removeDeleted(logsMax: number): void {
    this.#startOffsets.write((error) => {
      if (error !== undefined) return this.haltUnlessFull(error)
      const slices = { clock: this.#options.world.clock, stepsMax: logsMax, goesOn: () => !this.#isStopping }
      inSlices(slices, this.#removeBelowStarts(), () => undefined)
    })
  }

  *#removeBelowStarts(): Generator<void, void> {
    try {
      for (const [directory, log] of this.#logs) {
        // A start offset that has moved since the write began is not persisted yet. The producer snapshot of the first
        // remaining segment may not be durable either, if that segment was created after the last flush.
        const start = this.#startOffsets.persisted(directory)
        if (start === undefined || log.recoveryPoint < start || !log.hasRemovable) continue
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
      await this.#writeCheckpoints()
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

  /** The entries of logs that are not loaded yet, one map per checkpoint. */
  get #known(): readonly Map<string, number>[] {
    return [this.#knownRecoveryPoints, this.#knownStartOffsets, this.#knownCleaned]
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
    assert(!this.#known.some((known) => known.has(directory)), 'the checkpoint entries of an earlier log are dropped')
  }

  /** The entries for one checkpoint. `known` has those of logs that are not loaded yet, which must survive a crash too. */
  #offsets(
    of: (log: PartitionLog) => number,
    known: ReadonlyMap<string, number>,
    isListed: (offset: number) => boolean = () => true,
  ): Map<string, number> {
    const offsets = new Map(known)
    for (const [directory, log] of this.#logs) {
      if (directory !== METADATA_PARTITION && isListed(of(log))) offsets.set(directory, of(log))
    }
    return offsets
  }
}
