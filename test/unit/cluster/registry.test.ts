import { expect, test } from 'vitest'
import { startCluster } from '../../../src/cluster/start-cluster.ts'

const settings = { 'offsets.topic.num.partitions': '1' }

test('the registry of a cluster stores schemas in it, and is closed with it', async () => {
  await using cluster = await startCluster({ settings })
  const [registry, again] = await Promise.all([cluster.registry(), cluster.registry()])
  expect(again).toBe(registry)
  const body = JSON.stringify({ schema: '"string"' })
  const registered = await fetch(`${registry.url}/subjects/orders-value/versions`, { method: 'POST', body })
  expect(await registered.json()).toMatchObject({ id: 1 })
  expect(await cluster.records('_schemas')).not.toEqual([])
  expect(cluster.requestCounts).toEqual({})
  await cluster.close()
  await expect(fetch(`${registry.url}/subjects`)).rejects.toThrow('fetch failed')
  await expect(cluster.registry()).rejects.toThrow('the cluster was closed')
})

test('a registry that is still starting when its cluster closes fails', async () => {
  const cluster = await startCluster({ settings })
  await Promise.all([expect(cluster.registry()).rejects.toThrow('the cluster was closed'), cluster.close()])
})
