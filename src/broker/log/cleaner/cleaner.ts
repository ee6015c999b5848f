/**
 * The log cleaner of a broker: looks for the dirtiest log that is worth it and cleans it, again and again; where there is none
 * it looks again after `log.cleaner.backoff.ms`. `log.cleaner.threads` logs are cleaned at a time, in turns, for there is one
 * thread: a small one need not wait until a large one is done. They share the memory and the rate that are allowed.
 *
 * A log that cannot be cleaned (it is damaged) is named in one line and left whole, until the next start. Where the disk is
 * full, or a read fails, the log is left until the next pause is over. Source: Kafka's `LogCleaner`, `LogCleanerManager`.
 */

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
  /** Told of failures of the disk; a full one is lived with, and after any other this life ends. */
  readonly tolerate: (error: DiskError) => void
}

interface DirtyLog {
  readonly log: PartitionLog
  readonly dirtiness: Dirtiness
}

/** Shorter waits cost more than they hold up. */
const WAIT_MIN_US = 1000
/** Without room for a few keys nothing would ever be cleaned. */
const MAP_BYTES_MIN = 96
/** A read may fail once and work the next time. After this many failed rounds in a row the log counts as damaged. */
const FAILED_READS_MAX = 10

export class Cleaner {
  readonly #options: CleanerOptions
  #isStopped = false
  #isPausing = false
  readonly #inWork = new Set<PartitionLog>()
  /** The logs that the last scan found dirty and that have not had their turn, the dirtiest last. */
  #queue: (() => CommittedLog)[] = []
  readonly #uncleanable = new WeakSet<PartitionLog>()
  /** Rounds in a row that a failed read ended. */
  readonly #failedReads = new WeakMap<PartitionLog, number>()
  /** Given up since the last pause. */
  #left = new WeakSet<PartitionLog>()
  /** For how long what was read and written takes at the rate that is allowed, beyond what has passed, in microseconds. */
  #aheadUs = 0
  #paceUs = 0
  /** Callers of `cleanNow`, who wait until no log is being cleaned. */
  readonly #awaitingIdle: (() => void)[] = []

  constructor(options: CleanerOptions) {
    this.#options = options
  }

  /** Begins after a pause; a start has other things to do. */
  start(): void {
    if (this.#options.settings.value('log.cleaner.enable')) this.#pause()
  }

  /** Begins nothing any more; what is under way is given up as soon as it comes to look. */
  stop(): void {
    this.#isStopped = true
  }

  /** Looks for dirty logs without waiting for the backoff. Calls `done` when none is left that is worth cleaning. */
  cleanNow(done: () => void): void {
    if (!this.#options.settings.value('log.cleaner.enable')) return done()
    this.#awaitingIdle.push(done)
    this.#startOver()
  }

  /** Looks for dirty logs after a pause. */
  #pause(): void {
    if (this.#isPausing) return
    this.#isPausing = true
    const { world, settings } = this.#options
    // A pause of nothing would be a loop that never lets time pass.
    const pauseUs = Math.max(settings.value('log.cleaner.backoff.ms') * 1000, WAIT_MIN_US)
    world.clock.setTimer(pauseUs, () => {
      this.#isPausing = false
      this.#startOver()
    })
  }

  /** Ranks all logs again, including those whose last round was abandoned. */
  #startOver(): void {
    this.#left = new WeakSet()
    this.#queue = []
    this.#cleanNext()
  }

  /** Begins with the dirtiest logs, as many as may be cleaned at a time. */
  #cleanNext(): void {
    while (!this.#isStopped && this.#inWork.size < this.#options.settings.value('log.cleaner.threads')) {
      const dirtiest = this.#dirtiest()
      if (dirtiest === undefined) break
      this.#begin(dirtiest)
    }
    if (this.#inWork.size === 0) for (const done of this.#awaitingIdle.splice(0)) done()
    if (!this.#isStopped) this.#pause()
  }

  #begin(dirty: DirtyLog): void {
    const { log } = dirty
    this.#inWork.add(log)
    const end = (): void => {
      this.#inWork.delete(log)
      this.#cleanNext()
    }
    this.#options.world.promises.whenSettled(this.#clean(dirty), end, (error) => {
      this.#failed(log, error)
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
    if (!log.isOpen || !isCompacted(log.config) || this.#isPassedOver(log)) return undefined
    const { world, rules } = this.#options
    const dirtiness = dirtinessOf(committed, world.clock.wallMs(), rules)
    return dirtiness.isWorthIt ? { log, dirtiness } : undefined
  }

  #isPassedOver(log: PartitionLog): boolean {
    return this.#inWork.has(log) || this.#uncleanable.has(log) || this.#left.has(log)
  }

  async #clean({ log, dirtiness }: DirtyLog): Promise<void> {
    const { world, observer, rules, settings } = this.#options
    if (observer.watching) {
      const { endOffset } = dirtiness.segments.at(-1)!
      observer.tell({ type: 'CleaningBegun', partition: log.directory, endOffset })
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
    if (await round.clean()) this.#failedReads.delete(log)
    else this.#left.add(log)
    // A checkpoint lists all logs, so one is written for the whole queue.
    if (this.#queue.length === 0 && !this.#isStopped) this.#options.checkpoint()
  }

  #failed(log: PartitionLog, error: unknown): void {
    this.#left.add(log)
    if (error instanceof UncleanableError) this.#couldNotRead(log, error)
    else if (error instanceof DiskError) this.#options.tolerate(error)
    else throw error
  }

  #couldNotRead(log: PartitionLog, error: UncleanableError): void {
    const { observer } = this.#options
    const failures = (this.#failedReads.get(log) ?? 0) + 1
    if (error.cause instanceof DiskError && failures < FAILED_READS_MAX) {
      this.#failedReads.set(log, failures)
      if (failures === 1) observer.warn(`the cleaner cannot read ${log.directory} and will try again: ${error.message}`)
      return
    }
    this.#uncleanable.add(log)
    observer.warn(`${log.directory} is not compacted any more, for a part of it cannot be read: ${error.message}`)
  }

  /** How long to wait until so many bytes more are what `log.cleaner.io.max.bytes.per.second` allows, in microseconds. */
  #pauseAfter(bytes: number): number {
    const { world, settings } = this.#options
    const rate = settings.value('log.cleaner.io.max.bytes.per.second')
    const nowUs = world.clock.monotonicUs()
    this.#aheadUs = Math.max(0, this.#aheadUs - (nowUs - this.#paceUs)) + (bytes / rate) * 1e6
    this.#paceUs = nowUs
    return this.#aheadUs < WAIT_MIN_US ? 0 : Math.floor(this.#aheadUs)
  }
}
