import { expect, it } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'

it('a produce that waits for a flush is acknowledged when flush.messages is raised', async () => {
  const cluster = await BrokerCluster.start({ brokers: 1 })
  await cluster.create('orders', 1, { 'flush.messages': '1' })
  cluster.machines.node(1).disk.injector = ({ kind, path }) =>
    kind === 'sync' && path.startsWith('orders') ? { kind: 'delay', us: 20_000_000 } : undefined
  const outcomes: unknown[] = []
  void cluster.client
    .producer()
    .send({ topic: 'orders', value: 'placed' })
    .then((outcome) => outcomes.push(outcome))
  await cluster.pass(1000)
  expect(outcomes).toEqual([])
  await cluster.run(cluster.client.setTopicConfigs('orders', { 'flush.messages': '100' }))
  await cluster.pass(100)
  expect(outcomes).toMatchObject([{ offset: 0 }])
})
