/** A list of groups or transactions that lacks those of a coordinator says so, and `samsa doctor` finds the cause. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { afterEach, expect, test } from 'vitest'
import { partitionOfId } from '../../src/broker/coordinator/partition-of-id.ts'
import type { Cluster } from '../../src/cluster/cluster.ts'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, path } = samsaInTests()
let running: Cluster | undefined
// It must stop before its folder is removed.
afterEach(() => running?.close())

const TOPICS = {
  'offsets.topic': '__consumer_offsets',
  'transaction.state.log': '__transaction_state',
  'share.coordinator.state.topic': '__share_group_state',
}
const settings = Object.fromEntries(
  Object.keys(TOPICS).flatMap((name) => [
    [`${name}.num.partitions`, '2'],
    [`${name}.replication.factor`, '1'],
    ...(name === 'offsets.topic' ? [] : [[`${name}.min.isr`, '1']]),
  ]),
)
/** Their state is in partition 0 and in partition 1. */
const ids = [0, 1].map((partition) => ['shop-a', 'shop-b'].find((id) => partitionOfId(id, 2) === partition)!)

async function clusterWithState(brokers: number): Promise<Cluster> {
  const topics = { orders: { partitions: 4, replicationFactor: brokers } }
  const cluster = await startCluster({ brokers, directory: path('data'), settings, topics })
  running = cluster
  const client = cluster.client()
  const offsets = [0, 1, 2, 3].map((partition) => ({ topic: 'orders', partition, offset: 0 }))
  for (const id of ids) {
    for (let times = 0; times < 2; times++) {
      expect((await client.setCommittedOffsets(id, offsets)).kind).toBe('ok')
      expect((await client.setShareGroupOffsets(`queue-${id}`, offsets)).kind).toBe('ok')
    }
    const producer = client.transactionalProducer({ transactionalId: id })
    await producer.init()
    producer.begin()
    await producer.send({ topic: 'orders', partition: 0, value: 'open' })
  }
  return cluster
}

async function listsOf(address: string) {
  const lines = ['groups list', 'transactions list', 'transactions hanging --topic orders']
  return Promise.all(lines.map((line) => run(...line.split(' '), '-b', address)))
}

test('with damage in the only replica, the lists show the rest and fail, and the doctor names the partitions', async () => {
  const cluster = await clusterWithState(1)
  expect((await run('doctor', cluster.bootstrap[0]!)).code).toBe(0)
  await cluster.brokers[0]!.stop()
  const files = readdirSync(path('data'), { recursive: true, encoding: 'utf8' })
  for (const topic of Object.values(TOPICS)) {
    const segment = path(`data/${files.find((name) => name.includes(`${topic}-0`) && name.endsWith('.log'))}`)
    const bytes = readFileSync(segment)
    bytes[70]! ^= 0xff
    writeFileSync(segment, bytes)
  }
  await cluster.brokers[0]!.start()
  const [[groups, transactions, hanging], doctor] = await Promise.all([
    listsOf(cluster.bootstrap[0]!),
    run('doctor', cluster.bootstrap[0]!),
  ])
  const gap = (topic: string) => expect.stringMatching(new RegExp(`is not whole: .*${topic}-0`))
  const rest = expect.stringContaining(ids[1]!)
  expect(groups).toEqual({ code: 1, stdout: rest, stderr: gap('__consumer_offsets') })
  expect(transactions).toEqual({ code: 1, stdout: rest, stderr: gap('__transaction_state') })
  expect(hanging).toEqual({ code: 1, stdout: '', stderr: gap('__transaction_state') })
  expect(doctor.code).toBe(1)
  for (const topic of Object.values(TOPICS)) expect(doctor.stdout).toMatch(new RegExp(`^wrong .*${topic}`, 'm'))
})

test('with the broker of a coordinator down, the lists fail', async () => {
  const cluster = await clusterWithState(3)
  for (const topic of ['__consumer_offsets', '__transaction_state']) {
    const down = await cluster.leaderOf(topic, 0)
    await down.stop()
    const address = cluster.bootstrap[cluster.brokers.findIndex((broker) => broker !== down)]!
    const list = () => run(topic === '__consumer_offsets' ? 'groups' : 'transactions', 'list', '-b', address)
    await expect.poll(list).toMatchObject({ code: 1, stderr: expect.stringContaining(`${topic}-0 has no leader`) })
    await down.start()
  }
})
