import { expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import { describedQuorum } from '../../../../../src/sim/invariants/responses/described-metadata.ts'
import { QuorumScript } from '../quorum-script.ts'

test.each([
  [2, []],
  [3, ['DescribeQuorum returned the high watermark 3; expected -1 to 2']],
])(
  'a high watermark of %i is compared with that of the leader, even before it delivers the records',
  (highWatermark, expected) => {
    const cluster = new QuorumScript([describedQuorum])
    cluster.role(1, 'leader', 1)
    cluster.model.applyTrace(1, { type: 'QuorumHighWatermarkMoved', highWatermark: 2 })
    const currentVoters = [1, 2, 3].map((replicaId) => ({ replicaId, logEndOffset: 5 }))
    const partition = { errorCode: 0, leaderId: 1, leaderEpoch: 1, highWatermark, currentVoters, observers: [] }
    const respond = cluster.request(1, apis.describeQuorum, { topics: [{ topicName: '__cluster_metadata' }] })
    respond({ topics: [{ partitions: [partition] }] })
    expect(cluster.messages).toEqual(expected)
  },
)
