/**
 * A broker's periodic partition tasks: retention, offset checkpoints, producer expiry, and retrying failed log
 * creations.
 */

import { assert } from '../../world/assert.ts'
import { isPending, type Timer } from '../../world/clock.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { inSlices } from '../delayed/slices.ts'
import { HIGH_WATERMARKS } from '../log/directory/file-names.ts'
import type { LogDirectory } from '../log/directory/log-directory.ts'
import { OffsetCheckpoint } from '../log/directory/offset-checkpoint.ts'
import { asDiskError, whenThereIsRoom } from '../log/files.ts'
import { Complaints } from '../observe/complaints.ts'
import type { Observer } from '../observe/observer.ts'
import type { Partition } from './partition.ts'

/** Tasks with long intervals first run this soon after startup, because a broker may be short-lived. */
const FIRST_AFTER_MS = 30_000

/** The retention interval while the disk is full, because retention frees space. */
const FULL_DISK_CHECK_MS = 5000

export interface HousekeepingOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly directory: LogDirectory
  readonly partitions: KeptPartitions
}

/** The part of `Partitions` that housekeeping uses. */
interface KeptPartitions {
  all(): Iterable<Partition>
  /** Retries creating the logs that could not be created. */
  retryFailedLogs(): void
  startMoved(partition: Partition): void
}

export class Housekeeping {
  readonly #options: HousekeepingOptions
  readonly #highWatermarks: OffsetCheckpoint
  readonly #lines: Complaints
  readonly #timers = new Set<Timer>()
  /** The number of periodic tasks that run. */
  #tasks = 0
  /** Flushes that must finish before the last retention pass may remove files. */
  #flushesDue = 0
  #isStopped = false
  readonly #removalAwaited: (() => void)[] = []

  constructor(options: HousekeepingOptions) {
    this.#options = options
    this.#lines = new Complaints(options.world.clock, options.observer, 'retention')
    this.#highWatermarks = new OffsetCheckpoint(options.world, options.observer, HIGH_WATERMARKS, () => {
      const offsets = new Map<string, number>()
      for (const { log, highWatermark } of options.partitions.all()) offsets.set(log.directory, highWatermark)
      return offsets
    })
  }

  start(): void {
    const { settings, directory, partitions } = this.#options
    directory.removeLeftovers(settings.value('log.segment.delete.delay.ms'))
    const retentionMs = settings.value('log.retention.check.interval.ms')
    const expiryMs = settings.value('producer.id.expiration.check.interval.ms')
    this.#every(retentionMs, () => this.#retain())
    if (expiryMs < retentionMs) this.#every(expiryMs, () => this.#expireProducers())
    this.#every(FULL_DISK_CHECK_MS, () => directory.isFull && this.#retain())
    this.#every(settings.value('log.flush.offset.checkpoint.interval.ms'), () =>
      directory.checkpoint((error) => error && directory.haltUnlessFull(error)),
    )
    this.#every(settings.value('replica.high.watermark.checkpoint.interval.ms'), () => {
      this.#highWatermarks.write((error) => error && directory.haltUnlessFull(error))
      partitions.retryFailedLogs()
    })
  }

  stop(): void {
    this.#isStopped = true
    for (const timer of this.#timers) timer.cancel()
    this.#timers.clear()
    this.#tasks = 0
  }

  /**
   * Runs `load`, which may read the checkpointed high watermarks by directory name. From then on, the entry of a deleted log is gone
   * before a new log with its name has records, which would otherwise count as committed after a crash.
   */
  async loadWithHighWatermarks(
    load: (read: () => Promise<ReadonlyMap<string, number>>) => Promise<void>,
  ): Promise<void> {
    const { world, directory, partitions } = this.#options
    let stored: ReadonlyMap<string, number> = new Map()
    await load(async () => {
      stored = (await this.#highWatermarks.read()) ?? stored
      return stored
    })
    directory.checkpointAtRemoval((done) => this.#highWatermarks.write(done))
    const isStale = ({ log, highWatermark }: Partition) => (stored.get(log.directory) ?? 0) > highWatermark
    const loaded = [...partitions.all()]
    const names = new Set(loaded.map(({ log }) => log.directory))
    if (!loaded.some(isStale) && [...stored.keys()].every((name) => names.has(name))) return
    await whenThereIsRoom(world, () =>
      promised<void>(world.promises, (done) => this.#highWatermarks.write((error) => done(error, undefined))),
    )
  }

  /** Writes the high watermark checkpoint. */
  checkpointHighWatermarks(done: (error: Error | undefined) => void): void {
    this.#highWatermarks.write(done)
  }

  /** Flushes what is needed, applies retention now, and calls `done`. */
  retainNow(done: () => void): void {
    const nowMs = this.#options.world.clock.wallMs()
    const undurable = [...this.#options.partitions.all()].filter(
      // The cleaner, which runs next, only takes segments that are durable.
      ({ log, highWatermark }) =>
        Math.max(log.retainedStart(nowMs, highWatermark), log.segments.at(-1)!.baseOffset) > log.recoveryPoint,
    )
    let flushesDue = undurable.length + 1
    const flushed = (): void => {
      flushesDue--
      if (flushesDue === 0) this.#afterRemoval(() => this.#retain(done))
    }
    for (const { log } of undurable) log.flush(flushed)
    this.#options.world.clock.setTimer(0, flushed)
  }

  check(): void {
    assert(this.#flushesDue >= 0, 'each flush of a retention pass ends once')
    assert(
      this.#flushesDue > 0 || this.#removalAwaited.length === 0,
      'a retention pass waits only for the previous one',
    )
    assert(this.#timers.size === this.#tasks && [...this.#timers].every(isPending), 'each periodic task has one timer')
  }

  checkStopped(): void {
    assert(this.#isStopped && this.#timers.size === 0, 'the periodic tasks end when the broker stops')
  }

  /** Runs `act` immediately, or after the pending file removal. */
  #afterRemoval(act: () => void): void {
    if (this.#flushesDue === 0) act()
    else this.#removalAwaited.push(act)
  }

  #expireProducers(): void {
    const { world, settings, partitions } = this.#options
    const nowMs = world.clock.wallMs()
    for (const { log } of partitions.all()) log.expireProducers(nowMs, settings.value('producer.id.expiration.ms'))
  }

  #retain(done: () => void = () => undefined): void {
    // A pass on demand may have waited for flushes while the broker began to close its logs.
    if (this.#isStopped) return done()
    const { world } = this.#options
    const nowMs = world.clock.wallMs()
    this.#expireProducers()
    // Start offsets must not move while a removal is pending, because it would also remove the files below the new
    // offset.
    if (this.#flushesDue > 0) return done()
    const slices = { clock: world.clock, stepsMax: this.#logsPerEvent, goesOn: () => !this.#isStopped }
    inSlices(slices, this.#moveStarts(nowMs), done)
  }

  /**
   * Deletes expired records that are durable. Others are flushed first and deleted in a later pass: if a power loss cut the
   * log below its persisted start offset, the log would lose the state of its producers. For the same reason, no file is
   * removed before the producer snapshot at the new start offset is durable. Yields after each log that needed work.
   */
  *#moveStarts(nowMs: number): Generator<void, void> {
    const { directory, partitions } = this.#options
    let hasRemovable = false
    const flushed = (): void => {
      if (--this.#flushesDue > 0) return
      if (hasRemovable) directory.removeDeleted(this.#logsPerEvent)
      for (const act of this.#removalAwaited.splice(0)) this.#afterRemoval(act)
    }
    // The pass itself counts as a pending flush, so that nothing is removed before it has ended.
    this.#flushesDue = 1
    for (const partition of partitions.all()) {
      const { log, highWatermark } = partition
      const expiredEnd = log.retainedStart(nowMs, highWatermark)
      // A client may have moved the start offset too.
      if (!log.isOpen || (expiredEnd <= log.startOffset && !log.hasRemovable)) continue
      if (expiredEnd > log.recoveryPoint) log.flush()
      this.#moveStart(partition, log.retainedStart(nowMs, Math.min(highWatermark, log.recoveryPoint)))
      hasRemovable ||= log.hasRemovable
      if (log.hasRemovable && log.recoveryPoint < log.startOffset) {
        this.#flushesDue++
        log.flush(flushed)
      }
      yield
    }
    flushed()
  }

  get #logsPerEvent(): number {
    return this.#options.settings.value('internal.log.slice.logs')
  }

  #moveStart(partition: Partition, start: number): void {
    const { log } = partition
    if (start <= log.startOffset) return
    this.#lines.info(`retention in ${log.directory} deletes ${log.whyDeleted(start)}`)
    try {
      log.moveStart(start)
      this.#options.partitions.startMoved(partition)
    } catch (error) {
      this.#options.directory.haltUnlessFull(asDiskError(error))
      // The roll of an emptied log needs space, which the earlier segments can free.
      const { baseOffset } = log.segments.at(-1)!
      if (asDiskError(error).code === 'FULL' && baseOffset < start) this.#moveStart(partition, baseOffset)
    }
  }

  #every(intervalMs: number, act: () => void): void {
    const { clock } = this.#options.world
    const arm = (delayMs: number): void => {
      const timer = clock.setTimer(delayMs * 1000, () => {
        assert(!this.#isStopped, 'the periodic tasks end when the broker stops')
        this.#timers.delete(timer)
        arm(intervalMs)
        act()
      })
      this.#timers.add(timer)
    }
    this.#tasks++
    arm(Math.min(intervalMs, FIRST_AFTER_MS))
  }
}
