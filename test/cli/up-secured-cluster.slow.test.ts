/** `samsa up --brokers` with the settings of a single secured broker, which have no credentials for the nodes themselves. */

import { existsSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { STANDARD_AUTHORIZER } from '../../src/broker/config/authorizer-settings.ts'
import { CertificateAuthority } from '../../src/real/tls/certificates.ts'
import { LOGIN_MODULES } from '../../src/wire/sasl/login-modules.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, run, feed, path } = samsaInTests()
const THREE = ['up', '--brokers', '3', '--dir', 'data', '--port', '0']

test('three brokers with SASL_SSL and ACLs replicate for a user, and serve nobody else', async () => {
  const authority = new CertificateAuthority('Test CA')
  const { key, cert } = authority.issue({ commonName: 'broker', hosts: ['127.0.0.1'] })
  const files = {
    'broker.pem': [key, cert],
    'ca.pem': [authority.certificate],
    'server.properties': [
      'listeners=SASL_SSL://127.0.0.1:9092,PLAINTEXT://127.0.0.1:9093',
      'security.inter.broker.protocol=SASL_SSL',
      'ssl.keystore.type=PEM',
      'ssl.keystore.location=broker.pem',
      'sasl.enabled.mechanisms=PLAIN',
      `listener.name.sasl_ssl.plain.sasl.jaas.config=${LOGIN_MODULES.PLAIN} required user_alice="hunter2";`,
      `authorizer.class.name=${STANDARD_AUTHORIZER}`,
      'super.users=User:alice',
    ],
    'alice.properties': [
      'security.protocol=SASL_SSL',
      'sasl.mechanism=PLAIN',
      'ssl.truststore.type=PEM',
      'ssl.truststore.location=ca.pem',
      `sasl.jaas.config=${LOGIN_MODULES.PLAIN} required username="alice" password="hunter2";`,
    ],
  }
  for (const [name, lines] of Object.entries(files)) writeFileSync(path(name), lines.join('\n'))
  const cluster = start([...THREE, '--config', 'server.properties', '--topic', 'orders'])
  const [, secured] = await cluster.says(/^ready (\S+)$/m)
  expect(
    await feed('one\n', 'produce', 'orders', '-b', secured!, '--command-config', 'alice.properties'),
  ).toMatchObject({ code: 0 })
  const [, open] = /listener PLAINTEXT at (\S+,\S+)/.exec(cluster.stderr)!
  const anonymous = await feed('two\n', 'produce', 'orders', '-b', open!)
  expect(anonymous.stderr).toMatch(/AUTHORIZATION_FAILED|not authorized/)
  expect(await cluster.stop()).toMatchObject({ code: 0 })
  expect(cluster.stderr).not.toContain('hunter2')
}, 60_000)

test.each([
  ['SASL_PLAINTEXT://127.0.0.1:0', /PLAIN on listener SASL_PLAINTEXT has no login module/],
  ['SSL://127.0.0.1', /not of the form NAME:/],
])('a cluster with listeners=%s is refused before it has a directory', async (listeners, message) => {
  const refused = await run(...THREE, '--set', `listeners=${listeners}`, '--set', 'sasl.enabled.mechanisms=PLAIN')
  expect(refused).toMatchObject({ code: 64, stderr: expect.stringMatching(message) })
  expect(existsSync(path('data'))).toBe(false)
})
