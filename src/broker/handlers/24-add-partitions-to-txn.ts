/**
 * AddPartitionsToTxn (key 24), versions 0 to 5: adds partitions to a transaction before the producer writes to them.
 *
 * Clients of the old protocol send versions 0 to 3. From version 4, leaders send several transactions, and either add a partition
 * for a producer of protocol 2, or verify that the producer has added it (KIP-890). If one partition is unknown or
 * denied, none is added.
 */

import { apis } from '../../protocol/apis.ts'
import { isInternalTopic } from '../../protocol/constants.ts'
import { errorAnswer } from '../../protocol/error-answer.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { AddPartitionsToTxnRequest } from '../../protocol/messages/24-add-partitions-to-txn.ts'
import { writerProblem } from '../transactions/steps.ts'
import { mergedPartitions } from '../transactions/transaction-state.ts'
import type { Denial } from './needs.ts'
import { limitRepeats } from './repeats.ts'
import { type AuthorizedContext, handler, type Services } from './services.ts'
import { codeForVersion } from './transaction-replies.ts'

const FENCED_SINCE = 2
const BROKERS_SINCE = 4

type Transaction = AddPartitionsToTxnRequest['transactions'][number]

interface TopicResult {
  readonly name: string
  readonly resultsByPartition: readonly { readonly partitionIndex: number; readonly partitionErrorCode: ErrorCode }[]
}

const needs = {
  required: [
    {
      permission: 'Cluster:ClusterAction',
      when: (_: unknown, apiVersion: number) => apiVersion >= BROKERS_SINCE,
      condition: 'from version 4',
    },
  ],
  perResource: ['TransactionalId:Write', 'Topic:Write'],
  denied: ({ errorCode: code }: Denial, request: AddPartitionsToTxnRequest, apiVersion: number) =>
    apiVersion < BROKERS_SINCE ? errorAnswer(apis.addPartitionsToTxn, apiVersion, request, code) : { errorCode: code },
} as const

type Context = AuthorizedContext<(typeof needs.perResource)[number]>

export const handleAddPartitionsToTxn = handler(
  apis.addPartitionsToTxn,
  needs,
  (services, context, request, answer) => {
    if (context.apiVersion < BROKERS_SINCE) {
      const transaction = {
        transactionalId: request.v3AndBelowTransactionalId,
        producerId: request.v3AndBelowProducerId,
        producerEpoch: request.v3AndBelowProducerEpoch,
        verifyOnly: false,
        topics: request.v3AndBelowTopics,
      }
      return addOrVerify(services, context, transaction, (results) => answer({ resultsByTopicV3AndBelow: results }))
    }
    const accepts = limitRepeats()
    const transactions = request.transactions.filter(({ transactionalId }) => accepts(transactionalId))
    const results = transactions.map(({ transactionalId }) => ({
      transactionalId,
      topicResults: [] as readonly TopicResult[],
    }))
    let pending = results.length + 1
    const finished = (): void => {
      if (--pending === 0) answer({ errorCode: errorCode.NONE, resultsByTransaction: results })
    }
    for (const [at, transaction] of transactions.entries()) {
      addOrVerify(services, context, transaction, (topicResults) => {
        results[at]!.topicResults = topicResults
        finished()
      })
    }
    finished()
  },
)

function addOrVerify(
  { image, transactions }: Services,
  { apiVersion, access }: Context,
  transaction: Transaction,
  done: (results: readonly TopicResult[]) => void,
): void {
  const { transactionalId, producerId, producerEpoch } = transaction
  const partitions = mergedPartitions(transaction.topics.map((topic) => [topic.name, topic.partitions] as const))
  const respond = (codeOf: (topic: string, index: number) => ErrorCode): void =>
    done(
      [...partitions].map(([name, indexes]) => ({
        name,
        resultsByPartition: [...indexes].map((index) => ({
          partitionIndex: index,
          partitionErrorCode: codeOf(name, index),
        })),
      })),
    )
  const isClient = apiVersion < BROKERS_SINCE
  if (isClient && !access.allows('TransactionalId:Write', transactionalId)) {
    return respond(() => errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
  }
  const problemOf = (topic: string, index: number): ErrorCode | undefined => {
    const isDenied = isClient && (isInternalTopic(topic) || !access.allows('Topic:Write', topic))
    if (isDenied) return errorCode.TOPIC_AUTHORIZATION_FAILED
    return image.topic(topic)?.partitions[index] === undefined ? errorCode.UNKNOWN_TOPIC_OR_PARTITION : undefined
  }
  if ([...partitions].some(([topic, indexes]) => [...indexes].some((index) => problemOf(topic, index) !== undefined))) {
    return respond((topic, index) => problemOf(topic, index) ?? errorCode.OPERATION_NOT_ATTEMPTED)
  }
  const shard = transactions.shardOf(transactionalId)
  if (typeof shard === 'number') return respond(() => shard)
  if (transaction.verifyOnly) {
    // A pending state does not matter: the leader checks again when it appends, and a marker makes that check fail.
    const state = shard.states.get(transactionalId)
    const problem = writerProblem(state, transaction)
    if (problem !== errorCode.NONE) return respond(() => problem)
    return respond((topic, index) =>
      state?.partitions.get(topic)?.has(index) ? errorCode.NONE : errorCode.TRANSACTION_ABORTABLE,
    )
  }
  const protocol = isClient ? 0 : 2
  shard.addPartitions(transactionalId, { producerId, producerEpoch, partitions, protocol }, (reply) =>
    respond(() => codeForVersion(reply.errorCode, apiVersion >= FENCED_SINCE)),
  )
}
