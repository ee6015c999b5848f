/** DescribeTransactions (key 65), version 0: the committed state of transactional ids (KIP-664). */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { DescribeTransactionsResponseInput } from '../../protocol/messages/65-describe-transactions.ts'
import type { Access } from '../authorization/access.ts'
import { limitRepeats } from './repeats.ts'
import { handler, type Services } from './services.ts'

type Description = DescribeTransactionsResponseInput['transactionStates'][number]

const needs = { perResource: ['TransactionalId:Describe', 'Topic:Describe'] } as const

export const handleDescribeTransactions = handler(
  apis.describeTransactions,
  needs,
  (services, { access }, request, answer) => {
    answer({
      transactionStates: request.transactionalIds
        .filter(limitRepeats())
        .map((id) => describeTransaction(services, access, id)),
    })
  },
)

function describeTransaction(
  { transactions }: Services,
  access: Access<(typeof needs.perResource)[number]>,
  transactionalId: string,
): Description {
  if (!access.allows('TransactionalId:Describe', transactionalId))
    return failure(transactionalId, errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
  const shard = transactions.shardOf(transactionalId)
  if (typeof shard === 'number') return failure(transactionalId, shard)
  const state = shard.states.get(transactionalId)
  if (state === undefined) return failure(transactionalId, errorCode.TRANSACTIONAL_ID_NOT_FOUND)
  return {
    errorCode: errorCode.NONE,
    transactionalId,
    transactionState: state.status,
    transactionTimeoutMs: state.timeoutMs,
    transactionStartTimeMs: state.startMs,
    producerId: state.producerId,
    producerEpoch: state.producerEpoch,
    topics: [...state.partitions]
      .filter(([topic]) => access.allowsQuietly('Topic:Describe', topic))
      .map(([topic, indexes]) => ({ topic, partitions: [...indexes] })),
  }
}

function failure(transactionalId: string, code: ErrorCode): Description {
  const zeros = { transactionTimeoutMs: 0, transactionStartTimeMs: 0, producerId: 0, producerEpoch: 0 }
  return { errorCode: code, transactionalId, transactionState: '', ...zeros, topics: [] }
}
