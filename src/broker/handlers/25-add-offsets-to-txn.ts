/**
 * AddOffsetsToTxn (key 25), versions 0 to 4: adds a group's partition of `__consumer_offsets` to a transaction, before the producer
 * sends TxnOffsetCommit. Only clients of the old protocol send it.
 */

import { apis } from '../../protocol/apis.ts'
import { OFFSETS_TOPIC } from '../../protocol/constants.ts'
import { partitionOfId } from '../coordinator/partition-of-id.ts'
import { handler } from './services.ts'
import { codeForVersion } from './transaction-replies.ts'

const FENCED_SINCE = 2

const needs = { required: ['TransactionalId:Write', 'Group:Read'] } as const

export const handleAddOffsetsToTxn = handler(
  apis.addOffsetsToTxn,
  needs,
  (services, { apiVersion }, request, answer) => {
    const { transactions, image, settings } = services
    const { transactionalId, producerId, producerEpoch, groupId } = request
    const shard = transactions.shardOf(transactionalId)
    if (typeof shard === 'number') return answer({ errorCode: shard })
    // The topic is created when the producer looks for the group's coordinator, which may be later.
    const count = image.topic(OFFSETS_TOPIC)?.partitions.length ?? settings.value('offsets.topic.num.partitions')
    const partitions = new Map([[OFFSETS_TOPIC, new Set([partitionOfId(groupId, count)])]])
    shard.addPartitions(transactionalId, { producerId, producerEpoch, partitions, protocol: 0 }, (reply) =>
      answer({ errorCode: codeForVersion(reply.errorCode, apiVersion >= FENCED_SINCE) }),
    )
  },
)
