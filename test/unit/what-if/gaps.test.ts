import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parseProperties } from '../../../src/project/properties.ts'
import { questions } from '../../../src/sim/plan/what-if.ts'
import { gapsOf } from '../../../src/what-if/notes.ts'
import type { Part, WhatIfSetup } from '../../../src/what-if/options.ts'
import { remedyLines, scopeLines } from '../../../src/what-if/report/words.ts'
import type { Remedy, WhatIfResult } from '../../../src/what-if/result.ts'
import { candidatesFor, changed } from '../../../src/what-if/search/changes.ts'
import { setupOf } from '../../../src/what-if/setup.ts'

const openIn = (options: WhatIfSetup) =>
  questions.filter((question) => gapsOf(setupOf(options)).some((gap) => gap.questions.includes(question)))
const GROUP = ['skipped', 'handledTwice', 'readsStop']
const shipped = Object.fromEntries(
  parseProperties(readFileSync('test/support/fixtures/server.properties', 'utf8')).map(({ name, value }) => [
    name,
    value,
  ]),
)
const onDisk = { ...shipped, 'log.dirs': '/var/lib/kafka,/mnt/attempt' }
const ofBroker = { 'process.roles': 'broker', 'min.insync.replicas': 2 }
const kafkaDefaults = (kind: string) =>
  readFileSync('test/unit/broker/config/kafka-4.4-settings.tsv', 'utf8')
    .split('\n')
    .map((line) => line.split('\t'))
    .flatMap(([of, name, , , value]) => (of === kind && value !== 'null' && value !== '-' ? [[name, value]] : []))

test.for<[string, WhatIfSetup]>([
  ["Kafka's server.properties", { settings: onDisk }],
  ["Kafka's broker.properties", { settings: { ...onDisk, 'process.roles': 'broker' } }],
  [
    "all of Kafka's defaults",
    {
      settings: { ...Object.fromEntries(kafkaDefaults('broker')), 'log.dir': '/data' },
      topicSettings: Object.fromEntries(kafkaDefaults('topic')),
    },
  ],
  ['raised limits', { settings: { 'message.max.bytes': 10_000_000 }, producer: { 'buffer.memory': 67_108_864 } }],
  [
    'one file for both clients',
    { producer: { acks: 1, 'max.poll.records': 9 }, consumer: { acks: 1, 'max.poll.records': 9 } },
  ],
  ['kafkajs with idempotence', { client: 'kafkajs', producer: { idempotent: true }, consumer: { autoCommit: false } }],
  ['an unknown setting that is emptied', { producer: { 'vendor.key': '' } }],
  ['a rack with the number of racks', { settings: { 'broker.rack': 'a' }, racks: 3 }],
  ["the controllers' minimum beside a broker's file", { settings: ofBroker, onAllNodes: ['min.insync.replicas'] }],
])('nothing is left open by %s', ([, options]) => {
  expect(gapsOf(setupOf(options))).toEqual([])
})

test.for<[WhatIfSetup, readonly string[]]>([
  [{ producer: { 'billing-1': 'acks = 1' } }, questions],
  [{ consumer: { acks: 1 } }, questions],
  [{ producer: { 'linger.ms': 60_000 } }, questions],
  [{ producer: { 'max.block.ms': 0 } }, questions],
  [{ consumer: { 'client.rack': 'a' } }, GROUP],
  [{ consumer: { 'connections.max.idle.ms': 1 } }, GROUP],
  [{ client: 'librdkafka', producer: { 'api.version.request': false } }, questions],
  [{ settings: shipped }, questions],
  [{ settings: { 'log.dirs': '/data,/dev/shm/kafka' } }, questions],
  [{ settings: { 'metadata.log.dir': 'C:\\Temp\\kafka' } }, questions],
  [{ settings: { 'authorizer.class.name': 'StandardAuthorizer' } }, questions],
  [{ settings: { 'connections.max.reauth.ms': 1000 } }, questions],
  [{ settings: { 'replica.fetch.max.bytes': 1 } }, questions],
  [{ settings: { 'zookeeper.session.timeout.ms': 600_000 } }, questions],
  [{ settings: { 'offset.metadata.max.bytes': 0 } }, GROUP],
  [{ topicSettings: { 'confluent.value.schema.validation': true } }, questions],
  [{ settings: { KAFKA_HEAP: '1' } }, questions],
  [{ settings: { 'broker.rack': 'a' } }, questions],
  [{ settings: { 'producer.id.expiration.ms': 1000 } }, questions],
  [{ settings: { 'replica.lag.time.max.ms': 600_000 } }, questions],
  [{ settings: { 'offsets.retention.minutes': 1 } }, GROUP],
  [{ settings: { 'socket.request.max.bytes': 100 } }, ['lost', 'writesStop']],
  [{ settings: { 'log.retention.bytes': 1000 } }, ['lost', 'skipped']],
  [
    { settings: { 'log.retention.hours': 2 }, workMs: 10_000, consumer: { 'max.poll.interval.ms': 900_000 } },
    ['lost', 'skipped'],
  ],
  [{ topicSettings: { 'retention.bytes': 1000 } }, ['lost', 'skipped']],
  [{ topicSettings: { 'cleanup.policy': 'compact' } }, ['lost', 'skipped']],
  [{ settings: { 'zookeeper.connect': 'zk:2181' } }, ['writesStop', 'readsStop']],
  [{ settings: ofBroker }, questions],
  [{ settings: ofBroker, topicSettings: { 'min.insync.replicas': 2 } }, GROUP],
  [{ settings: { 'process.roles': 'controller', 'log.flush.interval.messages': 1 } }, questions],
  [{ brokers: 2 }, GROUP],
  [{ workMs: 600_000, consumer: { 'max.poll.records': 4, 'max.poll.interval.ms': 3_600_000 } }, ['readsStop']],
])('%j leaves %j open', ([options, open]) => {
  expect(openIn(options)).toEqual(open)
})

test.for(['zookeeper.connect', 'inter.broker.protocol.version'])('%s rules out eligible leader replicas', (name) => {
  const { cluster, given } = setupOf({ settings: { [name]: '3.6' } })
  expect([cluster.eligibleLeaders, setupOf(given).cluster.eligibleLeaders]).toEqual([false, false])
})

test("the controllers' settings do not count in the file of a mere broker", () => {
  const settings = { ...ofBroker, 'default.replication.factor': 3, 'replica.lag.time.max.ms': 9000 }
  const { shape, cluster, given } = setupOf({ settings })
  expect([shape.replicas, cluster.simulated]).toEqual([1, { 'replica.lag.time.max.ms': '9000' }])
  const remedied = changed(given, [{ part: 'settings', name: 'min.insync.replicas', value: '2' }])
  expect(setupOf(remedied).cluster.ofTopic('min.insync.replicas')).toBe('2')
  const old = setupOf({ settings: { ...ofBroker, 'eligible.leader.replicas.version': 0 } })
  expect(old.cluster.ofTopic('min.insync.replicas')).toBe('2')
})

test('a flush by time is no more frequent than the check for it', () => {
  const flushWith = (settings: NonNullable<WhatIfSetup['settings']>) =>
    setupOf({ settings, topicSettings: { 'flush.ms': 10 } }).cluster.topicSimulated['flush.ms']
  expect(flushWith({})).toBeUndefined()
  expect(flushWith({ 'log.flush.scheduler.interval.ms': 500 })).toBe('500')
  expect(flushWith({ 'log.flush.scheduler.interval.ms': 5 })).toBe('10')
})

test.for<[Part, string, number, WhatIfSetup]>([
  ['settings', 'num.partitions', 6, { partitions: 2 }],
  ['settings', 'default.replication.factor', 3, { replicas: 2 }],
  ['settings', 'transaction.state.log.replication.factor', 2, {}],
  ['settings', 'group.consumer.session.timeout.ms', 50_000, {}],
  ['settings', 'log.retention.hours', 72, {}],
  ['settings', 'log.flush.interval.ms', 100, {}],
  ['producer', 'transaction.timeout.ms', 9000, {}],
  ['producer', 'acks', 1, { client: 'librdkafka', producer: { 'request.required.acks': 0 } }],
  ['consumer', 'auto.commit.interval.ms', 100, { consumer: { 'enable.auto.commit': false } }],
])('%s %s=%d is not called applied with %j', ([part, name, value, options]) => {
  const { uses } = setupOf({ ...options, [part]: { [name]: value, ...options[part] } })
  expect(uses.find((each) => each.name === name)!.use).toBe('irrelevant')
})

test('a setting that a premise covers is called not modelled, with that premise', () => {
  const options = {
    settings: { 'log.dirs': '/data', 'num.io.threads': 1, 'delete.topic.enable': false },
    topicSettings: { 'segment.ms': 1000 },
    producer: { 'linger.ms': 20 },
  }
  const result = { settings: setupOf(options).uses, tried: [], limits: [] } as unknown as WhatIfResult
  expect(openIn(options)).toEqual([])
  expect(scopeLines(result).slice(0, -1)).toEqual([
    'Irrelevant to these questions: delete.topic.enable.',
    'Not modelled: log.dirs. The answers assume that the folders are on a disk that survives a reboot.',
    'Not modelled: num.io.threads, linger.ms. The answers assume that brokers and clients keep up with the load.',
    'Not modelled: segment.ms. The answers assume that no segment is closed during an incident.',
  ])
})

test('no change that is offered opens a question', () => {
  for (const client of ['java', 'librdkafka', 'kafkajs'] as const) {
    const setup = setupOf({ client, producer: { acks: 1 } })
    const changes = candidatesFor(setup).flatMap((candidate) => candidate.changes)
    expect(openIn(changed(setup.given, changes)), client).toEqual([])
  }
})

test('the remedy for a skipped record names the code that it needs', () => {
  const changes = candidatesFor(setupOf({ client: 'librdkafka' })).flatMap((candidate) => candidate.changes)
  const answers = Object.fromEntries(questions.map((each) => [each, { level: null, prevented: [] }]))
  const lines = remedyLines(
    { answers } as unknown as WhatIfResult,
    { changes, answers, undecided: 0 } as unknown as Remedy,
  )
  expect(lines).toContainEqual(
    expect.stringMatching(/^NEEDED for enable.auto.offset.store=false: .* stores each offset/),
  )
})
