/** A cluster with TLS, users and ACLs: who is let in, and that the cluster's own methods keep working. */

import { request } from 'node:https'
import { Kafka, logLevel } from 'kafkajs'
import { describe, expect, it } from 'vitest'
import type { Cluster } from '../../../src/cluster/cluster.ts'
import { type ClusterOptions, startCluster } from '../../../src/cluster/start-cluster.ts'
import { parseProperties } from '../../../src/project/properties.ts'
import { CertificateAuthority } from '../../../src/real/tls/certificates.ts'
import type { ClientSecurity } from '../../../src/wire/client-security.ts'
import { type LoginModule, parseLoginModule } from '../../../src/wire/sasl/jaas.ts'
import { credentialsOf, saslMechanismOf } from '../../../src/wire/sasl/login-modules.ts'

const users = { alice: 'a "sécret" \\ ', 'bob@example.org': 'b' }
const topics = ['orders']
const writes = { principal: 'User:alice', operation: 'Write', resourceType: 'Topic', resourceName: 'orders' } as const

/** `ok`, or the error and its message. */
async function send(cluster: Cluster, security: ClientSecurity): Promise<string> {
  const client = cluster.client({ security })
  const outcome = await client.producer().send({ topic: 'orders', value: Buffer.from('one') })
  client.close()
  return outcome.kind === 'failed' ? `${outcome.error}: ${outcome.message}` : 'ok'
}

describe('a secured cluster', () => {
  it('serves kafkajs with the returned configuration, and only what the ACLs allow', async () => {
    await using cluster = await startCluster({ tls: true, users, acls: [writes], topics })
    const produce = async (user: string, mechanism: 'PLAIN' | 'SCRAM-SHA-512'): Promise<void> => {
      const kafka = new Kafka({ ...cluster.clientConfig({ user, mechanism }).kafkajs, logLevel: logLevel.NOTHING })
      const producer = kafka.producer({ retry: { retries: 0 } })
      await producer.connect()
      await producer.send({ topic: 'orders', messages: [{ value: user }] }).finally(() => producer.disconnect())
    }
    await produce('alice', 'SCRAM-SHA-512')
    await expect(produce('bob@example.org', 'PLAIN')).rejects.toThrow(/Not authorized/)
    await cluster.createAcls([{ ...writes, principal: 'User:bob@example.org' }])
    await produce('bob@example.org', 'PLAIN')
    await cluster.waitForRecords('orders', [{ value: 'alice' }, { value: 'bob@example.org' }])
  })

  it('names a client by its certificate, and refuses other certificates at once and in its log', async () => {
    const lines: string[] = []
    const onLogLine = (_: string, line: string) => void lines.push(line)
    await using cluster = await startCluster({ tls: { clientAuth: 'required' }, acls: [writes], topics, onLogLine })
    const { tls } = cluster.clientConfig({ user: 'alice' }).security
    expect(await send(cluster, { tls: tls! })).toBe('ok')
    expect(await send(cluster, cluster.clientConfig({ user: 'eve' }).security)).toMatch(/^TOPIC_AUTHORIZATION_FAILED/)
    const foreign = new CertificateAuthority('theirs').issue({ commonName: 'alice' })
    expect(await send(cluster, { tls: { ...tls, ...foreign } })).toMatch(/^AUTHENTICATION_FAILED.*not trust the issuer/)
    expect(await send(cluster, { tls: { ca: tls!.ca } })).toMatch(/^AUTHENTICATION_FAILED.*requires a certificate/)
    expect(await send(cluster, {})).toMatch(/^AUTHENTICATION_FAILED.*speaks TLS/)
    expect(lines).toContainEqual(expect.stringMatching(/on listener CLIENTS failed: .*\(CN=alice\) is not trusted/))
    expect(lines).toContainEqual(expect.stringMatching(/on listener CLIENTS failed: the client does not speak TLS/))
  })

  it('closes a connection whose certificate matches no mapping rule', async () => {
    const lines: string[] = []
    await using cluster = await startCluster({
      tls: { clientAuth: 'required' },
      settings: { 'ssl.principal.mapping.rules': 'RULE:^CN=a(.*)$/$1/' },
      onLogLine: (_, line) => void lines.push(line),
    })
    const client = cluster.client({
      security: cluster.clientConfig({ user: 'bob' }).security,
      defaultApiTimeoutMs: 1000,
    })
    expect(await client.describeTopics([])).toMatchObject({ kind: 'failed' })
    await expect.poll(() => lines.join()).toMatch(/no rule in ssl.principal.mapping.rules matches "CN=bob"/)
  })

  it('keeps its faults and its own methods with several brokers, although the ACLs allow nothing', async () => {
    await using cluster = await startCluster({ brokers: 3, tls: true, users, acls: [], topics })
    await cluster.produce('orders', [{ value: 'first' }])
    const leader = await cluster.leaderOf('orders', 0)
    const before = cluster.bootstrap
    await leader.stop()
    await leader.start()
    expect(cluster.bootstrap).toEqual(before)
    await cluster.createAcls([writes])
    expect(await send(cluster, cluster.clientConfig({ mechanism: 'SCRAM-SHA-256' }).security)).toBe('ok')
    await cluster.waitForRecords('orders', [{ value: 'first' }, { value: 'one' }])
  })

  it("writes Java's settings so that they are read back unchanged", async () => {
    await using cluster = await startCluster({ tls: { clientAuth: 'requested' }, users })
    const { java, properties, security } = cluster.clientConfig()
    expect(Object.fromEntries(parseProperties(properties).map(({ name, value }) => [name, value]))).toEqual(java)
    const module = parseLoginModule(java['sasl.jaas.config']!) as LoginModule
    expect(credentialsOf(saslMechanismOf(java['sasl.mechanism']!)!, module)).toEqual(security.sasl)
    expect(java['security.protocol']).toBe('SASL_SSL')
    expect(() => cluster.clientConfig({ user: 'eve' })).toThrow(/no user eve; the users are alice, bob/)
    expect(() => cluster.client({ security: { tls: { rejectUnauthorized: false } as never } })).toThrow(/has no field/)
  })

  it.each<[ClusterOptions, RegExp]>([
    [{ users: {} }, /needs passwords by user name/],
    [{ users: { alice: 1234 as never } }, /"alice" needs a name and a password as non-empty text without NUL$/],
    [{ users: { 'samsa-cluster': 'x' } }, /is reserved/],
    [{ tls: { clientAuth: true as never } }, /must be one of "none"/],
    [{ tls: true, settings: { listeners: 'SSL://:0' } }, /listeners cannot be set too/],
    [{ acls: [{ principal: 'User:a' } as never] }, /an ACL needs the field operation/],
  ])('refuses %j', async (options, message) => {
    await expect(startCluster(options)).rejects.toThrow(message)
  })

  it('has a registry with HTTPS and basic authentication', async () => {
    await using cluster = await startCluster({ users, acls: [] })
    const { url, ca } = await cluster.registry({ tls: true, users: { carol: 'a:b' } })
    const statusFor = (auth?: string) =>
      new Promise((resolve, reject) => {
        const options = { ca, auth, agent: false }
        request(`${url}/subjects`, options, (response) => resolve(response.resume().statusCode))
          .on('error', reject)
          .end()
      })
    const statuses = await Promise.all(['carol:a:b', 'carol:a', 'alice:a:b', 'carol', undefined].map(statusFor))
    expect(statuses).toEqual([200, 401, 401, 401, 401])
  })
})
