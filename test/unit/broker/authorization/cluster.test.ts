/** ACLs in simulated clusters. The user `node` is a super user, and the cluster's own client is alice. */

import { describe, expect, it } from 'vitest'
import { STANDARD_AUTHORIZER } from '../../../../src/broker/config/authorizer-settings.ts'
import { settingProblems } from '../../../../src/broker/config/setting-problems.ts'
import { encodeSender } from '../../../../src/broker/handlers/envelope-sender.ts'
import { handlersOf } from '../../../../src/broker/handlers/table.ts'
import type { Acl } from '../../../../src/client/acl-admin.ts'
import type { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { requestsOf, textOf } from '../../../../src/properties/fixtures/share-requests.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { errorCode, errorName } from '../../../../src/protocol/errors.ts'
import { encodeRequest } from '../../../../src/protocol/headers.ts'
import type { Uuid } from '../../../../src/protocol/uuid.ts'
import { LOGIN_MODULES } from '../../../../src/wire/sasl/login-modules.ts'
import { credentials, passwordOf, RawConnection, startSaslCluster } from '../../../support/broker/sasl.ts'
import { sampleRequest, versionsOf } from '../../../support/protocol/sample-request.ts'

const AUTHORIZER = { 'authorizer.class.name': STANDARD_AUTHORIZER, 'super.users': 'User:node' }
const { NONE, TOPIC_AUTHORIZATION_FAILED } = errorCode

function allow(operation: Acl['operation'], resourceType: Acl['resourceType'], resourceName: string): Acl {
  return { principal: 'User:alice', operation, resourceType, resourceName }
}

/** With the topics `orders` and `payroll`. */
async function start(brokers: number, more: Readonly<Record<string, string>> = {}) {
  const offsets = { 'offsets.topic.num.partitions': '1', 'offsets.topic.replication.factor': '1' }
  const cluster = await startSaslCluster({ brokers, settings: { ...AUTHORIZER, ...offsets, ...more } })
  const admin = cluster.clientNamed('admin', { security: { sasl: credentials('PLAIN', 'node') } })
  const change = async (call: Promise<unknown>): Promise<void> => {
    expect(JSON.stringify(await cluster.run(call))).not.toContain('failed')
    await cluster.pass(brokers === 1 ? 10 : 600)
  }
  await change(admin.createTopics(['orders', 'payroll'].map((name) => ({ name, replicationFactor: brokers }))))
  return { cluster, admin, change, idOf: (name: string) => cluster.broker(1).image.topic(name)!.id }
}

async function connectAsAlice(cluster: BrokerCluster, port: number): Promise<RawConnection> {
  const connection = new RawConnection(cluster, port)
  await connection.authenticate(`\0alice\0${passwordOf('alice')}`, 'PLAIN')
  return connection
}

describe('a user without ACLs', () => {
  it('is denied by every API and version, except those that only list what it may see', async () => {
    const { cluster, admin, change, idOf } = await start(1)
    await change(admin.setCommittedOffsets('payroll', [{ topic: 'payroll', partition: 0, offset: 0 }]))
    const lists: Readonly<Record<string, object>> = {
      ListGroups: { groups: [] },
      ListTransactions: { transactionStates: [] },
      DescribeCluster: { errorCode: NONE },
    }
    const served: string[] = []
    for (const [kind, port] of [
      ['broker', 9092],
      ['controller', 9093],
    ] as const) {
      const connection = await connectAsAlice(cluster, port)
      for (const { api, needs } of handlersOf(kind).values()) {
        for (const version of needs.openBecause === undefined ? versionsOf(api) : []) {
          const body = sampleRequest(api, version, { name: 'payroll', topicId: idOf('payroll') })
          const response = await connection.ask(api, body as never, version)
          const codes = [...JSON.stringify(response).matchAll(/rrorCode":(\d+)/g)].map(([, code]) =>
            errorName(Number(code)),
          )
          if (codes.some((name) => name.endsWith('AUTHORIZATION_FAILED'))) continue
          if (api.name in lists) expect(response).toMatchObject(lists[api.name]!)
          else served.push(`${api.name} v${version}`)
        }
      }
    }
    // These versions have no field for the error, and list nothing.
    expect(served).toEqual(['DescribeLogDirs v1', 'DescribeLogDirs v2'])
  })

  it('cannot send an envelope in the name of a super user', async () => {
    const { cluster } = await start(1)
    const requestData = encodeRequest(apis.deleteTopics, 5, 1, 'x', {
      topicNames: ['orders'],
      timeoutMs: 1000,
    }).subarray(4)
    const envelope = { requestData, ...encodeSender({ principal: 'User:node', clientHost: '127.0.0.1' }) }
    const response = await cluster.ask(1, apis.envelope, envelope, 9093)
    expect(response.errorCode).toBe(errorCode.CLUSTER_AUTHORIZATION_FAILED)
  })
})

describe('a user with some ACLs', () => {
  it('can neither acquire nor acknowledge records with a permission on the share group alone', async () => {
    const { cluster, admin, change, idOf } = await start(1)
    await change(admin.createAcls([allow('Read', 'Group', 'work')]))
    const next = requestsOf('ann', idOf('payroll'))
    expect(textOf(await cluster.ask(1, apis.shareFetch, next()))).toBe('TOPIC_AUTHORIZATION_FAILED')
    expect(textOf(await cluster.ask(1, apis.shareAcknowledge, next([[0, 0, 'accept']])))).toBe(
      'TOPIC_AUTHORIZATION_FAILED',
    )
  })

  it('learns neither the names nor the existence of other topics', async () => {
    const { cluster, admin, change, idOf } = await start(1)
    await change(admin.createAcls([allow('Describe', 'Topic', 'orders')]))
    const metadata = async (topics: readonly { name: string | null; topicId?: Uuid }[] | null) =>
      (await cluster.ask(1, apis.metadata, { topics })).topics.map(({ name, errorCode: code }) => [name, code])
    expect(await metadata(null)).toEqual([['orders', NONE]])
    expect(await metadata([{ name: 'payroll' }, { name: 'missing' }])).toEqual([
      ['payroll', TOPIC_AUTHORIZATION_FAILED],
      ['missing', TOPIC_AUTHORIZATION_FAILED],
    ])
    const byId = ['orders', 'payroll'].map((name) => ({ name: null, topicId: idOf(name) }))
    expect(await metadata(byId)).toEqual([
      ['orders', NONE],
      [null, TOPIC_AUTHORIZATION_FAILED],
    ])
    const { responses } = await cluster.ask(1, apis.deleteTopics, { topics: byId, timeoutMs: 1000 })
    const denied = { errorCode: TOPIC_AUTHORIZATION_FAILED }
    expect(responses).toMatchObject([
      { name: 'orders', ...denied },
      { name: null, ...denied },
    ])
  })

  it('loses a partition of its fetch session with the ACL, and keeps the others', async () => {
    const { cluster, admin, change, idOf } = await start(1)
    await change(admin.createAcls([allow('Read', 'Topic', 'orders'), allow('Read', 'Topic', 'payroll')]))
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
    const topics = ['orders', 'payroll'].map((name) => ({ topicId: idOf(name), partitions }))
    const fetch = { maxWaitMs: 0, minBytes: 1 }
    const { sessionId } = await cluster.ask(1, apis.fetch, { ...fetch, sessionEpoch: 0, topics })
    await change(admin.deleteAcls({ resourceName: 'payroll' }))
    for (const topic of ['orders', 'payroll']) await change(admin.producer().send({ topic, value: 'a' }))
    const { responses } = await cluster.ask(1, apis.fetch, { ...fetch, sessionId, sessionEpoch: 1, topics: [] })
    const found = responses.map(({ partitions: [one] }) => [one!.errorCode, one!.records!.length > 0])
    expect(found).toEqual([
      [NONE, true],
      [TOPIC_AUTHORIZATION_FAILED, false],
    ])
  })

  it('cannot fetch as a follower a topic that it may read as a consumer', async () => {
    const { cluster, admin, change, idOf } = await start(1)
    await change(admin.createAcls([allow('All', 'Topic', '*')]))
    const topics = [
      { topicId: idOf('orders'), partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] },
    ]
    const replicaState = { replicaId: 2, replicaEpoch: 1 }
    const { responses } = await cluster.ask(1, apis.fetch, { maxWaitMs: 0, minBytes: 1, replicaState, topics })
    expect(responses[0]!.partitions[0]!.errorCode).toBe(TOPIC_AUTHORIZATION_FAILED)
  })

  it('is assigned only the topics of its pattern that it may describe, and more after a refresh', async () => {
    const { cluster, admin, change } = await start(1, { 'group.consumer.regex.refresh.interval.ms': '10000' })
    await change(admin.createAcls([allow('Read', 'Group', 'g'), allow('Read', 'Topic', 'orders')]))
    const member = cluster.client.groupConsumer({ groupId: 'g', pattern: '[a-z]+', protocol: 'consumer' })
    const assigned = (topic: string) => ({ kind: 'assigned', partitions: [{ topic, partition: 0 }] })
    expect(await cluster.run(member.poll(30_000))).toEqual(assigned('orders'))
    await change(admin.createAcls([allow('Read', 'Topic', 'payroll')]))
    expect(await cluster.run(member.poll(30_000))).toEqual(assigned('payroll'))
  })
})

describe('in a cluster of three', () => {
  it('every broker forwards requests and automatic topic creations with the principal of the client', async () => {
    const { cluster, admin, change } = await start(3)
    await change(
      admin.createAcls([
        { ...allow('All', 'Topic', 'own-'), patternType: 'Prefixed' },
        allow('Describe', 'Topic', '*'),
      ]),
    )
    for (const id of cluster.ids) {
      const topics = [`own-${id}`, `other-${id}`].map((name) => ({ name, numPartitions: 1, replicationFactor: 1 }))
      const created = await cluster.ask(id, apis.createTopics, { topics, timeoutMs: 5000 })
      expect(created.topics.map(({ errorCode: code }) => code)).toEqual([NONE, TOPIC_AUTHORIZATION_FAILED])
      await cluster.ask(id, apis.metadata, { topics: [{ name: `own-auto-${id}` }, { name: `other-auto-${id}` }] })
    }
    await cluster.pass(600)
    const names = Array.from(cluster.broker(1).image.topics(), ({ name }) => name)
    expect(names.filter((name) => name.includes('auto')).sort()).toEqual(['own-auto-1', 'own-auto-2', 'own-auto-3'])
  })

  it('ACLs survive snapshots and the loss of power on all nodes', async () => {
    const { cluster, admin, change } = await start(3, { 'metadata.log.max.record.bytes.between.snapshots': '500' })
    await change(admin.createAcls([allow('Describe', 'Topic', 'orders'), allow('Describe', 'Topic', 'payroll')]))
    await change(admin.deleteAcls({ resourceName: 'payroll' }))
    for (const id of cluster.ids) cluster.end(id, 'powerLoss')
    await cluster.restart(...cluster.ids)
    for (const id of cluster.ids) {
      expect((await cluster.ask(id, apis.metadata, { topics: null })).topics).toMatchObject([{ name: 'orders' }])
    }
  })

  it('brokers that are not super users replicate and write markers only while they have ClusterAction', async () => {
    const { cluster, admin, change } = await start(3, {
      'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
      'listener.name.plaintext.oauthbearer.sasl.jaas.config': `${LOGIN_MODULES.OAUTHBEARER} required unsecuredLoginStringClaim_sub="broker";`,
      'replica.lag.time.max.ms': '30000',
      'transaction.state.log.num.partitions': '1',
    })
    const clusterAction = { ...allow('ClusterAction', 'Cluster', 'kafka-cluster'), principal: 'User:broker' }
    await change(admin.createAcls([clusterAction]))
    const producer = admin.transactionalProducer({ transactionalId: 'x' })
    await change(producer.init())
    producer.begin()
    await change(Promise.all(['orders', 'payroll'].map((topic) => producer.send({ topic, value: 'a' }))))
    await change(admin.deleteAcls({ principal: 'User:broker' }))
    const ends = () => cluster.ids.map((id) => cluster.partition(id)!.log.endOffset).sort()
    await change(admin.producer({ acks: 1, idempotent: false }).send({ topic: 'orders', value: 'b' }))
    const committing = producer.commit()
    await cluster.pass(1000)
    expect(ends().slice(0, 2)).toEqual([1, 1])
    await change(admin.createAcls([clusterAction]))
    await change(committing)
    await cluster.until('the marker is on all replicas', () => String(ends()) === '3,3,3')
    expect(cluster.lines).toContainEqual(expect.stringContaining('User:broker --operation ClusterAction --cluster'))
  })

  it('a voter that cannot catch up serves no other user, whatever its old ACLs allow', async () => {
    const { cluster, admin, change } = await start(3)
    await change(admin.createAcls([allow('All', 'Cluster', 'kafka-cluster')]))
    for (const id of cluster.ids) cluster.end(id, 'kill')
    await cluster.pass(100)
    void cluster.launch(1)
    await cluster.pass(1000)
    const response = await cluster.ask(
      1,
      apis.describeAcls,
      sampleRequest(apis.describeAcls, 3, { name: '', topicId: '' }) as never,
      9093,
    )
    expect(response).toMatchObject({ errorCode: errorCode.UNKNOWN_SERVER_ERROR, resources: [] })
    expect(cluster.lines).toContainEqual(expect.stringContaining('only super users are served until'))
  })
})

it.each([
  [{ 'super.users': 'admin' }, 'write User:admin'],
  [{ 'authorizer.class.name': 'org.example.Authorizer' }, `${STANDARD_AUTHORIZER} or an empty value`],
  [{ 'early.start.listeners': 'OTHER' }, 'OTHER, which is not a listener'],
  [{ 'early.start.listeners': 'PLAINTEXT', 'controller.quorum.voters': '1@a:1,2@b:1' }, 'must have CONTROLLER'],
])('the settings %j are refused', (set, message) => {
  const problems = settingProblems({ ...AUTHORIZER, ...set }, { checksPlace: true })
  expect(problems).toMatchObject([{ message: expect.stringContaining(message) }])
})
