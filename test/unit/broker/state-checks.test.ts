import { expect, test } from 'vitest'
import { BrokerCluster } from '../../../src/properties/fixtures/broker-cluster.ts'

test('the checks of a broker notice components that disagree, or that still run', async () => {
  const cluster = await BrokerCluster.start({ brokers: 1 })
  await cluster.create('orders', 1)
  const broker = cluster.broker(1)
  broker.checkBetweenEvents()
  expect(() => broker.partitions.checkStopped()).toThrow('after the broker has stopped')
  cluster.partition(1)!.remove(() => undefined)
  expect(() => broker.checkBetweenEvents()).toThrow('a partition is in the table until it is removed')
})
