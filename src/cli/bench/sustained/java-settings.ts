/** Translates the settings of Java's producer and consumer into the options of samsa's client, with Java's defaults. */

import type { DriverSettings } from '../../../bench/sustained/scenario.ts'
import { COMPRESSIONS, REMEMBERED_BATCHES } from '../../../protocol/record-batch.ts'
import type { ClientProperties } from '../../configuration/client/client-properties.ts'
import { clientIdIn } from '../../configuration/command-config.ts'

/** For each option, Java's name and the least value. */
type Integers<Option extends string> = Readonly<Record<Option, readonly [name: string, min: number]>>

const CONNECTION = {
  requestTimeoutMs: ['request.timeout.ms', 1],
  defaultApiTimeoutMs: ['default.api.timeout.ms', 1],
  retryBackoffMs: ['retry.backoff.ms', 1],
  reconnectBackoffMs: ['reconnect.backoff.ms', 1],
  metadataMaxAgeMs: ['metadata.max.age.ms', 1],
} as const
const PRODUCER = {
  lingerMs: ['linger.ms', 0],
  batchBytes: ['batch.size', 0],
  bufferBytes: ['buffer.memory', 1],
  maxRequestBytes: ['max.request.size', 1],
  maxInFlight: ['max.in.flight.requests.per.connection', 1],
  deliveryTimeoutMs: ['delivery.timeout.ms', 1],
  maxBlockMs: ['max.block.ms', 1],
} as const
const CONSUMER = {
  fetchMaxWaitMs: ['fetch.max.wait.ms', 0],
  fetchMinBytes: ['fetch.min.bytes', 0],
  fetchMaxBytes: ['fetch.max.bytes', 1],
  maxPartitionFetchBytes: ['max.partition.fetch.bytes', 1],
  maxPollRecords: ['max.poll.records', 1],
} as const
const INTEGER_MAX = 2 ** 31 - 1

/** @throws {CommandError} */
export function producerSettingsIn(file: ClientProperties): Pick<DriverSettings, 'producer' | 'producerClient'> {
  const numbers = { batchBytes: 16_384, maxInFlight: REMEMBERED_BATCHES, ...integers(file, PRODUCER) }
  const acks = ({ all: 'all', '-1': 'all', 0: 0, 1: 1 } as const)[choice(file, 'acks', ['all', '-1', '0', '1'])]
  const mayBeIdempotent = acks === 'all' && numbers.maxInFlight <= REMEMBERED_BATCHES
  const idempotent = file.takeFlag('enable.idempotence') ?? mayBeIdempotent
  if (idempotent && !mayBeIdempotent)
    throw file.refusal(`enable.idempotence needs acks=all and at most ${REMEMBERED_BATCHES} requests in flight`)
  const compression = choice(file, 'compression.type', COMPRESSIONS)
  return {
    producerClient: connectionIn(file),
    producer: { ...numbers, stickyBytes: numbers.batchBytes, acks, idempotent, compression },
  }
}

/** @throws {CommandError} */
export function consumerSettingsIn(
  file: ClientProperties,
): Pick<DriverSettings, 'consumer' | 'consumerClient' | 'commitIntervalMs'> {
  // It makes no difference, because the groups join before the load starts.
  file.take('auto.offset.reset')
  const { intervalMs = 5_000 } = integers(file, { intervalMs: ['auto.commit.interval.ms', 0] })
  return {
    consumerClient: connectionIn(file),
    consumer: {
      ...integers(file, CONSUMER),
      autoOffsetReset: 'earliest',
      checkCrcs: file.takeFlag('check.crcs') ?? true,
      isolationLevel: choice(file, 'isolation.level', ['read_uncommitted', 'read_committed']),
      protocol: choice(file, 'group.protocol', ['classic', 'consumer']),
    },
    // Without automatic commits, the benchmark's own consumer commits after every poll.
    commitIntervalMs: file.takeFlag('enable.auto.commit') === false ? 0 : intervalMs,
  }
}

/** @throws {CommandError} */
export function transactionTimeoutIn(file: ClientProperties): number {
  // Each producer gets an id of its own, as in the benchmark's forks.
  file.take('transactional.id')
  return integers(file, { timeoutMs: ['transaction.timeout.ms', 1] }).timeoutMs ?? 60_000
}

function connectionIn(file: ClientProperties): DriverSettings['producerClient'] {
  const clientId = clientIdIn(file)
  return { ...integers(file, CONNECTION), ...(clientId && { clientId }) }
}

function integers<Option extends string>(
  file: ClientProperties,
  table: Integers<Option>,
): Partial<Record<Option, number>> {
  const options: Partial<Record<Option, number>> = {}
  for (const option in table) {
    const [name, min] = table[option]
    const text = file.take(name)
    if (text === undefined) continue
    const max = name === 'buffer.memory' ? Number.MAX_SAFE_INTEGER : INTEGER_MAX
    if (!/^\d+$/.test(text) || Number(text) < min || Number(text) > max)
      throw file.invalid(name, `an integer from ${min} to ${max}`)
    options[option] = Number(text)
  }
  return options
}

/** The first choice is the default. */
function choice<const T extends string>(file: ClientProperties, name: string, choices: readonly T[]): T {
  const text = file.take(name)?.toLowerCase() ?? choices[0]
  const chosen = choices.find((each) => each === text)
  if (chosen === undefined) throw file.invalid(name, `one of ${choices.join(', ')}`)
  return chosen
}
