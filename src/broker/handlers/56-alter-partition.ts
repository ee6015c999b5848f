/**
 * AlterPartition (key 56), versions 2 to 3: a partition leader asks the active controller to change the ISR. The
 * response is sent once the change is committed. Version 2 has no broker epochs (KIP-903).
 */

import { apis } from '../../protocol/apis.ts'
import { alterIsrs } from '../controller/partitions/isr-alterations.ts'
import { withoutTopics } from './needs.ts'
import { handler } from './services.ts'

const needs = { required: ['Cluster:ClusterAction'], denied: withoutTopics } as const

export const handleAlterPartition = handler(
  apis.alterPartition,
  needs,
  ({ controller }, { apiVersion }, request, answer) => {
    const topics = apiVersion >= 3 ? request.topics : request.topics.map(withoutEpochs)
    alterIsrs(controller, { ...request, topics }, answer)
  },
)

type Topic = Parameters<typeof alterIsrs>[1]['topics'][number]

function withoutEpochs({ topicId, partitions }: Topic): Topic {
  return {
    topicId,
    partitions: partitions.map((partition) => ({
      ...partition,
      newIsrWithEpochs: partition.newIsr.map((brokerId) => ({ brokerId, brokerEpoch: -1 })),
    })),
  }
}
