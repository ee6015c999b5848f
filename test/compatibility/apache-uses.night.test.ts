/** The five uses and their oracles in real time, against three brokers of samsa and against Apache Kafka. */

import { expect, test } from 'vitest'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { cleanupOf } from '../../src/workloads/cleanup/topic-cleanup.ts'
import { judgeHistory } from '../../src/workloads/judge-history.ts'
import { workloadNamed } from '../../src/workloads/table.ts'
import { trafficProfiles } from '../../src/workloads/traffic/profiles.ts'
import type { Address } from '../../src/world/network.ts'
import { apacheKafka } from '../support/processes/commands.ts'
import { chooseBy } from '../support/workloads/choose.ts'
import { runReal } from '../support/workloads/real-run.ts'
import { quickSettings } from '../support/workloads/simulated-run.ts'
import { startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'

const { folder, world, afterwards } = inTests()

async function runUses(address: Address): Promise<void> {
  for (const { name } of trafficProfiles) {
    const workload = workloadNamed(name)!
    const plan = workload.generate(chooseBy(3), 40)
    const { operations } = await runReal(world(folder()), address, workload, plan)
    const succeeded = (action: string) => operations.filter(({ f, type }) => f === action && type === 'ok').length
    expect(judgeHistory(workload, operations, { cleanup: cleanupOf(plan) }), name).toEqual([])
    expect(succeeded('send'), name).toBeGreaterThan(5)
    if (name === 'stream-processing' || name === 'metrics-and-logs')
      expect(succeeded('process'), name).toBeGreaterThan(0)
  }
}

test('the oracles find nothing wrong with three brokers of samsa', async () => {
  const cluster = await startCluster({ brokers: 3, settings: quickSettings })
  await runUses(cluster.brokers[0]!.address).finally(() => cluster.close())
})

test.skipIf(apacheKafka === undefined)(
  'the oracles find nothing wrong with Apache Kafka (set SAMSA_APACHE_KAFKA)',
  async () => {
    const { port } = await startApache(folder(), afterwards, quickSettings)
    await runUses({ host: '127.0.0.1', port })
  },
)
