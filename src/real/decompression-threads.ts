/**
 * The threads that decompress large batches for all real worlds of a process.
 *
 * They cost memory, so they exist only under load: they start when enough bytes were offered within a second, and stop
 * when none were for a while. Tasks are declined unless a thread is running, so no request waits for one to start. A
 * thread that fails is not replaced until the next start.
 */

import { availableParallelism } from 'node:os'
import type { Background, Compressed } from '../world/background.ts'
import { type Decompressed, DecompressionThread, INPUT_BYTES_MAX } from './decompression-thread.ts'
import type { Life } from './life.ts'
import { nativeMonotonicMs, nativeSetTimeout } from './native-timers.ts'
import { watchSpareCores } from './spare-cores.ts'

export interface ThreadOptions {
  /** With 0, every task is declined. */
  readonly threads: number
  /** The threads start when tasks with this many bytes are offered within a second. */
  readonly startBytes: number
  /** They stop after one to two such periods without an offer. */
  readonly idleMs: number
  /** Tasks are declined while this returns false. */
  readonly hasSpareCores: () => boolean
}

/** One main thread cannot supply more. */
const THREADS_MAX = 4
/** A connection has one task at a time. With more than this many waiting, the main thread helps. */
const WAITING_MAX = 64

export class DecompressionThreads {
  readonly #options: ThreadOptions
  #threads: readonly DecompressionThread[] = []
  readonly #waiting: { readonly inputs: readonly Compressed[]; readonly done: Decompressed }[] = []
  #offered = { sinceMs: 0, bytes: 0 }
  #wasUsed = false

  constructor(options: ThreadOptions) {
    this.#options = options
  }

  /** See `Background.decompress`. */
  decompress(inputs: readonly Compressed[], done: Decompressed): boolean {
    const bytes = inputs.reduce((sum, input) => sum + input.bytes.length, 0)
    if (bytes > INPUT_BYTES_MAX || this.#waiting.length >= WAITING_MAX || !this.#options.hasSpareCores()) return false
    this.#wasUsed = true
    if (this.#threads.length === 0) this.#noteOffer(bytes)
    if (!this.#isRunning) return false
    this.#waiting.push({ inputs, done })
    this.#runWaiting()
    return true
  }

  get #isRunning(): boolean {
    return this.#threads.some(({ isRunning }) => isRunning)
  }

  #noteOffer(bytes: number): void {
    const { threads, startBytes } = this.#options
    const nowMs = nativeMonotonicMs()
    if (nowMs - this.#offered.sinceMs > 1000) this.#offered = { sinceMs: nowMs, bytes: 0 }
    this.#offered.bytes += bytes
    if (this.#offered.bytes < startBytes || threads === 0) return
    this.#threads = Array.from({ length: threads }, () => new DecompressionThread(() => this.#runWaiting()))
    this.#stopWhenIdle()
  }

  #stopWhenIdle(): void {
    this.#wasUsed = false
    nativeSetTimeout(() => {
      if (this.#wasUsed || !this.#threads.every(({ isIdle }) => isIdle)) return this.#stopWhenIdle()
      for (const thread of this.#threads) thread.stop()
      this.#threads = []
    }, this.#options.idleMs).unref()
  }

  #runWaiting(): void {
    while (this.#waiting.length > 0 && this.#isRunning) {
      const thread = this.#threads.reduce((best, other) => (other.freeSlots > best.freeSlots ? other : best))
      if (thread.freeSlots === 0) return
      const { inputs, done } = this.#waiting.shift()!
      thread.run(inputs, done)
    }
    // If any are left, the last thread has died.
    for (const { done } of this.#waiting.splice(0)) done([])
  }
}

/** Node's permission model may forbid threads. */
const mayStartThreads = availableParallelism() > 1 && process.permission?.has('worker') !== false

const processThreads = new DecompressionThreads({
  threads: mayStartThreads ? Math.min(availableParallelism(), THREADS_MAX) : 0,
  startBytes: 8 * 1024 * 1024,
  idleMs: 30_000,
  hasSpareCores: watchSpareCores(),
})

/** The background of one incarnation. */
export function realBackground(life: Life, threads: DecompressionThreads = processThreads): Background {
  return {
    decompress: (inputs, done) =>
      !life.isOver &&
      // The outputs cannot be kept through a pause, because other worlds need their memory.
      threads.decompress(inputs, (outputs) => life.deliver(life.isPaused ? () => done([]) : () => done(outputs))),
  }
}
