/** A scenario is a pattern of faults that belong together. A new one takes one object and one line in `scenarios/table.ts`. */

import type { Chooser } from '../../draws/chooser.ts'
import type { Chain } from './chain.ts'
import type { FaultScope } from './scope.ts'

export interface Scenario {
  /** How often it is chosen, relative to the others. It is 0 for a plan that the scenario does not suit. */
  weight(scope: FaultScope): number
  /** About how long one round and the recovery from it take, in milliseconds. A plan repeats it at most that often. */
  readonly roundMs: number
  /** Draws one round, with times that count from its start. */
  draw(choose: Chooser, scope: FaultScope): Chain
}
