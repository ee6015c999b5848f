/** The file of `--command-config`, under Java's names and librdkafka's. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { readCommandConfig } from '../../../../src/cli/configuration/command-config.ts'
import { readImageVariables } from '../../../../src/cli/configuration/image-variables.ts'
import { CertificateAuthority } from '../../../../src/real/tls/certificates.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-command-config-'))
afterAll(() => rmSync(folder, { recursive: true }))

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

const read = (...lines: readonly string[]) => readCommandConfig(file('client.properties', lines.join('\n')))
const authority = new CertificateAuthority('test')
const { key, cert } = authority.issue({ commonName: 'alice' })
const trustStore = { location: file('ca.pem', authority.certificate) }
const sasl = { mechanism: 'SCRAM-SHA-512', username: 'alice', password: 'hunter2' }

it("reads Java's names", () => {
  expect(
    read(
      ...['security.protocol=SASL_SSL', 'ssl.truststore.type=PEM', `ssl.truststore.location=${trustStore.location}`],
      ...['ssl.endpoint.identification.algorithm=', 'sasl.mechanism=SCRAM-SHA-512', 'acks=all'],
      'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\',
      '  username="alice" password="hunter2";',
    ),
  ).toEqual({ security: { tls: { trustStore, verifiesHostName: false }, sasl }, bootstrap: undefined })
})

it("reads librdkafka's names", () => {
  expect(
    read(
      ...[
        'security.protocol=sasl_ssl',
        'bootstrap.servers=SASL_SSL://a:1, b:2',
        `ssl.ca.location=${trustStore.location}`,
      ],
      ...[`ssl.key.location=${file('own.key', key)}`, `ssl.certificate.location=${file('own.pem', cert)}`],
      ...['sasl.mechanisms=SCRAM-SHA-512', 'sasl.username=alice', 'sasl.password=hunter2'],
    ),
  ).toEqual({
    security: { tls: { trustStore, key, cert, verifiesHostName: true }, sasl },
    bootstrap: [
      { host: 'a', port: 1 },
      { host: 'b', port: 2 },
    ],
  })
})

it('warns of security settings that it does not use', () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  read('security.protocol=SSL', 'ssl.trustore.password=hunter2', 'group.id=billing')
  expect(write.mock.calls.join('')).toMatch(/client.properties: ignoring ssl.trustore.password\n$/)
})

it.each([
  [['security.protocol="SSL"'], /line 1: security.protocol must be one of .* \(the quotes are part of the value/],
  [['sasl.password=hunter2'], /has sasl.password, but no security.protocol/],
  [['version: 3'], /has neither security.protocol nor bootstrap.servers/],
  [['security.protocol=SSL', 'ssl.truststore.location=gone.jks'], /the trust store gone.jks does not exist/],
  [['security.protocol=SASL_SSL', 'sasl.password=hunter2'], /sasl.mechanism is not set/],
  [
    ['security.protocol=SASL_SSL', 'sasl.mechanism=PLAIN', 'sasl.password=hunter2'],
    /or sasl.username and sasl.password$/,
  ],
  [['bootstrap.servers=broker'], /must be a list of HOST:PORT/],
])('refuses %j', (lines, message) => {
  expect(() => read(...lines)).toThrow(message)
  expect(() => read(...lines)).not.toThrow(/hunter2/)
})

it("a container's variables name a store, and files with its passwords", () => {
  const problems: string[] = []
  const variables = {
    KAFKA_SSL_KEYSTORE_FILENAME: 'kafka.jks',
    KAFKA_SSL_KEYSTORE_CREDENTIALS: file('credentials', 'hunter2\r\n'),
    KAFKA_SSL_KEY_CREDENTIALS: join(folder, 'missing'),
  }
  const { settings } = readImageVariables(variables, ({ message }) => problems.push(message))
  expect(Object.entries(settings).map(([name, { value }]) => [name, value])).toEqual([
    ['ssl.keystore.location', '/etc/kafka/secrets/kafka.jks'],
    ['ssl.keystore.password', 'hunter2'],
  ])
  expect(problems).toEqual([expect.stringMatching(/^KAFKA_SSL_KEY_CREDENTIALS: cannot read .*there is no such file/)])
})
