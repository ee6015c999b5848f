import { expect, test } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { text } from '../../../../src/properties/fixtures/log-fixture.ts'

test.each(['running', 'down'])(
  'the checkpointed high watermark of a topic that is recreated while a broker is %s does not apply to the new log',
  async (state) => {
    const cluster = await BrokerCluster.start({ settings: { 'replica.high.watermark.checkpoint.interval.ms': '3000' } })
    const checkpoint = () =>
      text(cluster.machines.node(3).disk.look('', 'replication-offset-checkpoint') ?? new Uint8Array(0))
    await cluster.create('orders', 3)
    await cluster.run(cluster.client.producer().send({ topic: 'orders', value: Uint8Array.of(1) }))
    await cluster.until('the checkpoint is written', () => checkpoint().includes('orders 0 1'))
    const { topicId } = cluster.partition(3)!
    if (state === 'down') cluster.end(3, 'kill')
    await cluster.run(cluster.client.deleteTopics(['orders']))
    await cluster.run(cluster.client.createTopics([{ name: 'orders', numPartitions: 1, replicationFactor: 3 }]))
    if (state === 'down') await cluster.restart(3)
    await cluster.until('the new log exists', () => (cluster.partition(3)?.topicId ?? topicId) !== topicId)
    expect(checkpoint()).not.toContain('orders 0 1')
  },
)
