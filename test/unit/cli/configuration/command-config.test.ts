/** The file of `--command-config`, under Java's names and librdkafka's. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { readCommandConfig } from '../../../../src/cli/configuration/command-config.ts'
import { readImageVariables } from '../../../../src/cli/configuration/image-variables.ts'
import { CertificateAuthority } from '../../../../src/real/tls/certificates.ts'
import { LOGIN_MODULES } from '../../../../src/wire/sasl/login-modules.ts'
import { withSlashes } from '../../../support/platform.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-command-config-'))
afterAll(() => rmSync(folder, { recursive: true }))

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text)
  return withSlashes(join(folder, name))
}

const readWith = (variables: NodeJS.ProcessEnv, ...lines: readonly string[]) =>
  readCommandConfig(file('client.properties', lines.join('\n')), variables)
const read = (...lines: readonly string[]) => readWith({}, ...lines)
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

it('warns of all settings that it does not use', () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  read('security.protocol=SSL', 'ssl.trustore.password=hunter2', 'group.id=billing')
  expect(write.mock.calls.join('')).toMatch(/client.properties: ignoring ssl.trustore.password, group.id\n$/)
})

it.each([
  [['security.protocol="SSL"'], /line 1: security.protocol must be one of .* \(the quotes are part of the value/],
  [['sasl.password=hunter2'], /has sasl.password, but no security.protocol/],
  [['version: 3'], /has neither security.protocol nor bootstrap.servers/],
  [['security.protocol=SSL', 'ssl.truststore.location=gone.jks'], /the trust store gone.jks does not exist/],
  [['security.protocol=SASL_SSL', 'sasl.password=hunter2'], /sasl.mechanism is not set.*Kerberos/],
  [['security.protocol=SASL_SSL', 'sasl.mechanism=PLAIN'], /PLAIN needs sasl.jaas.config, a JAAS file/],
  [['security.protocol=SASL_SSL', 'sasl.mechanism=AWS_MSK_IAM'], /AWS_MSK_IAM is not supported/],
  [['security.protocol=SSL', `ssl.key.location=${trustStore.location}`], /with .*ca.pem: .* has no private key/],
  [
    ['security.protocol=SASL_SSL', 'sasl.mechanism=PLAIN', 'sasl.password=hunter2'],
    /or sasl.username and sasl.password$/,
  ],
  [['bootstrap.servers=broker'], /must be a list of HOST:PORT/],
])('refuses %j', (lines, message) => {
  expect(() => read(...lines)).toThrow(message)
  expect(() => read(...lines)).not.toThrow(/hunter2/)
})

const scram = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=SCRAM-SHA-512']
const scramModule = (password: string) =>
  `${LOGIN_MODULES['SCRAM-SHA-512']} required username="alice" password="${password}";`
const reference = (text: string) => `\${${text}}`

it.each([
  [[...scram, `sasl.jaas.config=${scramModule(reference('env:hunter2'))}`], /line 3: .* is taken literally/],
  [[...scram, 'sasl.username=alice', 'sasl.password="hunter2"'], /line 4: the quotes are part of the value/],
  [
    ['client.id=a', 'acks=1', 'request.timeout.ms=5', 'ssl.protocol=TLSv1.2'],
    /ignoring acks, request.timeout.ms, ssl.protocol/,
  ],
  [['client.id=a', 'hunter2'], /ignoring a name without a value .*line 2/],
  [[...scram, `sasl.jaas.config=${scramModule('a" serviceName="b')}`], /sasl.jaas.config: ignoring serviceName/],
  [['bootstrap.servers=a:1,', 'producer.security.protocol=SSL'], /ignoring producer.security.protocol/],
  [['security.protocol=SSL', 'ssl.truststore.type=Windows-ROOT'], /ignoring ssl.truststore.type/],
])('warns of %j', (lines, warning) => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  read(...lines)
  expect(write.mock.calls.join('')).toMatch(warning)
  expect(write.mock.calls.join('')).not.toContain('hunter2')
})

it("a backslash in librdkafka's credentials is not an escape", () => {
  const { security } = read(...scram, 'sasl.password=a\\tb\\', 'sasl.username=CORP\\ulla')
  expect(security.sasl).toMatchObject({ username: 'CORP\\ulla', password: 'a\\tb\\' })
})

describe('a config provider', () => {
  const secrets = file('secrets.properties', 'password = hunter2')
  const directory = withSlashes(folder)
  file('password', 'hunter2\n')
  const provided = (kind: string, key: string, ...lines: readonly string[]) =>
    readWith(
      { PASSWORD: 'hunter2' },
      ...[...scram, `sasl.jaas.config=${scramModule(reference(`p:${key}`))}`, `group.id=${reference('unused:a')}`],
      ...['config.providers=unused, p', ...lines.map((line) => `config.providers.p.param.${line}`)],
      `config.providers.p.class=org.apache.kafka.common.config.provider.${kind}ConfigProvider`,
    )

  it.each([
    ['EnvVar', 'PASSWORD', 'allowlist.pattern=^PASS.*'],
    ['File', `${secrets}:password`, `allowed.paths=${directory}`],
    ['Directory', `${directory}:password`, 'allowed.paths='],
  ])('of the kind %s gives a password', (kind, key, parameter) => {
    expect(provided(kind, key, parameter).security.sasl).toEqual(sasl)
  })

  it.each([
    [/line 3: .* variable toString is not set/, 'EnvVar', 'toString', []],
    [/does not match/, 'EnvVar', 'PASSWORD', ['allowlist.pattern=PASS']],
    [/has no property other/, 'File', `${secrets}:other`, []],
    [/cannot read Z:\/gone/, 'File', 'Z:/gone:password', []],
    [/is outside/, 'File', `${secrets}:password`, [`allowed.paths=${directory}/secrets`]],
    [/name of a file in that directory/, 'Directory', `${directory}/inner:../password`, []],
    [/VaultConfigProvider is not supported/, 'Vault', 'a:b', []],
  ])('fails with %s', (message, kind, key, parameters) => {
    expect(() => provided(kind, key, ...parameters)).toThrow(message)
  })
})

describe('KAFKA_OPTS', () => {
  const withJaas = (text: string) => ({
    KAFKA_OPTS: `-Xmx1g -Djava.security.auth.login.config="${file('jaas.conf', text)}" -Dsecret=hunter2`,
  })
  const server = `KafkaServer { ${scramModule('other')} };`

  it("names a JAAS file, whose KafkaClient has the mechanism's module", () => {
    const client = `KafkaClient { ${LOGIN_MODULES.OAUTHBEARER} required; ${scramModule(reference('secret'))} };`
    expect(readWith(withJaas(server + client), ...scram, 'sasl.jaas.config=').security.sasl).toEqual(sasl)
    expect(() => readWith(withJaas(server), ...scram)).toThrow(/jaas.conf has no section KafkaClient/)
  })

  it("comes after the file's own credentials", () => {
    expect(readWith(withJaas('{'), ...scram, `sasl.jaas.config=${scramModule('hunter2')}`).security.sasl).toEqual(sasl)
  })

  it('names the default trust store', () => {
    const variables = { KAFKA_OPTS: `-Djavax.net.ssl.trustStore="${trustStore.location}"` }
    expect(readWith(variables, 'security.protocol=SSL').security.tls).toMatchObject({ trustStore })
  })
})

describe('OAUTHBEARER', () => {
  const bearer = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=OAUTHBEARER']
  const url = 'https://127.0.0.1/token'
  const location = withSlashes(trustStore.location)
  const own = (...lines: readonly string[]) => lines.map((line) => `sasl.oauthbearer.${line}`)
  const jaas = (...options: readonly string[]) =>
    `sasl.jaas.config=${LOGIN_MODULES.OAUTHBEARER} required ${options.join(' ')};`
  const endpoint = `sasl.oauthbearer.token.endpoint.url=${url}`
  const trust = `ssl.truststore.location="${location}"`

  it.each([
    ['Java', [endpoint, jaas('clientId=shop clientSecret=hunter2 scope=a extension_pool=p', trust)]],
    [
      'newer Java',
      [
        endpoint,
        jaas('extension_pool=p', trust),
        ...own('client.credentials.client.id=shop', 'client.credentials.client.secret=hunter2', 'scope=a'),
      ],
    ],
    [
      'librdkafka',
      [
        endpoint,
        `https.ca.location=${location}`,
        ...own('method=OIDC', 'client.id=shop', 'client.secret=hunter2', 'scope=a', 'extensions=pool=p'),
      ],
    ],
    [
      'Strimzi',
      [
        'sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler',
        jaas(
          'oauth.client.id=shop oauth.client.secret=hunter2 oauth.scope=a oauth.sasl.extension.pool=p',
          `oauth.token.endpoint.uri="${url}" oauth.${trust}`,
        ),
      ],
    ],
  ])('has a token endpoint under the names of %s', (_client, lines) => {
    const tls = { trustStore: { location }, verifiesHostName: true }
    expect(read(...bearer, ...lines).security.sasl).toEqual({
      mechanism: 'OAUTHBEARER',
      tokenEndpoint: { url, clientId: 'shop', clientSecret: 'hunter2', parameters: { scope: 'a' }, tls },
      extensions: { pool: 'p' },
    })
  })

  it.each([
    [false, 'a+b c', { scope: 'a b', audience: 'c' }],
    [true, 'a%2Bb+c', { scope: 'a%20b&audience=c' }],
  ])('with header.urlencode=%s sends the secret %s and %j', (flag, clientSecret, parameters) => {
    const lines = own('client.id=shop', 'client.secret=a+b c', 'scope=a%20b&audience=c', `header.urlencode=${flag}`)
    expect(read(...bearer, endpoint, ...lines).security.sasl).toMatchObject({
      tokenEndpoint: { clientSecret, parameters },
    })
  })

  it("has librdkafka's unsecured tokens", () => {
    const config = own('config=principal=alice scope=a,b lifeSeconds=60 extension_id=7')
    expect(read(...bearer, 'enable.sasl.oauthbearer.unsecure.jwt=1', ...config).security.sasl).toEqual({
      mechanism: 'OAUTHBEARER',
      unsecuredClaims: { sub: 'alice', scope: ['a', 'b'] },
      lifetimeSeconds: 60,
      extensions: { id: '7' },
    })
  })

  it.each([
    [/needs sasl.oauthbearer.token.endpoint.url/, [jaas('clientId=shop')]],
    [/or clientSecret in sasl.jaas.config/, [endpoint, jaas('clientId=shop')]],
    [/must be an https:/, own('token.endpoint.url=127.0.0.1/token')],
    [/is not allowed/, own(`token.endpoint.url=${url}/other`)],
    [/example.Handler is not supported/, ['sasl.login.callback.handler.class=example.Handler']],
    [/assertion.file is not supported/, [endpoint, ...own('assertion.file=a')]],
  ])('is refused with %s', (message, lines) => {
    const variables = { KAFKA_OPTS: `-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=${url}` }
    expect(() => readWith(variables, ...bearer, ...lines)).toThrow(message)
  })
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
    ['ssl.keystore.location', resolve('/etc/kafka/secrets/kafka.jks')],
    ['ssl.keystore.password', 'hunter2'],
  ])
  expect(problems).toEqual([expect.stringMatching(/^KAFKA_SSL_KEY_CREDENTIALS: cannot read .*there is no such file/)])
})
