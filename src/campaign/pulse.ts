/**
 * Detects a worker thread that is stuck. A simulation yields to the event loop every few milliseconds, so a timer in its thread
 * keeps firing unless one event loops forever. The thread counts its timers in shared memory, and the main thread watches.
 */

const BEAT_MS = 250

/** A task, with the counter that its worker increments. */
export type WithPulse<Task> = Task & { readonly pulse: Int32Array }

/** Runs `work` in a worker, and increments the counter meanwhile. */
export async function withPulse<Result>(pulse: Int32Array, work: () => Promise<Result>): Promise<Result> {
  Atomics.add(pulse, 0, 1)
  const timer = setInterval(() => Atomics.add(pulse, 0, 1), BEAT_MS)
  try {
    return await work()
  } finally {
    clearInterval(timer)
  }
}

/** Calls `onStuck` if the counter has started and then stands still for `stuckMs`. */
export function watchPulse(stuckMs: number, onStuck: () => void): { readonly pulse: Int32Array; stop(): void } {
  const pulse = new Int32Array(new SharedArrayBuffer(4))
  let [lastCount, stillMs] = [0, 0]
  // Counting timers instead of reading a clock ignores the time in which the whole process was suspended.
  const timer = setInterval(() => {
    const count = Atomics.load(pulse, 0)
    stillMs = count === lastCount && count > 0 ? stillMs + BEAT_MS : 0
    lastCount = count
    if (stillMs >= stuckMs) onStuck()
  }, BEAT_MS)
  return { pulse, stop: () => clearInterval(timer) }
}
