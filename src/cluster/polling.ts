/** Waiting in real time, which the fake timers of a test framework do not stop. */

import { nativeClearTimeout, nativeMonotonicMs, nativeSetTimeout } from '../real/native-timers.ts'

const POLL_MS = 10

export function pause(ms: number): Promise<void> {
  return new Promise((resolve) => void nativeSetTimeout(resolve, ms))
}

/** Waits until `work` has resolved or rejected. Returns false if that takes longer than `withinMs`. */
export function endsWithin(withinMs: number, work: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = nativeSetTimeout(() => resolve(false), withinMs)
    const ended = (): void => {
      nativeClearTimeout(timer)
      resolve(true)
    }
    work.then(ended, ended)
  })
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
