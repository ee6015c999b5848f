/**
 * V8 flags for running many short simulations. They affect only speed, never a result.
 *
 * A run creates thousands of closures and drops them at its end, together with their optimised code. V8 then compiles
 * the same functions again, on background threads that compete with the other workers. The flags therefore compile
 * baseline code at once, optimise later and less, and reduce the garbage collections that drop code. They were measured
 * on Node 20 and are set only there, because later versions have a mid-tier compiler.
 */

import { setFlagsFromString } from 'node:v8'

const FLAGS = [
  '--always-sparkplug',
  // Three times the default, in bytes of bytecode.
  '--interrupt-budget=200000',
  '--no-flush-bytecode',
  // The old generation may grow to nine times the live data (20 to 25 MB here) before it is collected.
  '--heap-growing-percent=800',
]

/** Applies to this process and to the threads that it starts afterwards. */
export function tuneEngineForRuns(): void {
  if (process.versions.node.startsWith('20.')) for (const flag of FLAGS) setFlagsFromString(flag)
}
