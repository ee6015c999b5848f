/**
 * InitProducerId (key 22), versions 0 to 5: gives a producer an id and an epoch.
 *
 * Without a transactional id, any broker responds with a new id, even if the producer sends its current one. An id is returned only
 * after its block is committed. With a transactional id, the coordinator fences earlier producers and aborts their transaction.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { InitProducerIdRequest } from '../../protocol/messages/22-init-producer-id.ts'
import { NONE } from '../../protocol/record-batch.ts'
import { replyOf } from '../transactions/steps.ts'
import { handler } from './services.ts'
import { codeForVersion } from './transaction-replies.ts'

const FENCED_SINCE = 4

const needs = {
  required: [
    {
      permission: 'TransactionalId:Write',
      when: ({ transactionalId }: InitProducerIdRequest) => transactionalId !== null,
      condition: 'with an id',
    },
    // A producer that may write to any topic may be idempotent (KIP-679).
    {
      permission: 'Cluster:IdempotentWrite',
      or: 'Topic:Write',
      when: ({ transactionalId }: InitProducerIdRequest) => transactionalId === null,
      condition: 'without',
    },
  ],
} as const

export const handleInitProducerId = handler(apis.initProducerId, needs, (services, { apiVersion }, request, answer) => {
  const { producerIds, transactions, settings } = services
  const { transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch } = request
  const refuse = (code: ErrorCode): void => answer(replyOf(code))
  // A producer sends both its id and its epoch, or neither.
  if ((producerId === NONE) !== (producerEpoch === NONE) || transactionalId === '')
    return refuse(errorCode.INVALID_REQUEST)
  if (transactionalId === null) {
    const isAccepted = producerIds.next((error, next) => {
      if (error !== undefined) return refuse(errorCode.COORDINATOR_LOAD_IN_PROGRESS)
      answer({ errorCode: errorCode.NONE, producerId: next, producerEpoch: 0 })
    })
    return isAccepted ? undefined : refuse(errorCode.COORDINATOR_LOAD_IN_PROGRESS)
  }
  if (timeoutMs <= 0 || timeoutMs > settings.value('transaction.max.timeout.ms'))
    return refuse(errorCode.INVALID_TRANSACTION_TIMEOUT)
  const shard = transactions.shardOf(transactionalId)
  if (typeof shard === 'number') return refuse(shard)
  const current = producerId === NONE ? undefined : { producerId, producerEpoch }
  shard.initProducer(transactionalId, { timeoutMs, current }, (reply) =>
    answer({ ...reply, errorCode: codeForVersion(reply.errorCode, apiVersion >= FENCED_SINCE) }),
  )
})
