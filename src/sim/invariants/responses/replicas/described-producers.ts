import { errorCode } from '../../../../protocol/errors.ts'
import { codesIf } from '../../../model/error-codes.ts'
import type { FactOf } from '../../../model/facts.ts'
import { lastInEpoch, lastSequenceOf, type Producer } from '../../../model/nodes/producers.ts'
import { checkEach, type Outcome, protocolRule } from '../../invariant.ts'
import { checkCode, checkEquals, isValidTopicName } from '../codes.ts'
import { Intervals } from '../intervals.ts'
import { checkRouted, type Served } from './routing.ts'

type Described = FactOf<'DescribeProducersResponse'>['body']['topics'][number]['partitions'][number]
type Active = Described['activeProducers'][number]

export const describedProducers = protocolRule<Intervals>('S30 described producers', {
  statement:
    'A replica describes each producer that it must remember, with the epoch, sequence and time of its last batch or marker, and the start of its open transaction.',
  source: 'KIP-664',
  scope: 'node',
  initial: () => new Intervals(),
  on: {
    DescribeProducersRequest: (intervals, fact, model) => intervals.begin(model, fact, entriesOf(fact.body)),
    DescribeProducersResponse(intervals, fact, model) {
      const results = fact.body.topics.flatMap(({ partitions }) => partitions)
      return checkEach(entriesOf(fact.request.body).entries(), ([at, entry]) => {
        const described = results[at]
        if (described === undefined) return `the DescribeProducers response omits ${entry.topic}-${entry.index}`
        const invalid = codesIf({ INVALID_TOPIC_EXCEPTION: !isValidTopicName(entry.topic) })
        const routed = { ...entry, code: described.errorCode, invalid, isForAnyReplica: true }
        return checkRouted(intervals, model, fact, routed, (served) => checkProducers(served, described))
      })
    },
  },
})

function entriesOf({ topics }: FactOf<'DescribeProducersRequest'>['body']) {
  return topics.flatMap(({ name: topic, partitionIndexes }) => partitionIndexes.map((index) => ({ topic, index })))
}

function checkProducers({ what, before }: Served, { errorCode: code, activeProducers }: Described): Outcome {
  const { replica } = before
  if (code !== errorCode.NONE) return checkCode(what, code, [])
  if (replica.endOffset !== before.endOffset) return undefined
  const hasWritten = (id: number) => replica.batches.some(({ header }) => header.producerId === id)
  const stranger = activeProducers.find(({ producerId }) => !hasWritten(producerId))
  if (stranger !== undefined) return `${what} returned producer ${stranger.producerId}, which has not written there`
  return checkEach(replica.producers, ([producerId, producer]) => {
    if (producer.mayBeForgotten) return undefined
    const expected = descriptionOf(producer, replica.startOffset)
    const described = activeProducers.find((one) => one.producerId === producerId)
    const actual = Object.fromEntries(Object.keys(expected).map((field) => [field, described?.[field as keyof Active]]))
    return checkEquals(`${what} and producer ${producerId}`, actual, [expected])
  })
}

/** Leaves out what the broker may have forgotten: an earlier marker, and the start of a transaction that may be below the log start. */
function descriptionOf(producer: Producer, startOffset: number): Partial<Active> {
  const { last, markers, transactions, openTransaction } = producer
  const lastBatch = lastInEpoch(producer)
  const firstOffset = openTransaction?.firstOffset
  const isStartKnown =
    startOffset === 0 || firstOffset === undefined || (transactions.at(-2)?.markerOffset ?? -1) >= startOffset
  return {
    producerEpoch: last.producerEpoch,
    lastSequence: lastBatch === undefined ? -1 : lastSequenceOf(lastBatch),
    lastTimestamp: last.maxTimestamp,
    ...(last.isControl && { coordinatorEpoch: markers.at(-1)!.coordinatorEpoch }),
    ...(markers.length === 0 && !last.isTransactional && { coordinatorEpoch: -1 }),
    ...(isStartKnown && { currentTxnStartOffset: firstOffset ?? -1 }),
  }
}
