import { partitionOfKey } from '../../../client/partitioner.ts'
import type { Attempt } from '../../model/clients/attempt.ts'
import type { Client } from '../../model/clients/client.ts'
import { mayExceed, type SentBatch } from '../../model/clients/producer.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { firstViolation } from '../responses/codes.ts'
import { elapsedMs, ROUNDING_MS } from './timing.ts'

export const batchesFollowTheOptions = protocolRule('S51 producers follow their options', {
  statement:
    'A producer sends each record to its partition, with its acks and compression and within its limits. A batch lingers until it is full, flushed or due, and no longer.',
  source: 'Kafka documentation, producer configs',
  on: {
    AttemptSent(_, { client, attempt }) {
      const batches = client.producer?.batches ?? []
      if (batches.length === 0) return
      return firstViolation(
        checkRequest(client, attempt),
        checkEach(batches, (batch) => checkContent(client, batch) ?? checkLinger(client, batch)),
      )
    },
  },
})

function checkRequest({ name, producer }: Client, attempt: Attempt): Outcome {
  const { settings, inFlight } = producer!
  const { acks } = attempt.request('produce')!
  if ((acks < 0 ? 'all' : acks) !== settings.acks) return `${name} sent acks=${acks} instead of ${settings.acks}`
  const count = [...inFlight.keys()].filter(({ broker }) => broker === attempt.broker).length + 1
  return (
    count <= settings.maxInFlight ||
    `${name} has ${count} requests in flight to node ${attempt.broker}, but maxInFlight is ${settings.maxInFlight}`
  )
}

function checkContent({ name, producer }: Client, { topic, partition, header, sends }: SentBatch): Outcome {
  const { compression, batchBytes, idempotent } = producer!.settings
  const what = `a batch of ${name} for ${topic}-${partition}`
  if (sends.length !== header.recordCount) return `${what} has records whose sends have ended`
  if (header.compression !== compression)
    return `${what} has compression ${header.compression} instead of ${compression}`
  if (header.producerId >= 0 !== idempotent) return `${what} has the producer id ${header.producerId}`
  if (sends.length > 1 && compression === 'none' && header.sizeBytes > batchBytes)
    return `${what} has ${header.sizeBytes} bytes, but batchBytes is ${batchBytes}`
  for (const { record, partition: given, partitionCount } of sends) {
    const expected = given ?? (record.key === null ? partition : partitionOfKey(record.key, partitionCount))
    if (expected !== partition) return `${what} has a record for partition ${expected}`
  }
  return undefined
}

function checkLinger(client: Client, batch: SentBatch): Outcome {
  const { settings, sends, inFlight, failedUs } = client.producer!
  const { placedUs = 0, flushedUs, batch: earlier } = batch.sends[0]!
  if (earlier !== undefined) return
  const dueUs = Math.min(flushedUs, placedUs + settings.lingerMs * 1000)
  const lingered = `a batch of ${client.name} for ${batch.topic}-${batch.partition} lingered for ${elapsedMs(client, placedUs)} of ${settings.lingerMs} ms`
  if (client.nowUs < dueUs) return mayExceed(sends.values(), settings.batchBytes) || `${lingered}, but is not full`
  // After a failure, it may have waited for a backoff.
  const hasWaited =
    inFlight.size > 0 || Math.max(client.failedUs + client.settings.retryBackoffMaxMs * 1000, failedUs) >= dueUs
  return (
    hasWaited ||
    client.ranForMs(dueUs, client.activeUs) <= ROUNDING_MS ||
    `${lingered}, but was due and waited for nothing`
  )
}
