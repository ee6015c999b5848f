import { expect, test } from 'vitest'
import { readSetup, written } from './read-setup.ts'

const topic = (name: string, configs: string, ...replicas: readonly string[]) =>
  [
    `Topic: ${name}\tTopicId: 8Pq1\tPartitionCount: ${replicas.length}\tReplicationFactor: 2\tConfigs: ${configs}`,
    ...replicas.map(
      (ids, at) =>
        `\tTopic: ${name}\tPartition: ${at}\tLeader: ${ids[0]}\tReplicas: ${ids}\tIsr: ${ids}\tElr: \tLastKnownElr: `,
    ),
    '',
  ].join('\n')
const entry = (name: string, value: string, source = 'STATIC_BROKER_CONFIG') =>
  `  ${name}=${value} sensitive=false synonyms={${source}:${name}=${value}}\n`
const broker = (id: number, rack: string) =>
  `All configs for broker ${id} are:\n${entry('broker.rack', rack)}${entry('process.roles', 'broker')}${entry('replica.lag.time.max.ms', '9000')}` +
  `${entry('inter.broker.protocol.version', '3.8-IV0', 'DEFAULT_CONFIG')}  ssl.key.password=null sensitive=true synonyms={}\n`
const ORDERS = topic('orders', 'min.insync.replicas=2,cleanup.policy=delete', '1,2', '3,4')
const read = (text: string, flags = {}) => readSetup({ config: written({ 'described.txt': text }), ...flags })

test('the outputs of both tools give the brokers, their racks and version, and the internal topics', async () => {
  const config = written({
    'topics.txt': `$ kafka-topics.sh --describe\n${ORDERS}${topic('__consumer_offsets', 'cleanup.policy=compact', '1', '4')}`,
    'brokers.txt': broker(1, 'a') + broker(2, 'b') + broker(3, 'c') + broker(4, 'c'),
  })
  const { shape, options, cluster, replicas, open } = await readSetup({ config, controllers: 3 })
  expect(shape).toMatchObject({ brokers: 4, racks: 3, replicaRacks: 1, partitions: 2, replicas: 2 })
  expect([options.kafkaVersion, cluster.ofTopic('min.insync.replicas'), replicas.offsets.length]).toEqual([
    '3.8',
    '2',
    1,
  ])
  expect(options.replicasIn).toEqual({ topic: ['c', 'c'], offsets: ['a'] })
  expect(cluster.simulated).toEqual({ 'replica.lag.time.max.ms': '9000' })
  expect(open).toEqual(['Not read: the racks of the controllers. Give --controller-racks.'])
})

test('what a description of topics does not show is a gap', async () => {
  const { open } = await read(ORDERS.replace('Isr: 3,4', 'Isr: 3').replaceAll('\t', '    '))
  expect(open.map((reason) => reason.split(/ \(|[.,]/)[0])).toEqual([
    'Not read: the settings of the brokers',
    'Not read: the controllers',
    'Not read: the version of Kafka',
    'Some replicas are out of sync now',
  ])
})

test('a reassignment that is running is a gap, and the replicas before it count', async () => {
  const moving = ORDERS.replace(
    'Replicas: 3,4\tIsr: 3,4',
    'Replicas: 5,3,4\tIsr: 3,4\tAdding Replicas: 5\tRemoving Replicas: 4',
  )
  const { topic, open } = await read(moving)
  expect(topic!.assignment!.at(-1)).toEqual([3, 4])
  expect(open.slice(3)).toEqual([expect.stringContaining('a reassignment that is running')])
})

const KNOWN = { brokers: 4, controllers: 3, kafkaVersion: '4.4' }

test('partitions with more replicas than the others are a gap, until --replicas chooses a number', async () => {
  const uneven = topic('orders', '', '1,2,3', '4')
  expect((await read(uneven, KNOWN)).open).toEqual([expect.stringMatching(/with 3 replicas.* those with 1;/)])
  expect((await read(uneven, { ...KNOWN, replicas: 3 })).open).toEqual([])
})

test('an internal topic that is out of sync is a gap for the clients that use it', async () => {
  const lagging = (name: string) => topic(name, '', '1,2,3').replace('Isr: 1,2,3', 'Isr: 1')
  const text = ORDERS + lagging('__consumer_offsets') + lagging('__transaction_state')
  expect((await read(text, KNOWN)).gaps).toMatchObject([
    {
      reason: expect.stringMatching(/out of sync.* __consumer_offsets/),
      questions: ['skipped', 'handledTwice', 'readsStop'],
    },
  ])
  const { open } = await read(text, { ...KNOWN, producer: ['transactional.id=a'] })
  expect(open).toContainEqual(expect.stringMatching(/out of sync.* __transaction_state/))
})

test('one topic that cannot be searched refuses the review of all, and is named', async () => {
  await expect(read(ORDERS + topic('wide', '', '1,2,3,4,5,6,7'))).rejects.toThrow(/the topic wide .* from 1 to 6/)
})

test('the format of old tools is read, and a value may have commas', async () => {
  const { cluster, shape } = await read(
    'Topic:orders\tPartitionCount:1\tReplicationFactor:2\tConfigs:\n\tTopic: orders\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 2,1\n' +
      "Configs for topic 'orders' are cleanup.policy=compact,delete,min.insync.replicas=2\n",
  )
  expect([shape.replicas, ...['cleanup.policy', 'min.insync.replicas'].map(cluster.ofTopic)]).toEqual([
    2,
    'compact,delete',
    '2',
  ])
})

test("a dynamic default wins over a broker's file, and --set over both", async () => {
  const config = written({
    'dynamic.txt': `Default configs for brokers in the cluster are:\n${entry('min.insync.replicas', '1', 'DYNAMIC_DEFAULT_BROKER_CONFIG')}`,
    'server.properties': 'min.insync.replicas=2\n',
  })
  expect((await readSetup({ config })).cluster.ofTopic('min.insync.replicas')).toBe('1')
  expect(
    (await readSetup({ config, set: { 'min.insync.replicas': '3' } })).cluster.ofTopic('min.insync.replicas'),
  ).toBe('3')
})

test.for<[string, RegExp]>([
  [ORDERS.replace(/^.*\n/, ''), /line 1: this line is cut, wrapped, or lacks its heading/],
  [ORDERS.replace('min.insync', 'min.in\nsync'), /line 2: this line is neither a topic nor a partition/],
  [ORDERS + ORDERS, /line 4: the topic orders is also in/],
  [
    `Dynamic configs for topic orders are:\n${entry('retention.ms', '-1')}`,
    /the topic orders .* only its settings are known/,
  ],
])('an output that is not whole is refused (%#)', async ([text, message]) => {
  await expect(read(text)).rejects.toThrow(message)
})

test('racks from an option leave open where the listed replicas are, unless each broker has its own', async () => {
  const rows = ['1,2,3', '4,5,6', '1,4,2'].map(
    (ids, at) => `Topic: o Partition: ${at} Leader: 1 Replicas: ${ids} Isr: ${ids}`,
  )
  const config = written({
    'topics.txt': ['Topic: o PartitionCount: 3 ReplicationFactor: 3 Configs:', ...rows].join('\n'),
  })
  const openWith = async (racks: number) =>
    (await readSetup({ config, brokers: 6, controllerRacks: [...'abc'], kafkaVersion: '4.4', racks })).open
  expect(await openWith(3)).toEqual([expect.stringContaining("the racks of the topic's replicas")])
  expect(await openWith(6)).toEqual([])
})
