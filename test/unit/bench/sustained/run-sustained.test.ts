import { expect, onTestFinished, test } from 'vitest'
import { runSustained } from '../../../../src/bench/sustained/run-sustained.ts'
import { usualDriver } from '../../../../src/cli/bench/sustained/driver-file.ts'
import { startCluster } from '../../../../src/index.ts'
import { workloadWith } from '../../../support/sustained.ts'

test('if a replica of an existing topic is down, the refusal does not suggest an option that --topics forbids', async () => {
  const cluster = await startCluster({ brokers: 3 })
  onTestFinished(() => cluster.close())
  await cluster.client().createTopics([{ name: 'orders', numPartitions: 1, replicationFactor: 3 }])
  await cluster.brokers[2]!.stop()
  const run = () =>
    runSustained({
      bootstrap: cluster.brokers[0]!.address,
      workload: workloadWith({ existingTopics: ['orders'] }),
      driver: usualDriver().driver,
      search: { stepMs: 1_000 },
      values: [],
      command: '',
      notes: [],
      deviations: [],
      jobsFor: () => 1,
      // No load may start while the stopped broker is still listed.
      signal: AbortSignal.abort(),
      onPhase: () => undefined,
    }).then(() => 'accepted', String)
  await expect.poll(run, { timeout: 60_000 }).toMatch(/2 brokers, too few for 3 replicas; start those that are down$/)
})
