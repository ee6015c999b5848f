/**
 * Estimates whether this process could use more than one core. If other programs keep the machine busy, handing work to
 * a thread only adds its cost.
 *
 * The estimate is the process's CPU time plus the machine's idle time, a sum that does not depend on how many threads
 * the process is using. Only Linux reports the idle time cheaply; other systems count as idle.
 */

import { readFileSync } from 'node:fs'
import { nativeMonotonicMs } from './native-timers.ts'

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
/** `/proc/stat` counts hundredths of a second. */
const TICK_MS = 10

/** Returns a function that tells whether there were enough cores in the last period of load. At first it says no. */
export function watchSpareCores(nowMs = nativeMonotonicMs, availableMs = availableCpuMs): () => boolean {
  let last: CoreSample | undefined
  let hasSpare = false
  return () => {
    const atMs = nowMs()
    if (last !== undefined && atMs - last.atMs < PERIOD_MS) return hasSpare
    const sample = { atMs, availableMs: availableMs() }
    if (last !== undefined && atMs - last.atMs <= PERIOD_MS_MAX) {
      hasSpare = sample.availableMs >= last.availableMs + CORES_MIN * (atMs - last.atMs)
    }
    last = sample
    return hasSpare
  }
}

function availableCpuMs(): number {
  try {
    const [, , , , idle, waiting] = readFileSync('/proc/stat', 'latin1').split(/\s+/, 6).map(Number)
    const { user, system } = process.cpuUsage()
    // Some sandboxes report only zeros.
    if (idle! > 0) return (idle! + waiting!) * TICK_MS + (user + system) / 1000
  } catch {
    // The system has no such file.
  }
  return Number.POSITIVE_INFINITY
}
