import { beforeAll, describe, expect, it } from 'vitest'
import type { Client } from '../../../../src/client/client.ts'
import { BrokerCluster } from '../../../../src/properties/fixtures/broker-cluster.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { type ClientSasl, SASL_MECHANISMS } from '../../../../src/wire/sasl/client-sasl.ts'
import { credentials, startSaslCluster } from '../../../support/broker/sasl.ts'

const orders = { topic: 'orders', partition: 0 }
const record = { topic: 'orders', value: Uint8Array.of(1) }
const clientOf = (cluster: BrokerCluster, sasl: ClientSasl): Client => cluster.clientNamed('a', { security: { sasl } })

it.each([
  ['SCRAM-SHA-512', 'PLAIN'],
  ['OAUTHBEARER', 'OAUTHBEARER'],
])(
  'brokers replicate with %s, and the quorum and forwarding use %s, while sessions are renewed',
  async (brokers, controllers) => {
    const settings = {
      'sasl.mechanism.inter.broker.protocol': brokers,
      'sasl.mechanism.controller.protocol': controllers,
      'connections.max.reauth.ms': '2000',
    }
    const cluster = await startSaslCluster({ brokers: 3, settings })
    await cluster.create('orders', 3, { 'min.insync.replicas': '3' })
    await cluster.pass(5000)
    expect(await cluster.run(cluster.client.producer().send(record))).toMatchObject({ kind: 'acknowledged' })
    expect(cluster.lines.filter((line) => /authenticat|session expired/.test(line))).toEqual([])
  },
)

describe('a client', () => {
  let cluster: BrokerCluster
  beforeAll(async () => {
    const settings = { 'connections.max.reauth.ms': '2000', 'offsets.topic.num.partitions': '1' }
    cluster = await startSaslCluster({ settings })
    await cluster.create('orders', 1)
  })

  it.each(SASL_MECHANISMS)('renews its %s session without losing the connection', async (mechanism) => {
    const producer = clientOf(cluster, credentials(mechanism, 'bob')).producer({ lingerMs: 0 })
    const connections = new Set<number>()
    const started = cluster.events.length
    for (let round = 0; round < 10; round++) {
      const sent = await cluster.run(Promise.all([producer.send(record), producer.send(record)]))
      expect(sent).toMatchObject([{ kind: 'acknowledged' }, { kind: 'acknowledged' }])
      await cluster.pass(600)
      connections.add(cluster.broker(1).load.connections)
    }
    const requests = cluster.events.slice(started).filter(({ event }) => event.type === 'RequestStarted')
    // One connection to the bootstrap address, and one to the broker.
    expect(requests.filter(({ event }) => 'api' in event && event.api === apis.apiVersions.key)).toHaveLength(2)
    expect(connections.size).toBe(1)
  })

  const calls: Readonly<Record<string, (client: Client) => Promise<unknown>>> = {
    send: (client) => client.producer().send(record),
    initTransactions: (client) => client.transactionalProducer({ transactionalId: 'a' }).init(),
    poll: (client) => {
      const consumer = client.consumer()
      consumer.assign([{ ...orders, from: 0 }])
      return consumer.poll(30_000)
    },
    'a poll in a group': (client) => client.groupConsumer({ groupId: 'a', topics: ['orders'] }).poll(30_000),
    offsets: (client) => client.offsets([orders], 'latest'),
    groups: (client) => client.groups(),
    deleteRecords: (client) => client.deleteRecords({ ...orders, below: 0 }),
    createTopics: async (client) => (await client.createTopics([{ name: 'other' }]))[0],
  }

  it.each(Object.entries(calls))('with a wrong password fails %s at once', async (_, call) => {
    const startUs = cluster.machines.loop.nowUs
    const client = clientOf(cluster, credentials('SCRAM-SHA-256', 'bob', 'wrong-secret'))
    expect(await cluster.run(call(client))).toMatchObject({
      error: 'AUTHENTICATION_FAILED',
      certainty: 'definite',
      message: expect.stringContaining(
        'cannot authenticate to node-1:9092 as bob with SCRAM-SHA-256: Authentication failed',
      ),
    })
    expect(cluster.machines.loop.nowUs - startUs).toBeLessThan(2_000_000)
    client.close()
  })

  it('fails its records once its credential is deleted and its session ends', async () => {
    const producer = clientOf(cluster, credentials('SCRAM-SHA-512', 'bob')).producer()
    await cluster.run(producer.send(record))
    await cluster.ask(1, apis.alterUserScramCredentials, { deletions: [{ name: 'bob', mechanism: 2 }], upsertions: [] })
    await cluster.pass(2000)
    expect(await cluster.run(producer.send(record))).toMatchObject({ error: 'AUTHENTICATION_FAILED' })
  })

  it('asks its function for a token again if that failed', async () => {
    let calls = 0
    const claims = Buffer.from(JSON.stringify({ sub: 'bob', exp: 2 ** 40 })).toString('base64url')
    const token = async (): Promise<string> => {
      if (calls++ === 0) throw new Error('the issuer is down')
      return `eyJhbGciOiJub25lIn0.${claims}.`
    }
    const client = clientOf(cluster, { mechanism: 'OAUTHBEARER', token })
    expect(await cluster.run(client.groups())).toMatchObject({ kind: 'ok' })
  })

  it('without SASL learns why the broker may have closed the connection', async () => {
    const client = cluster.clientNamed('a', { defaultApiTimeoutMs: 2000, requestTimeoutMs: 2000 })
    const { message } = (await cluster.run(client.describeGroup('a'))) as { message: string }
    expect(message).toContain('if its listener requires SASL')
  })

  it('refuses incomplete credentials without quoting them', () => {
    const sasl = { mechanism: 'PLAIN', username: 'bob', password: 1234 } as unknown as ClientSasl
    expect(() => clientOf(cluster, sasl)).toThrow(/^security.sasl needs a username and a password\D*$/)
  })

  it('leaves no secret in log lines, traces or DescribeConfigs', async () => {
    const saltedPassword = new Uint8Array(32).fill(251)
    const upsertions = [{ name: 'carol', mechanism: 1, iterations: 4096, salt: Uint8Array.of(1), saltedPassword }]
    await cluster.ask(1, apis.alterUserScramCredentials, { deletions: [], upsertions })
    const mistyped = clientOf(cluster, credentials('PLAIN', 'typed-my-secret', 'here'))
    await cluster.run(mistyped.groups())
    const sent = await cluster.run(mistyped.producer().send({ topic: 'orders', value: Uint8Array.of(1) }))
    expect(sent).toMatchObject({ error: 'AUTHENTICATION_FAILED' })
    const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: null }]
    const described = await cluster.ask(1, apis.describeConfigs, { resources, includeSynonyms: true })
    const text = JSON.stringify([cluster.lines, cluster.events, described], (_, value) =>
      value instanceof Uint8Array ? Buffer.from(value).toString('latin1') : value,
    )
    expect(text).toContain('wrong password for')
    expect(text).toContain('internal.sasl.jaas.file')
    expect(text).not.toMatch(/-secret|\xfb{32}/)
  })
})

it('a client with SASL learns that a listener does not use SASL', async () => {
  const cluster = await BrokerCluster.start({ brokers: 1 })
  expect(await cluster.run(clientOf(cluster, credentials('PLAIN', 'bob')).groups())).toMatchObject({
    error: 'AUTHENTICATION_FAILED',
    message: expect.stringContaining('the listener does not use SASL'),
  })
})
