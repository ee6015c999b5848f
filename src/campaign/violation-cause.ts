/** The cause of a violation in a run of the simulator: its invariant, and the part of it that was violated. */

import { type Cause, isSameCause } from '../search/ledger/cause.ts'
import type { Violation } from '../sim/run/verdict.ts'
import type { Simulator } from './simulator.ts'

/** Any exception violates one of these, so only the message tells two causes apart. */
const CATCH_ALL_INVARIANTS: readonly string[] = [
  'assertions of the broker hold',
  'the broker does not throw',
  'services do not throw',
]

export function causeOf({ kind, invariant, about, message }: Violation): Cause {
  const isCatchAll = kind === 'simulator' || CATCH_ALL_INVARIANTS.includes(invariant)
  return { check: invariant, clause: about ?? (isCatchAll ? withoutParticulars(message) : null) }
}

/** Removes what differs between two occurrences of one exception: the node, the stack frame and all numbers. */
export function withoutParticulars(message: string): string {
  const [firstLine = ''] = message.split('\n', 1)
  return firstLine
    .replace(/^\w+ \d+: /, '')
    .replace(/ \(at .*$/, '')
    .replace(/\d+/g, 'N')
}

/** A simulator whose runs fail only for this cause. Shrinking with it cannot end at another one. */
export function failingOnlyFor(cause: Cause, simulator: Pick<Simulator, 'run'>): Pick<Simulator, 'run'> {
  return {
    async run(plan, options) {
      const result = await simulator.run(plan, options)
      const [first] = result.violations
      return isSameCause(first && causeOf(first), cause) ? result : { ...result, violations: [] }
    },
  }
}
