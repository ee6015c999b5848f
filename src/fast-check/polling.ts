/** Waiting in real time, which the fake timers of a test framework do not stop. */

import { nativeMonotonicMs, nativeSetTimeout } from '../real/native-timers.ts'

const POLL_MS = 10

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => void nativeSetTimeout(resolve, ms))
}

/** Polls a condition. Returns false if it has not become true within `withinMs`. */
export async function becomesTrue(withinMs: number, condition: () => boolean | Promise<boolean>): Promise<boolean> {
  const untilMs = nativeMonotonicMs() + withinMs
  while (!(await condition())) {
    if (nativeMonotonicMs() > untilMs) return false
    await pause(POLL_MS)
  }
  return true
}
