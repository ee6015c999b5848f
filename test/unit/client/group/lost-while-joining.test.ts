import { expect, test } from 'vitest'
import { Client } from '../../../../src/client/client.ts'
import { clientRules } from '../../../../src/client/rules.ts'
import { GroupOnCluster, Member } from '../../../../src/properties/fixtures/group-on-cluster.ts'

const settings = { 'group.initial.rebalance.delay.ms': '100', 'transaction.state.log.num.partitions': '1' }
const options = { heartbeatIntervalMs: 200, maxPollIntervalMs: 2000, assignors: ['cooperative-sticky'] } as const

test.each([
  { before: [0, 1], told: ['assigned 0 1', 'lost 0 1', 'assigned 3'] },
  { before: [], told: ['assigned 3'] },
])(
  'a member that is removed while it waits for committed offsets ignores that assignment: %j',
  async ({ before, told }) => {
    const group = await GroupOnCluster.start(settings, options)
    const { cluster } = group
    let planned: readonly number[] = before
    const client = new Client(
      cluster.clientWorld,
      { bootstrap: [{ host: 'node-1', port: 9092 }] },
      {
        ...clientRules,
        assign: ([first]) => new Map([[first!.memberId, planned.map((partition) => ({ topic: 'events', partition }))]]),
      },
    )
    const member = new Member(client.groupConsumer({ groupId: 'readers', topics: ['events'], ...options }))
    await group.pollUntil(() => member.consumer.generation > 0 && member.partitions.length === before.length, member)
    // The offset of partition 2 is unknown while this transaction is open.
    const producer = cluster.client.transactionalProducer({ transactionalId: 'slow' })
    await cluster.run(producer.init())
    producer.begin()
    const offsets = [{ topic: 'events', partition: 2, offset: 1 }]
    expect(await cluster.run(producer.sendOffsets(offsets, 'readers'))).toMatchObject({ kind: 'ok' })

    planned = [1, 2]
    const { generation } = member.consumer
    const other = group.join()
    await group.pollUntil(() => member.consumer.generation > generation, member, other)
    await cluster.run(other.consumer.leave())
    await cluster.until('the member has left', () => member.consumer.generation < 0)
    await cluster.run(member.poll())
    planned = [3]
    await cluster.run(producer.abort())
    await group.pollUntil(() => member.partitions.includes(3), member)
    expect(member.told).toEqual(told)
  },
)
