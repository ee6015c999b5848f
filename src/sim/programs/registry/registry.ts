/** The schema registry as a service of the simulation: `samsa chaos --with registry`. */

import { apis } from '../../../protocol/apis.ts'
import { first, integer, oneOf } from '../../checks/checks.ts'
import type { Machine, ServiceKind, Stage } from '../program.ts'
import { runInstance } from './instance.ts'
import { REGISTRY_ANSWERS, RegistryInvariants } from './invariants.ts'
import { generateRegistry, operationWeights } from './plan.ts'
import { schemaNumbered, subjects } from './schemas.ts'
import { type Patience, RegistryUser } from './user.ts'

const USER_ATTEMPTS = 3
const JUDGE: Patience = { attempts: 200, timeoutMs: 15_000 }
/** Time for a segment to roll, or for a fast cleaner to run. */
const CLEANER_MS = 500
/** Above the number of every schema of a plan. */
const LAST_SCHEMA = 1_000_000

export const registryService: ServiceKind = {
  name: 'registry',
  slot: 1,
  operationKinds: Object.keys(operationWeights),
  settings: {
    groups: oneOf('shared', 'separate'),
    userTimeoutMs: integer(100, 10_000),
    sessionTimeoutMs: integer(100, 60_000),
    changeTimeoutMs: integer(1000, 60_000),
  },
  asks: [
    apis.produce,
    apis.produce,
    apis.produce,
    apis.fetch,
    apis.listOffsets,
    apis.heartbeat,
    apis.joinGroup,
    apis.syncGroup,
  ],
  problem: ({ operations }, at) =>
    first(operations, ({ topic }, index) => oneOf(...subjects)(topic, [...at, 'operations', index, 'topic'])),
  generate: generateRegistry,
  start(stage) {
    const invariants = new RegistryInvariants(stage)
    return {
      run: (node) => runInstance(node, stage),
      async act(machine, operations) {
        const user = new RegistryUser(machine, stage, invariants, {
          attempts: USER_ATTEMPTS,
          timeoutMs: Number(stage.planned.settings['userTimeoutMs']),
        })
        for (const operation of operations) {
          await machine.sleepUntil(operation.atMs)
          await user.perform(operation)
        }
      },
      finish: (machine) => judge(machine, stage, invariants),
    }
  },
}

/** Checks the instances as the faults left them, and again after all have restarted from the compacted topic. */
async function judge(machine: Machine, stage: Stage, invariants: RegistryInvariants): Promise<void> {
  const { nodes } = stage.planned
  const userOf = (node: string): RegistryUser => {
    const user = new RegistryUser(machine, stage, invariants, JUDGE)
    user.nodes = [node]
    return user
  }
  /** An instance has caught up once it has acknowledged a change. */
  const checkAll = async (change: (user: RegistryUser) => Promise<boolean>): Promise<boolean> => {
    for (const node of nodes) {
      const user = userOf(node)
      const listing = (await change(user)) ? await user.list() : undefined
      if (listing === undefined) {
        stage.late(REGISTRY_ANSWERS, `${node} accepts no change although all faults are healed`)
        return false
      }
      invariants.onCompleteListing(node, listing)
    }
    return true
  }
  await machine.sleep(CLEANER_MS)
  if (!(await checkAll((user) => user.configure('NONE')))) return
  await machine.sleep(CLEANER_MS)
  await Promise.all(nodes.map((node) => userOf(node).restart(node)))
  await checkAll((user) => user.register('NONE', schemaNumbered(LAST_SCHEMA)))
}
