import { describe, expect, it } from 'vitest'
import { BrokerCluster } from '../../../src/properties/fixtures/broker-cluster.ts'
import { isAccepted } from '../../../tools/twin/states/differences.ts'
import { groupTable } from '../../../tools/twin/states/group-table.ts'
import { HELD_SETTINGS, HeldCluster } from '../../../tools/twin/states/held-cluster.ts'
import { recordingOf } from '../../../tools/twin/states/recording.ts'
import { cellsOf, resultsIn, type Table } from '../../../tools/twin/states/table.ts'
import { transactionTable } from '../../../tools/twin/states/transaction-table.ts'
import { amount } from '../../support/amount.ts'

const settings = { ...HELD_SETTINGS, 'broker.heartbeat.interval.ms': '2000', 'internal.coordinator.load.bytes': '1' }

/** `npm test` takes one short state of each kind. */
const sample =
  /^(PrepareCommit(, .*level 2| with)|pending PrepareEpochFence, protocol 2|classic, pending (replacement|deletion)|loading)/

function statesOf<Client>({ states }: Table<Client>): readonly string[] {
  return Object.keys(states).filter((state) => amount(true, sample.test(state)))
}

async function differencesIn<Client>(table: Table<Client>, state: string) {
  const simulated = await BrokerCluster.start({ brokers: 1, settings })
  if (table.states[state]?.coordinator === 'loading') {
    simulated.machines.node(1).disk.injector = ({ kind, path }) =>
      kind === 'read' && path.includes(table.topic) ? { kind: 'delay', us: 100_000 } : undefined
  }
  const cluster = new HeldCluster({
    world: simulated.clientWorld,
    broker: { host: 'node-1', port: 9092 },
    controller: { host: 'node-1', port: 9093 },
    append: (topic, batch) => Promise.resolve(simulated.partition(1, topic)!.asLeader.append(batch, undefined)),
  })
  const all = cellsOf(table)
  const cells = amount(
    all,
    all.filter(({ sender }) => sender === 'current' || sender === 'anyone'),
  )
  const results = await simulated.run(cluster.start().then(() => resultsIn(cluster, table, state, cells)))
  expect(simulated.lines.filter((line) => line.includes('halted'))).toEqual([])
  const recorded = recordingOf(table, state)
  return results
    .map(({ error, ...cell }) => ({ ...cell, state, samsa: error, apache: recorded(cell) }))
    .filter((each) => !isAccepted(each))
    .map(({ request, sender, samsa, apache }) => `${request} from ${sender}: samsa ${samsa}, Kafka ${apache}`)
}

describe('samsa responds like Apache Kafka', () => {
  it.each(statesOf(transactionTable))('for a transactional id in the state: %s', async (state) => {
    expect(await differencesIn(transactionTable, state)).toEqual([])
  })

  it.each(statesOf(groupTable))('for a group in the state: %s', async (state) => {
    expect(await differencesIn(groupTable, state)).toEqual([])
  })
})
