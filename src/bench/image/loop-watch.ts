/**
 * Measures the longest time for which this process's event loop is blocked. Wall time comes from
 * `monitorEventLoopDelay`. CPU time is that of the loop's own thread between two ticks of a timer. The timer ticks
 * every millisecond, so both figures can be up to about 1 ms too high; that is subtracted from the wall time.
 *
 * The threads of the garbage collector and the compiler count only while the loop waits for them. The thread's CPU time
 * is read from /proc, so it exists only on Linux.
 */

import { closeSync, openSync, readSync } from 'node:fs'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { unlessFailed } from '../../world/caught.ts'

/** The longest time for which an event loop was blocked. */
export interface Holds {
  /** In ms of wall time, which includes delays from other processes. */
  readonly longestMs: number
  /** In ms of CPU time of the loop's own thread. Undefined if the system does not report it. */
  readonly longestCpuMs: number | undefined
}

const RESOLUTION_MS = 1
/** The loop counts as idle after this long with almost no work. */
const IDLE_MS = 100
const IDLE_CPU_MS = 10

/** Measures from its construction until `end`. */
export class LoopWatch {
  readonly #delays = monitorEventLoopDelay({ resolution: RESOLUTION_MS })
  readonly #clock = ThreadClock.open()
  readonly #timer: NodeJS.Timeout
  #lastMs: number | undefined
  #longestCpuMs = 0

  constructor() {
    this.#lastMs = this.#clock?.ms()
    this.#timer = setInterval(() => this.#tick(), RESOLUTION_MS)
    this.#delays.enable()
  }

  /** Waits until the loop is idle, and returns how long it was blocked. */
  async end(): Promise<Holds> {
    await idle()
    clearInterval(this.#timer)
    this.#delays.disable()
    this.#clock?.close()
    const longestCpuMs = this.#clock === undefined ? undefined : this.#longestCpuMs
    return { longestMs: Math.max(0, this.#delays.max / 1e6 - RESOLUTION_MS), longestCpuMs }
  }

  #tick(): void {
    const now = this.#clock?.ms()
    if (now === undefined) return
    this.#longestCpuMs = Math.max(this.#longestCpuMs, now - (this.#lastMs ?? now))
    this.#lastMs = now
  }
}

async function idle(): Promise<void> {
  for (let last = process.cpuUsage(); ; last = process.cpuUsage()) {
    await new Promise((resolve) => setTimeout(resolve, IDLE_MS))
    const { user, system } = process.cpuUsage(last)
    if ((user + system) / 1000 < IDLE_CPU_MS) return
  }
}

/** The CPU time of the main thread in nanoseconds, from Linux's scheduler. */
class ThreadClock {
  readonly #handle: number
  readonly #text = Buffer.alloc(100)

  private constructor(handle: number) {
    this.#handle = handle
  }

  /** Returns undefined if the system does not provide it. */
  static open(): ThreadClock | undefined {
    return unlessFailed(() => new ThreadClock(openSync(`/proc/self/task/${process.pid}/schedstat`, 'r')))
  }

  ms(): number {
    const length = readSync(this.#handle, this.#text, 0, this.#text.length, 0)
    return Number(this.#text.toString('latin1', 0, length).split(' ')[0]) / 1e6
  }

  close(): void {
    closeSync(this.#handle)
  }
}
