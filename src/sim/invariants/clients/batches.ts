import { partitionOfKey } from '../../../client/partitioner.ts'
import { type BatchHeader, nextSequence } from '../../../protocol/record-batch.ts'
import type { Client } from '../../model/clients/client.ts'
import { mayExceed, refusesNumbers, type SentBatch } from '../../model/clients/producer.ts'
import { producerOf } from '../../model/transactions/stored-state.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { elapsedMs, ROUNDING_MS } from './timing.ts'

export const batchesFollowTheOptions = protocolRule('S51 producers follow their options', {
  statement:
    'A producer sends each record to its partition, with its acks and compression and within its limits. A batch lingers until it is full, flushed or due, and no longer.',
  source: 'Kafka documentation, producer configs',
  AttemptSent(_, { client, attempt }) {
    const acks = attempt.request('produce')?.acks
    const { name, producer } = client
    if (acks === undefined || !producer?.batches.length) return
    const { settings, inFlight, batches } = producer
    if ((acks < 0 ? 'all' : acks) !== settings.acks) return `${name} sent acks=${acks} instead of ${settings.acks}`
    const count = [...inFlight.keys()].filter(({ broker }) => broker === attempt.broker).length + 1
    if (count > settings.maxInFlight)
      return `${name} has ${count} requests in flight to node ${attempt.broker}, but maxInFlight is ${settings.maxInFlight}`
    return checkEach(batches, (batch) => checkContent(client, batch) ?? checkLinger(client, batch))
  },
})

function checkContent({ name, producer }: Client, { topic, partition, header, sends }: SentBatch): Outcome {
  const { batchBytes, idempotent, identity, encodingOf } = producer!.settings
  const { compression } = encodingOf?.({ topic, partition }) ?? producer!.settings
  const what = `a batch of ${name} for ${topic}-${partition}`
  if (sends.length !== header.recordCount) return `${what} has records whose sends have ended`
  if (header.compression !== compression)
    return `${what} has compression ${header.compression} instead of ${compression}`
  if (header.producerId >= 0 !== idempotent) return `${what} has the producer id ${header.producerId}`
  if (identity !== undefined && (header.producerId !== identity.producerId || header.producerEpoch !== identity.epoch))
    return `${what} is from ${producerOf(header)}, which is not the identity that it was given`
  if (sends.length > 1 && compression === 'none' && header.sizeBytes > batchBytes)
    return `${what} has ${header.sizeBytes} bytes, but batchBytes is ${batchBytes}`
  for (const { record, partition: given, partitionCount = 0 } of sends) {
    const expected = given ?? (record.key === null ? partition : partitionOfKey(record.key, partitionCount))
    if (expected !== partition) return `${what} has a record for partition ${expected}`
  }
  return undefined
}

function checkLinger(client: Client, batch: SentBatch): Outcome {
  const { settings, sends, inFlight, failedUs } = client.producer!
  const { placedUs = 0, flushedUs = Infinity, batch: earlier } = batch.sends[0]!
  if (earlier !== undefined) return
  const dueUs = Math.min(flushedUs, placedUs + settings.lingerMs * 1000)
  const lingered = `a batch of ${client.name} for ${batch.topic}-${batch.partition} lingered for ${elapsedMs(client, placedUs)} of ${settings.lingerMs} ms`
  if (client.nowUs < dueUs) return mayExceed(sends.values(), settings.batchBytes) || `${lingered}, but is not full`
  // After a failure, it may have waited for a backoff.
  const hasWaited =
    inFlight.size > 0 || Math.max(client.failedUs + client.settings.retryBackoffMaxMs * 1000, failedUs) >= dueUs
  if (hasWaited || client.ranForMs(dueUs, client.activeUs) <= ROUNDING_MS) return true
  return `${lingered}, but was due and waited for nothing`
}

/** The last new batch of each producer, by partition. */
type LastBatches = WeakMap<Client, Map<string, BatchHeader>>

export const sequences = protocolRule<LastBatches>('S51 producers number their batches', {
  statement:
    'An idempotent producer numbers its records without gaps until something fails. A retry keeps its numbers, unless the leader has refused them. It then needs a new epoch.',
  source: 'KIP-98, KIP-360',
  initial: () => new WeakMap(),
  ProducerOpened: (last, { client }) => void last.set(client, new Map()),
  AttemptSent(last, { client }) {
    const batches = client.producer?.settings.idempotent ? client.producer.batches : []
    return checkEach(batches, (batch) => {
      const { topic, partition, header } = batch
      const refused = batch.sends[0]?.batch
      if (refused?.needsNewEpoch && producerOf(refused.header) === producerOf(header))
        return `${client.name} repeated a batch for ${topic}-${partition} as ${producerOf(header)}, whose numbers were refused`
      const [earlier, records = 0] = predecessorOf(client, batch, last.get(client)!) ?? []
      if (earlier === undefined) return undefined
      const actual = `sequence ${header.baseSequence} of ${producerOf(header)}`
      const expected = `sequence ${nextSequence(earlier.baseSequence, records)} of ${producerOf(earlier)}`
      return actual === expected || `${client.name} sent ${actual} to ${topic}-${partition}; expected ${expected}`
    })
  },
})

/** An earlier batch, and how many records after its beginning this one must begin. Undefined if the numbers may start again. */
function predecessorOf(client: Client, batch: SentBatch, last: Map<string, BatchHeader>) {
  const { batch: retried, index } = batch.sends[0] ?? {}
  if (retried) return refusesNumbers(retried.result?.code) ? undefined : ([retried.header, index] as const)
  const { failedUs, isTransactional, wereNumbersRefused } = client.producer!
  const before = last.get(`${batch.topic}-${batch.partition}`)
  last.set(`${batch.topic}-${batch.partition}`, batch.header)
  if (!before || failedUs >= 0 || wereNumbersRefused) return undefined
  const hasNewEpoch = isTransactional && producerOf(before) !== producerOf(batch.header)
  return hasNewEpoch ? ([{ ...batch.header, baseSequence: 0 }, 0] as const) : ([before, before.recordCount] as const)
}
