/** Simulates the faults of what an application uses outside Kafka. */

import type { applicationEntries } from '../../../faults/entries/application.ts'
import type { Injectors } from '../fault-kind.ts'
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
    onCall(strike, step, { outages, machines, node }) {
      const { incarnation } = machines.node(node)
      outages.begin(strike, step, () => machines.node(node).incarnation !== incarnation)
      return { delayMs: 0, isLost: false }
    },
    disturbs: () => ({ nodes: [], forMs: 0, process: 'running' }),
    describe: ({ forMs, isSilent, topics }, victim) =>
      `${topics === undefined ? `a call${victim.of} and its repeats` : `the sends to ${topics.join(' and ')}`} ${isSilent === true ? `get no response for ${forMs} ms` : `fail for ${forMs} ms, or until ${victim.name} exits`}`,
  },
  'database-restart': {
    needs: 'application',
    inject: ({ database, downMs }, { services }) => services?.restartDatabase(database, downMs),
    disturbs: ({ downMs }) => ({ nodes: [], forMs: downMs, process: 'running' }),
    describe: ({ database, downMs }) => `the database ${database} restarts, and is down for ${downMs} ms`,
  },
}
