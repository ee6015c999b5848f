import { describe, expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import { METADATA_TOPIC_ID } from '../../../../../src/protocol/uuid.ts'
import { ClusterJudge } from './cluster-judge.ts'

/** Node 3 asked a leader in that epoch for what lies behind an offset, and was sent some. */
function sent(judge: ClusterJudge, leader: number, epoch: number, offset: number): void {
  const asked = { partition: 0, currentLeaderEpoch: epoch, fetchOffset: offset }
  const request = { topics: [{ topicId: METADATA_TOPIC_ID, partitions: [asked] }] }
  const response = { responses: [{ partitions: [{ records: new Uint8Array(100) }] }] }
  judge.answered(leader, apis.fetch, request, response, 3)
}

describe('S2: a follower', () => {
  test('copies the leader of its epoch', () => {
    const judge = new ClusterJudge()
    judge.role(3, 'follower', 1, 1)
    sent(judge, 1, 1, 0)
    judge.append(3, { at: 0, epoch: 1 })
    judge.append(3, { at: 1, epoch: 1 })
    judge.role(3, 'follower', 2, 2)
    sent(judge, 2, 2, 2)
    judge.append(3, { at: 2, epoch: 1 })
    expect(judge.strayed).toEqual([])
  })

  test('takes nothing that a leader of before has sent, be it the same', () => {
    const judge = new ClusterJudge()
    judge.role(3, 'follower', 1, 1)
    sent(judge, 1, 1, 0)
    judge.role(3, 'follower', 2, 2)
    judge.append(3, { at: 0, epoch: 1 })
    expect(judge.strayed).toEqual([
      'node 3, which follows node 2 in epoch 2, appends offset 0 to its metadata log, but received it from a different leader',
    ])
  })

  test('that leads makes its own', () => {
    const judge = new ClusterJudge()
    judge.role(3, 'leader', 1)
    judge.append(3, { at: 0, epoch: 1 })
    expect(judge.strayed).toEqual([])
  })
})
