/**
 * The host's timers and clocks, captured when this module loads.
 *
 * A test framework's fake timers replace the global functions, but a cluster inside such a test must keep running. So
 * the functions are never looked up again, and the timers are imported from `node:timers`, because jest can install
 * global fakes before any module loads. This does not help if `node:timers` itself was faked before this module loaded.
 */

import { performance } from 'node:perf_hooks'
import { clearTimeout, setImmediate, setTimeout } from 'node:timers'

/** Waits at least the delay as the host measures it, in whole milliseconds of [1, 2^31). */
export const nativeSetTimeout: (fire: () => void, delayMs: number) => NodeJS.Timeout = setTimeout
/** Cancels a timeout. */
export const nativeClearTimeout: (timeout: NodeJS.Timeout) => void = clearTimeout
/** Runs `fire` in a separate event, after those that are already due, in call order. */
export const nativeSetImmediate: (fire: () => void) => NodeJS.Immediate = setImmediate
/** Runs `fire` right after the current event. A faked `nextTick` is avoided, because it would deadlock with the test. */
export const nativeNextTick: (fire: () => void) => void =
  'clock' in process.nextTick ? (fire) => void Promise.resolve().then(fire) : process.nextTick.bind(process)

/** Wall time in milliseconds since the epoch. */
export const nativeWallMs: () => number = Date.now

/** Monotonic time in fractional milliseconds since the process started. */
export const nativeMonotonicMs: () => number = performance.now.bind(performance)
