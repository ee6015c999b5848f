/** SCRAM credentials pass between samsa and Apache Kafka, and both respond alike to valid and invalid SASL exchanges. */

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { firstRecords } from '../../src/broker/controller/bootstrap.ts'
import { Client } from '../../src/client/client.ts'
import { type Api, apis } from '../../src/protocol/apis.ts'
import { Peers } from '../../src/wire/peers.ts'
import { type ClientSasl, SASL_MECHANISMS } from '../../src/wire/sasl/client-sasl.ts'
import { LOGIN_MODULES } from '../../src/wire/sasl/login-modules.ts'
import { credentials } from '../support/broker/sasl.ts'
import { apacheKafka, output } from '../support/processes/commands.ts'
import { samsaInTests } from '../support/processes/samsa.ts'
import { dataIn, startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'
import { CLUSTER_ID } from './samsa-nodes.ts'

const { folder, world, afterwards } = inTests()
const samsa = samsaInTests()

const plain = `${LOGIN_MODULES.PLAIN} required username="alice" password="alice-secret" user_alice="alice-secret" user_bob="bob-secret";`
const scram = `${LOGIN_MODULES['SCRAM-SHA-256']} required username="alice" password="alice-secret";`
const settings = {
  'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': SASL_MECHANISMS.join(','),
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'connections.max.reauth.ms': '2000',
  'listener.name.plaintext.plain.sasl.jaas.config': plain,
  'listener.name.plaintext.scram-sha-256.sasl.jaas.config': scram,
  'listener.name.plaintext.scram-sha-512.sasl.jaas.config': scram,
  'listener.name.plaintext.oauthbearer.sasl.jaas.config': `${LOGIN_MODULES.OAUTHBEARER} required unsecuredLoginStringClaim_sub="alice";`,
}

async function startSamsa(directory: string) {
  const sets = Object.entries(settings).flatMap(([name, value]) => ['--set', `${name}=${value}`])
  const node = samsa.start(['up', '--dir', directory, '--port', '0', ...sets])
  const port = Number((await node.says(/^ready 127\.0\.0\.1:(\d+)/m))[1])
  return { port, end: () => node.child.kill('SIGTERM') && node.ended }
}

/** Runs Apache's `configs` tool as alice. */
function configs(port: number, ...args: readonly string[]): Promise<string> {
  const file = join(folder(), 'client.properties')
  writeFileSync(file, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=${scram}\n`)
  const common = ['--bootstrap-server', `127.0.0.1:${port}`, '--command-config', file, '--entity-type', 'users']
  return output(apacheKafka!, ['configs', ...common, ...args])
}

/** Uses one connection for longer than a session lasts. Returns the outcome of its last call. */
async function useAs(port: number, sasl: ClientSasl): Promise<string> {
  const client = new Client(world('memory'), { bootstrap: [{ host: '127.0.0.1', port }], security: { sasl } })
  await client.groups()
  await pause(2100)
  const outcome = await client.groups()
  client.close()
  return outcome.kind === 'ok' ? 'ok' : outcome.message.replace(/^.*?: (?=Auth|\{)/, '')
}

type Step = readonly [api: Api, body: object]
const handshake = (mechanism: string): Step => [apis.saslHandshake, { mechanism }]
const message = (text: string): Step => [apis.saslAuthenticate, { authBytes: Buffer.from(text) }]
const asAlice = [handshake('PLAIN'), message('\0alice\0alice-secret')]
const upsertion = { name: 'x', mechanism: 1, iterations: 4096, salt: Buffer.of(1), saltedPassword: Buffer.of(1) }
const alter = (deletions: readonly object[], ...upsertions: readonly object[]): Step => [
  apis.alterUserScramCredentials,
  { deletions, upsertions },
]
const exchanges: readonly (readonly Step[])[] = [
  [[apis.listGroups, {}]],
  [message('\0alice\0alice-secret')],
  [handshake('GSSAPI'), handshake('PLAIN')],
  [handshake('PLAIN'), [apis.listGroups, {}], [apis.listGroups, {}]],
  ...['\0alice\0wrong', '\0nobody\0a', '\0\0a', '\0alice\0', 'bob\0alice\0alice-secret'].map((text) => [
    handshake('PLAIN'),
    message(text),
  ]),
  ...['n,,n=nobody,r=abc', 'junk', 'y,,n=alice,r=abc', 'n,a=bob,n=alice,r=abc'].map((text) => [
    handshake('SCRAM-SHA-256'),
    message(text),
  ]),
  [handshake('OAUTHBEARER'), message('junk')],
  [
    handshake('OAUTHBEARER'),
    message('n,,\x01auth=Bearer eyJhbGciOiJub25lIn0.eyJzdWIiOiJhIiwiZXhwIjoxfQ.\x01\x01'),
    message('\x01'),
  ],
  [...asAlice, message('again'), ...asAlice, handshake('PLAIN'), [apis.listGroups, {}]],
  [...asAlice, [apis.describeUserScramCredentials, { users: [{ name: 'alice' }, { name: 'alice' }] }]],
  [...asAlice, [apis.describeUserScramCredentials, { users: [{ name: 'nobody' }] }]],
  [...asAlice, [apis.describeUserScramCredentials, { users: [{ name: 'alice' }] }]],
  [...asAlice, alter([{ name: 'x', mechanism: 1 }]), alter([], upsertion, upsertion)],
  ...[{ name: '' }, { mechanism: 9 }, { iterations: 1 }, { iterations: 99_999 }].map((odd) => [
    ...asAlice,
    alter([], { ...upsertion, ...odd }),
  ]),
]

/** The responses to each exchange on a connection of its own, up to the end of that connection. */
async function responsesOf(port: number): Promise<unknown[][]> {
  const all: unknown[][] = []
  for (const steps of exchanges) {
    const peers = new Peers({ world: world('memory'), clientId: 'test', setupTimeoutMs: 30_000 })
    const responses: unknown[] = []
    for (const [api, body] of steps) {
      const response = await new Promise<object | undefined>((done) =>
        peers.request(
          { host: '127.0.0.1', port },
          api,
          () => body as never,
          30_000,
          (_error, got) => done(got),
        ),
      )
      const mechanisms =
        response !== undefined && 'mechanisms' in response ? [...(response.mechanisms as string[])].sort() : []
      // Apache Kafka lists a user's credentials in an order that varies between its starts.
      const { results = [] } = (response ?? {}) as { results?: { credentialInfos?: { mechanism: number }[] }[] }
      for (const { credentialInfos } of results) credentialInfos?.sort((a, b) => a.mechanism - b.mechanism)
      responses.push(response === undefined ? 'closed' : { ...response, mechanisms })
      if (response === undefined || /"errorCode":(33|58)/.test(JSON.stringify(response))) break
      if (api !== apis.saslHandshake && api !== apis.saslAuthenticate && steps[1] !== asAlice[1]) break
    }
    peers.close()
    all.push(responses)
  }
  return all
}

describe.skipIf(apacheKafka === undefined)('with Apache Kafka (set SAMSA_APACHE_KAFKA)', { timeout: 300_000 }, () => {
  it('format --add-scram writes the credentials that the storage tool writes', async () => {
    const users = [
      'SCRAM-SHA-256=[name=alice,password="sec=ret",salt=c2FsdA==]',
      'SCRAM-SHA-512=[name=bob,password=other,salt="c2FsdA==",iterations=8192]',
      `SCRAM-SHA-256=[name=carol,saltedpassword=${'A'.repeat(43)}=,salt=c2FsdA==]`,
    ].flatMap((user) => ['--add-scram', user])
    const ours = folder()
    const theirs = folder()
    const file = join(folder(), 'server.properties')
    const node = 'process.roles=controller\nnode.id=1\ncontroller.quorum.voters=1@127.0.0.1:9093\n'
    writeFileSync(
      file,
      `${node}listeners=CONTROLLER://127.0.0.1:9093\ncontroller.listener.names=CONTROLLER\nlog.dirs=${theirs}\n`,
    )
    await output(apacheKafka!, ['storage', 'format', '-t', CLUSTER_ID, '-c', file, ...users])
    expect(await samsa.run('format', '-t', CLUSTER_ID, '-c', file, '--dir', ours, ...users)).toMatchObject({ code: 0 })
    const credentialsIn = async (directory: string) =>
      (await firstRecords(world(directory))).filter(({ type }) => type === 'UserScramCredentialRecord')
    expect(await credentialsIn(ours)).toHaveLength(3)
    expect(await credentialsIn(ours)).toEqual(await credentialsIn(theirs))
  })

  it('credentials pass to Apache Kafka and back, and both brokers respond alike', async () => {
    const home = folder()
    mkdirSync(dataIn(home), { recursive: true })
    const alice = ['256', '512'].flatMap((bits) => [
      '--add-scram',
      `SCRAM-SHA-${bits}=[name=alice,password=alice-secret]`,
    ])
    await samsa.run('format', '-t', CLUSTER_ID, '--dir', dataIn(home), ...alice)
    const valid = [...SASL_MECHANISMS.map((each) => credentials(each, 'alice')), credentials('SCRAM-SHA-512', 'bob')]
    const invalid = [credentials('SCRAM-SHA-256', 'bob'), credentials('SCRAM-SHA-512', 'bob', 'wrong')]
    const observe = async (port: number) => ({
      logins: await Promise.all([...valid, ...invalid].map((sasl) => useAs(port, sasl))),
      responses: await responsesOf(port),
    })

    const first = await startSamsa(dataIn(home))
    await configs(first.port, '--alter', '--entity-name', 'bob', '--add-config', 'SCRAM-SHA-512=[password=bob-secret]')
    const ours = await observe(first.port)
    expect(ours.logins).toEqual([
      ...valid.map(() => 'ok'),
      ...invalid.map(() => expect.stringContaining('invalid credentials')),
    ])
    await first.end()

    const apache = await startApache(home, afterwards, settings)
    expect.soft(ours).toEqual(await observe(apache.port))
    await configs(
      apache.port,
      '--alter',
      '--entity-name',
      'carol',
      '--add-config',
      'SCRAM-SHA-256=[iterations=8192,password=carol-secret]',
    )
    await apache.end('SIGTERM')

    const { port } = await startSamsa(dataIn(home))
    expect(await useAs(port, credentials('SCRAM-SHA-256', 'carol'))).toBe('ok')
    await configs(port, '--alter', '--entity-name', 'bob', '--delete-config', 'SCRAM-SHA-512')
    const described = await configs(port, '--describe')
    expect(described).toContain("'carol' are SCRAM-SHA-256=iterations=8192")
    expect(described).not.toContain('bob')
  })
})
