/** A share group whose partition loses records. The group's state is on broker 3, which never fails. */

import { expect, test } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { STATE_TOPIC } from '../../../support/broker/share-group-cluster.ts'

const orders = { topic: 'orders', partition: 0 }
const settings = {
  'group.share.heartbeat.interval.ms': '200',
  'group.share.min.heartbeat.interval.ms': '100',
  'controller.quorum.voters': '3@node-3:9093',
}

async function start(replicas: readonly number[]) {
  const cluster = await BrokerCluster.start({
    settings,
    diskOf: () => ({ losesAllUnsynced: true }),
    settingsOf: (id) => (id === 3 ? {} : { 'process.roles': 'broker' }),
  })
  const { client } = cluster
  const topics = [
    { name: 'orders', assignments: [replicas], configs: { 'unclean.leader.election.enable': 'true' } },
    ...[STATE_TOPIC, '__consumer_offsets'].map((name) => ({ name, assignments: [[3]] })),
  ]
  expect(await cluster.run(client.createTopics(topics))).toMatchObject(topics.map(() => ({ kind: 'created' })))
  const startAt = async (offset: number) =>
    expect(await cluster.run(client.setShareGroupOffsets('g', [{ ...orders, offset }]))).toMatchObject({ kind: 'ok' })
  const producer = client.producer({ lingerMs: 0 })
  async function send(values: string): Promise<void> {
    for (const value of values)
      expect(await cluster.run(producer.send({ ...orders, value }))).toMatchObject({ kind: 'acknowledged' })
  }
  /** Accepts what it gets within a few seconds. */
  async function work(): Promise<string> {
    const member = client.shareConsumer({ groupId: 'g', topics: ['orders'] })
    let text = ''
    for (let polls = 0; polls < 6; polls++) {
      const polled = await member.poll(500)
      for (const record of polled.kind === 'records' ? polled.records : []) {
        text += Buffer.from(record.value!)
        await member.acknowledge(record)
      }
    }
    await member.leave()
    return text
  }
  async function restart(how: 'kill' | 'powerLoss'): Promise<void> {
    cluster.end(1, how)
    await cluster.pass(2000)
    await cluster.restart(1)
    await cluster.until('it leads again', () => cluster.partition(1)?.isLeader === true)
  }
  const flush = () => cluster.run(new Promise<void>((done) => cluster.partition(1)!.log.flush(done)))
  const shown = () => cluster.run(client.shareGroupOffsets('g'))
  return { cluster, startAt, send, work, restart, flush, shown }
}

test.each(['x', 'vwxyz'])('after a power loss, a group gets the new records %s at the lost offsets', async (values) => {
  const { cluster, startAt, send, work, restart, flush, shown } = await start([1])
  await startAt(0)
  await send('ab')
  await flush()
  await send('cde')
  expect(await cluster.run(work())).toBe('abcde')
  await restart('powerLoss')
  const kept = cluster.partition(1)!.log.endOffset
  expect(kept).toBeLessThan(5)
  await send(values)
  // No leader has loaded the state yet, and the next one has another epoch.
  await restart('kill')
  expect(await shown()).toMatchObject({ value: [{ offset: kept, lag: values.length }] })
  expect(await cluster.run(work())).toBe(values)
  await restart('kill')
  expect(await cluster.run(work())).toBe('')
})

test('after an unclean election, a group gets the new records at the lost offsets', async () => {
  const { cluster, startAt, send, work } = await start([1, 2])
  await startAt(0)
  await send('ab')
  cluster.end(2, 'kill')
  await send('cde')
  expect(await cluster.run(work())).toBe('abcde')
  cluster.end(1, 'kill')
  await cluster.restart(2)
  await cluster.until('the follower leads', () => cluster.partition(2)?.isLeader === true)
  await send('wxyz')
  expect(await cluster.run(work())).toBe('wxyz')
})

test('offsets that were set after an election are kept, and those from before a loss are not', async () => {
  const { cluster, startAt, send, work, restart } = await start([1])
  await startAt(0)
  await send('a')
  expect(await cluster.run(work())).toBe('a')
  await restart('kill')
  await send('bcd')
  await startAt(3)
  await restart('kill')
  expect(await cluster.run(work())).toBe('d')
  await send('efgh')
  await startAt(8)
  await restart('powerLoss')
  expect(cluster.partition(1)!.log.endOffset).toBeLessThan(8)
  await send('wxyz')
  expect(await cluster.run(work())).toBe('wxyz')
})

test('progress is kept if the leader epoch has changed under a running leader', async () => {
  const { cluster, startAt, send, work, restart } = await start([1, 2])
  await startAt(0)
  await send('a')
  const working = work()
  await cluster.pass(1000)
  const { leaderEpoch } = cluster.partition(1)!
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: [1] }] }]
  expect(await cluster.ask(3, apis.alterPartitionReassignments, { timeoutMs: 1000, topics })).toMatchObject({
    errorCode: errorCode.NONE,
  })
  await cluster.until('the epoch has changed', () => cluster.partition(1)!.leaderEpoch > leaderEpoch)
  await send('bc')
  expect(await cluster.run(working)).toBe('abc')
  await restart('kill')
  expect(await cluster.run(work())).toBe('')
})
