import { expect, test } from 'vitest'
import { stringify } from 'yaml'
import { readSetup, written } from './read-setup.ts'

const node = (image: string, environment: object = {}, prefix = 'KAFKA_') => ({
  image,
  volumes: ['data:/tmp'],
  environment: {
    [`${prefix}PROCESS_ROLES`]: 'broker,controller',
    [`${prefix}CONTROLLER_QUORUM_VOTERS`]: '1@kafka:9093',
    [`${prefix}SSL_KEY_PASSWORD`]: 'Zebra71xZebra71x',
    ...environment,
  },
})
const read = (services: object, flags = {}, files = {}) =>
  readSetup({ config: [written({ 'compose.yaml': stringify({ services }), ...files })[0]], ...flags })
const BOTH = { KAFKA_MIN_INSYNC_REPLICAS: 2, KAFKA_CFG_MIN_INSYNC_REPLICAS: 3 }

test.for([
  ['apache/kafka:3.9.1', 'KAFKA_', '3.9.1', '2', false, 'KAFKA_CFG_MIN'],
  ['mirror.example.com:5000/confluentinc/cp-kafka:8.1.2', 'KAFKA_', '4.1', '2', false, 'KAFKA_CFG_MIN'],
  ['bitnamilegacy/kafka:4.0.0-debian-12-r10', 'KAFKA_CFG_', '4.0.0', '3', true, 'KAFKA_MIN'],
] as const)(
  '%s has its own version, rules and defaults',
  async ([image, prefix, version, minInSync, hasOwnFactor, ignored]) => {
    const { options, shape, cluster, caveats, open, text } = await read({ kafka: node(image, BOTH, prefix) })
    expect([options.kafkaVersion, shape.brokers, shape.combined]).toEqual([version, 1, true])
    expect(cluster.ofTopic('min.insync.replicas')).toBe(minInSync)
    expect(cluster.broker.isSet('offsets.topic.replication.factor')).toBe(hasOwnFactor)
    expect(caveats).toEqual([expect.stringMatching(new RegExp(`^${ignored}.* line \\d+\\) has no effect`))])
    expect(open).toEqual([])
    expect(text).not.toContain('Zebra71x')
  },
)

test("wurstmeister's image creates topics, and its version gives the clients their defaults", async () => {
  const environment = ['KAFKA_ZOOKEEPER_CONNECT=zk:2181', 'KAFKA_CREATE_TOPICS=orders:6:2']
  const { shape, producer } = await read({ kafka: { image: 'wurstmeister/kafka:2.13-2.7.0', environment, scale: 2 } })
  expect(shape).toMatchObject({ brokers: 2, partitions: 6, replicas: 2 })
  expect(producer.planned).toMatchObject({ acks: 1, idempotent: false })
})

test('each setting comes from the role that reads it, and tools are no nodes', async () => {
  const of = (role: string, more = {}) => node('apache/kafka:4.1.0', { KAFKA_PROCESS_ROLES: role, ...more })
  const ofBrokers = {
    KAFKA_MIN_INSYNC_REPLICAS: 2,
    KAFKA_REPLICA_LAG_TIME_MAX_MS: 9000,
    KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 2,
  }
  const { shape, cluster, caveats, open } = await read({
    kafka: of('controller', { KAFKA_DEFAULT_REPLICATION_FACTOR: 2 }),
    a: of('broker', { ...ofBrokers, KAFKA_BROKER_RACK: 'a' }),
    b: of('broker', { ...ofBrokers, KAFKA_BROKER_RACK: 'b', KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: 1 }),
    spare: { ...of('broker'), profiles: ['large'] },
    shell: { image: 'apache/kafka:4.1.0', command: 'sleep infinity' },
    ui: { image: 'provectuslabs/kafka-ui', environment: { KAFKA_CLUSTERS_0_NAME: 'local' } },
  })
  expect(shape).toMatchObject({ brokers: 2, controllers: 1, combined: false, racks: 2, replicas: 2 })
  expect([cluster.ofTopic('min.insync.replicas'), cluster.broker.value('replica.lag.time.max.ms')]).toEqual(['1', 9000])
  expect(caveats).toContainEqual(
    expect.stringMatching(/^min.insync.replicas of the brokers .* the controllers decide it/),
  )
  expect(open).toEqual([
    'Not modelled: b differs from a in log.flush.interval.messages.',
    'Not read: the racks of the controllers. Give --controller-racks.',
  ])
})

test('variables come from .env and env_file with their places, and no example stands in', async () => {
  const kafka = { ...node('apache/kafka:4.1.0', { KAFKA_NUM_PARTITIONS: '$SAMSA_TEST_COUNT' }), env_file: 'kafka.env' }
  const files = { 'kafka.env': '# durable\nKAFKA_LOG_FLUSH_INTERVAL_MESSAGES=1\n' }
  const { shape, text } = await read({ kafka }, {}, { ...files, '.env': 'SAMSA_TEST_COUNT=7\n' })
  expect(shape.partitions).toBe(7)
  expect(text).toMatch(/log.flush.interval.messages +1 +\S+kafka.env, line 2$/m)
  await expect(read({ kafka }, {}, { ...files, '.env.example': 'SAMSA_TEST_COUNT=7\n' })).rejects.toThrow(
    /line 10: num.partitions is a placeholder .* --set num.partitions=VALUE/,
  )
})

test.for<[string, object]>([
  ['the files of kafka are lost', { volumes: [] }],
  ['the files of kafka are lost', { volumes: [], tmpfs: '/tmp:size=1g' }],
  ['the version of Kafka', { image: 'apache/kafka:latest' }],
  ['what the command of kafka does', { command: "sh -c './prepare.sh && /etc/kafka/docker/run'" }],
])('"%s" is a gap with %j', async ([reason, fields]) => {
  expect((await read({ kafka: { ...node('apache/kafka:4.1.0'), ...fields } })).open).toEqual([
    expect.stringContaining(reason),
  ])
})

test.for<[object, string]>([
  [{ kafka: node('quay.io/debezium/kafka:3.0') }, 'kafka has another image'],
  [{ kafka: { ...node('apache/kafka'), volumes: ['./config:/mnt/shared/config'] } }, 'with a file of its own'],
  [{ kafka: node('apache/kafka', { KAFKA_PROCESS_ROLES: '$SAMSA_TEST_ROLES' }) }, 'process.roles is a placeholder'],
  [
    { kafka: node('apache/kafka'), b: node('apache/kafka', { KAFKA_CONTROLLER_QUORUM_VOTERS: '1@b:9093' }) },
    'one of kafka, b with --cluster',
  ],
  [{ app: { image: 'shop', environment: { KAFKA_BROKERS: 'kafka:9092' } } }, 'starts no broker'],
])('a compose file that cannot be read exactly is refused (%#)', async ([services, message]) => {
  await expect(read(services)).rejects.toThrow(message)
})

test("an env file has a node's variables, and that of an application is refused", async () => {
  const { shape } = await readSetup({ config: written({ 'kafka.env': 'export KAFKA_NUM_PARTITIONS="4" # enough\n' }) })
  expect(shape.partitions).toBe(4)
  await expect(readSetup({ config: written({ '.env': 'KAFKA_BROKERS=kafka:9092\n' }) })).rejects.toThrow(
    'no variable here',
  )
})

test("a broker's and a controller's properties complete each other", async () => {
  const config = written({
    'broker.properties': 'process.roles=broker\nlog.flush.interval.messages=1\n',
    'controller.properties': 'process.roles=controller\nmin.insync.replicas=2\ndefault.replication.factor=3\n',
  })
  const { cluster, shape, open } = await readSetup({ config })
  expect(cluster.simulated).toEqual({ 'log.flush.interval.messages': '1', 'min.insync.replicas': '2' })
  expect([shape.replicas, shape.combined, open]).toEqual([3, false, []])
})
