import { expect, test } from 'vitest'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'
import { registration, startInstance as start } from '../../../support/registry/instance.ts'
import { order } from './in-memory.ts'

test('schemas are in a compacted topic, and a registry that starts later knows them', async () => {
  await using cluster = await startCluster({ brokers: 3 })
  const first = await start(cluster)
  expect(await first.ask('POST', 'subjects/orders/versions', registration(order(['id'])))).toEqual({ id: 1 })
  const described = await cluster.client().describeTopics(['_schemas'])
  expect(described).toMatchObject({ value: [{ partitions: [{ replicas: { length: 3 } }] }] })
  const configs = await cluster.client().describeTopicConfigs(['_schemas'])
  expect(configs.kind === 'ok' && configs.value[0]!.configs.get('cleanup.policy')).toBe('compact')
  await first.registry.close()
  const second = await start(cluster)
  expect(await second.ask('GET', 'schemas/ids/1')).toEqual(registration(order(['id'])))
  expect(second.troubles).toEqual([])
  await second.registry.close()
})

test('concurrent registrations get different ids for different schemas, and the same id for the same', async () => {
  await using cluster = await startCluster()
  const { registry, ask } = await start(cluster)
  const schemas = Array.from({ length: 40 }, (_, index) => order([`field${index % 20}`]))
  const answers = await Promise.all(
    schemas.map((schema, index) => ask('POST', `subjects/s${index}/versions`, registration(schema))),
  )
  const ids = answers.map((answer) => (answer as { id: number }).id)
  expect(ids.slice(20)).toEqual(ids.slice(0, 20))
  expect(new Set(ids)).toHaveLength(20)
  await registry.close()
})

test('a schema that is too large for the topic is refused, and the next one is accepted', async () => {
  await using cluster = await startCluster()
  const { registry, ask } = await start(cluster)
  const large = { ...order([]), doc: 'x'.repeat(2_000_000) }
  expect(await ask('POST', 'subjects/a/versions', registration(large))).toMatchObject({ error_code: 42209 })
  expect(await ask('POST', 'subjects/a/versions', registration(order([])))).toEqual({ id: 1 })
  await registry.close()
})

test.each([
  [{ partitions: 2, configs: { 'cleanup.policy': 'compact' } }, 'it has 2 partitions'],
  [{}, 'its cleanup.policy is delete, which deletes schemas; set it to compact'],
])('a topic that would lose schemas or their order is refused: %j', async (topic, reason) => {
  await using cluster = await startCluster({ topics: { _schemas: topic } })
  await expect(start(cluster)).rejects.toThrow(reason)
})

test('a foreign record is reported and does no harm', async () => {
  await using cluster = await startCluster()
  const { registry, ask, troubles } = await start(cluster)
  await cluster.produce('_schemas', [{ key: 'hello', value: 'world' }])
  await expect.poll(() => troubles).toEqual([expect.stringContaining('is ignored: its key is not a JSON object')])
  expect(await ask('POST', 'subjects/a/versions', registration('int'))).toEqual({ id: 1 })
  await registry.close()
})
