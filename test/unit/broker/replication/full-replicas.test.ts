import { describe, expect, it } from 'vitest'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { batchOf } from '../../../../src/properties/fixtures/log-fixture.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { ELECTION_TYPE, OFFSETS_TOPIC } from '../../../../src/protocol/constants.ts'
import { errorName } from '../../../../src/protocol/errors.ts'

const settings = {
  'internal.disk.reserve.bytes': '65536',
  'replica.lag.time.max.ms': '30000',
  'leader.imbalance.check.interval.seconds': '1',
  'offsets.topic.num.partitions': '1',
}

/** Three brokers with one record in a partition on all of them. */
async function withRecord(minInSync = '2') {
  const cluster = await BrokerCluster.start({ settings })
  await cluster.create('orders', 3, { 'min.insync.replicas': minInSync })
  const { id: topicId, partitions } = cluster.broker(1).image.topic('orders')!
  const [first, second, third] = partitions[0]!.replicas as [number, number, number]
  const state = (topic = 'orders') => cluster.broker(third).image.topic(topic)!.partitions[0]!
  const write = async () => {
    const topicData = [{ topicId, partitionData: [{ index: 0, records: batchOf({ values: ['x'.repeat(100)] }) }] }]
    const { responses } = await cluster.ask(state().leader, apis.produce, { acks: -1, timeoutMs: 4000, topicData })
    return errorName(responses[0]!.partitionResponses[0]!.errorCode)
  }
  await cluster.pass(1000)
  expect(await write()).toBe('NONE')
  return {
    cluster,
    first,
    second,
    third,
    state,
    write,
    fill(id: number) {
      const { disk } = cluster.machines.node(id)
      disk.othersBytes += disk.freeBytes
    },
    free(id: number) {
      cluster.machines.node(id).disk.othersBytes = 0
    },
    async readAt(id: number) {
      const topics = [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 9000 }] }]
      const { responses } = await cluster.ask(id, apis.fetch, { maxWaitMs: 0, minBytes: 0, topics })
      return responses[0]!.partitions[0]!.records?.length ?? 0
    },
  }
}

describe('a leader whose disk is full', () => {
  it('hands over, is not elected while it is full, and leads again when it has room', async () => {
    const { cluster, first, second, state, write, fill, free } = await withRecord()
    fill(first)
    expect(await write()).toBe('KAFKA_STORAGE_ERROR')
    await cluster.until('another leads', () => state().leader === second, 2000)
    const { leaderEpoch } = state()
    await cluster.pass(3000)
    expect(state().isr).toContain(first)
    const topicPartitions = [{ topic: 'orders', partitions: [0] }]
    const election = { electionType: ELECTION_TYPE.preferred, topicPartitions, timeoutMs: 5000 }
    const { replicaElectionResults } = await cluster.ask(second, apis.electLeaders, election)
    expect(errorName(replicaElectionResults[0]!.partitionResult[0]!.errorCode)).toBe('PREFERRED_LEADER_NOT_AVAILABLE')
    expect([await write(), state().leaderEpoch]).toEqual(['NONE', leaderEpoch])
    free(first)
    await cluster.until('it leads again', () => state().leader === first && state().isr.length === 3)
    await cluster.pass(100)
    expect(await write()).toBe('NONE')
  })

  it('does not get the leadership back by a restart', async () => {
    const { cluster, first, second, state, write, fill } = await withRecord()
    fill(first)
    await write()
    await cluster.until('another leads', () => state().leader === second)
    const { leaderEpoch } = state()
    await cluster.run(cluster.broker(first).stop())
    cluster.end(first, 'kill')
    await cluster.restart(first)
    await cluster.pass(5000)
    expect(state()).toMatchObject({ leaderEpoch, isr: expect.arrayContaining([first]) })
  })

  it('hands over a new partition whose log it cannot create', async () => {
    const { cluster, first, second, third, state, write, fill } = await withRecord()
    fill(first)
    await write()
    const assignments = [{ partitionIndex: 0, brokerIds: [first, second, third] }]
    const topics = [{ name: 'fresh', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }]
    await cluster.ask(second, apis.createTopics, { topics, timeoutMs: 5000 })
    await cluster.pass(3000)
    expect(state('fresh')).toMatchObject({ leader: second, isr: [second, third] })
  })

  it('hands over the groups that it coordinates', async () => {
    const { cluster, state, fill } = await withRecord()
    const commit = async (committedOffset: number) => {
      const { topicId } = state()
      const topics = [
        { name: 'orders', topicId, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] },
      ]
      const body = { groupId: 'billing', generationIdOrMemberEpoch: -1, memberId: '', topics }
      const response = await cluster.ask(state(OFFSETS_TOPIC).leader, apis.offsetCommit, body)
      return errorName(response.topics[0]!.partitions[0]!.errorCode)
    }
    await cluster.ask(1, apis.findCoordinator, { keyType: 0, coordinatorKeys: ['billing'] })
    await cluster.pass(1000)
    expect(await commit(0)).toBe('NONE')
    fill(state(OFFSETS_TOPIC).leader)
    expect(await commit(1)).not.toBe('NONE')
    await cluster.pass(1000)
    expect(await commit(1)).toBe('NONE')
  })
})

it('a follower whose disk is full holds back acks=all only for a moment, and stays out of the ISR', async () => {
  const { cluster, third, state, write, fill, free } = await withRecord()
  fill(third)
  expect(await write()).toBe('NONE')
  await cluster.pass(100)
  const { partitionEpoch } = state()
  await cluster.pass(3000)
  expect([await write(), state().isr.length, state().partitionEpoch]).toEqual(['NONE', 2, partitionEpoch])
  free(third)
  await cluster.until('it is in sync', () => state().isr.length === 3)
})

it.for(['1', '2'])(
  'if all disks are full, the leadership rests, all stay in sync, and reads go on (min.insync.replicas=%s)',
  async (minInSync) => {
    const { cluster, second, state, write, fill, free, readAt } = await withRecord(minInSync)
    for (const id of cluster.ids) fill(id)
    const keepWriting = async () => {
      for (let attempts = 0; attempts < 8; attempts++) {
        expect(await write()).not.toBe('NONE')
        await cluster.pass(500)
      }
    }
    await keepWriting()
    const { leader, leaderEpoch } = state()
    await keepWriting()
    expect([state().leaderEpoch, state().isr.length]).toEqual([leaderEpoch, 3])
    expect(await readAt(leader)).toBeGreaterThan(0)
    free(second)
    await cluster.until('the one with room leads', () => state().leader === second)
  },
)

it('a replica on a full disk leads if no other is left', async () => {
  const { cluster, first, second, third, write, fill, readAt } = await withRecord('1')
  const isLedBy = (id: number) => () => cluster.partition(id)!.isLeader
  fill(first)
  await write()
  await cluster.until('another leads', isLedBy(second))
  for (const id of [second, third]) await cluster.run(cluster.broker(id).leave())
  await cluster.until('the full one leads', isLedBy(first))
  expect(await readAt(first)).toBeGreaterThan(0)
})

it('an active controller without space for the metadata log resigns, and its partitions move', async () => {
  const { cluster, fill } = await withRecord()
  const active = cluster.events.findLast(({ event }) => event.type === 'ControllerElected')!.node
  const [other, last] = cluster.ids.filter((id) => id !== active) as [number, number]
  const create = (name: string) => {
    const assignments = [{ partitionIndex: 0, brokerIds: [active, other, last] }]
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }]
    return cluster.ask(other, apis.createTopics, { topics, timeoutMs: 5000 })
  }
  await create('led')
  fill(active)
  await cluster.until('it has released its reserve', () => cluster.machines.node(active).disk.freeBytes > 0)
  fill(active)
  const leader = () => cluster.broker(other).image.topic('led')!.partitions[0]!.leader
  await cluster.until('another broker leads', () => leader() === other)
  expect(cluster.events.findLast(({ event }) => event.type === 'ControllerElected')!.node).not.toBe(active)
})
