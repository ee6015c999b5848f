import { errorName } from '../../../protocol/errors.ts'
import { type BatchHeader, nextSequence } from '../../../protocol/record-batch.ts'
import type { Client } from '../../model/clients/client.ts'
import { SEQUENCE_ERRORS, type SentBatch } from '../../model/clients/producer.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'

/** The last new batch of each producer, by partition. */
type LastBatches = WeakMap<Client, Map<string, BatchHeader>>

export const sequences = protocolRule<LastBatches>('S51 producers number their batches', {
  statement:
    'An idempotent producer numbers its records without gaps until something fails. A retry keeps its numbers, unless the leader has refused them.',
  source: 'KIP-98, KIP-360',
  initial: () => new WeakMap(),
  on: {
    ProducerOpened: (last, { client }) => void last.set(client, new Map()),
    AttemptSent(last, { client }) {
      const batches = client.producer?.settings.idempotent ? client.producer.batches : []
      return checkEach(batches, (batch) =>
        batch.sends[0]?.batch ? checkRetry(client, batch) : checkNew(client, batch, last.get(client)!),
      )
    },
  },
})

function checkRetry(client: Client, batch: SentBatch): Outcome {
  const { batch: earlier, index } = batch.sends[0]!
  return SEQUENCE_ERRORS.includes(earlier!.result?.code ?? 0) || checkFollows(client, batch, earlier!.header, index)
}

function checkNew(client: Client, batch: SentBatch, last: Map<string, BatchHeader>): Outcome {
  const { failedUs, isTransactional } = client.producer!
  const name = `${batch.topic}-${batch.partition}`
  const before = last.get(name)
  last.set(name, batch.header)
  if (before === undefined || failedUs >= 0 || SEQUENCE_ERRORS.some((code) => client.hasReceived(errorName(code))))
    return
  const hasNewEpoch = isTransactional && epochOf(before) !== epochOf(batch.header)
  return checkFollows(
    client,
    batch,
    hasNewEpoch ? { ...batch.header, baseSequence: 0 } : before,
    hasNewEpoch ? 0 : before.recordCount,
  )
}

/** The batch must begin `records` after the beginning of the earlier one. */
function checkFollows(
  { name }: Client,
  { topic, partition, header }: SentBatch,
  earlier: BatchHeader,
  records: number,
): Outcome {
  const actual = `sequence ${header.baseSequence} of ${epochOf(header)}`
  const expected = `sequence ${nextSequence(earlier.baseSequence, records)} of ${epochOf(earlier)}`
  return actual === expected || `${name} sent ${actual} to ${topic}-${partition}; expected ${expected}`
}

function epochOf({ producerId, producerEpoch }: BatchHeader): string {
  return `producer ${producerId} in epoch ${producerEpoch}`
}
