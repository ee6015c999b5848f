/**
 * Detects a worker thread that is stuck. A simulation yields to the event loop every few milliseconds, so a timer in its thread
 * keeps firing unless one event loops forever. The thread counts its timers in shared memory, and the main thread watches.
 */

import { threadId } from 'node:worker_threads'
import { slowWork } from '../../testing/simulated/slow-work.ts'

const BEAT_MS = 250
/** The layout of the shared memory: `[count i32][thread id i32][seed f64]`. */
const [THREAD_INDEX, SEED_AT, PULSE_BYTES] = [1, 8, 16]

/** A task, with the counter that its worker increments. */
export type WithPulse<Task> = Task & { readonly pulse: Int32Array }

/** Runs `work` in a worker, and increments the counter meanwhile. */
export async function withPulse<Result>(pulse: Int32Array, work: () => Promise<Result>): Promise<Result> {
  Atomics.store(pulse, THREAD_INDEX, threadId)
  Atomics.add(pulse, 0, 1)
  const beat = () => void Atomics.add(pulse, 0, 1)
  const timer = setInterval(beat, BEAT_MS)
  slowWork.subscribe(beat)
  try {
    return await work()
  } finally {
    clearInterval(timer)
    slowWork.unsubscribe(beat)
  }
}

/** Records the seed of the run that the worker begins. */
export function noteSeed(pulse: Int32Array, seed: number): void {
  new DataView(pulse.buffer).setFloat64(SEED_AT, seed)
}

export interface StuckWorker {
  readonly threadId: number
  readonly seed: number
}

/** Calls `onStuck` once if the counter has started and then stands still for `stuckMs`. */
export function watchPulse(
  stuckMs: number,
  onStuck: (worker: StuckWorker) => void,
): { readonly pulse: Int32Array; stop(): void } {
  const pulse = new Int32Array(new SharedArrayBuffer(PULSE_BYTES))
  let [lastCount, stillMs] = [0, 0]
  // Counting timers instead of reading a clock ignores the time in which the whole process was suspended.
  const timer = setInterval(() => {
    const count = Atomics.load(pulse, 0)
    stillMs = count === lastCount && count > 0 ? stillMs + BEAT_MS : 0
    lastCount = count
    if (stillMs < stuckMs) return
    clearInterval(timer)
    onStuck({ threadId: Atomics.load(pulse, THREAD_INDEX), seed: new DataView(pulse.buffer).getFloat64(SEED_AT) })
  }, BEAT_MS)
  return { pulse, stop: () => clearInterval(timer) }
}
