/**
 * Estimates whether this process could use more than one core. If other programs keep the machine busy, handing work to
 * a thread only adds its cost.
 *
 * The estimate is the process's CPU time plus the machine's idle time, a sum that does not depend on how many threads
 * the process is using. Only Linux reports the idle time cheaply; other systems count as idle.
 */

import { nativeMonotonicMs } from '../native-timers.ts'
import { linuxMachineTimes } from '../processes/machine-times.ts'

/** All in milliseconds. `availableMs` is infinite if the idle time is unknown. */
interface CoreSample {
  readonly atMs: number
  readonly availableMs: number
}

const PERIOD_MS = 100
/** A longer period includes a time without load, which says nothing about the cores that the load gets. */
const PERIOD_MS_MAX = 300
/** Below this, the threads gain less than they cost. */
const CORES_MIN = 1.4
/** The threads are given up after this many periods in a row. A single one may be a client's burst, or the pause between two loads. */
const SHORT_PERIODS_MAX = 3

/** Returns a function that tells whether there were enough cores in one of the last periods of load. At first it says no. */
export function watchSpareCores(nowMs = nativeMonotonicMs, availableMs = availableCpuMs): () => boolean {
  let last: CoreSample | undefined
  let shortPeriods = SHORT_PERIODS_MAX
  return () => {
    const atMs = nowMs()
    if (last !== undefined && atMs - last.atMs < PERIOD_MS) return shortPeriods < SHORT_PERIODS_MAX
    const sample = { atMs, availableMs: availableMs() }
    if (last !== undefined && atMs - last.atMs <= PERIOD_MS_MAX) {
      const hasSpare = sample.availableMs >= last.availableMs + CORES_MIN * (atMs - last.atMs)
      shortPeriods = hasSpare ? 0 : shortPeriods + 1
    }
    last = sample
    return shortPeriods < SHORT_PERIODS_MAX
  }
}

function availableCpuMs(): number {
  const times = linuxMachineTimes()
  // Some sandboxes report only zeros.
  if (!times?.idleMs) return Number.POSITIVE_INFINITY
  const { user, system } = process.cpuUsage()
  return times.idleMs + times.diskWaitMs + (user + system) / 1000
}
