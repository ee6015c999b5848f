/**
 * Limits stack traces to one frame during a run. Runs create thousands of errors, and capturing ten frames for each is
 * expensive. The one frame shows where a crashed run failed. Runs that record a timeline keep full stacks,
 * and so do those with an extension, whose errors name the user's line.
 */

import type { Simulator } from './simulator.ts'

/** Use it only in a thread that does nothing else, because the limit applies to the whole thread during a run. */
export function withShortStacks(simulator: Simulator): Simulator {
  return {
    ...simulator,
    async run(plan, options = {}) {
      const before = Error.stackTraceLimit
      if (options.record !== true && plan.extension === undefined) Error.stackTraceLimit = 1
      try {
        return await simulator.run(plan, options)
      } finally {
        Error.stackTraceLimit = before
      }
    },
  }
}
