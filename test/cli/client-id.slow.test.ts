/** Every command sends the `client.id` of its properties file, and names the settings that it ignores. */

import { writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { startCluster } from '../../src/index.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const samsa = samsaInTests()
const clientId = 'team-a,zone=east'
const files = {
  client: `client.id=${clientId}\nsend.buffer.bytes=1`,
  driver: `driverClass: KafkaBenchmarkDriver\nreplicationFactor: 1\ncommonConfig: |\n  client.id=${clientId}\n  send.buffer.bytes=1`,
  workload: `{ topics: 1, partitionsPerTopic: 1, producersPerTopic: 1, subscriptionsPerTopic: 1, consumerPerSubscription: 1,
    messageSize: 100, producerRate: 50, warmupDurationMinutes: 0, testDurationMinutes: 0.005 }`,
}

test.for([
  'topics list -b @ --command-config client',
  'doctor @ --command-config client',
  'verify --duration 0.3 --rate 20 -b @ --command-config client',
  'registry --port 0 -b @ --command-config client',
  'mirror --until-end --source @ --target @ --command-config client',
  'bench --workload messaging --seconds 0.1 --bootstrap @ --command-config client',
  'bench run workload --jobs 1 --bootstrap @ --driver driver',
])('samsa %s', { timeout: 300_000 }, async (line) => {
  await using cluster = await startCluster()
  for (const [name, text] of Object.entries(files)) writeFileSync(samsa.path(name), text)
  const all = cluster.slow('ApiVersions', { delayMs: 1 })
  const named = cluster.slow('ApiVersions', { delayMs: 1, clientId })
  const running = samsa.start(line.replaceAll('@', cluster.bootstrap[0]!).split(' '))
  if (line.startsWith('registry')) await running.says(/^ready/).then(() => running.stop())
  const { stderr } = await running.ended
  expect(stderr).toContain('ignoring send.buffer.bytes\n')
  expect(all.matched, stderr).toBeGreaterThan(0)
  expect(named.matched).toBe(all.matched)
})
