/**
 * OffsetForLeaderEpoch (key 23), versions 2 to 4: the leader returns the end offset of a leader epoch (KIP-101,
 * KIP-279, KIP-320). For an epoch that it does not know yet, both fields are −1 and there is no error.
 */

import { CLUSTER_NAME } from '../../protocol/acls.ts'
import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type {
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponseInput,
} from '../../protocol/messages/23-offset-for-leader-epoch.ts'
import { localReplica } from './local-replica.ts'
import { handler, type Services } from './services.ts'

type Asked = OffsetForLeaderEpochRequest['topics'][number]['partitions'][number]
type Answered = OffsetForLeaderEpochResponseInput['topics'][number]['partitions'][number]

const needs = { perResource: ['Cluster:ClusterAction', 'Topic:Describe'] } as const

export const handleOffsetForLeaderEpoch = handler(
  apis.offsetForLeaderEpoch,
  needs,
  (services, { access }, { topics }, answer) => {
    const isNode = access.allowsQuietly('Cluster:ClusterAction', CLUSTER_NAME)
    answer({
      throttleTimeMs: 0,
      topics: topics.map(({ topic, partitions }) => ({
        topic,
        partitions: partitions.map((asked) =>
          isNode || access.allows('Topic:Describe', topic)
            ? endOf(services, topic, asked)
            : { partition: asked.partition, errorCode: errorCode.TOPIC_AUTHORIZATION_FAILED },
        ),
      })),
    })
  },
)

function endOf(
  services: Services,
  topic: string,
  { partition: index, currentLeaderEpoch, leaderEpoch }: Asked,
): Answered {
  const partition = localReplica(services, { topic, index, currentLeaderEpoch }, 'leader')
  const unknown = { partition: index, leaderEpoch: -1, endOffset: -1 }
  if (typeof partition === 'number') return { ...unknown, errorCode: partition }
  const end = partition.endOfEpoch(leaderEpoch)
  if (end === undefined) return { ...unknown, errorCode: errorCode.NONE }
  return { partition: index, errorCode: errorCode.NONE, leaderEpoch: end.epoch, endOffset: end.endOffset }
}
