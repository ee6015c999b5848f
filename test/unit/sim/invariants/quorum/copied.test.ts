import { describe, expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import { METADATA_TOPIC_ID } from '../../../../../src/protocol/uuid.ts'
import { followersCopyTheirLeader } from '../../../../../src/sim/invariants/quorum/log-matching.ts'
import { QuorumScript } from '../quorum-script.ts'

/** Node 3 asked a leader in that epoch for what lies behind an offset, and was sent some. */
function sent(cluster: QuorumScript, leader: number, epoch: number, offset: number): void {
  const asked = { partition: 0, currentLeaderEpoch: epoch, fetchOffset: offset }
  const request = { topics: [{ topicId: METADATA_TOPIC_ID, partitions: [asked] }] }
  const response = { responses: [{ topicId: METADATA_TOPIC_ID, partitions: [{ records: new Uint8Array(100) }] }] }
  cluster.answered(leader, apis.fetch, request, response, 3)
}

describe('S2: a follower', () => {
  test('copies the leader of its epoch', () => {
    const cluster = new QuorumScript([followersCopyTheirLeader])
    cluster.role(3, 'follower', 1, 1)
    sent(cluster, 1, 1, 0)
    cluster.append(3, { at: 0, epoch: 1 })
    cluster.append(3, { at: 1, epoch: 1 })
    cluster.role(3, 'follower', 2, 2)
    sent(cluster, 2, 2, 2)
    cluster.append(3, { at: 2, epoch: 1 })
    expect(cluster.messages).toEqual([])
  })

  test('accepts no record from an earlier leader, even an identical one', () => {
    const cluster = new QuorumScript([followersCopyTheirLeader])
    cluster.role(3, 'follower', 1, 1)
    sent(cluster, 1, 1, 0)
    cluster.role(3, 'follower', 2, 2)
    cluster.append(3, { at: 0, epoch: 1 })
    expect(cluster.messages).toEqual([
      'node 3, which follows node 2 in epoch 2, appends offset 0 to its metadata log, but received it from a different leader',
    ])
  })

  test('that becomes the leader may append its own records', () => {
    const cluster = new QuorumScript([followersCopyTheirLeader])
    cluster.role(3, 'leader', 1)
    cluster.append(3, { at: 0, epoch: 1 })
    expect(cluster.messages).toEqual([])
  })
})
