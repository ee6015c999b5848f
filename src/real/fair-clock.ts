/**
 * The clock of every wait that can decide a verdict. It runs as fast as real time on a machine that has a free core, slower on one
 * that has none, and stands still while this process and its brokers get no CPU at all. So a busy machine makes a test longer,
 * and does not make a service look late.
 */

import { cpus, loadavg } from 'node:os'
import { nativeClearTimeout, nativeMonotonicMs, nativeSetTimeout } from './native-timers.ts'
import { machineTimes } from './processes/machine-times.ts'

const TICK_MS = 25
/** A longer gap between two readings is a stall, of which only this many ms count. */
const GAP_MS_MAX = 100
const SAMPLE_EVERY_MS = 500
/** A machine whose cores are idle for less than this share of the time is busy. */
const IDLE_SHARE_MIN = 0.05
/** By how much a busy machine slows the clock. The upper bound keeps a service that spins from delaying its verdict much. */
const SLOWDOWN = { min: 2, max: 4 } as const

interface Machine {
  nowMs(): number
  /** The total and the idle time of all cores so far, and the number of runnable threads for each core, which Windows gives as 0. */
  usage(): { readonly totalMs: number; readonly idleMs: number; readonly load: number }
}

const thisMachine: Machine = {
  nowMs: nativeMonotonicMs,
  usage() {
    const { busyMs, idleMs } = machineTimes()
    return { totalMs: busyMs + idleMs, idleMs, load: loadavg()[0]! / Math.max(1, cpus().length) }
  },
}

export class FairClock {
  /** By how many ms it has fallen behind real time. */
  lagMs = 0
  readonly #machine: Machine
  #nowMs = 0
  #readAtMs: number
  #sampledAtMs: number
  #usage: ReturnType<Machine['usage']>
  #slowdown = 1
  #timer: ReturnType<typeof nativeSetTimeout> | undefined

  constructor(machine = thisMachine) {
    this.#machine = machine
    this.#readAtMs = machine.nowMs()
    this.#sampledAtMs = this.#readAtMs
    this.#usage = machine.usage()
  }

  readonly nowMs = (): number => {
    const realMs = this.#machine.nowMs()
    const gapMs = realMs - this.#readAtMs
    const countedMs = Math.min(gapMs, GAP_MS_MAX) / this.#slowdown
    this.#readAtMs = realMs
    this.#nowMs += countedMs
    this.lagMs += gapMs - countedMs
    if (realMs - this.#sampledAtMs >= SAMPLE_EVERY_MS) this.#sample(realMs)
    return this.#nowMs
  }

  /** Reads the clock regularly until `stop`, so that only a stall leaves a gap. */
  start(): void {
    this.nowMs()
    this.#timer = nativeSetTimeout(() => this.start(), TICK_MS)
  }

  stop(): void {
    if (this.#timer !== undefined) nativeClearTimeout(this.#timer)
  }

  #sample(realMs: number): void {
    const usage = this.#machine.usage()
    const isBusy = usage.idleMs - this.#usage.idleMs < IDLE_SHARE_MIN * (usage.totalMs - this.#usage.totalMs)
    this.#slowdown = isBusy ? Math.min(SLOWDOWN.max, Math.max(SLOWDOWN.min, usage.load)) : 1
    this.#usage = usage
    this.#sampledAtMs = realMs
  }
}
