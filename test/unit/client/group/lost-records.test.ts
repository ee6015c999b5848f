import { expect, test } from 'vitest'
import type { GroupConsumerOptions } from '../../../../src/client/group/group-options.ts'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'

const settings = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
}
const orders = { topic: 'orders', partition: 0 }

async function start() {
  const cluster = await BrokerCluster.start({ brokers: 1, settings, diskOf: () => ({ losesAllUnsynced: true }) })
  await cluster.create('orders', 1)
  const producer = cluster.client.producer()
  const send = (values: string) =>
    cluster.run(Promise.all([...values].map((value) => producer.send({ ...orders, value }))))
  /** Returns the values and the errors of a few polls, and commits. */
  async function read(options: Partial<GroupConsumerOptions>): Promise<readonly string[]> {
    const member = cluster.client.groupConsumer({ groupId: 'g', topics: ['orders'], ...options })
    const seen: string[] = []
    for (let polls = 0; polls < 6; polls++) {
      const polled = await member.poll(1000)
      if (polled.kind === 'failed') seen.push(polled.error)
      if (polled.kind === 'records') seen.push(...polled.records.map(({ value }) => `${Buffer.from(value!)}`))
    }
    expect(await member.commit()).toMatchObject({ kind: 'ok' })
    await member.leave()
    return seen
  }
  async function restart(how: 'kill' | 'powerLoss'): Promise<void> {
    cluster.end(1, how)
    await cluster.restart(1)
    await cluster.pass(2000)
  }
  return { cluster, send, restart, read: (options: Partial<GroupConsumerOptions> = {}) => cluster.run(read(options)) }
}

test.each([
  [{}, ['LOG_TRUNCATED', 'x', 'y', 'z']],
  [{ autoOffsetReset: 'latest' }, ['x', 'y', 'z']],
] as const)(
  'a group with %j gets the records that have replaced lost ones below its offset',
  async (options, expected) => {
    const { cluster, send, restart, read } = await start()
    await send('ab')
    expect(await read()).toEqual(['a', 'b'])
    await cluster.run(new Promise<void>((done) => cluster.partition(1, '__consumer_offsets')!.log.flush(done)))
    await restart('powerLoss')
    await send('xyz')
    expect(await read(options)).toEqual(expected)
  },
)

test('an offset after the aborted records of a later leader is not taken for a truncation', async () => {
  const { cluster, send, restart, read } = await start()
  await send('a')
  await restart('kill')
  const producer = cluster.client.transactionalProducer({ transactionalId: 't' })
  await cluster.run(producer.init())
  producer.begin()
  await cluster.run(producer.send({ ...orders, value: 'b' }))
  await cluster.run(producer.abort())
  expect(await read({ isolationLevel: 'read_committed' })).toEqual(['a'])
  await send('c')
  expect(await read({ isolationLevel: 'read_committed' })).toEqual(['c'])
})

test('an offset with a leader epoch from another cluster is used as it is', async () => {
  const { cluster, send, read } = await start()
  await send('ab')
  await cluster.run(cluster.client.setCommittedOffsets('g', [{ ...orders, offset: 1, leaderEpoch: 7 }]))
  expect(await read()).toEqual(['b'])
})
