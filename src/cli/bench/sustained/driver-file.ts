/**
 * Reads a Kafka driver file of the OpenMessaging Benchmark. Its `bootstrap.servers` is never used, so that a copied file
 * cannot send a heavy load to a cluster that the user did not name.
 */

import type { DriverSettings, Transactions } from '../../../bench/sustained/scenario.ts'
import { PropertiesError, parseProperties } from '../../../project/properties.ts'
import type { ClientSecurity } from '../../../wire/client-security.ts'
import { ClientProperties } from '../../configuration/client/client-properties.ts'
import { clientIdIn, commandConfigIn } from '../../configuration/command-config.ts'
import { learnSecretsOf } from '../../configuration/properties-file.ts'
import type { GivenSettings } from '../../configuration/source.ts'
import { consumerSettingsIn, producerSettingsIn, transactionTimeoutIn } from './java-settings.ts'
import { YamlFields } from './yaml-fields.ts'

interface DriverFile {
  readonly driver: DriverSettings
  readonly security?: ClientSecurity | undefined
  readonly clientId?: string | undefined
  /** How many records the driver sends for each that the workload's rate counts. */
  readonly rateFactor: number
  readonly notes: readonly string[]
  readonly deviations: readonly string[]
}

/** The classes whose clients only send and poll. Others have the same names in other packages. */
const PLAIN_DRIVER = /^(io\.openmessaging\.benchmark\.driver\.(kafka|redpanda)\.)?(Kafka|Redpanda)BenchmarkDriver$/
const TRANSACTIONAL_DRIVER = 'io.openmessaging.benchmark.driver.redpanda.tx.RedpandaBenchmarkDriver'
const TRANSACTION_RECORDS_MAX = 100_000
/** Ignoring these changes no figure: topics and groups are always new, and samsa's client retries until its timeout. */
const WITHOUT_EFFECT = /^(reset|(group\.id|client\.dns\.lookup|(key|value)\.(de)?serializer)=.*|retries=\d{4,})$/s
const SECURITY = /^(security|sasl|ssl)\./
const TRANSACTIONS = /transaction/i

export function usualDriver(): DriverFile {
  const none = ClientProperties.of('', {})
  return {
    driver: { name: 'Kafka', replicas: 1, topicConfigs: {}, ...producerSettingsIn(none), ...consumerSettingsIn(none) },
    rateFactor: 1,
    notes: [],
    deviations: [],
  }
}

/** `secured` says where TLS and SASL come from: this file, `--command-config`, or nowhere. @throws {CommandError} */
export function readDriverFile(path: string, secured: 'here' | 'elsewhere' | 'nowhere'): DriverFile {
  const file = new YamlFields(path, 'Kafka driver')
  const driverClass = file.text('driverClass') ?? 'missing'
  if (!/(Kafka|Redpanda)BenchmarkDriver$/.test(driverClass))
    throw file.refusal(`driverClass is ${driverClass}; give a file for the KafkaBenchmarkDriver`)
  const { 'bootstrap.servers': servers, ...shared } = settingsIn(file, 'commonConfig')
  const common = ClientProperties.of(path, shared)
  const ofProducer = { ...shared, ...settingsIn(file, 'producerConfig') }
  const ofConsumer = { ...shared, ...settingsIn(file, 'consumerConfig') }
  const producer = ClientProperties.of(path, ofProducer)
  const consumer = ClientProperties.of(path, ofConsumer)
  const { transactions, rateFactor } = transactionsIn(file, driverClass, producer)
  const isKnown = PLAIN_DRIVER.test(driverClass) || (driverClass === TRANSACTIONAL_DRIVER && transactions !== undefined)
  const driver = {
    name: file.text('name') ?? 'Kafka',
    replicas: file.integer('replicationFactor', 1, 9),
    topicConfigs: Object.fromEntries(
      Object.entries(settingsIn(file, 'topicConfig')).map(([name, { value }]) => [name, value.trim()]),
    ),
    ...producerSettingsIn(producer),
    ...consumerSettingsIn(consumer),
    ...(transactions && { transactions }),
  }
  if (transactions !== undefined && driver.producer.idempotent !== true)
    throw file.refusal('transactions need idempotence; set acks=all and enable.idempotence=true')
  const security = secured === 'here' && 'security.protocol' in shared ? commandConfigIn(common).security : undefined
  const clientId = clientIdIn(common)
  // The notes name the ignored settings.
  common.warnOfMistakes([])
  const isIgnored = (name: string) =>
    !(name in shared) || [common, producer, consumer].every(({ unused }) => unused.includes(name))
  // A line that is no setting may be the rest of a password.
  const ignored = [...producer.unused, ...consumer.unused]
    .filter(isIgnored)
    .map((name) => (/^(retries|[a-z]+(\.[a-z\d]+)+)$/.test(name) ? name : 'a line that is no setting'))
  const notes = [
    ...(isKnown ? [] : [`${path}: ignoring ${driverClass}; plain clients run instead`]),
    ...(servers === undefined
      ? []
      : [`${path}: ignoring bootstrap.servers; only --bootstrap and --against select a running cluster`]),
    ...(rateFactor === 1
      ? []
      : [`${path}: with batchSize, the rates in the workload count batches of ${rateFactor} records`]),
    ...(ignored.length === 0 ? [] : [`${path}: ignoring ${[...new Set(ignored)].join(', ')}`]),
    ...(transactions !== undefined && 'transactional.id' in ofProducer
      ? [`${path}: ignoring transactional.id; each producer gets its own`]
      : []),
    ...((consumer.take('auto.offset.reset') ?? 'earliest') === 'earliest'
      ? []
      : [`${path}: ignoring auto.offset.reset; the groups join before the load starts`]),
    ...file.notes,
  ]
  const given = { ...ofConsumer, ...ofProducer }
  const isPlaintext = /^plaintext$/i.test(given['security.protocol']?.value.trim() ?? 'plaintext')
  const dropsSecurity = !isPlaintext && secured !== 'elsewhere' && security === undefined
  const lacking = [
    ...(isKnown ? [] : [driverClass === TRANSACTIONAL_DRIVER ? 'transactions' : driverClass]),
    ...(dropsSecurity ? ['TLS and SASL'] : []),
    ...file.unread.filter((name) => !WITHOUT_EFFECT.test(name)),
    ...ignored.filter((name) => !SECURITY.test(name) && !WITHOUT_EFFECT.test(`${name}=${given[name]?.value.trim()}`)),
  ].map((name) => (transactions === undefined && TRANSACTIONS.test(name) ? 'transactions' : name))
  return {
    driver,
    security,
    clientId,
    rateFactor,
    notes,
    deviations: [...new Set(lacking)].map((name) => `without ${name}`),
  }
}

/** Sources: `requestsPerTransaction` of Redpanda's fork, and `useTransactions` of DataStax's. */
function transactionsIn(
  file: YamlFields,
  driverClass: string,
  producer: ClientProperties,
): { readonly transactions?: Transactions; readonly rateFactor: number } {
  const rateFactor = file.integer('batchSize', 1, TRANSACTION_RECORDS_MAX, 1)
  const concurrency = file.integer('maxConcurrentTransactions', 1, 1_000, 1)
  const isPooled = file.flag('useTransactions')
  const isSerial = driverClass === TRANSACTIONAL_DRIVER && file.unread.includes('requestsPerTransaction')
  if (!isPooled && !isSerial) return { rateFactor }
  const records = isPooled ? rateFactor : file.integer('requestsPerTransaction', 1, TRANSACTION_RECORDS_MAX)
  return { transactions: { records, concurrency, timeoutMs: transactionTimeoutIn(producer) }, rateFactor }
}

function settingsIn(file: YamlFields, field: string): GivenSettings {
  try {
    const properties = parseProperties(file.text(field) ?? '')
    learnSecretsOf(properties)
    return Object.fromEntries(
      properties.map(({ name, value, line }) => [name, { value, at: `${file.path}, line ${line} of ${field}` }]),
    )
  } catch (error) {
    throw error instanceof PropertiesError ? file.refusal(`line ${error.line} of ${field}: ${error.message}`) : error
  }
}
