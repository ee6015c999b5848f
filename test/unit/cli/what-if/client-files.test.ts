import { expect, test } from 'vitest'
import { gatherLocal } from '../../../../src/cli/what-if/gathered.ts'
import { readSetup, written } from './read-setup.ts'

const PRODUCER = {
  acks: '-1',
  'client.dns.lookup': 'use_all_dns_ips',
  'enable.idempotence': 'true',
  'interceptor.classes': '[]',
  'linger.ms': '5',
  'partitioner.class': 'null',
  'request.timeout.ms': '30000',
  retries: '7',
  'sasl.jaas.config': '[hidden]',
  'security.providers': 'null',
  'socket.connection.setup.timeout.ms': '10000',
  'ssl.protocol': 'TLSv1.3',
  'transactional.id': 'null',
  'value.serializer': 'class org.apache.kafka.common.serialization.StringSerializer',
}
const block = (values: object, version = '3.9.1', kind = 'Producer') =>
  `09:15:00 INFO ${kind}Config values: \n${Object.entries(values)
    .map(([name, value]) => `\t${name} = ${value}\n`)
    .join('')}\n09:15:01 INFO Kafka version: ${version}\n`
const logged = (text: string) => readSetup({ producer: written({ 'app.log': text }) })
const spring = (files: Readonly<Record<string, string>>, flags = {}) => {
  const [path] = written(files)
  return readSetup({ producer: [path], consumer: [path], ...flags })
}

test.for([
  ['as it is', block(PRODUCER)],
  [
    "behind a container's name",
    block(PRODUCER)
      .replace(/^/gm, 'shop-1  | ')
      .replace('\n', '\n$&')
      .replace('\tretries', '\tretries = 7\ndb-1  | \tretries'),
  ],
  ['behind times', block(PRODUCER).replace(/^/gm, (_, at) => `2026-03-02T08:15:00.${1000 + at}Z `)],
  [
    'in JSON',
    block(PRODUCER)
      .split('\n\n')
      .map((message) => JSON.stringify({ message, level: 'INFO' }))
      .join('\n'),
  ],
  ['twice', block({ ...PRODUCER, 'value.serializer': 'class Other' }) + block(PRODUCER)],
])('a logged block is read %s', async ([, text]) => {
  const { producer, options, open } = await logged(text!)
  expect(producer.planned).toEqual({
    acks: 'all',
    idempotent: true,
    retries: 7,
    maxInFlight: 5,
    deliveryTimeoutMs: 120_000,
  })
  expect([options.clientVersion, open]).toEqual(['3.9.1', []])
})

test.for([
  ['2.4.1', { acks: 'all', idempotent: true }],
  ['3.0.0', { acks: 1, idempotent: false }],
] as const)('Kafka %s logs acks=1 with idempotence, and means %j', async ([version, planned]) => {
  expect((await logged(block({ ...PRODUCER, acks: 1 }, version))).producer.planned).toMatchObject(planned)
})

test('a block that is cut is a gap, and blocks that differ are refused', async () => {
  expect((await logged(block(PRODUCER).replace('\tretries = 7', '\t...'))).open).toEqual([
    expect.stringContaining("a part of the producer's"),
  ])
  await expect(logged(block(PRODUCER) + block({ ...PRODUCER, retries: 0 }))).rejects.toThrow(
    /line 18: this producer differs .* in retries;/,
  )
  await expect(logged(block(PRODUCER, '3.9.1', 'Consumer'))).rejects.toThrow('has no ProducerConfig values')
})

test("a consumer of the new protocol logs the classic one's settings too", async () => {
  const values = { 'group.instance.id': 'null', 'group.protocol': 'CONSUMER', 'session.timeout.ms': 45_000 }
  const { consumer } = await readSetup({ consumer: written({ 'app.log': block(values, '4.1.0', 'Consumer') }) })
  expect(consumer.planned).toMatchObject({ protocol: 'consumer', isStatic: false })
})

test("Spring's keys have its spellings, units, precedence and defaults", async () => {
  const { producer, consumer, open, text } = await spring({
    'application.yml': `limit: 20
spring.kafka:
  properties:
    acks: 0
    session.timeout.ms: 20000
    isolation.level: read_committed
    sasl.jaas.config: PlainLoginModule required password="Zebra71xZebra71x";
  producer: { acks: 1, retries: 2, properties: { "[retries]": 3 } }
  consumer:
    maxPollRecords: \${limit}
    heartbeat_interval: 2s
    group-id: \${GROUP}
`,
  })
  expect(producer.planned).toMatchObject({ acks: 1, retries: 3, idempotent: false })
  expect(consumer.planned).toMatchObject({
    commits: 'after-poll',
    maxPollRecords: 20,
    heartbeatIntervalMs: 2000,
    sessionTimeoutMs: 20_000,
    isolationLevel: 'read_uncommitted',
  })
  expect(open).toEqual([])
  expect(text).toMatch(/^consumer +max.poll.records +20 +\S+, line 10$/m)
  expect(text).not.toContain('Zebra71x')
})

test('a profile must be known if it changes a setting that matters', async () => {
  const base =
    'spring.kafka.producer.acks=all\n#---\nspring.config.activate.on-profile=fast & !prod\nspring.kafka.producer.acks=0\n'
  const files = { 'application.properties': base, 'application-prod.yml': 'spring.kafka.producer.acks: 1' }
  const acksWith = async (some: Readonly<Record<string, string>>, flags = {}) =>
    (await spring(some, flags)).producer.planned.acks
  await expect(spring(files)).rejects.toThrow(
    'the profiles differ in acks of the producer; choose among default, prod, fast with --profile',
  )
  await expect(spring(files, { profile: ['prd'] })).rejects.toThrow('there is no profile prd')
  expect(
    await Promise.all(['default', 'fast', 'fast,prod'].map((names) => acksWith(files, { profile: names.split(',') }))),
  ).toEqual(['all', 0, 1])
  expect(await acksWith({ ...files, 'application.properties': `spring.profiles.active=prod\n${base}` })).toBe(1)
  expect(
    await acksWith({
      'application.yml': 'spring.kafka.producer.acks: 1',
      'application-prod.yml': 'spring.kafka.consumer.group-id: a',
    }),
  ).toBe(1)
})

test.for([
  ['spring.kafka.producer.enable-idempotence=false', 'Not read: spring.kafka.producer.enable-idempotence'],
  ['spring.kafka.listener.idle-between-polls=2m', 'sleep between polls'],
  ['shop.kafka.acks=0', 'Not read: shop.kafka.acks'],
  ['spring.kafka.listener.ack-mode=count_time', 'Not modelled: spring.kafka.listener.ack-mode'],
  ['spring.config.import=optional:configserver:http://config', 'fetches or imports'],
])("%s in Spring's configuration is a gap", async ([line, reason]) => {
  const { open } = await spring({ 'application.properties': `spring.kafka.bootstrap-servers=kafka:9092\n${line}\n` })
  expect(open[0]).toContain(reason)
})

test.for([
  [`spring.kafka.producer.acks=$\{ACKS}`, /line 1: acks is a placeholder .* --producer acks=VALUE/],
  ['spring.kafka.producer.retries=@retries@', /retries is a placeholder/],
  ['spring.cloud.stream.kafka.binder.brokers=kafka', /Spring Cloud Stream/],
  ['spring.kafka.streams.application-id=shop', /Kafka Streams/],
  ['KAFKA_ACKS=1', /only a client's code knows/],
] as const)('a client with %s is refused', async ([line, message]) => {
  await expect(spring({ 'application.properties': `${line}\n` })).rejects.toThrow(message)
})

test.for([
  [
    'application.properties',
    'spring.kafka.producer.acks=1\nspring.kafka.consumer.properties.max.poll.interval.ms=1000',
  ],
  ['application.properties', 'spring.kafka.properties.acks=1\nspring.kafka.listener.ack-mode=time'],
  ['client.properties', 'acks=1\nmax.poll.interval.ms=1000'],
  ['app.log', 'ProducerConfig values:\n\tacks = 1\nConsumerConfig values:\n\tmax.poll.interval.ms = 1000\n'],
] as const)("the other client's settings in %s are a gap until it has a file (%#)", ([name, text]) => {
  const paths = written({ [name]: text })
  const unreadWith = (flags: object) =>
    gatherLocal(flags).clients.unknowns.flatMap(
      ({ reason }) => /^Not read: the settings of the (\w+)/.exec(reason)?.[1] ?? [],
    )
  expect(unreadWith({ producer: paths })).toEqual(['consumer'])
  expect(unreadWith({ consumer: paths, producer: ['linger.ms=1'] })).toEqual(['producer'])
  expect(unreadWith({ producer: paths, consumer: paths })).toEqual([])
})

test("Spring's keys of the consumer that change no answer are no gap", () => {
  const text = 'spring.kafka.producer.acks=1\nspring.kafka.consumer.group-id=shop'
  expect(gatherLocal({ producer: written({ 'application.properties': text }) }).clients.unknowns).toEqual([])
})
