import { randomBytes } from 'node:crypto'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Cluster } from '../../../../src/cluster/cluster.ts'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'
import { ZERO_UUID } from '../../../../src/protocol/uuid.ts'
import { createRealWorld } from '../../../../src/real/world.ts'
import { Mirror } from '../../../../src/services/mirror/mirror.ts'
import { resultOf } from '../../../../src/services/mirror/mirror-error.ts'
import { encodeOffsetSync } from '../../../../src/services/mirror/records.ts'
import { mirrorRules } from '../../../../src/services/mirror/rules.ts'
import { type MirrorSettings, mirrorDefaults } from '../../../../src/services/mirror/settings.ts'

const timestampMs = Date.now()
const NEVER = 3_600_000
const back = { sourceAlias: 'target', targetAlias: 'source' }
const soon = (check: () => unknown) => vi.waitFor(check, { timeout: 20_000, interval: 30 })
const put = (cluster: Cluster, values: Iterable<string>, topic = 'orders') =>
  cluster.produce(
    topic,
    [...values].map((value) => ({ value, timestampMs })),
  )
const textOf = async (cluster: Cluster, topic: string) =>
  (await cluster.records(topic)).map(({ value }) => Buffer.from(value!)).join('')
const holds = (cluster: Cluster, text: string, topic = 'source.orders') =>
  soon(async () => expect(await textOf(cluster, topic)).toBe(text))
const commit = (cluster: Cluster, topic: string, offset: number) =>
  resultOf(cluster.client().setCommittedOffsets('g', [{ topic, partition: 0, offset, metadata: 'm' }]))
const committed = (cluster: Cluster) => resultOf(cluster.client().committedOffsets('g'))

async function clusters(targetBrokers = 1): Promise<[Cluster, Cluster]> {
  const settings = { 'offsets.topic.num.partitions': '1' }
  const both = await Promise.all([
    startCluster({ settings, topics: ['orders'] }),
    startCluster({ settings, brokers: targetBrokers }),
  ])
  onTestFinished(async () => void (await Promise.all(both.map((cluster) => cluster.close()))))
  return both
}

async function start(from: Cluster, to: Cluster, given: Partial<MirrorSettings> = {}) {
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const options = { allowAutoCreateTopics: false }
  const source = from.client(options)
  const target = to.client(options)
  const quick = { refreshIntervalMs: 100, checkpointIntervalMs: 50, heartbeatIntervalMs: 0, syncGroups: true }
  const lines: string[] = []
  const settings = { ...mirrorDefaults, ...quick, ...given }
  const mirror = new Mirror({
    world,
    source,
    target,
    settings,
    rules: mirrorRules,
    log: (_level, line) => lines.push(line),
  })
  const kill = () => {
    for (const part of [world, source, target]) part.close()
  }
  onTestFinished(kill)
  await mirror.start()
  return { mirror, kill, says: (words: RegExp) => soon(() => expect(lines.join('\n')).toMatch(words)) }
}

test('keys, tombstones, headers and timestamps arrive as they are', async () => {
  const [a, b] = await clusters()
  await a.produce('orders', [{ key: 'k', value: null, timestampMs: 1234, headers: { h: 'v' } }, { value: '' }])
  await start(a, b)
  const expected = (await a.records('orders')).map((record) => ({ ...record, topic: 'source.orders' }))
  await soon(async () => expect(await b.records('source.orders')).toEqual(expected))
})

test('new partitions and changed settings are copied, but not broker settings, and the copy keeps its own settings', async () => {
  const [a, b] = await clusters()
  const source = a.client()
  const target = b.client()
  const own = async () => (await resultOf(target.describeTopicConfigs(['source.orders'])))[0]!.own.toSorted()
  await source.setTopicConfigs('orders', { 'retention.ms': '-1', 'min.insync.replicas': '1', 'flush.ms': '9' })
  await put(a, 'a')
  await start(a, b, { excludeSettings: 'flush.*' })
  await holds(b, 'a')
  expect(await own()).toEqual(['retention.ms'])
  await target.setTopicConfigs('source.orders', { 'retention.bytes': '-1' })
  await source.setTopicConfigs('orders', { 'retention.ms': null, 'segment.ms': '999999' })
  await source.createPartitions('orders', 2)
  await soon(() => a.produce('orders', [{ value: 'b', partition: 1 }]))
  await holds(b, 'ab')
  await soon(async () => expect(await own()).toEqual(['retention.bytes', 'segment.ms']))
})

test('a copied setting that is overwritten at the target is copied again', async () => {
  const [a, b] = await clusters()
  const target = b.client()
  await a.client().setTopicConfigs('orders', { 'retention.ms': '-1' })
  await put(a, 'a')
  await start(a, b)
  await holds(b, 'a')
  expect(await target.setTopicConfigs('source.orders', { 'retention.ms': '999999' })).toMatchObject({ kind: 'changed' })
  await soon(async () => {
    const [copy] = await resultOf(target.describeTopicConfigs(['source.orders']))
    expect(copy!.configs.get('retention.ms')).toBe('-1')
  })
})

test.each([
  ['doubles nothing', '', 'abcd'],
  ['copies again if somebody else wrote to the copy', 'X', 'abXabcd'],
])('a mirror that is killed before it saved its progress %s', async (_what, foreign, expected) => {
  const [a, b] = await clusters()
  await put(a, 'ab')
  const { kill } = await start(a, b, { saveIntervalMs: NEVER })
  await holds(b, 'ab')
  kill()
  await put(b, foreign, 'source.orders')
  await put(a, 'cd')
  await start(a, b)
  await holds(b, expected)
})

test('a second mirror stops the first, and the copy ends with the newest records', async () => {
  const [a, b] = await clusters()
  const first = await start(a, b)
  await start(a, b)
  expect(await first.mirror.replaced).toMatchObject({ code: 'FENCED' })
  await first.mirror.stop()
  await put(a, 'abc')
  await holds(b, 'abc')
})

test('an offset in records that were copied twice is not translated back to a later record', async () => {
  const [a, b] = await clusters()
  await put(a, 'abcd')
  await commit(a, 'orders', 1)
  await put(b, 'Xabcd', 'source.orders')
  // The last save of a crashed mirror arrives after its successor has started.
  const { mirror } = await start(a, b, { saveIntervalMs: NEVER, checkpointIntervalMs: 500 })
  const ids = { sourceId: ZERO_UUID, targetId: ZERO_UUID }
  const sync = encodeOffsetSync({ topic: 'orders', partition: 0, upstream: 0, downstream: 1, count: 4, ...ids })
  await b.produce('mm2-offset-syncs.source.internal', [{ key: sync.key, value: sync.value }])
  await soon(async () => expect(await committed(b)).toMatchObject([{ offset: 6 }]))
  await (await start(b, a, { ...back, failback: true })).mirror.stop()
  expect(await committed(a)).toMatchObject([{ topic: 'orders', offset: 1 }])
  await mirror.stop()
})

test('a record that the target refuses blocks only its partition, until the target accepts it', async () => {
  const [a, b] = await clusters()
  await b.client().createTopics([{ name: 'source.orders', configs: { 'max.message.bytes': '200' } }])
  const large = randomBytes(500).toString('base64')
  await put(a, ['a', large, 'b'])
  const { mirror, says } = await start(a, b)
  await says(/cannot copy orders-0 at offset 1, .*MESSAGE_TOO_LARGE/)
  await put(a, 'z', 'others')
  await holds(b, 'z', 'source.others')
  await holds(b, 'a')
  expect((await mirror.status()).partitions).toContainEqual({ topic: 'orders', partition: 0, next: 1, end: 3 })
  await b.client().setTopicConfigs('source.orders', { 'max.message.bytes': null })
  await holds(b, `a${large}b`)
})

test('records that the source deleted before they were copied are reported', async () => {
  const [a, b] = await clusters()
  await put(a, 'a')
  const { mirror } = await start(a, b)
  await holds(b, 'a')
  await mirror.stop()
  await put(a, 'bcd')
  await a.client().deleteRecords({ topic: 'orders', partition: 0, below: 3 })
  await (await start(a, b)).says(/deleted offsets 1 to 2 of orders-0/)
  await holds(b, 'ad')
})

test('a topic that was deleted and created again is copied from its start', async () => {
  const [a, b] = await clusters()
  await put(a, 'ab')
  const { mirror } = await start(a, b)
  await holds(b, 'ab')
  await mirror.stop()
  await a.client().deleteTopics(['orders'])
  await a.createTopics(['orders'])
  await put(a, 'xyz')
  await start(a, b)
  await holds(b, 'abxyz')
})

test('a copy that is deleted under a running mirror is created again completely', async () => {
  const [a, b] = await clusters()
  await put(a, 'ab')
  await start(a, b)
  await holds(b, 'ab')
  await b.client().deleteTopics(['source.orders'])
  await soon(async () => expect((await b.topics()).map(({ name }) => name)).toContain('source.orders'))
  await holds(b, 'ab')
})

test('a group fails over and back, with its metadata, and is never moved backwards', async () => {
  const [a, b] = await clusters()
  await put(a, 'abcdefgh')
  await a.client().deleteRecords({ topic: 'orders', partition: 0, below: 3 })
  await commit(a, 'orders', 5)
  const { mirror } = await start(a, b)
  await soon(async () =>
    expect(await committed(b)).toEqual([{ topic: 'source.orders', partition: 0, offset: 2, metadata: 'm' }]),
  )
  await commit(b, 'source.orders', 4)
  await mirror.stop()
  expect(await committed(b)).toMatchObject([{ offset: 4 }])
  await (await start(b, a, back)).mirror.stop()
  expect(await committed(a)).toMatchObject([{ offset: 5 }])
  await (await start(b, a, { ...back, failback: true })).mirror.stop()
  expect(await committed(a)).toMatchObject([{ topic: 'orders', offset: 7 }])
  expect((await a.topics()).map(({ name }) => name)).not.toContain('target.source.orders')
})

test('under the identity policy a mirror in the other direction leaves the copy alone, and says why', async () => {
  const [a, b] = await clusters()
  await put(a, 'ab')
  await start(a, b, { policy: 'identity' })
  await holds(b, 'ab', 'orders')
  const { says, mirror } = await start(b, a, { ...back, policy: 'identity' })
  await says(/not copying orders: a mirror from source writes it/)
  expect((await mirror.status()).partitions).toEqual([])
})

test('records that somebody wrote into the topics of the mirror are skipped', async () => {
  const [a, b] = await clusters()
  await put(a, 'ab')
  for (const topic of ['mm2-offset-syncs.source.internal', 'source.checkpoints.internal']) {
    await b.produce(topic, [{ key: 'hello', value: 'world' }, { value: null }])
  }
  await start(a, b)
  await holds(b, 'ab')
})

test.each([
  ['the target ends before the saved offset', 'abcd', 'a', 'abcd'],
  ['the source has other records there', 'aXYZ', 'abc', 'abcaXYZ'],
])('a restarted mirror starts over if %s', async (_what, original, copy, expected) => {
  const [a, b] = await clusters()
  await put(a, original)
  await put(b, copy, 'source.orders')
  const saved = {
    topic: 'orders',
    partition: 0,
    upstream: 0,
    downstream: 0,
    count: 3,
    sourceId: ZERO_UUID,
    targetId: ZERO_UUID,
  }
  await b
    .client()
    .producer()
    .send({ topic: 'mm2-offset-syncs.source.internal', ...encodeOffsetSync(saved) })
  await (await start(a, b)).says(/has lost records of orders-0; starting over/)
  await holds(b, expected)
})

test('a running mirror starts over when the target acknowledges an offset for the second time', async () => {
  const [a, b] = await clusters()
  await put(a, 'ab')
  const { says, mirror } = await start(a, b, { refreshIntervalMs: NEVER })
  await soon(async () => expect((await mirror.status()).copied).toBe(2))
  await b.client().deleteTopics(['source.orders'])
  await b.createTopics(['source.orders'])
  await put(a, 'c')
  await says(/the target has lost records/)
  await holds(b, 'cabc')
})

test('refused records are not skipped if their partition resumes while another is still being written', async () => {
  const [a, b] = await clusters(3)
  const topics = ['orders', 'slow', 'failing']
  await b
    .client()
    .createTopics(topics.map((name, at) => ({ name: `source.${name}`, assignments: [[b.brokers[at]!.id]] })))
  for (const topic of topics) await put(a, 'ab', topic)
  // The first round fails for `orders` and lasts long for `slow`. Meanwhile `failing` gives its turn to `orders`.
  const error = 'TOPIC_AUTHORIZATION_FAILED'
  b.respond('Produce', { topic: 'source.orders', error })
  b.respond('Produce', { topic: 'source.slow', delayMs: 1500 })
  b.respond('ListOffsets', { topic: 'source.failing', error, delayMs: 1300, times: Infinity })
  const { says } = await start(a, b)
  await says(/cannot copy orders-0 at offset 0/)
  await put(a, 'c')
  await holds(b, 'abc')
})

test('a topic that is created again under a running mirror is copied once, from its start', async () => {
  const [a, b] = await clusters()
  await put(a, 'ab')
  await start(a, b, { refreshIntervalMs: 2500 })
  await holds(b, 'ab')
  await a.client().deleteTopics(['orders'])
  await a.createTopics(['orders'])
  await put(a, 'wxyz')
  await holds(b, 'abwxyz')
})

test.each([
  ['gzip', 'none', Buffer.alloc(50_000, 'row,'), 1000],
  ['zstd', 'none', Buffer.alloc(120_000, randomBytes(40_000)), 50_000],
  ['none', 'gzip', randomBytes(1000), 1075],
] as const)(
  'a record that fits only with compression %s is copied by a mirror set to %s',
  async (fitting, compression, value, limit) => {
    const [a, b] = await clusters()
    await a.client().createTopics([{ name: 'reports', configs: { 'max.message.bytes': `${limit}` } }])
    const producer = a.client().producer({ compression: fitting })
    const values = [Buffer.from('a'), value, Buffer.from('b')]
    for (const each of values)
      expect(await producer.send({ topic: 'reports', value: each })).toMatchObject({ kind: 'acknowledged' })
    await start(a, b, { compression })
    const expected = values.map((each) => each.toString('base64'))
    await soon(async () =>
      expect((await b.records('source.reports')).map((each) => Buffer.from(each.value!).toString('base64'))).toEqual(
        expected,
      ),
    )
  },
)

test('topics of users that are named like heartbeats are counted, keep their names, and get no heartbeats', async () => {
  const [a, b] = await clusters()
  for (const topic of ['heartbeats', 'devices.heartbeats', 'unwanted.heartbeats']) await put(a, 'ab', topic)
  const { mirror } = await start(a, b, {
    policy: 'identity',
    excludeTopics: 'unwanted.*|orders',
    heartbeatIntervalMs: 10,
  })
  await soon(async () => expect(await mirror.status()).toMatchObject({ copied: 4, partitions: { length: 2 } }))
  await mirror.stop()
  for (const cluster of [a, b])
    for (const topic of ['heartbeats', 'devices.heartbeats']) await holds(cluster, 'ab', topic)
  expect((await b.topics()).map(({ name }) => name).join()).not.toContain('unwanted')
})

test('a selected topic that is left out because of its name is reported', async () => {
  const [a, b] = await clusters()
  await a.createTopics(['ads.target.groups', '__mine'])
  const { says } = await start(a, b)
  await says(/not copying ads.target.groups: .*choose another --target-alias/)
  await says(/not copying __mine: .*internal/)
})

test('a topic is pending while the target refuses its settings', async () => {
  const [a, b] = await clusters()
  await b.createTopics(['source.orders'])
  await a.client().setTopicConfigs('orders', { 'retention.ms': '-1' })
  const refusal = b.respond('IncrementalAlterConfigs', { error: 'POLICY_VIOLATION', times: Infinity })
  const { mirror } = await start(a, b)
  expect((await mirror.status()).pending).toEqual(['orders'])
  refusal.cancel()
  await soon(async () => expect((await mirror.status()).pending).toEqual([]))
})
