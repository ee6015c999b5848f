/** The client against one node whose resources are open until they get an ACL. */

import { describe, expect, it } from 'vitest'
import { STANDARD_AUTHORIZER } from '../../../src/broker/config/authorizer-settings.ts'
import type { Acl } from '../../../src/client/acl-admin.ts'
import { BrokerCluster } from '../../../src/properties/fixtures/broker-cluster.ts'

const settings = {
  'authorizer.class.name': STANDARD_AUTHORIZER,
  'allow.everyone.if.no.acl.found': 'true',
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'offsets.topic.replication.factor': '1',
  'transaction.state.log.num.partitions': '1',
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
}

const on = (resourceType: Acl['resourceType'], resourceName: string, operation: Acl['operation']): Acl => ({
  principal: 'User:ANONYMOUS',
  resourceType,
  resourceName,
  operation,
})
/** An ACL for somebody else closes the resource. */
const closed = (resourceType: Acl['resourceType'], name: string): Acl => ({
  ...on(resourceType, name, 'All'),
  principal: 'User:other',
})

async function clusterWith(acls: readonly Acl[]): Promise<BrokerCluster> {
  const cluster = await BrokerCluster.start({ brokers: 1, settings })
  await cluster.create('orders', 1)
  expect(await cluster.run(cluster.client.createAcls(acls))).toMatchObject({ kind: 'ok' })
  return cluster
}

describe('the admin client', () => {
  it('creates each ACL once, lists them by filter, and deletes them', async () => {
    const prefix: Acl = { ...on('Topic', 'ord', 'Write'), patternType: 'Prefixed' }
    const acls = [on('Topic', 'orders', 'Read'), prefix, on('Topic', '*', 'Describe'), on('Group', 'orders', 'Read')]
    const cluster = await clusterWith([...acls, ...acls])
    const { client } = cluster
    await cluster.run(client.createAcls(acls))
    expect(await cluster.run(client.listAcls())).toMatchObject({ value: acls })
    const applying = client.listAcls({ resourceType: 'Topic', resourceName: 'orders', patternType: 'Match' })
    expect(await cluster.run(applying)).toMatchObject({ value: [acls[0], acls[2], prefix] })
    expect(await cluster.run(client.deleteAcls({ resourceName: 'orders' }))).toMatchObject({
      value: [acls[0], acls[3]],
    })
    expect(await cluster.run(client.listAcls())).toMatchObject({ value: [prefix, acls[2]] })
  })

  it('says what is wrong with an ACL', async () => {
    const cluster = await clusterWith([])
    const acl = on('Topic', 'orders', 'Read')
    expect(() => cluster.client.createAcls([{ ...acl, operation: 'READ' as 'Read' }])).toThrow(/one of "All", "Read"/)
    expect(() => cluster.client.createAcls([{ principal: 'User:a' } as Acl])).toThrow('needs the field operation')
    expect(await cluster.run(cluster.client.createAcls([{ ...acl, principal: 'alice' }]))).toMatchObject({
      error: 'INVALID_REQUEST',
      certainty: 'definite',
      message: expect.stringContaining('as in User:alice'),
    })
  })
})

type Call = (cluster: BrokerCluster) => Promise<unknown>
const record = { topic: 'orders', value: 'a' }
const send: Call = ({ client }) => client.producer().send(record)
const pollFrom =
  (from: 0 | 'earliest'): Call =>
  ({ client }) => {
    const consumer = client.consumer()
    consumer.assign([{ topic: 'orders', partition: 0, from }])
    return consumer.poll(20_000)
  }
const pollIn =
  (protocol: 'classic' | 'consumer'): Call =>
  ({ client }) =>
    client.groupConsumer({ groupId: 'readers', topics: ['orders'], protocol }).poll(20_000)
const transact: Call = async ({ client }) => {
  const producer = client.transactionalProducer({ transactionalId: 'writer' })
  const initialized = await producer.init()
  return initialized.kind === 'failed' ? initialized : producer.transaction((transaction) => transaction.send(record))
}

it.each<[string, string, readonly Acl[], Call]>([
  ['sending to a hidden topic', 'TOPIC', [closed('Topic', 'orders')], send],
  ['sending without Write', 'TOPIC', [on('Topic', 'orders', 'Read')], send],
  ['sending without any Write', 'CLUSTER', [on('Topic', '*', 'Read'), closed('Cluster', 'kafka-cluster')], send],
  ['polling a hidden topic', 'TOPIC', [closed('Topic', 'orders')], pollFrom('earliest')],
  ['polling a hidden topic at an offset', 'TOPIC', [closed('Topic', 'orders')], pollFrom(0)],
  ['polling without Read', 'TOPIC', [on('Topic', 'orders', 'Write')], pollFrom(0)],
  ['polling in a hidden classic group', 'GROUP', [closed('Group', 'readers')], pollIn('classic')],
  ['polling in a classic group without Read', 'GROUP', [on('Group', 'readers', 'Describe')], pollIn('classic')],
  ['polling a hidden topic in a classic group', 'TOPIC', [closed('Topic', 'orders')], pollIn('classic')],
  ['polling in a consumer group without Read', 'GROUP', [on('Group', 'readers', 'Describe')], pollIn('consumer')],
  ['polling a hidden topic in a consumer group', 'TOPIC', [closed('Topic', 'orders')], pollIn('consumer')],
  ['a transaction of a hidden id', 'TRANSACTIONAL_ID', [closed('TransactionalId', 'writer')], transact],
  ['a transaction without Write', 'TOPIC', [on('Topic', 'orders', 'Read')], transact],
  [
    'looking up offsets',
    'TOPIC',
    [closed('Topic', 'orders')],
    ({ client }) => client.offsets([{ topic: 'orders', partition: 0 }], 'latest'),
  ],
  ['describing a group', 'GROUP', [closed('Group', 'readers')], ({ client }) => client.describeGroup('readers')],
  [
    'deleting records',
    'TOPIC',
    [closed('Topic', 'orders')],
    ({ client }) => client.deleteRecords({ topic: 'orders', partition: 0 }),
  ],
  [
    'describing producers',
    'TOPIC',
    [closed('Topic', 'orders')],
    ({ client }) => client.describeProducers({ topic: 'orders', partition: 0 }),
  ],
  ['listing ACLs', 'CLUSTER', [closed('Cluster', 'kafka-cluster')], ({ client }) => client.listAcls()],
])('%s fails at once with %s_AUTHORIZATION_FAILED', async (_, kind, acls, call) => {
  const cluster = await clusterWith(acls)
  const startedUs = cluster.machines.loop.nowUs
  const outcome = await cluster.run(call(cluster))
  expect(outcome).toMatchObject({ kind: 'failed', error: `${kind}_AUTHORIZATION_FAILED` })
  expect(cluster.machines.loop.nowUs - startedUs).toBeLessThan(3_000_000)
})

it.each(['classic', 'consumer'] as const)(
  'a %s member fails while it lacks an ACL, and reads once it has it',
  async (protocol) => {
    const cluster = await clusterWith([])
    const { client } = cluster
    await cluster.run(client.producer().send(record))
    const member = client.groupConsumer({ groupId: 'readers', topics: ['orders'], protocol, startAt: 'earliest' })
    const pollUntil = async (expected: string): Promise<void> => {
      const seen: string[] = []
      while (seen.length < 10 && !seen.includes(expected)) {
        const outcome = await cluster.run(member.poll(3000))
        seen.push(outcome.kind === 'failed' ? outcome.error : outcome.kind)
      }
      expect(seen).toContain(expected)
    }
    await cluster.run(client.createAcls([closed('Topic', 'orders')]))
    await pollUntil('TOPIC_AUTHORIZATION_FAILED')
    await cluster.run(client.createAcls([on('Topic', 'orders', 'Read')]))
    await pollUntil('assigned')
    await cluster.run(client.createAcls([closed('Group', 'readers')]))
    await pollUntil('GROUP_AUTHORIZATION_FAILED')
  },
)
