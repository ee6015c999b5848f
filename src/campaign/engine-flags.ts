/**
 * V8 flags for running many short simulations. They affect only speed, never a result.
 *
 * A run creates thousands of closures and drops them at its end, together with their optimised code. V8 then compiles
 * the same functions again, on background threads that compete with the other workers. The flags therefore optimise later
 * and less, and reduce the garbage collections that drop code. They are set only on the versions on which they were measured.
 */

import { setFlagsFromString } from 'node:v8'

const KEEP_CODE = [
  '--no-flush-bytecode',
  // The old generation may grow to nine times the live data (20 to 25 MB here) before it is collected.
  '--heap-growing-percent=800',
]

const FLAGS_BY_VERSION: Readonly<Record<number, readonly string[]>> = {
  // The budget is three times the default, in bytes of bytecode.
  20: [...KEEP_CODE, '--always-sparkplug', '--interrupt-budget=200000'],
  // Functions stay in the mid-tier compiler's code ten times as long, and that code also serves the next run's closures.
  24: [...KEEP_CODE, '--invocation-count-for-turbofan=30000', '--no-maglev-function-context-specialization'],
}

/** Applies to this process and to the threads that it starts afterwards. */
export function tuneEngineForRuns(): void {
  for (const flag of FLAGS_BY_VERSION[Number.parseInt(process.versions.node, 10)] ?? []) setFlagsFromString(flag)
}
