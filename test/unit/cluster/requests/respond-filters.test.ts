import { expect, test } from 'vitest'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'

test('a script for one partition leaves requests for other partitions alone, and can be awaited', async () => {
  await using cluster = await startCluster({ topics: { orders: { partitions: 2 } } })
  const producer = cluster.client({ clientId: 'shop' }).producer({ lingerMs: 0, idempotent: false })
  const send = (partition: number) => producer.send({ topic: 'orders', partition, key: 'a', value: null })
  const script = cluster.respond('Produce', { error: 'INVALID_RECORD', topic: 'orders', partition: 1, broker: 1 })
  await expect(script.waitUntilFired({ withinMs: 0 })).rejects.toThrow(
    'fired 0 of 1 times within 0 ms.\nSince it was added, clients have sent no requests.',
  )
  expect(await send(0)).toMatchObject({ kind: 'acknowledged' })
  await expect(script.waitUntilFired({ withinMs: 10 })).rejects.toThrow(
    '1 Produce.\nThe last other Produce request did not match: from the client shop to broker 1, for orders-0.',
  )
  const [, outcome] = await Promise.all([script.waitUntilFired(), send(1)])
  expect(outcome).toMatchObject({ error: 'INVALID_RECORD' })
})

test('a script for one broker leaves the others alone', async () => {
  await using cluster = await startCluster({ brokers: 2 })
  const script = cluster.respond('ApiVersions', { delayMs: 0, broker: 2, times: Infinity })
  await cluster.client({ bootstrap: [cluster.brokers[0]!.address] }).describeTopics([])
  expect(script.answered).toBe(0)
  await cluster.client({ bootstrap: [cluster.brokers[1]!.address] }).describeTopics([])
  await script.waitUntilFired({ withinMs: 0 })
})

test.for(['FindCoordinator', 'OffsetFetch'] as const)(
  'a script of %s for one group leaves the others alone',
  async (api) => {
    await using cluster = await startCluster({ settings: { 'offsets.topic.num.partitions': '1' } })
    const client = cluster.client({ retryBackoffMs: 1 })
    cluster.respond(api, { error: 'GROUP_AUTHORIZATION_FAILED', group: 'billing', times: Infinity })
    expect(await client.committedOffsets('shipping')).toMatchObject({ kind: 'ok' })
    const script = cluster.respond(api, { delayMs: 0, group: 'billing' })
    await cluster.client({ defaultApiTimeoutMs: 1000 }).committedOffsets('billing')
    await expect(script.waitUntilFired({ withinMs: 0 })).rejects.toThrow(
      /went to an older script: .* the group billing/,
    )
  },
)

test('a filter that no request could match is refused, and a wait ends with its cluster', async () => {
  await using cluster = await startCluster()
  const delayMs = 1
  expect(() => cluster.respond('Produce', { delayMs, broker: 2 })).toThrow('there is no broker 2; the brokers are 1')
  expect(() => cluster.respond('Produce', { delayMs, partition: 0 })).toThrow('partition needs topic')
  expect(() => cluster.respond('Fetch', { delayMs, topic: 'a', partition: -1 })).toThrow('at least 0, not -1')
  expect(() => cluster.respond('Metadata', { delayMs, topic: 'a', partition: 0 })).toThrow('do not name a partition')
  expect(() => cluster.respond('Fetch', { delayMs, group: 'billing' })).toThrow('Fetch requests do not name a group')
  const script = cluster.respond('Fetch', { delayMs })
  await expect(script.waitUntilFired({ times: 2 })).rejects.toThrow("from 1 to the script's own 1, not 2")
  await expect(script.waitUntilFired({ withinMs: Infinity })).rejects.toThrow('withinMs must be a finite number')
  await Promise.all([expect(script.waitUntilFired()).rejects.toThrow('its cluster was closed'), cluster.close()])
})
