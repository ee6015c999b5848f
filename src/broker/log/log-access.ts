/**
 * Decides who may change a log, because appends, truncation, cleaning and removal must not interleave.
 *
 * States: open → truncating → open, and open → removed. The cleaner starts only in an open log. A truncation, a removal
 * or a shutdown interrupts the cleaner and waits until it has deleted its temporary files. In any state, a disk failure
 * that leaves a file's end unknown ends all appends and fails the log directory.
 */

import { assert } from '../../world/assert.ts'
import { DiskError } from '../../world/disk.ts'
import { promised } from '../../world/promises.ts'
import type { LogFlusher } from './log-flusher.ts'
import type { LogParts } from './log-parts.ts'

type AccessParts = Pick<LogParts, 'world' | 'observer' | 'directory' | 'onFailed'>

export class LogAccess {
  readonly #parts: AccessParts
  readonly #flusher: LogFlusher
  #state: 'open' | 'truncating' | 'removed' = 'open'
  #failure: DiskError | undefined
  /** Set while the cleaner has temporary files in the directory. It holds the actions that wait for the cleaner. */
  #afterCleaning: (() => void)[] | undefined
  #interruptions = 0

  constructor(parts: AccessParts, flusher: LogFlusher) {
    this.#parts = parts
    this.#flusher = flusher
  }

  /** Whether the log is neither being truncated nor removed. */
  get isOpen(): boolean {
    return this.#state === 'open'
  }

  get isBeingCleaned(): boolean {
    return this.#afterCleaning !== undefined
  }

  /** The disk failure after which nothing may be appended, if there was one. */
  get failure(): DiskError | undefined {
    return this.#failure
  }

  /** Counts the truncations, removals and shutdowns that have started. The cleaner aborts when this changes. */
  get interruptions(): number {
    return this.#interruptions
  }

  /** Runs `truncate` with appends, flushes and retention suspended. `flushes` says how flushes stop; see `LogFlusher`. */
  async whileTruncating(flushes: 'hold' | 'interrupt', truncate: () => Promise<void>): Promise<void> {
    assert(this.isOpen, 'a truncation starts in an open log')
    this.#state = 'truncating'
    this.#parts.observer.enter('truncating-log', { partition: this.#parts.directory })
    await promised<void>(this.#parts.world.promises, (done) =>
      this.interruptCleaner(() => this.#flusher[flushes](() => done(undefined, undefined))),
    )
    assert(!this.isBeingCleaned, 'the cleaner has stopped before a log is truncated')
    try {
      await truncate()
    } finally {
      this.#flusher.release()
      this.#state = 'open'
    }
  }

  /** Runs the cleaner's work on temporary files. */
  async whileCleaning<T>(clean: () => Promise<T>): Promise<T> {
    assert(this.isOpen && !this.isBeingCleaned, 'one cleaner is at work, in a log that is open')
    this.#afterCleaning = []
    try {
      return await clean()
    } finally {
      const waiting = this.#afterCleaning
      this.#afterCleaning = undefined
      for (const act of waiting) act()
    }
  }

  /** Makes the cleaner abort. Calls `done` now if no cleaner is running, and otherwise as soon as it has stopped. */
  interruptCleaner(done: () => void): void {
    this.#interruptions++
    if (this.#afterCleaning === undefined) done()
    else this.#afterCleaning.push(done)
  }

  /** Forbids all further changes, and calls `done` once no I/O is in progress. */
  closeForRemoval(done: () => void): void {
    assert(this.isOpen, 'a log is removed once, and not while it is truncated')
    this.#state = 'removed'
    this.#parts.observer.enter('removing-log', { partition: this.#parts.directory })
    this.#flusher.abandon()
    this.interruptCleaner(() => this.#flusher.hold(done))
  }

  /**
   * Records a failed write and returns its error. The log survives only a full disk that left no partial write, and
   * not even that if `how` is `permanently`. @throws anything that is not a `DiskError`
   */
  failedWith(error: unknown, how?: 'permanently'): DiskError {
    if (!(error instanceof DiskError)) throw error
    if (error.code !== 'FULL' || error.torn || how === 'permanently') {
      this.#failure = error
      this.#parts.onFailed(error)
    }
    return error
  }
}
