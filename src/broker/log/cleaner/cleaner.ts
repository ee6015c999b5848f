/**
 * A broker's log cleaner. It ranks the logs that are worth cleaning and cleans them, the dirtiest first. It ranks them
 * again when it has finished them, and every `log.cleaner.backoff.ms`. Up to `log.cleaner.threads` logs are cleaned
 * concurrently on the one thread, so that a small log need not wait for a large one. They share the limits on memory
 * and I/O rate.
 *
 * A corrupt log is reported once, and left unchanged until it is truncated or its start offset moves. If the disk is full or a
 * read fails, the log is tried again after the backoff. Source: Kafka's `LogCleaner`, `LogCleanerManager`.
 */

import { assert } from '../../../world/assert.ts'
import { DiskError } from '../../../world/disk.ts'
import type { World } from '../../../world/world.ts'
import type { BrokerSettings } from '../../config/broker-settings.ts'
import { isCompacted } from '../../config/topic-settings.ts'
import type { Observer } from '../../observe/observer.ts'
import type { PartitionLog } from '../partition-log.ts'
import type { LogRules } from '../rules.ts'
import { UncleanableError } from './batch-reader.ts'
import { CleaningRound } from './cleaning-round.ts'
import { type CommittedLog, type Dirtiness, dirtinessOf } from './dirtiness.ts'

export interface CleanerOptions {
  readonly world: World
  readonly observer: Observer
  readonly rules: LogRules
  readonly settings: BrokerSettings
  /** The compacted logs of the broker, each as a function that returns its current state. */
  readonly logs: () => Iterable<() => CommittedLog>
  /** Persists how far each log is cleaned. */
  readonly checkpoint: () => void
  /** Receives disk errors. A full disk is tolerated; any other error stops the broker. */
  readonly tolerate: (error: DiskError) => void
}

interface DirtyLog {
  readonly log: PartitionLog
  readonly dirtiness: Dirtiness
}

/** The state of a log when a round began. A truncation or a later start offset may remove the damage that the round has met. */
type Attempt = Pick<PartitionLog, 'cuts' | 'startOffset'>

/** A shorter wait is not worth a timer. */
const WAIT_MIN_US = 1000
/** The offset map must hold a few keys, or nothing would ever be cleaned. */
const MAP_BYTES_MIN = 96
/** A read may fail once and work the next time. After this many failed rounds in a row the log counts as damaged. */
const FAILED_READS_MAX = 10

export class Cleaner {
  readonly #options: CleanerOptions
  #isStopped = false
  #isPausing = false
  readonly #inProgress = new Set<PartitionLog>()
  /** The logs that the last scan found dirty and that have not had their turn, the dirtiest last. */
  #queue: (() => CommittedLog)[] = []
  /** The logs that the cleaner has given up, and has not cleaned since. */
  readonly #uncleanable = new WeakMap<PartitionLog, Attempt>()
  /** The number of consecutive rounds that a failed read has ended. */
  readonly #failedReads = new WeakMap<PartitionLog, number>()
  /** Logs whose round was abandoned since the last backoff. */
  #abandoned = new WeakSet<PartitionLog>()
  /** How far the I/O so far is ahead of the permitted rate, in microseconds. */
  #aheadUs = 0
  #paceUs = 0
  /** Callers of `cleanNow`, who wait until no log is being cleaned. */
  readonly #awaitingIdle: (() => void)[] = []

  constructor(options: CleanerOptions) {
    this.#options = options
  }

  /** Starts after one backoff, so that it does not compete with the broker's startup. */
  start(): void {
    if (this.#options.settings.value('log.cleaner.enable')) this.#pause()
  }

  /** Starts no further rounds. Rounds in progress are abandoned at their next check. */
  stop(): void {
    this.#isStopped = true
  }

  /** Looks for dirty logs without waiting for the backoff. Calls `done` when none is left that is worth cleaning. */
  cleanNow(done: () => void): void {
    if (!this.#options.settings.value('log.cleaner.enable')) return done()
    this.#awaitingIdle.push(done)
    this.#startOver()
  }

  checkStopped(): void {
    assert(this.#isStopped, 'a stopped broker cleans no logs')
  }

  /** Looks for dirty logs after the backoff. */
  #pause(): void {
    if (this.#isPausing) return
    this.#isPausing = true
    const { world, settings } = this.#options
    // A backoff of 0 would be a loop in which time never passes.
    const pauseUs = Math.max(settings.value('log.cleaner.backoff.ms') * 1000, WAIT_MIN_US)
    world.clock.setTimer(pauseUs, () => {
      this.#isPausing = false
      this.#startOver()
    })
  }

  /** Ranks all logs again, including those whose last round was abandoned. */
  #startOver(): void {
    this.#abandoned = new WeakSet()
    this.#queue = []
    this.#cleanNext()
  }

  /** Starts rounds for the dirtiest logs, up to the number of cleaner threads. */
  #cleanNext(): void {
    while (!this.#isStopped && this.#inProgress.size < this.#options.settings.value('log.cleaner.threads')) {
      const dirtiest = this.#dirtiest()
      if (dirtiest === undefined) break
      this.#begin(dirtiest)
    }
    if (this.#inProgress.size === 0) for (const done of this.#awaitingIdle.splice(0)) done()
    if (!this.#isStopped) this.#pause()
    if (this.#options.world.checksState) this.#check()
  }

  #check(): void {
    const isIdle = this.#inProgress.size === 0
    assert(this.#isStopped || this.#isPausing, 'a running cleaner has a timer for its next scan')
    assert(!isIdle || this.#awaitingIdle.length === 0, 'nobody waits for a cleaner that is idle')
    assert(!isIdle || this.#isStopped || this.#queue.length === 0, 'an idle cleaner has no logs in its queue')
    for (const log of this.#inProgress) assert(!this.#isUncleanable(log), 'a damaged log is not cleaned')
  }

  #begin(dirty: DirtyLog): void {
    const { log } = dirty
    assert(!this.#inProgress.has(log), 'one round at a time cleans a log')
    this.#inProgress.add(log)
    const attempt = { cuts: log.cuts, startOffset: log.startOffset }
    const end = (): void => {
      this.#inProgress.delete(log)
      this.#cleanNext()
    }
    this.#options.world.promises.whenSettled(this.#clean(dirty), end, (error) => {
      this.#failed(log, attempt, error)
      end()
    })
  }

  /** Takes the next log from the queue. All logs are scanned only when the queue is empty, not once for each round. */
  #dirtiest(): DirtyLog | undefined {
    for (let next = this.#queue.pop(); next !== undefined; next = this.#queue.pop()) {
      const dirty = this.#ifDirty(next())
      if (dirty !== undefined) return dirty
    }
    const found = [...this.#options.logs()].flatMap((current) => {
      const dirty = this.#ifDirty(current())
      return dirty === undefined ? [] : [{ current, dirty }]
    })
    const [dirtiest, ...others] = found.sort((a, b) => b.dirty.dirtiness.ratio - a.dirty.dirtiness.ratio)
    this.#queue = others.map(({ current }) => current).reverse()
    return dirtiest?.dirty
  }

  #ifDirty(committed: CommittedLog): DirtyLog | undefined {
    const { log } = committed
    if (!log.isOpen || !isCompacted(log.config) || this.#isSkipped(log)) return undefined
    const { world, rules } = this.#options
    const dirtiness = dirtinessOf(committed, world.clock.wallMs(), rules)
    return dirtiness.isWorthIt ? { log, dirtiness } : undefined
  }

  #isSkipped(log: PartitionLog): boolean {
    return this.#inProgress.has(log) || this.#isUncleanable(log) || this.#abandoned.has(log)
  }

  #isUncleanable(log: PartitionLog): boolean {
    const attempt = this.#uncleanable.get(log)
    return attempt?.cuts === log.cuts && attempt.startOffset === log.startOffset
  }

  async #clean({ log, dirtiness }: DirtyLog): Promise<void> {
    const { world, observer, rules, settings } = this.#options
    if (observer.watching) {
      const { removesTombstones, segments } = dirtiness
      const { endOffset } = segments.at(-1)!
      observer.tell({ type: 'CleaningBegun', partition: log.directory, endOffset, removesTombstones })
      observer.enter('cleaning', { partition: log.directory })
    }
    const threads = settings.value('log.cleaner.threads')
    const round = new CleaningRound({
      world,
      rules,
      log,
      dirtiness,
      mapBytesMax: Math.max(MAP_BYTES_MIN, Math.floor(settings.value('log.cleaner.dedupe.buffer.size') / threads)),
      mapLoadFactor: settings.value('log.cleaner.io.buffer.load.factor'),
      bufferBytes: Math.floor(settings.value('log.cleaner.io.buffer.size') / threads / 2),
      pauseAfter: (bytes) => this.#pauseAfter(bytes),
      isStopped: () => this.#isStopped,
    })
    if (await round.clean()) this.#cleaned(log)
    else this.#abandoned.add(log)
    // A checkpoint lists all logs, so one is written for the whole queue.
    if (this.#queue.length === 0 && !this.#isStopped) this.#options.checkpoint()
  }

  #cleaned(log: PartitionLog): void {
    this.#failedReads.delete(log)
    if (this.#uncleanable.delete(log)) this.#options.observer.info(`${log.directory} is compacted again`)
  }

  #failed(log: PartitionLog, attempt: Attempt, error: unknown): void {
    this.#abandoned.add(log)
    if (error instanceof UncleanableError) this.#couldNotRead(log, attempt, error)
    else if (error instanceof DiskError) this.#options.tolerate(error)
    else throw error
  }

  #couldNotRead(log: PartitionLog, attempt: Attempt, error: UncleanableError): void {
    const { observer } = this.#options
    const failures = (this.#failedReads.get(log) ?? 0) + 1
    // An inspection may find that only an index was wrong.
    const isInspected = log.damage.inspect()
    if ((isInspected || error.cause instanceof DiskError) && failures < FAILED_READS_MAX) {
      this.#failedReads.set(log, failures)
      if (failures === 1 && !isInspected)
        observer.warn(`the cleaner cannot read ${log.directory} and will try again: ${error.message}`)
      return
    }
    this.#failedReads.delete(log)
    this.#uncleanable.set(log, attempt)
    observer.warn(`${log.directory} is no longer compacted, because a part of it cannot be read: ${error.message}`, {
      cause: error.cause instanceof DiskError ? 'disk' : 'corruption',
      partition: log.directory,
    })
  }

  /**
   * Accounts for more I/O. Returns how long to wait to stay within `log.cleaner.io.max.bytes.per.second`, in
   * microseconds.
   */
  #pauseAfter(bytes: number): number {
    const { world, settings } = this.#options
    const rate = settings.value('log.cleaner.io.max.bytes.per.second')
    const nowUs = world.clock.monotonicUs()
    this.#aheadUs = Math.max(0, this.#aheadUs - (nowUs - this.#paceUs)) + (bytes / rate) * 1e6
    this.#paceUs = nowUs
    return this.#aheadUs < WAIT_MIN_US ? 0 : Math.floor(this.#aheadUs)
  }
}
