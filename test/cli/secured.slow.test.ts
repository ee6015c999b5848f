/** The commands against secured clusters, and `samsa up` with TLS between its nodes. */

import { readFileSync, writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { freePorts } from '../../src/cluster/brokers/prepare-quorum.ts'
import type { Cluster } from '../../src/cluster/cluster.ts'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { CertificateAuthority } from '../../src/real/tls/certificates.ts'
import { LOGIN_MODULES } from '../../src/wire/sasl/login-modules.ts'
import { onlyThorough } from '../support/amount.ts'
import { identityProvider } from '../support/identity-provider.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { start, run, feed, path } = samsaInTests()
const users = { alice: 'hunter2' }

function file(name: string, content: string): string {
  writeFileSync(path(name), content)
  return name
}

const configOf = (cluster: Cluster, name = 'client.properties') => [
  '--command-config',
  file(name, cluster.clientConfig().properties),
]

test('the terminal client, doctor and verify connect with --command-config', async () => {
  await using cluster = await startCluster({ tls: true, users, topics: ['orders'] })
  const config = configOf(cluster)
  expect(await feed('one\n', 'produce', 'orders', ...config)).toMatchObject({ code: 0 })
  await cluster.waitForRecords('orders', [{ value: 'one' }])
  const doctor = await run('doctor', ...config)
  expect(doctor).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('with TLS, and accepts the login with PLAIN'),
  })
  expect(doctor.stdout).toContain('ok     partitions')
  expect(await run('verify', '--duration', '0.3', '--report', 'report', ...config)).toMatchObject({ code: 0 })
}, 60_000)

test('the benchmark connects with --command-config, and its report has no secret', async ({ skip }) => {
  skip(...onlyThorough)
  await using cluster = await startCluster({ tls: true, users })
  const brief = [
    '--quick',
    '--batch-bytes',
    '16k',
    '--codecs',
    'none',
    '--no-latency',
    '--no-floor',
    '--no-replication',
  ]
  const { code, stdout } = await run(
    'bench',
    ...brief,
    '--report',
    'report',
    '--json',
    'all.json',
    ...configOf(cluster),
  )
  expect(code).toBe(0)
  expect(stdout + readFileSync(path('all.json'), 'utf8')).not.toMatch(/hunter2|BEGIN CERT/)
}, 60_000)

test('a wrong or missing configuration is explained, without the password', async () => {
  await using cluster = await startCluster({ tls: true, users })
  await using plain = await startCluster()
  const wrong = [
    '--command-config',
    file('wrong.properties', cluster.clientConfig().properties.replace('hunter2', 'hunter3')),
  ]
  const cases: readonly (readonly [readonly string[], RegExp])[] = [
    [['topics', ...wrong], /cannot authenticate to .* as alice with PLAIN/],
    [['doctor', ...wrong], /wrong .*cannot authenticate to .* as alice/],
    [['topics', '-b', cluster.bootstrap[0]!], /speaks TLS.*--command-config/],
    [['doctor', plain.bootstrap[0]!, ...wrong], /responds with security.protocol=PLAINTEXT/],
  ]
  for (const [args, message] of cases) {
    const { code, stdout, stderr } = await run(...args)
    expect({ code, said: stdout + stderr }).toEqual({ code: 1, said: expect.stringMatching(message) })
    expect(stdout + stderr).not.toContain('hunter')
  }
}, 60_000)

test('the mirror has a configuration for each cluster', async ({ skip }) => {
  skip(...onlyThorough)
  await using source = await startCluster({ tls: { clientAuth: 'required' } })
  await using target = await startCluster({ users })
  await source.produce('orders', [{ value: 'one' }])
  const clusters = ['--source', source.bootstrap.join(), '--target', target.bootstrap.join()]
  const configs = ['--source-config', configOf(source, 'source.properties')[1]!, ...configOf(target)]
  expect(await run('mirror', ...clusters, ...configs, '--policy', 'identity', '--until-end')).toMatchObject({ code: 0 })
  await target.waitForRecords('orders', [{ value: 'one' }])
}, 60_000)

test('every command gets its tokens from an identity provider, and says if that fails', async ({ skip }) => {
  skip(...onlyThorough)
  const address = `127.0.0.1:${(await freePorts('127.0.0.1', 1))[0]}`
  const settings = [
    ...[`listeners=SASL_PLAINTEXT://${address}`, 'security.inter.broker.protocol=SASL_PLAINTEXT'],
    ...['sasl.enabled.mechanisms=OAUTHBEARER', `sasl.jaas.config=${LOGIN_MODULES.OAUTHBEARER} required;`],
  ]
  await start(['up', '--config', file('server.properties', settings.join('\n'))]).says(/ready/)
  const fileFor = ({ url }: { readonly url: string }): string => {
    const lines = [
      ...[`bootstrap.servers=${address}`, 'security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=OAUTHBEARER'],
      ...[`token.endpoint.url=${url}`, 'client.id=shop', 'client.secret=hunter2'].map(
        (end) => `sasl.oauthbearer.${end}`,
      ),
    ]
    return file('oauth.properties', lines.join('\n'))
  }
  const config = fileFor((await identityProvider()).endpoint)
  await using target = await startCluster()
  expect(await feed('one\n', 'produce', 'orders', '--command-config', config)).toMatchObject({ code: 0 })
  for (const command of [
    `mirror --source ${address} --target ${target.bootstrap} --until-end --source-config`,
    'doctor --command-config',
    'verify --duration 0.3 --report report --command-config',
    'bench --seconds 0.05 --repeats 1 --partitions 1 --batch-bytes 16k --codecs none --no-latency --no-floor --no-replication --json all.json --command-config',
  ]) {
    const { code, stdout, stderr } = await run(...command.split(' '), config)
    expect(code, stdout + stderr).toBe(0)
  }
  expect(readFileSync(path('all.json'), 'utf8')).not.toContain('hunter2')
  await start(['registry', '--port', '0', '--command-config', config]).says(/ready/)
  const down = fileFor((await identityProvider({ response: [503, ''] })).endpoint)
  expect((await run('doctor', '--command-config', down)).stdout).toMatch(/the token endpoint .* HTTP 503/)
}, 120_000)

const authority = new CertificateAuthority('test')

function stores(): readonly string[] {
  const { key, cert } = authority.issue({ commonName: 'node', hosts: ['127.0.0.1'] })
  const own = file('node.pem', key + cert)
  const trusted = file('ca.pem', authority.certificate)
  return [`ssl.keystore.location=${own}`, `ssl.truststore.location=${trusted}`]
}

test('registries with HTTPS and users forward changes to their writer', async ({ skip }) => {
  skip(...onlyThorough)
  await using cluster = await startCluster({ users })
  const secured = ['--https-config', file('https.properties', stores().join('\n'))]
  // The digest is that of "password".
  const known = ['--users', file('users', 'carol: MD5:5f4dcc3b5aa765d61d8327deb882cf99,admin\n')]
  const register = (url: string, auth: string, subject: string) =>
    new Promise<string>((resolve, reject) => {
      const options = { method: 'POST', ca: authority.certificate, auth, agent: false }
      request(`${url}/subjects/${subject}/versions`, options, (response) => resolve(text(response)))
        .on('error', reject)
        .end('{"schema": "\\"int\\""}')
    })
  for (const subject of ['first', 'second']) {
    const registry = start(['registry', '--port', '0', ...configOf(cluster), ...secured, ...known])
    const [, url] = await registry.says(/ready (https:\S+)/)
    expect(await register(url!, 'carol:password', subject)).toBe('{"id":1}\n')
    expect(await register(url!, 'carol:other', subject)).toContain('"error_code":401')
  }
}, 60_000)

test('nodes with TLS and client certificates on every listener replicate a topic', async ({ skip }) => {
  skip(...onlyThorough)
  const [controller, ...ports] = await freePorts('127.0.0.1', 3)
  const common = [
    ...[
      ...stores(),
      'ssl.client.auth=required',
      'ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/',
      'super.users=User:node',
    ],
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    ...['listener.security.protocol.map=SSL:SSL,CONTROLLER:SSL', 'security.inter.broker.protocol=SSL'],
    `controller.quorum.voters=1@127.0.0.1:${controller}`,
  ]
  const node = (id: number, own: readonly string[], ...options: readonly string[]) => {
    const config = file(`${id}.properties`, [...common, `node.id=${id}`, ...own].join('\n'))
    return start([
      'up',
      '--config',
      config,
      '--dir',
      `node-${id}`,
      '--cluster-id',
      'MkU3OEVBNTcwNTJENDM2Qg',
      ...options,
    ])
  }
  const nodes = [
    node(1, [`listeners=SSL://127.0.0.1:${ports[0]},CONTROLLER://127.0.0.1:${controller}`]),
    node(2, [`listeners=SSL://127.0.0.1:${ports[1]}`, 'process.roles=broker'], '--topic', 'orders:1:2'),
  ]
  await Promise.all(nodes.map((each) => each.says(/ready/)))
  const config = file('client.properties', ['security.protocol=SSL', ...common.slice(0, 2)].join('\n'))
  const client = ['-b', `127.0.0.1:${ports[0]}`, '--command-config', config]
  expect(await feed('one\n', 'produce', 'orders', ...client)).toMatchObject({ code: 0 })
  const { stdout } = await run('topics', 'show', 'orders', '--json', ...client)
  expect(JSON.parse(stdout).inSync).toHaveLength(2)
}, 60_000)

test('samsa up refuses a store that it cannot use before it creates its directory', async () => {
  const settings = [
    'listeners=SSL://127.0.0.1:0',
    'security.inter.broker.protocol=SSL',
    'ssl.keystore.location=gone.p12',
  ]
  expect(await run('up', ...settings.flatMap((setting) => ['--set', setting]))).toMatchObject({
    code: 64,
    stderr: 'samsa: listener SSL: the key store gone.p12 does not exist\n',
  })
})
