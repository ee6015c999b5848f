/**
 * What a broker does for its partitions from time to time: retention, the checkpoints of offsets, forgetting producers
 * that are long gone, and another try at logs that could not be made.
 */

import type { Timer } from '../../world/clock.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { inSlices } from '../delayed/slices.ts'
import { asDiskError } from '../log/files.ts'
import type { LogDirectory } from '../log/log-directory.ts'
import { OffsetCheckpoint } from '../log/offset-checkpoint.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import { Complaints } from '../observe/complaints.ts'
import type { Observer } from '../observe/observer.ts'
import type { Partition } from './partition.ts'

/** What is done at long intervals is done for the first time so long after a start: a broker may not run for longer. */
const FIRST_AFTER_MS = 30_000

/** While the disk is full retention is applied so often at least: it is what makes room. */
const FULL_DISK_CHECK_MS = 5000

/** Logs to which retention is applied in one event; each may need a new segment. */
const LOGS_PER_EVENT = 10

export interface HousekeepingOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly directory: LogDirectory
  readonly partitions: KeptPartitions
}

/** The partitions of a broker, as far as housekeeping goes. */
interface KeptPartitions {
  all(): Iterable<Partition>
  /** Tries again to make the partitions whose log could not be made. */
  makeUnmade(): void
}

export class Housekeeping {
  readonly #options: HousekeepingOptions
  readonly #highWatermarks: OffsetCheckpoint
  readonly #lines: Complaints
  readonly #timers = new Set<Timer>()
  /** Flushes that must be done before the last pass of retention may remove files. */
  #flushesDue = 0
  #isStopped = false
  readonly #removalAwaited: (() => void)[] = []

  constructor(options: HousekeepingOptions) {
    this.#options = options
    this.#lines = new Complaints(options.world.clock, options.observer, 'retention')
    this.#highWatermarks = new OffsetCheckpoint(options.world, 'replication-offset-checkpoint', () => {
      const offsets = new Map<string, number>()
      for (const { log, highWatermark } of options.partitions.all()) offsets.set(log.directory, highWatermark)
      return offsets
    })
  }

  start(): void {
    const { settings, directory, partitions } = this.#options
    directory.removeLeftovers(settings.value('log.segment.delete.delay.ms'))
    this.#every(settings.value('log.retention.check.interval.ms'), () => this.#retain())
    this.#every(FULL_DISK_CHECK_MS, () => directory.isFull && this.#retain())
    this.#every(settings.value('log.flush.offset.checkpoint.interval.ms'), () =>
      directory.checkpoint((error) => error && directory.tolerate(error)),
    )
    this.#every(settings.value('replica.high.watermark.checkpoint.interval.ms'), () => {
      this.#highWatermarks.write((error) => error && directory.tolerate(error))
      partitions.makeUnmade()
    })
  }

  stop(): void {
    this.#isStopped = true
    for (const timer of this.#timers) timer.cancel()
    this.#timers.clear()
  }

  /** High watermarks as the life before left them on record, by directory. */
  async highWatermarksOnRecord(): Promise<ReadonlyMap<string, number>> {
    return (await this.#highWatermarks.read()) ?? new Map()
  }

  /** Puts the high watermarks on record. */
  checkpointHighWatermarks(done: (error: Error | undefined) => void): void {
    this.#highWatermarks.write(done)
  }

  /** Applies retention as of now; `done` when it has been, in this life. What is not durable yet is flushed first. */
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

  /** At once, unless files still wait to be removed. */
  #afterRemoval(act: () => void): void {
    if (this.#flushesDue === 0) act()
    else this.#removalAwaited.push(act)
  }

  #retain(done: () => void = () => undefined): void {
    const { world, settings, partitions } = this.#options
    const nowMs = world.clock.wallMs()
    for (const { log } of partitions.all()) log.producers.expire(nowMs, settings.value('producer.id.expiration.ms'))
    // No start offset may move while files wait to be removed, because the removal would take its files too.
    if (this.#flushesDue > 0) return done()
    const slices = { clock: world.clock, stepsMax: LOGS_PER_EVENT, goesOn: () => !this.#isStopped }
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
      if (hasRemovable) directory.removeDeleted()
      for (const act of this.#removalAwaited.splice(0)) this.#afterRemoval(act)
    }
    // The pass itself counts as one, so that nothing is removed before it has ended.
    this.#flushesDue = 1
    for (const { log, highWatermark } of partitions.all()) {
      const expiredEnd = log.retainedStart(nowMs, highWatermark)
      // A client may have moved the start offset too.
      if (!log.isOpen || (expiredEnd <= log.startOffset && !log.hasRemovable)) continue
      if (expiredEnd > log.recoveryPoint) log.flush()
      this.#moveStart(log, log.retainedStart(nowMs, Math.min(highWatermark, log.recoveryPoint)))
      hasRemovable ||= log.hasRemovable
      if (log.hasRemovable && log.recoveryPoint < log.startOffset) {
        this.#flushesDue++
        log.flush(flushed)
      }
      yield
    }
    flushed()
  }

  #moveStart(log: PartitionLog, start: number): void {
    if (start <= log.startOffset) return
    this.#lines.info(`retention deletes of ${log.directory} ${log.whyDeleted(start)}`)
    try {
      log.moveStart(start)
    } catch (error) {
      this.#options.directory.tolerate(asDiskError(error))
    }
  }

  #every(intervalMs: number, act: () => void): void {
    const { clock } = this.#options.world
    const arm = (delayMs: number): void => {
      const timer = clock.setTimer(delayMs * 1000, () => {
        this.#timers.delete(timer)
        arm(intervalMs)
        act()
      })
      this.#timers.add(timer)
    }
    arm(Math.min(intervalMs, FIRST_AFTER_MS))
  }
}
