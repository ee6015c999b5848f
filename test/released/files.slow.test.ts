/** What users stored with the commits 8416bc6f, 3f57c664 and a87152d1 opens with the present commands. */

import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import type { Api } from '../../src/protocol/apis.ts'
import { apis } from '../../src/protocol/apis.ts'
import { decodeResponse, encodeRequest } from '../../src/protocol/headers.ts'
import type { Encodable, Message } from '../../src/protocol/schema.ts'
import { freePort } from '../support/processes/free-port.ts'
import { Samsa, samsaInTests } from '../support/processes/samsa.ts'
import { TwinConnection } from '../support/protocol/connection.ts'
import { pathOf } from '../support/source-tree.ts'

const { start, run, feed, path } = samsaInTests()
const stored = (name: string): string => fileURLToPath(new URL(name, import.meta.url))
const unpack = (name: string) => execFileSync('tar', ['-xzf', stored(`${name}.tar.gz`), '-C', path('.')])

async function startSecured() {
  const controller = `127.0.0.1:${await freePort()}`
  const settings = [
    'node.id=1',
    'process.roles=broker,controller',
    'controller.listener.names=CONTROLLER',
    `controller.quorum.bootstrap.servers=${controller}`,
    `listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://${controller}`,
    'log.dirs=secured',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS',
    'log.retention.ms=-1',
    'offsets.retention.minutes=2000000000',
  ]
  writeFileSync(path('server.properties'), settings.join('\n'))
  const [, address, port] = await start(['up', '--config', 'server.properties']).says(/^ready (\S+:(\d+))/m)
  return { address: address!, call: callerOf(Number(port)) }
}

function callerOf(port: number) {
  const connection = new TwinConnection(port)
  onTestFinished(() => connection.close())
  return async <Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    version: number,
    body: Encodable<Request>,
  ) => {
    const reply = await connection.ask(encodeRequest(api, version, 1, 'released', body))
    return decodeResponse(api, version, reply as Uint8Array).body
  }
}

/** Returns the port of each broker. The dynamic `listeners` of node 1 name its ports, which no system gives out as free ones. */
async function startDynamic(): Promise<number[]> {
  const nodes = [{ id: 1, port: 29191, controller: 29291 }]
  for (const id of [2, 3]) nodes.push({ id, port: 0, controller: await freePort() })
  const started = nodes.map(({ id, port, controller }) => {
    const settings = [
      `node.id=${id}`,
      'process.roles=broker,controller',
      'controller.listener.names=CONTROLLER',
      `controller.quorum.voters=${nodes.map((node) => `${node.id}@127.0.0.1:${node.controller}`)}`,
      `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controller}`,
      ...(port === 0 ? [] : [`advertised.listeners=PLAINTEXT://127.0.0.1:${port}`]),
      `log.dirs=dynamic/node-${id}`,
      'client.metrics.enable=true',
    ]
    writeFileSync(path(`${id}.properties`), settings.join('\n'))
    return start(['up', '--config', `${id}.properties`]).ready()
  })
  return Promise.all(started)
}

test('a directory keeps its voters, ACLs, users, transactions and share state', async () => {
  unpack('8416bc6f/data')
  const { address, call } = await startSecured()
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
  const directoryId = /^directory\.id=(.*)$/m.exec(readFileSync(path('secured/meta.properties'), 'utf8'))![1]
  const quorum = (await call(apis.describeQuorum, 2, { topics })).topics[0]!.partitions[0]!
  expect(quorum.currentVoters).toMatchObject([{ replicaId: 1, replicaDirectoryId: directoryId }])
  const anyAcl = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 }
  const unnamed = { resourceNameFilter: null, principalFilter: null, hostFilter: null }
  const { resources } = await call(apis.describeAcls, 3, { ...anyAcl, ...unnamed })
  expect(resources.toSorted((a, b) => a.resourceType - b.resourceType)).toMatchObject([
    { resourceName: 'orders', acls: [{ principal: 'User:alice', host: '*', operation: 3, permissionType: 3 }] },
    { resourceName: 'billing-', acls: [{ principal: 'User:bob', host: '10.0.0.1', operation: 2, permissionType: 2 }] },
  ])
  expect((await call(apis.describeUserScramCredentials, 0, { users: null })).results).toMatchObject([{ user: 'alice' }])

  const consume = async (...args: string[]) => (await run('consume', '-b', address, ...args)).stdout
  expect(await consume('orders', '--until-end')).toBe('committed-1\naborted\ncommitted-2\nleft open\n')
  const committed = await consume('orders', '--isolation-level', 'read_committed', '--count', '2')
  expect(committed).toBe('committed-1\ncommitted-2\n')
  const offsets = await run('groups', 'show', 'billing', '-b', address)
  expect(offsets.stdout).toMatch(/jobs +0 +7 /)
  const jobs = await consume('jobs', '--group', 'workers', '--protocol', 'share', '--count', '4', '--format', 'json')
  expect(jobs.match(/(?<="offset":)\d+/g)).toEqual(['3', '7', '8', '9'])
})

test('a local cluster with a dynamic quorum starts on other ports', async () => {
  unpack('8416bc6f/data')
  const [, address] = await start(['up', '--brokers', '3', '--dir', 'upgraded', '--port', '0']).says(/^ready (\S+)/m)
  expect((await run('consume', 'orders', '-b', address!, '--until-end')).stdout).toBe('a\nb\n')
})

test('a cluster keeps its samsa- id, and a group with the name of a deleted share group starts from scratch', async () => {
  unpack('3f57c664/data')
  const settings = { 'offsets.topic.num.partitions': '1', 'share.coordinator.state.topic.num.partitions': '1' }
  const cluster = await startCluster({ directory: path('queues'), brokers: 3, settings })
  try {
    expect(cluster.clusterId).toBe('samsa-QRRniSKTD80oGCzg')
    for (const { image } of cluster.brokers)
      expect(image!.topic('__consumer_offsets')!.partitions[0]!.leader).not.toBe(-1)
    expect(await cluster.groups()).toMatchObject([{ name: 'kept' }])
    // Both groups had accepted a, b and c.
    const args = ['consume', 'jobs', '-b', cluster.bootstrap[0]!, '--protocol', 'share', '--count', '1', '--group']
    const [kept, deleted] = await Promise.all([run(...args, 'kept'), run(...args, 'deleted')])
    expect([kept.stdout, deleted.stdout]).toEqual(['d\n', 'a\n'])
  } finally {
    await cluster.close()
  }
})

test('a cluster keeps its dynamic settings, a listener that was added at runtime, and its client metrics', async () => {
  unpack('a87152d1/data')
  const ports = await startDynamic()
  const [first, second] = [callerOf(ports[0]!), callerOf(ports[1]!)]
  async function settingsOf(call: typeof first, resourceType: number, resourceName: string) {
    const resources = [{ resourceType, resourceName, configurationKeys: null }]
    const body = { resources, includeSynonyms: false, includeDocumentation: false }
    const { configs } = (await call(apis.describeConfigs, 4, body)).results[0]!
    return Object.fromEntries(configs.map(({ name, value }) => [name, value]))
  }
  const ofAll = {
    'log.retention.ms': '-1',
    'max.connections': '500',
    'min.insync.replicas': '2',
    'num.io.threads': '12',
  }
  expect(await settingsOf(first, 4, '1')).toMatchObject({
    ...ofAll,
    'message.max.bytes': '2000',
    listeners: expect.stringContaining('EXTRA://127.0.0.1:29399'),
    'listener.name.extra.max.connections': '20',
  })
  expect(await settingsOf(second, 4, '2')).toMatchObject({
    ...ofAll,
    'message.max.bytes': '4000',
    'max.connections.per.ip': '100',
  })
  expect(await settingsOf(second, 2, 'orders')).toMatchObject({ 'max.message.bytes': '4000', 'retention.ms': '-1' })
  await expect.poll(() => callerOf(29399)(apis.apiVersions, 0, {})).toMatchObject({ errorCode: 0 })
  expect(await settingsOf(first, 16, 'importers')).toEqual({
    metrics: 'org.apache.kafka.producer.',
    'interval.ms': '1000',
    match: 'client_id=importer-.*',
  })

  const orders = ['orders', '-b', `127.0.0.1:${ports[0]}`]
  expect((await run('consume', ...orders, '--count', '2')).stdout).toBe('1\n2\n')
  const tooLarge = await feed('x'.repeat(5000), 'produce', ...orders)
  expect(tooLarge.stderr).toContain('MESSAGE_TOO_LARGE')
})

test('the saved plan of a simulation finds its bug again', async () => {
  const replay = new Samsa(['replay', stored('8416bc6f/payments/plan.json')], pathOf('.'))
  expect(await replay.ended).toMatchObject({ code: 10, stdout: expect.stringContaining('no payment is charged twice') })
})

test('shards of a benchmark merge into the same figures', async () => {
  unpack('8416bc6f/shards')
  const { code, stdout } = await run('merge', 'bench-1.json', 'bench-2.json', '--report', 'report')
  expect(stdout).toContain('1 200 records were due and 1 200 acknowledged; the subscriptions received 2 400')
  expect(stdout).toContain('48.6')
  expect(code).toBe(0)
})

test('shards of a campaign merge', async () => {
  unpack('8416bc6f/shards')
  const merged = await run('merge', 'campaign-1.json', 'campaign-2.json', '--report', 'report')
  expect(merged).toMatchObject({ code: 0, stdout: expect.stringContaining('hash dc03183810204c75') })
  expect(merged.stdout).toContain('The result is that of samsa 0.1.0+dbbf8687604da4cc')
  await run('chaos', '--seeds', '2', '--shard', '2/2', '--json', 'new.json')
  const mixed = await run('merge', 'campaign-1.json', 'new.json')
  expect(mixed).toMatchObject({ code: 64, stderr: expect.stringContaining('use one build for all shards') })
})

test('the solutions in a course folder pass', async () => {
  unpack('8416bc6f/course')
  const { code, stdout } = await new Samsa(['course', 'check', 'log', 'idempotence', 'election'], path('course')).ended
  expect(stdout.match(/10 of 10 points/g)).toHaveLength(3)
  expect(code).toBe(0)
})
