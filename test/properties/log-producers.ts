/** The producers of a log: what they send, right and wrong, and what the log must answer them. */

import { expect } from 'vitest'
import type { PartitionLog } from '../../src/broker/log/partition-log.ts'
import { nextSequence, readBatchHeader } from '../../src/protocol/record-batch.ts'
import { encodeBatch } from '../../src/protocol/record-batch-encode.ts'
import type { LogModel } from './log-model.ts'
import { FIRST_TRANSACTIONAL, type Operation } from './log-operations.ts'

type Append = Extract<Operation, { kind: 'append' }>

/** First sequence numbers of the producers; one is about to wrap. */
const FIRST_SEQUENCES = [0, 0, 2 ** 31 - 4, 77]

/** The batch as its producer sends it; undefined if there is nothing to repeat. */
export function encodeSent(
  model: LogModel,
  { producer, how, back, records }: Append,
  codec: Parameters<typeof encodeBatch>[1],
): Uint8Array | undefined {
  const inputs = records.map(({ bytes, timestamp }, index) => ({
    timestamp,
    key: null,
    value: new Uint8Array(bytes).fill(index + 1),
  }))
  if (producer === 0) return encodeBatch({ baseOffset: 0, records: inputs }, codec)
  const known = model.batchesOf(producer)
  const last = known.at(-1)
  if (how === 'duplicate') {
    const repeated = known.at(-1 - (back % Math.max(1, known.length)))
    if (repeated === undefined) return undefined
    const stored = model.batches.find(({ header }) => header.baseOffset === repeated.baseOffset)!
    return stored.bytes.slice()
  }
  if (how === 'old-epoch' && (last?.producerEpoch ?? 0) === 0) return undefined
  const epochStep = how === 'old-epoch' ? -1 : how === 'next' || how === 'gap' ? 0 : 1
  const next =
    last === undefined
      ? FIRST_SEQUENCES[producer]!
      : nextSequence(last.baseSequence, last.lastOffset - last.baseOffset + 1)
  const baseSequence = epochStep > 0 ? (how === 'new-epoch' ? 0 : 3) : how === 'gap' ? nextSequence(next, 5) : next
  const producerEpoch = (last?.producerEpoch ?? 0) + epochStep
  const isTransactional = producer >= FIRST_TRANSACTIONAL
  return encodeBatch(
    { baseOffset: 0, producerId: producer, producerEpoch, baseSequence, isTransactional, records: inputs },
    codec,
  )
}

/** What a log is to answer to a batch that a producer sent in that way, given the model as it was before. */
export function expectAnswer(
  model: LogModel,
  batch: Uint8Array,
  how: Append['how'],
  result: ReturnType<PartitionLog['append']>,
): void {
  const { producerId, baseSequence } = readBatchHeader(batch, 0)
  const known = model.batchesOf(producerId)
  const last = known.at(-1)
  // Of a producer whose batches are all gone the log may remember nothing.
  if (producerId >= 0 && (last?.lastOffset ?? -1) < model.start) return
  switch (producerId < 0 ? 'next' : how) {
    case 'next':
    case 'new-epoch':
      expect(result.kind).toBe('appended')
      break
    case 'gap':
    case 'new-epoch-gap':
      expect(result).toEqual({ kind: 'refused', error: 'OUT_OF_ORDER_SEQUENCE_NUMBER' })
      break
    case 'old-epoch':
      expect(result).toEqual({ kind: 'refused', error: 'INVALID_PRODUCER_EPOCH' })
      break
    case 'duplicate': {
      // More than one where it was appended again, after the start had passed it and a crash had taken its memory.
      const repeated = known.filter((each) => each.baseSequence === baseSequence)
      if (result.kind === 'refused' && repeated.at(-1) !== last) {
        // Only what a snapshot remembers of a producer survives a restart: its last batch.
        expect(result.error).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER')
      } else {
        const answer = result.kind === 'duplicate' ? result.batch.lastOffset : result.kind
        expect(repeated.map(({ lastOffset }) => lastOffset)).toContain(answer)
      }
    }
  }
}
