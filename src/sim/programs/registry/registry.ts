/** The schema registry as a service of the simulation: `samsa chaos --with registry`. */

import { apis } from '../../../protocol/apis.ts'
import { integer, oneOf, problemOf } from '../../../world/checks.ts'
import { first } from '../../../world/problem.ts'
import { actorProcesses } from '../actors.ts'
import { CheckFailed } from '../check-failed.ts'
import type { Machine, ProgramContext, Service } from '../program.ts'
import { consecutiveVersions, oneSchemaPerId, onlyCompatible } from './committed-schemas.ts'
import { runInstance } from './instance.ts'
import { REGISTRY_ANSWERS, RegistryModel } from './invariants.ts'
import { generateRegistry, operationKinds } from './plan.ts'
import { schemaNumbered, subjects } from './schemas.ts'
import { RegistryUser, type Retries } from './user.ts'
import { writersAreFenced } from './writers-are-fenced.ts'

const USER_ATTEMPTS = 3
const FINAL_RETRIES: Retries = { attempts: 200, timeoutMs: 15_000 }
/** Time for a segment to roll, or for a fast cleaner to run. */
const CLEANER_MS = 800
/** Above the number of every schema of a plan. */
const LAST_SCHEMA = 1_000_000

export const registryService: Service = {
  name: 'registry',
  slot: 1,
  needs: { records: true, durableCluster: true },
  operationKinds,
  settings: {
    groups: oneOf('shared', 'separate'),
    userTimeoutMs: integer(100, 10_000),
    sessionTimeoutMs: integer(100, 60_000),
    changeTimeoutMs: integer(1000, 60_000),
  },
  apis: [
    apis.produce,
    apis.produce,
    apis.produce,
    apis.fetch,
    apis.listOffsets,
    apis.heartbeat,
    apis.joinGroup,
    apis.syncGroup,
  ],
  sessionMsOf: ({ settings }) => Number(settings['sessionTimeoutMs']),
  problem: ({ operations }, at) =>
    first(operations, ({ topic }, index) =>
      problemOf(oneOf(...subjects), topic, [...at, 'operations', index, 'topic']),
    ),
  generate: generateRegistry,
  start(context) {
    const { nodes, settings, operations } = context.planned
    const model = new RegistryModel()
    const retries = { attempts: USER_ATTEMPTS, timeoutMs: Number(settings['userTimeoutMs']) }
    const users = actorProcesses(operations, async (machine, own) => {
      const user = new RegistryUser(machine, context, model, retries)
      for (const operation of own) {
        await machine.sleepUntil(operation.atMs)
        await user.perform(operation)
      }
    })
    const main = (machine: Machine) => runInstance(machine, context)
    return {
      processes: [...nodes.map((name) => ({ name, restart: 'always', main }) as const), ...users],
      invariants: [writersAreFenced, oneSchemaPerId, onlyCompatible, consecutiveVersions],
      finalCheck: { name: 'registry-judge', main: (machine) => checkInstances(machine, context, model) },
    }
  },
}

/** Checks the instances as the faults left them, and again after all have restarted from the compacted topic. */
async function checkInstances(machine: Machine, context: ProgramContext, model: RegistryModel): Promise<void> {
  const { nodes } = context.planned
  const userOf = (node: string): RegistryUser => {
    const user = new RegistryUser(machine, context, model, FINAL_RETRIES)
    user.nodes = [node]
    return user
  }
  /** An instance has caught up once it has acknowledged a change. */
  const checkAll = async (change: (user: RegistryUser) => Promise<boolean>): Promise<void> => {
    for (const node of nodes) {
      const user = userOf(node)
      const listing = (await change(user)) ? await user.list() : undefined
      if (listing === undefined) {
        const message = `${node} accepts no change although all faults are healed`
        throw new CheckFailed(REGISTRY_ANSWERS, message, { kind: 'liveness' })
      }
      model.onCompleteListing(node, listing)
    }
  }
  // The highest id must stay reserved when compaction has removed its schema.
  await userOf(nodes[0]!).registerAndDelete('scratch-last', schemaNumbered(LAST_SCHEMA + 1))
  await machine.sleep(CLEANER_MS)
  await checkAll((user) => user.configure('NONE'))
  await machine.sleep(CLEANER_MS)
  await Promise.all(nodes.map((node) => userOf(node).restart(node)))
  await checkAll((user) => user.register('NONE', schemaNumbered(LAST_SCHEMA)))
}
