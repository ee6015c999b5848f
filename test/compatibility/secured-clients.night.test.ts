/**
 * Four clients use SSL with and without a client certificate, and SASL_PLAINTEXT and SASL_SSL with every mechanism. Tokens are unsecured on the
 * former and signed on the latter. Only alice may use the topics of the other cases, and sessions are shorter than a run.
 *
 * Each client has one program, `PROGRAM DIRECTORY CASE...`, where a case is `NAME,ADDRESS,PROTOCOL,MECHANISM,PASSWORD`. It runs the cases
 * concurrently. For each it writes the numbers below 14 in transactions, aborts the second, reads the others in a group as they arrive,
 * and prints the name with the numbers or the error.
 */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { exportJWK, generateKeyPair, SignJWT, UnsecuredJWT } from 'jose'
import { describe, expect, it } from 'vitest'
import { Broker } from '../../src/broker/broker.ts'
import { Client } from '../../src/client/client.ts'
import { CertificateAuthority } from '../../src/real/tls/certificates.ts'
import { SASL_MECHANISMS } from '../../src/wire/sasl/client-sasl.ts'
import { LOGIN_MODULES } from '../../src/wire/sasl/login-modules.ts'
import { apacheKafka, isInstalled, output } from '../support/processes/commands.ts'
import { inTests } from './real-broker.ts'

const { folder, world } = inTests()
const program = (name: string): string => fileURLToPath(new URL(`programs/${name}`, import.meta.url))
const python = process.env['SAMSA_PYTHON']
const PASSWORD = 'sécret'

/** Writes the clients' files, and returns the broker's settings. */
async function prepare(directory: string): Promise<Readonly<Record<string, string>>> {
  const authority = new CertificateAuthority('Test CA')
  const server = authority.issue({ commonName: 'broker', hosts: ['127.0.0.1'] })
  const alice = authority.issue({ commonName: 'alice' })
  const { publicKey, privateKey } = await generateKeyPair('RS256')
  const now = Math.floor(Date.now() / 1000)
  const claims = { sub: 'alice', scope: 'kafka', aud: 'kafka', iss: 'tests', iat: now, exp: now + 3600 }
  const files = {
    'ca.pem': authority.certificate,
    'alice.pem': `${alice.key}${alice.cert}`,
    'jwks.json': JSON.stringify({ keys: [{ ...(await exportJWK(publicKey)), kid: 'one' }] }),
    token: await new SignJWT(claims).setProtectedHeader({ alg: 'RS256', kid: 'one' }).sign(privateKey),
    'unsecured-token': new UnsecuredJWT(claims).encode(),
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(directory, name), text)
  return {
    listeners: ['SSL', 'SASL_PLAINTEXT', 'SASL_SSL'].map((name) => `${name}://127.0.0.1:0`).join(','),
    'inter.broker.listener.name': 'SSL',
    'ssl.keystore.key': server.key,
    'ssl.keystore.certificate.chain': server.cert,
    'ssl.truststore.certificates': authority.certificate,
    'ssl.client.auth': 'requested',
    'ssl.principal.mapping.rules': 'RULE:^CN=(.*)$/$1/',
    'sasl.enabled.mechanisms': SASL_MECHANISMS.join(','),
    'internal.sasl.jaas.file': `KafkaServer { ${LOGIN_MODULES.PLAIN} required user_alice="${PASSWORD}"; ${LOGIN_MODULES.OAUTHBEARER} required; };`,
    'listener.name.sasl_ssl.sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(join(directory, 'jwks.json')).href,
    'sasl.oauthbearer.expected.audience': 'kafka',
    'sasl.oauthbearer.expected.issuer': 'tests',
    'connections.max.reauth.ms': '4000',
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:alice',
    'group.initial.rebalance.delay.ms': '0',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
  }
}

async function expectAllCases(command: string, ...args: readonly string[]): Promise<void> {
  const directory = folder()
  const machine = world('memory')
  const broker = await Broker.start(machine, {
    listen: { host: '127.0.0.1', port: 0 },
    settings: await prepare(directory),
    scramUsers: (['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const).map((mechanism) => ({
      mechanism,
      name: 'alice',
      password: PASSWORD,
    })),
  })
  const addressOf = (protocol: string) => broker.listeners.find(({ name }) => name === protocol)!.bound
  const caseOf = (protocol: string, mechanism: string, password = 'right') => {
    const name = `${protocol}-${mechanism}-${password}`
    return {
      name,
      text: [
        name,
        `127.0.0.1:${addressOf(protocol).port}`,
        protocol,
        mechanism,
        password === 'right' ? PASSWORD : password,
      ].join(','),
    }
  }
  const valid = [
    caseOf('SSL', 'none'),
    caseOf('SSL', 'certificate'),
    ...SASL_MECHANISMS.flatMap((each) => [caseOf('SASL_PLAINTEXT', each), caseOf('SASL_SSL', each)]),
  ]
  const refused = [caseOf('SASL_PLAINTEXT', 'PLAIN', 'wrong'), caseOf('SASL_SSL', 'SCRAM-SHA-512', 'wrong')]
  const security = { sasl: { mechanism: 'SCRAM-SHA-256', username: 'alice', password: PASSWORD } } as const
  const client = new Client(machine, { bootstrap: [addressOf('SASL_PLAINTEXT')], security })
  await client.createTopics(valid.map(({ name }) => ({ name, numPartitions: 1 })))
  const open = { principal: 'User:ANONYMOUS', operation: 'All', resourceName: valid[0]!.name } as const
  await client.createAcls(
    (['Topic', 'Group', 'TransactionalId'] as const).map((resourceType) => ({ ...open, resourceType })),
  )
  client.close()

  const cases = [...valid, ...refused].map(({ text }) => text)
  const printed = await output(command, [...args, directory, ...cases], {
    timeoutMs: 100_000,
    env: { LC_ALL: 'C.UTF-8' },
  })
  const outcomes = Object.fromEntries(
    printed
      .trim()
      .split('\n')
      .map((line) => line.split(/ (.*)/, 2)),
  )
  expect(outcomes).toEqual({
    ...Object.fromEntries(valid.map(({ name }) => [name, '0,2,3,4,5,6,7,8,9,10,11,12,13'])),
    ...Object.fromEntries(refused.map(({ name }) => [name, expect.stringMatching(/^failed: .*Authentication failed/)])),
  })
  expect(broker.authentications.reauthenticated).toBeGreaterThanOrEqual(2 * SASL_MECHANISMS.length)
  expect(broker.authentications.failedReauthentications).toBe(0)
}

describe('transactions and a consumer group work over every protocol and mechanism, and a wrong password is reported', {
  timeout: 240_000,
}, () => {
  it.skipIf(apacheKafka === undefined)('Java (set SAMSA_APACHE_KAFKA)', () =>
    expectAllCases(apacheKafka!, 'run', program('Secured.java')),
  )

  it.skipIf(python === undefined)('librdkafka (set SAMSA_PYTHON)', () =>
    expectAllCases(python!, program('librdkafka-secured.py')),
  )

  it('kafkajs', () => expectAllCases(process.execPath, program('kafkajs-secured.mjs')))

  it('franz-go', { timeout: 900_000 }, async ({ skip }) => {
    skip(!isInstalled('go'), 'Go is not installed')
    const binary = join(folder(), 'franz-go')
    await output('go', ['build', '-o', binary, '.'], { cwd: program('franz-go') })
    await expectAllCases(binary, 'Secured')
  })
})
