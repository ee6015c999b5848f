/**
 * The threads that decompress large batches for all real worlds of a process.
 *
 * They cost memory, so they exist only under load: they start when enough bytes were offered within a second, and stop
 * when none were for a while. While they run, connections put Produce requests into memory that the threads share.
 * All other input is declined, and no request waits for one to start.
 */

import { availableParallelism } from 'node:os'
import type { Background, Compressed, SharedBuffers } from '../../world/background.ts'
import type { Life } from '../life.ts'
import { nativeMonotonicMs, nativeSetTimeout } from '../native-timers.ts'
import type { Frame, FrameArena } from './frame-arena.ts'
import { SHARED_FRAME_BYTES_MAX, THREADS_MAX } from './layout.ts'
import { watchSpareCores } from './spare-cores.ts'
import { type Decompressed, Team } from './team.ts'

export interface ThreadOptions {
  /** With 0, every task is declined. */
  readonly threads: number
  /** The threads start when tasks with this many bytes are offered within a second. */
  readonly startBytes: number
  /** They stop after one to two such periods without an offer. If all have died, new ones start in the next period. */
  readonly idleMs: number
  /** Tasks are declined while this returns false. */
  readonly hasSpareCores: () => boolean
  /** What each thread runs. Default: `worker.ts`. */
  readonly script?: URL
}

/** Less gzip or zstd takes no longer than a task's own cost. */
const GZIP_BYTES_MIN = 2048

export class DecompressionThreads {
  readonly #options: ThreadOptions
  #team: Team | undefined
  /** Whether a start was tried in this period of load. It may have failed. */
  #hasStarted = false
  #offered = { sinceMs: 0, bytes: 0 }
  #wasUsed = false

  constructor(options: ThreadOptions) {
    this.#options = options
  }

  /** The memory that the threads read, while they run. */
  get arena(): FrameArena | undefined {
    return this.#team?.isRunning === true ? this.#team.arena : undefined
  }

  get isIdle(): boolean {
    return this.#team?.isIdle ?? true
  }

  /** See `Background.decompress`. */
  decompress(inputs: readonly Compressed[], done: Decompressed): boolean {
    if (!this.#options.hasSpareCores()) return false
    const bytes = inputs.reduce((sum, input) => sum + input.bytes.length, 0)
    this.#wasUsed = true
    if (!this.#hasStarted) this.#noteOffer(bytes)
    return this.#team?.decompress(inputs, bytes, done) === true
  }

  #noteOffer(bytes: number): void {
    const { threads, startBytes, script } = this.#options
    const nowMs = nativeMonotonicMs()
    if (nowMs - this.#offered.sinceMs > 1000) this.#offered = { sinceMs: nowMs, bytes: 0 }
    this.#offered.bytes += bytes
    if (this.#offered.bytes < startBytes || threads === 0) return
    this.#hasStarted = true
    this.#team = Team.start(threads, script)
    this.#stopWhenIdle()
  }

  #stopWhenIdle(): void {
    this.#wasUsed = false
    nativeSetTimeout(() => {
      const isWanted = this.#wasUsed && this.#team?.isDead !== true
      if (isWanted || !this.isIdle) return this.#stopWhenIdle()
      this.#team?.stop()
      this.#team = undefined
      this.#hasStarted = false
    }, this.#options.idleMs).unref()
  }
}

/** Node's permission model may forbid threads. */
const mayStartThreads = process.permission?.has('worker') !== false

const processThreads = new DecompressionThreads({
  // The main thread decompresses too, and has its own core.
  threads: mayStartThreads ? Math.min(availableParallelism() - 1, THREADS_MAX) : 0,
  startBytes: 8 * 1024 * 1024,
  // A start takes longer than a burst of large batches may last.
  idleMs: 300_000,
  hasSpareCores: watchSpareCores(),
})

/** The background of one incarnation. */
export function realBackground(life: Life, threads: DecompressionThreads = processThreads): Background {
  return {
    gzipBytesMin: GZIP_BYTES_MIN,
    openBuffers: () => new ConnectionFrames(life, threads),
    decompress: (inputs, done) =>
      !life.isOver && threads.decompress(inputs, (findings) => life.deliver(() => done(findings))),
  }
}

/** The frames of one connection. The end of the incarnation closes them too, because its connections are not notified. */
class ConnectionFrames implements SharedBuffers {
  readonly #life: Life
  readonly #threads: DecompressionThreads
  readonly #lent = new Map<Uint8Array, { readonly arena: FrameArena; readonly frame: Frame }>()
  readonly #forget: () => void

  constructor(life: Life, threads: DecompressionThreads) {
    this.#life = life
    this.#threads = threads
    this.#forget = life.whenOver(() => this.close())
  }

  take(bytes: number): Uint8Array | undefined {
    const { arena } = this.#threads
    const frame = this.#life.isOver || bytes > SHARED_FRAME_BYTES_MAX ? undefined : arena?.take(bytes)
    if (frame !== undefined) this.#lent.set(frame.bytes, { arena: arena!, frame })
    return frame?.bytes
  }

  isLent(buffer: Uint8Array): boolean {
    return this.#lent.has(buffer)
  }

  give(buffer: Uint8Array): void {
    const lent = this.#lent.get(buffer)
    this.#lent.delete(buffer)
    lent?.arena.release(lent.frame)
  }

  close(): void {
    this.#forget()
    for (const buffer of this.#lent.keys()) this.give(buffer)
  }
}
