/** Clusters whose broker has several listeners, or tells clients another address than the one it listens at. */

import { expect, test } from 'vitest'
import { startCluster } from '../../../src/cluster/start-cluster.ts'

const MAP = { 'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,OTHER:PLAINTEXT' }

test('a broker keeps the ports of all its listeners across restarts', async () => {
  const listeners = 'PLAINTEXT://127.0.0.1:0,OTHER://127.0.0.1:0'
  await using cluster = await startCluster({ settings: { listeners, ...MAP }, topics: ['orders'] })
  const [broker] = cluster.brokers
  const addresses = () => [broker!.addressAt('PLAINTEXT'), broker!.addressAt('OTHER')]
  const before = addresses()
  expect(new Set(before.map((address) => address?.port)).size).toBe(2)
  expect(cluster.bootstrap).toEqual([`127.0.0.1:${before[0]!.port}`])
  broker!.kill()
  await broker!.start()
  expect(addresses()).toEqual(before)
  await cluster.produce('orders', [{ value: 'x' }])
})

test('the bootstrap addresses are the advertised ones', async () => {
  const settings = { 'advertised.listeners': 'PLAINTEXT://localhost:0' }
  await using cluster = await startCluster({ settings, topics: ['orders'] })
  expect(cluster.bootstrap).toEqual([expect.stringMatching(/^localhost:[1-9]\d*$/)])
  expect(cluster.advertisedBootstrap).toEqual(cluster.bootstrap)
  await cluster.brokers[0]!.kill()
  await cluster.brokers[0]!.start()
  await cluster.produce('orders', [{ value: 'x' }])
})

test('a scripted response has the addresses of the listener that the client used', async () => {
  const listeners = 'PLAINTEXT://127.0.0.1:0,OTHER://127.0.0.1:0'
  await using cluster = await startCluster({ settings: { listeners, ...MAP }, topics: ['orders'] })
  const other = cluster.brokers[0]!.addressAt('OTHER')!
  const script = cluster.respond('Metadata', { error: 'LEADER_NOT_AVAILABLE' })
  const producer = cluster.client({ bootstrap: [other] }).producer()
  expect(await producer.send({ topic: 'orders', value: 'x' })).toMatchObject({ kind: 'acknowledged' })
  expect(script.answered).toBe(1)
})
