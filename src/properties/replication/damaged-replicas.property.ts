/** A broker withdraws a damaged replica and copies it again, even if its reports get no response or it restarts. */

import * as fc from 'fast-check'
import * as clients from './clients.ts'
import { command } from './cluster.ts'
import * as consumers from './consumers.ts'
import * as decisions from './decisions.ts'
import { interruptedRepair, repair } from './episodes.ts'
import * as faults from './faults.ts'
import { onCluster } from './on-cluster.ts'
import { setups } from './setup.ts'

export const property = onCluster({
  name: 'damaged-replicas',
  statement:
    'A broker withdraws a damaged replica and copies it again, even if its reports get no response or it restarts.',
  parts: ['broker/replication'],
  guarantees: ['durability'],
  states: ['a replica is withdrawn', 'truncating'],
  cases: 1,
  stepsMax: 20,
  setup: setups({
    topics: fc.constantFrom({ a: 1 }, { a: 2 }),
    topicSettings: fc.constant({ 'flush.messages': '1' }),
    upkeepMs: fc.constant(50),
  }),
  // No fault loses records here, so each batch keeps an intact copy.
  commands: {
    repair: repair(4, [clients.produce, decisions.elect, decisions.replaceController, faults.closeConnection]),
    interruptedRepair: interruptedRepair(2),
    produce: command(4, clients.produce),
    consume: command(1, consumers.consume),
    elect: command(1, decisions.elect),
    wait: command(3, faults.wait),
  },
})
