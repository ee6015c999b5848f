/** The task of a worker thread of `samsa properties`. The pool calls it by name. */

import { realSimulator } from '../../campaign/real-simulator.ts'
import { withShortStacks } from '../../campaign/short-stacks.ts'
import { noteSeed, type WithPulse, withPulse } from '../../campaign/workers/pulse.ts'
import type { Tally } from './result.ts'
import { type RoundTask, runRound as runRoundWith } from './round.ts'

const simulator = withShortStacks(realSimulator())

export function runRound({ pulse, ...task }: WithPulse<RoundTask>): Promise<Tally> {
  noteSeed(pulse, task.seed)
  return withPulse(pulse, () => runRoundWith(task, simulator))
}
