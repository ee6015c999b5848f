/**
 * EndTxn (key 26), versions 0 to 5: commits or aborts a transaction. The response is sent when the decision is committed in
 * `__transaction_state`. The markers follow, so a consumer may see the records a little later.
 *
 * Version 5 is protocol 2 of KIP-890: the response carries the producer's next epoch.
 */

import { apis } from '../../protocol/apis.ts'
import { replyOf } from '../transactions/steps.ts'
import { handler } from './services.ts'
import { codeForVersion } from './transaction-replies.ts'

const FENCED_SINCE = 2
const NEW_EPOCH_SINCE = 5

const needs = { required: ['TransactionalId:Write'] } as const

export const handleEndTxn = handler(apis.endTxn, needs, ({ transactions }, { apiVersion }, request, answer) => {
  const { transactionalId, producerId, producerEpoch, committed: isCommit } = request
  const shard = transactions.shardOf(transactionalId)
  if (typeof shard === 'number') return answer(replyOf(shard))
  const protocol = apiVersion < NEW_EPOCH_SINCE ? 0 : 2
  shard.endTransaction(transactionalId, { producerId, producerEpoch, isCommit, protocol }, (reply) =>
    answer({ ...reply, errorCode: codeForVersion(reply.errorCode, apiVersion >= FENCED_SINCE) }),
  )
})
