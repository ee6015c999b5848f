/** The groups of `samsa verify` against whole brokers on simulated machines, with and without planted bugs. */

import { expect, test } from 'vitest'
import { BrokerCluster, CLIENT } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { rulesWith } from '../../../../src/sim/mutants/mutant.ts'
import { allRules } from '../../../../src/sim/mutants/rules.ts'
import { mutantNamed } from '../../../../src/sim/mutants/table.ts'
import { GroupLoad } from '../../../../src/verify/load/groups/group-load.ts'
import { Session } from '../../../../src/verify/load/session.ts'
import { drawBelow } from '../../../../src/world/random.ts'
import { amount } from '../../../support/amount.ts'

type Faults = (cluster: BrokerCluster) => Promise<void>

const settings = {
  'offsets.topic.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.min.heartbeat.interval.ms': '1000',
  'group.consumer.heartbeat.interval.ms': '1000',
  'group.consumer.min.session.timeout.ms': '6000',
  'group.consumer.session.timeout.ms': '6000',
  'broker.heartbeat.interval.ms': '300',
}

/** Returns the results of the classic and of the consumer protocol. */
async function verifyGroups(mutant: string | null, brokers: number, faults: Faults, seed = 1) {
  const rules = mutant === null ? allRules : rulesWith(mutantNamed(mutant)!)
  // A single broker reads slowly, so that requests arrive while its coordinator loads.
  const diskOf = () => (brokers === 1 ? { readMinUs: 500_000, readMeanUs: 500_000 } : {})
  const cluster = await BrokerCluster.start({ brokers, seed, rules, settings, diskOf })
  await cluster.run(cluster.client.createTopics([{ name: 't', numPartitions: 3, replicationFactor: 1 }]))
  const client = cluster.clientNamed('verify', {
    requestTimeoutMs: 2000,
    defaultApiTimeoutMs: 4000,
    retryBackoffMs: 50,
    retryBackoffMaxMs: 200,
    reconnectBackoffMaxMs: 200,
  })
  const session = new Session(cluster.clientWorld, client, {
    topic: 't',
    partitions: 3,
    group: null,
    rate: 1,
    acks: 'all',
    idempotent: true,
    gapMsMin: 500,
  })
  const loads = (['classic', 'consumer'] as const).map((protocol) => new GroupLoad(session, protocol, protocol))
  await cluster.until('both groups commit', () => !loads.some((load) => load.isStarting))
  await faults(cluster)
  return cluster.run(Promise.all(loads.map((load) => load.finish((sinceMs) => session.nowMs() - sinceMs > 30_000))))
}

function coordinatorOf(cluster: BrokerCluster): number {
  return cluster.ids.find((id) => cluster.partition(id, '__consumer_offsets')?.isLeader) ?? 1
}

/** Cuts a machine off from the other brokers. Clients still reach it. */
async function isolate(cluster: BrokerCluster, id: number, ms: number): Promise<void> {
  const { network, loop } = cluster.machines
  for (const other of cluster.ids) if (other !== id) network.partition(id, other, 'both', loop.nowUs + ms * 1000)
  await cluster.pass(ms)
}

async function restart(cluster: BrokerCluster, id: number, ms: number): Promise<void> {
  cluster.end(id, 'kill')
  await cluster.pass(ms)
  await cluster.restart(id)
}

const quiet: Faults = (cluster) => cluster.pass(9000)
const failover: Faults = async (cluster) => {
  await cluster.pass(1000)
  const coordinator = coordinatorOf(cluster)
  await isolate(cluster, coordinator, 1000)
  cluster.end(coordinator, 'kill')
}

test.each<[string, number, Faults, string[], string[]]>([
  ['coordinator-responds-before-commit', 3, failover, ['commit-went-back'], ['commit-went-back']],
  [
    'coordinator-served-before-loaded',
    1,
    (cluster) => restart(cluster, 1, 100),
    ['commit-vanished'],
    ['commit-vanished'],
  ],
  ['groups-stale-generation-commits', 1, quiet, ['two-owners'], []],
  ['kip-848-given-before-it-is-given-back', 1, quiet, [], ['two-owners']],
  ['kip-848-nobody-inherits', 1, quiet, [], ['no-owner']],
])('the mutant %s is found', async (mutant, brokers, faults, ...expected) => {
  const results = await verifyGroups(mutant, brokers, faults)
  expect(results.map(({ damage }) => [...new Set(damage.map(({ kind }) => kind))])).toEqual(expected)
})

test.each(Array.from({ length: amount(12, 1) }, (_, index) => index + 1))(
  'the correct broker passes while coordinators are killed and deposed, and members are cut off (seed %i)',
  async (seed) => {
    const faults: Faults = async (cluster) => {
      const upTo = (ms: number) => drawBelow(cluster.clientWorld.random, ms)
      await cluster.pass(upTo(5000))
      await isolate(cluster, coordinatorOf(cluster), 2000 + upTo(8000))
      await cluster.pass(2000 + upTo(3000))
      await restart(cluster, coordinatorOf(cluster), upTo(3000))
      await cluster.pass(upTo(4000))
      await isolate(cluster, CLIENT, 5000 + upTo(8000))
    }
    for (const result of await verifyGroups(null, 3, faults, seed)) {
      expect(result).toMatchObject({ damage: [], unsettled: [] })
      expect(result.handovers).toBeGreaterThan(0)
    }
  },
)
