/** Client behaviour that needs a real broker: racks, older versions, and topics that grow. */

import { expect, test } from 'vitest'
import { RACK_AWARE_SELECTOR } from '../../../src/broker/config/replication-settings.ts'
import { faultlessPlan } from '../../../src/properties/fixtures/faultless-plan.ts'
import type { Plan } from '../../../src/sim/plan/plan.ts'
import { workloadProgram } from '../../../src/sim/programs/workload-program.ts'
import { simulate } from '../../../src/sim/run/simulate.ts'
import { changingTopics } from '../../../src/workloads/changing-topics/changing-topics.ts'
import { immediateHost } from '../../support/worlds/immediate-host.ts'

const topics = [{ name: 'orders', partitions: 1, settings: {} }]
const at = (atMs: number, actor: string, kind: string, count: number, partition = 0) => ({
  atMs,
  actor,
  kind,
  topic: 'orders',
  partition,
  count,
})

/** Runs the plan, and notes for each client the brokers and versions of the fetches that returned records. */
async function run(plan: Plan) {
  const served = new Map<string | null, Set<string>>()
  const program = workloadProgram(changingTopics)
  const start: typeof program.start = (context) => ({
    ...program.start(context),
    invariants: [
      {
        name: 'fetches',
        statement: '',
        source: '',
        on: {
          Fetched(_, { replica, records, request: { clientId, version } }) {
            if (records.length > 0)
              served.set(clientId, (served.get(clientId) ?? new Set()).add(`node ${replica.node.id} v${version}`))
          },
        },
      },
    ],
  })
  const { violations, history } = await simulate(plan, immediateHost(), { programs: [{ ...program, start }] })
  expect(violations).toEqual([])
  return { history, servedTo: (client: string) => [...(served.get(client) ?? [])] }
}

test('each consumer reads from the replica in its rack, at the versions that it is limited to', async () => {
  const { servedTo } = await run(
    faultlessPlan([at(0, 'writer', 'send-all', 5), at(1500, 'east', 'load', 3), at(1500, 'west', 'load', 3)], {
      topics,
      nodes: [
        { id: 1, roles: ['controller', 'broker'], rack: 'east' },
        { id: 2, roles: ['broker'], rack: 'west' },
      ],
      settings: { 'default.replication.factor': '2', 'replica.selector.class': RACK_AWARE_SELECTOR },
      clients: [
        { actor: 'east', rack: 'east' },
        { actor: 'west', rack: 'west', like: 'kafka-2.4' },
      ],
    }),
  )
  expect(servedTo('east')).toEqual(['node 1 v18'])
  expect(servedTo('west')).toEqual(['node 2 v11'])
})

test('a producer can send to a partition that was added after it fetched the metadata', async () => {
  const operations = [
    at(0, 'writer', 'send-all', 1),
    at(500, 'admin', 'add-partitions', 2),
    at(1000, 'writer', 'send-all', 1, 1),
  ]
  const { history } = await run(faultlessPlan(operations, { topics }))
  expect(history.filter(({ f, type }) => f === 'send' && type !== 'invoke').map(({ type }) => type)).toEqual([
    'ok',
    'ok',
  ])
})
