/**
 * The settings of one client, with librdkafka's names, defaults and checks. Each name is either followed, or known to have no
 * effect in a simulation, or refused.
 *
 * Source: CONFIGURATION.md of librdkafka 2.16.
 */

import type { Sandbox } from '../sandbox/sandbox.ts'

/** The two packages differ in details of their bindings. */
export type Package = 'node-rdkafka' | '@confluentinc/kafka-javascript'

const INT_MAX = 2_147_483_647
const HOUR_MS = 3_600_000
const DAY_MS = 86_400_000

/** The default, the minimum and the maximum. */
const numbers = {
  'message.max.bytes': [1_000_000, 1000, 1e9],
  'max.in.flight': [1_000_000, 1, 1e6],
  'topic.metadata.refresh.interval.ms': [300_000, -1, HOUR_MS],
  'topic.metadata.propagation.max.ms': [30_000, 0, HOUR_MS],
  'socket.timeout.ms': [60_000, 10, 300_000],
  'socket.connection.setup.timeout.ms': [30_000, 1000, INT_MAX],
  'reconnect.backoff.ms': [100, 0, HOUR_MS],
  'reconnect.backoff.max.ms': [10_000, 0, HOUR_MS],
  'retry.backoff.ms': [100, 1, 300_000],
  'retry.backoff.max.ms': [1000, 1, 300_000],
  'statistics.interval.ms': [0, 0, DAY_MS],
  'session.timeout.ms': [45_000, 1, HOUR_MS],
  'heartbeat.interval.ms': [3000, 1, HOUR_MS],
  'max.poll.interval.ms': [300_000, 1, DAY_MS],
  'auto.commit.interval.ms': [5000, 0, DAY_MS],
  'queued.min.messages': [100_000, 1, 1e7],
  'queued.max.messages.kbytes': [65_536, 1, 2_097_151],
  'fetch.wait.max.ms': [500, 0, 300_000],
  'fetch.message.max.bytes': [1_048_576, 1, 1e9],
  'fetch.max.bytes': [52_428_800, 0, 2_147_483_135],
  'fetch.min.bytes': [1, 1, 1e8],
  'fetch.error.backoff.ms': [500, 0, 300_000],
  'transaction.timeout.ms': [60_000, 1000, INT_MAX],
  'queue.buffering.max.messages': [100_000, 0, INT_MAX],
  'queue.buffering.max.kbytes': [1_048_576, 1, INT_MAX],
  'linger.ms': [5, 0, 900_000],
  retries: [INT_MAX, 0, INT_MAX],
  'batch.num.messages': [10_000, 1, 1e6],
  'batch.size': [1_000_000, 1, INT_MAX],
  'sticky.partitioning.linger.ms': [10, 0, 900_000],
  acks: [-1, -1, 1000],
  'request.timeout.ms': [30_000, 1, 900_000],
  'message.timeout.ms': [300_000, 0, INT_MAX],
} as const

const flags = {
  'allow.auto.create.topics': false,
  'enable.auto.commit': true,
  'enable.auto.offset.store': true,
  'enable.partition.eof': false,
  'enable.idempotence': false,
  'delivery.report.only.error': false,
} as const

/** The first value is the default. */
const choices = {
  'group.protocol': ['classic', 'consumer'],
  'isolation.level': ['read_committed', 'read_uncommitted'],
  'auto.offset.reset': ['latest', 'largest', 'end', 'earliest', 'smallest', 'beginning', 'error'],
  'compression.codec': ['none', 'gzip', 'snappy', 'lz4', 'zstd', 'inherit'],
  partitioner: ['consistent_random', 'consistent', 'random', 'murmur2', 'murmur2_random', 'fnv1a', 'fnv1a_random'],
} as const

const texts = {
  'bootstrap.servers': '',
  'client.id': 'rdkafka',
  'client.rack': '',
  'group.id': '',
  'group.instance.id': '',
  'group.remote.assignor': '',
  'partition.assignment.strategy': 'range,roundrobin',
  'transactional.id': '',
}

type Values = Record<keyof typeof numbers, number> &
  Record<keyof typeof flags, boolean> &
  typeof texts & { [Name in keyof typeof choices]: (typeof choices)[Name][number] }

export type Settings = Readonly<Values> & {
  /** The names that the application has set. */
  readonly given: ReadonlySet<keyof Values>
}

const defaults = Object.fromEntries([
  ...Object.entries({ ...numbers, ...choices }).map(([name, [value]]) => [name, value]),
  ...Object.entries({ ...flags, ...texts }),
]) as Values

/** The names that librdkafka prints for these settings. */
const longNames: Readonly<Partial<Record<keyof Values, string>>> = {
  'bootstrap.servers': 'metadata.broker.list',
  'max.in.flight': 'max.in.flight.requests.per.connection',
  'linger.ms': 'queue.buffering.max.ms',
  retries: 'message.send.max.retries',
  acks: 'request.required.acks',
}

const aliases: Readonly<Record<string, keyof Values>> = {
  ...Object.fromEntries(Object.entries(longNames).map(([name, long]) => [long, name as keyof Values])),
  'max.partition.fetch.bytes': 'fetch.message.max.bytes',
  'compression.type': 'compression.codec',
  'delivery.timeout.ms': 'message.timeout.ms',
}

const OF_TOPICS = /^(acks|request\.timeout\.ms|message\.timeout\.ms|partitioner|auto\.offset\.reset)$/
/** Only librdkafka's old consumer reads these among the settings of topics. */
const OF_OLD_CONSUMER = /^(enable\.auto\.commit|auto\.commit\.(enable|interval\.ms))$/

/** They concern logins, logs, sockets and tuning, or librdkafka ignores them too. */
const withoutEffect = [
  /^(ssl|sasl|https|log|api\.version|broker|metadata\.recovery|client\.software|offset\.store)[._]/,
  /^enable\.(ssl|sasl|random|metrics)\./,
  /^socket\.(blocking\.max\.ms|(send|receive)\.buffer\.bytes|keepalive\.enable|nagle\.disable|max\.fails)$/,
  /^topic\.metadata\.refresh\.(fast\.interval\.ms|fast\.cnt|sparse)$/,
  /^(debug|security\.protocol|builtin\.features|client\.dns\.lookup|check\.crcs|compression\.level)$/,
  /^(metadata\.max\.age|connections\.max\.idle|reconnect\.backoff\.jitter|coordinator\.query\.interval)\.ms$/,
  /^(message\.copy\.max\.bytes|receive\.message\.max\.bytes|fetch\.queue\.backoff\.ms|max\.poll\.records)$/,
  /^(queue\.buffering\.backpressure\.threshold|internal\.termination\.signal|produce\.offset\.report)$/,
  /^(auto\.commit\.enable|consume\.callback\.max\.messages)$/,
]

/** Only these values are simulated. */
const fixed: Readonly<Record<string, string>> = {
  'enable.gapless.guarantee': 'false',
  'queuing.strategy': 'fifo',
  'group.protocol.type': 'consumer',
}

const CALLBACKS_OF_CONFLUENT = /^(rebalance|offset_commit|oauthbearer_token_refresh)_cb$/

/**
 * If there are settings of topics, even none, they replace those among the global settings. node-rdkafka always passes them.
 * @throws {Error} as the binding does
 */
export function readSettings(global: object, ofTopics: unknown, source: Package, sandbox: Sandbox): Settings {
  const set: Partial<Record<keyof Values, unknown>> = {}
  const hasTopics = typeof ofTopics === 'object' && ofTopics !== null
  for (const given of hasTopics ? [global, ofTopics] : [global]) {
    for (const [key, value] of Object.entries(given)) {
      if (typeof value === 'function') {
        if (source !== 'node-rdkafka' && !CALLBACKS_OF_CONFLUENT.test(key)) throw new Error('Invalid callback type')
      } else if (given === global || !OF_OLD_CONSUMER.test(key)) {
        const name = followedName(key, String(value), sandbox)
        if (name === undefined) continue
        const isOfTopics = OF_TOPICS.test(name)
        if (given !== global && !isOfTopics && name !== 'compression.codec') throw noSuchProperty(key)
        const parsed = parse(name, String(value))
        if (parsed !== 'inherit' && !(given === global && hasTopics && isOfTopics)) set[name] = parsed
      }
    }
  }
  return { ...defaults, ...(set as Partial<Values>), given: new Set(Object.keys(set) as (keyof Values)[]) }
}

/** Returns undefined for a setting without effect. */
function followedName(key: string, text: string, sandbox: Sandbox): keyof Values | undefined {
  const name = Object.hasOwn(aliases, key) ? aliases[key]! : key
  if (Object.hasOwn(defaults, name)) return name as keyof Values
  if (key.endsWith('_cb')) throw new Error(`Property "${key}" must be set through dedicated .._set_..() function`)
  if (fixed[key] === text || withoutEffect.some((pattern) => pattern.test(key))) return undefined
  return sandbox.refuse(
    `the setting '${key}' of librdkafka`,
    'correct its name if it is misspelt, or else leave it out in the simulation',
  )
}

function parse(name: keyof Values, text: string): unknown {
  if (name in texts) return text
  if (name in flags) {
    if (/^(true|t|1|false|f|0)$/i.test(text)) return /^[t1]/i.test(text)
    throw new Error(`Expected bool value for "${name}": true or false`)
  }
  if (name in choices) {
    const values: readonly string[] = choices[name as keyof typeof choices]
    if (values.includes(text.toLowerCase())) return text.toLowerCase()
    throw new Error(`Invalid value "${text}" for configuration property "${name}"`)
  }
  const [, min, max] = numbers[name as keyof typeof numbers]
  const value = name === 'acks' && text === 'all' ? -1 : Math.ceil(Number.parseFloat(text))
  const printed = longNames[name] ?? name
  if (Number.isNaN(value)) throw new Error(`Invalid value for configuration property "${printed}"`)
  if (value >= min && value <= max) return value
  throw new Error(`Configuration property "${printed}" value ${value} is outside allowed range ${min}..${max}\n`)
}

function noSuchProperty(key: string): Error {
  return new Error(`No such configuration property: "${key}"`)
}
