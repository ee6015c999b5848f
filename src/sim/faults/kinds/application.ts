/** Simulates the faults of what an application uses outside Kafka. */

import type { applicationEntries } from '../../../faults/entries/application.ts'
import type { Injectors, StrikeOf } from '../fault-kind.ts'
import type { Step } from '../step.ts'
import type { Target } from '../target.ts'
import { drawLongMs } from './durations.ts'

export const applicationInjectors: Injectors<typeof applicationEntries> = {
  'slow-call': {
    needs: 'application',
    draw: (choose, scope) => ({ byMs: drawLongMs(choose, scope) }),
    onCall: ({ byMs }) => ({ delayMs: byMs, isLost: false }),
    disturbs: ({ byMs }, node) => ({ nodes: [node], forMs: byMs, process: 'running' }),
    describe: ({ byMs }, victim) => `a call${victim.of} is delayed by ${byMs} ms`,
  },
  'lost-call': {
    needs: 'application',
    draw: () => ({}),
    onCall: ({ retries = 0 }) => ({ delayMs: 0, isLost: true, lostRetries: retries }),
    describe: ({ retries }, victim) =>
      `a call${victim.of} is lost${retries ? `, and so are the responses to up to ${retries} of its retries` : ''}`,
  },
  'held-call': {
    needs: 'application',
    onCall: ({ forMs }) => ({ delayMs: 0, isLost: false, heldMs: forMs }),
    disturbs: ({ forMs }, node) => ({ nodes: [node], forMs, process: 'running' }),
    describe: ({ forMs }, victim) => `a request${victim.of} is held back for ${forMs} ms`,
  },
  'refused-call': {
    needs: 'application',
    onCall: () => ({ delayMs: 0, isLost: false, isRefused: true }),
    describe: (_strike, victim) => `a call${victim.of} is refused`,
  },
  outage: {
    needs: 'application',
    inject: (strike, target) => beginOutage(strike, target, undefined),
    onCall(strike, step, target) {
      beginOutage(strike, target, step)
      return { delayMs: 0, isLost: false }
    },
    disturbs: () => ({ nodes: [], forMs: 0, process: 'running' }),
    describe({ forMs, exits = 1, dependency, isSilent, topics }, victim) {
      const calls =
        dependency === undefined ? `a call${victim.of} and its repeats` : `the calls${victim.of} to ${dependency}`
      const what = topics === undefined ? calls : `the sends to ${topics.join(' and ')}`
      if (isSilent === true) return `${what} get no response for ${forMs} ms`
      return `${what} fail for ${forMs} ms, or until ${victim.name} exits${exits === 1 ? '' : ` ${exits} times`}`
    },
  },
  'database-restart': {
    needs: 'application',
    inject: ({ database, downMs }, { services }) => services?.restartDatabase(database, downMs),
    disturbs: ({ downMs }) => ({ nodes: [], forMs: downMs, process: 'running' }),
    describe: ({ database, downMs }) => `the database ${database} restarts, and is down for ${downMs} ms`,
  },
}

function beginOutage(strike: StrikeOf<'outage'>, { outages, machines, node }: Target, first: Step | undefined): void {
  const machine = machines.node(node)
  const earlier = machine.exits
  outages.begin(strike, { instance: machine.hostName, first, exits: () => machine.exits - earlier })
}
