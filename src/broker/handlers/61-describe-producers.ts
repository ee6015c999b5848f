/** DescribeProducers (key 61), version 0: returns the producer state of a partition (KIP-664). Followers serve it too. */

import { apis } from '../../protocol/apis.ts'
import { errorCode, errorMessage } from '../../protocol/errors.ts'
import type { DescribeProducersResponseInput } from '../../protocol/messages/61-describe-producers.ts'
import type { Access } from '../authorization/access.ts'
import { topicNameProblem } from '../controller/topic-name.ts'
import type { ProducerEntry } from '../log/producers/producer-entry.ts'
import { localReplica } from './local-replica.ts'
import { denialOf } from './needs.ts'
import { limitRepeats } from './repeats.ts'
import { handler, type Services } from './services.ts'

type Answered = DescribeProducersResponseInput['topics'][number]['partitions'][number]

const needs = { perResource: ['Topic:Read'] } as const

export const handleDescribeProducers = handler(
  apis.describeProducers,
  needs,
  (services, { access }, { topics }, answer) => {
    const accepts = limitRepeats()
    answer({
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes
          .filter((index) => accepts(`${index} ${name}`))
          .map((index) => describePartition(services, access, name, index)),
      })),
    })
  },
)

function describePartition(services: Services, access: Access<'Topic:Read'>, topic: string, index: number): Answered {
  const base = { partitionIndex: index, errorMessage: null }
  const problem = topicNameProblem(topic)
  if (problem !== undefined) {
    const invalid = { errorCode: errorCode.INVALID_TOPIC_EXCEPTION, errorMessage: `Topic name is invalid: ${problem}` }
    return { ...base, ...invalid, activeProducers: [] }
  }
  if (!access.allows('Topic:Read', topic)) return { ...base, ...denialOf('Topic:Read'), activeProducers: [] }
  const partition = localReplica(services, { topic, index, currentLeaderEpoch: -1 }, 'any')
  if (typeof partition === 'number') {
    const why = services.image.topic(topic) === undefined ? errorMessage(partition) : null
    return { ...base, errorCode: partition, errorMessage: why, activeProducers: [] }
  }
  return { ...base, errorCode: errorCode.NONE, activeProducers: partition.log.producers.entries().map(activeProducer) }
}

/** A producer that is known only from a transaction marker has no sequence number. */
function activeProducer(entry: ProducerEntry): Answered['activeProducers'][number] {
  return {
    producerId: entry.producerId,
    producerEpoch: entry.epoch,
    coordinatorEpoch: entry.coordinatorEpoch,
    lastSequence: entry.batches.at(-1)?.lastSequence ?? -1,
    lastTimestamp: entry.lastTimestamp,
    currentTxnStartOffset: entry.currentTransactionFirstOffset,
  }
}
