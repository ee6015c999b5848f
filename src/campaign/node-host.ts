/**
 * Node as the host of a simulated run: it drains microtasks, and regularly yields to the real event loop.
 *
 * `process._tickCallback` drains ticks and microtasks several times faster than a turn of the event loop, but it is
 * undocumented. The first drain tests it on nested ticks and microtasks, and it is used only if it ran them all.
 * Otherwise each drain waits for `setImmediate`, which always works.
 */

import type { Host } from '../sim/loop/host.ts'

/**
 * Real time between two yields to the event loop, in milliseconds: short enough for signals and progress, long enough
 * to be cheap.
 */
const BREATH_EVERY_MS = 10

/** A host for runs in this process or worker thread. It can be reused for consecutive runs. */
export function nodeHost(): Host {
  const tickCallback = undocumentedTickCallback()
  let drainsAtOnce: boolean | undefined
  let breatheAtMs = 0
  return {
    drain(resume) {
      drainsAtOnce ??= tickCallback !== undefined && runsEverything(tickCallback)
      if (drainsAtOnce) {
        tickCallback?.()
        return true
      }
      setImmediate(resume)
      return false
    },
    breathe(resume) {
      setImmediate(() => {
        breatheAtMs = performance.now() + BREATH_EVERY_MS
        resume()
      })
    },
    shouldBreathe: () => performance.now() >= breatheAtMs,
  }
}

function undocumentedTickCallback(): (() => void) | undefined {
  const found: unknown = Reflect.get(process, '_tickCallback')
  return typeof found === 'function' ? () => found.call(process) : undefined
}

/** Queues a chain of ticks and microtasks, and returns whether one call runs them all. */
function runsEverything(tickCallback: () => void): boolean {
  const STEPS = 6
  let steps = 0
  const step = (): void => {
    if (++steps === STEPS) return
    if (steps % 2 === 0) process.nextTick(step)
    else queueMicrotask(step)
  }
  queueMicrotask(step)
  tickCallback()
  return steps === STEPS
}
