import { describe, expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { ZERO_UUID } from '../../../../../src/protocol/uuid.ts'
import { batch } from '../judge.ts'
import { type ReplicasJudge, replicated } from './replicas-judge.ts'

const place = { name: 'orders', topic: 'orders', topicId: ZERO_UUID }

/** Node 1 acknowledges the record at an offset to a producer that wants all replicas. */
function acknowledge(judge: ReplicasJudge, at: number, acks = -1): void {
  const request = { acks, topicData: [{ ...place, partitionData: [{ index: 0, records: batch({ at }) }] }] }
  const answer = { index: 0, errorCode: 0, baseOffset: at }
  judge.said(1, apis.produce, request, { responses: [{ ...place, partitionResponses: [answer] }] })
}

/** A node shows a consumer records, and a high watermark. */
function show(judge: ReplicasJudge, node: number, highWatermark: number, records: Uint8Array | null = null): void {
  const partitions = [
    { partitionIndex: 0, errorCode: 0, highWatermark, records, divergingEpoch: { epoch: -1, endOffset: -1 } },
  ]
  judge.said(node, apis.fetch, { topics: [] }, { responses: [{ ...place, partitions }] })
}

describe('S2: the records of a leader epoch', () => {
  test('come from its leader, and are the same everywhere', () => {
    const judge = replicated()
    judge.follows(2, 1)
    judge.leads(3, 1, 2)
    judge.append([3, 2], { at: 3, leaderEpoch: 1 })
    expect(judge.broken).toEqual([])
    judge.append([3], { at: 4, leaderEpoch: 1 })
    judge.append([2], { at: 4, leaderEpoch: 1, value: 'another' })
    judge.append([2], { at: 5, leaderEpoch: 1 })
    expect(judge.broken).toEqual([
      'S2: node 2 appended offset 4 of epoch 1 to orders-0, but the leader of that epoch has a different record there',
      'S2: node 2 appended offset 5 of epoch 1 to orders-0, but no leader ever had that record; this node follows in epoch 1',
    ])
  })

  test('may be found at a start, if the previous incarnation ended before it reported them', () => {
    const judge = replicated()
    judge.adopt(1, { at: 3 })
    judge.reload(1, 'process-kill', 4)
    judge.append([2], { at: 3 })
    expect(judge.broken).toEqual([])
  })
})

describe('S8: a request that names a leader epoch', () => {
  /** A consumer that names epoch 0 is answered by node 1. */
  const ask = (judge: ReplicasJudge, code: number): void => {
    const partitions = [{ partition: 0, currentLeaderEpoch: 0 }]
    const answer = {
      partitionIndex: 0,
      errorCode: code,
      highWatermark: 2,
      records: null,
      divergingEpoch: { epoch: -1, endOffset: -1 },
    }
    judge.said(
      1,
      apis.fetch,
      { topics: [{ ...place, partitions }] },
      { responses: [{ ...place, partitions: [answer] }] },
    )
  }

  test('is answered by a replica that is in this epoch, and refused by any other', () => {
    const judge = replicated()
    judge.nowUs = 10
    ask(judge, errorCode.NONE)
    judge.leads(1, 1, 2)
    // It may have been taken before the epoch changed.
    ask(judge, errorCode.NONE)
    judge.nowUs = 11
    ask(judge, errorCode.FENCED_LEADER_EPOCH)
    expect(judge.broken).toEqual([])
    ask(judge, errorCode.NONE)
    expect(judge.broken).toEqual(['S8: node 1, in leader epoch 1 of orders-0, served a request for epoch 0'])
  })
})

describe('S3: a replica that may lead next', () => {
  test('has all committed records, when it joins the ISR and when more are committed', () => {
    const judge = replicated()
    judge.change({ isr: [1, 3] })
    judge.truncate(2, 2)
    judge.high([1], 3)
    expect(judge.broken).toEqual([])
    judge.change({ isr: [1, 2, 3] })
    expect(judge.broken).toEqual([
      'S3: node 2 is in sync in orders-0 but has records only up to 2; offsets below 3 are committed, and it could become the leader',
    ])
  })

  test('has all committed records also if it is eligible without being in sync', () => {
    const judge = replicated()
    judge.truncate(2, 2)
    judge.change({ isr: [1], eligibleLeaderReplicas: [3] })
    judge.high([1], 3)
    expect(judge.broken).toEqual([])
    judge.change({ isr: [1], eligibleLeaderReplicas: [2, 3] })
    expect(judge.broken[0]).toContain(
      'S3: node 2 is eligible to lead in orders-0 but has records only up to 2; offsets below 3 are committed, and it could become the leader',
    )
  })

  test('may lack committed records after a power loss, until its broker registers again', () => {
    const judge = replicated()
    judge.register([1, 1], [2, 2], [3, 3])
    judge.reload(2, 'power-loss', 0)
    expect(judge.broken).toEqual([])
    judge.register([2, 9])
    judge.follows(2, 0)
    expect(judge.broken[0]).toContain(
      'S3: node 2 is in sync in orders-0 but has records only up to 0; offsets below 2 are committed, and it could become the leader',
    )
  })
})

describe('S4: a record that is acknowledged with acks=all', () => {
  test('is committed', () => {
    const judge = replicated()
    acknowledge(judge, 1)
    acknowledge(judge, 2, 1)
    expect(judge.broken).toEqual([])
    acknowledge(judge, 2)
    expect(judge.broken).toEqual([
      'S4: node 1 acknowledged offset 2 of orders-0 with acks=all, but only offsets below 2 are committed',
    ])
  })

  test('counts a replica that lost power only for what it had then', () => {
    const judge = replicated()
    judge.change({ isr: [1, 2] })
    judge.truncate(3, 2)
    judge.reload(2, 'power-loss', 2)
    judge.append([1], { at: 3 })
    judge.high([1], 4)
    acknowledge(judge, 2)
    expect(judge.found('S4')).toEqual([])
    acknowledge(judge, 3)
    expect(judge.found('S4')).toHaveLength(1)
  })

  test('is in at least min.insync.replicas logs', () => {
    const judge = replicated()
    judge.change({ isr: [1] })
    judge.append([1], { at: 3 })
    judge.high([1], 4)
    judge.minInSync = 1
    acknowledge(judge, 3)
    expect(judge.broken).toEqual([])
    judge.minInSync = 2
    acknowledge(judge, 3)
    expect(judge.broken).toEqual([
      'S4: node 1 acknowledged offset 3 of orders-0 with acks=all; min.insync.replicas requires 2 replicas, but only 1 have it (1)',
    ])
  })

  test('counts a follower that a cancelled move has removed, until the leader learns of that', () => {
    const judge = replicated()
    const partition = 'orders-0'
    judge.event(1, { type: 'IsrAdopted', partition, partitionEpoch: 1, isr: [1, 3] })
    judge.append([1, 3], { at: 3 })
    const fetch = { follower: 3, offset: 4, previousOffset: -1, logStartOffset: 0, brokerEpoch: 3 }
    judge.event(1, { type: 'FollowerFetched', partition, ...fetch })
    judge.change({ replicas: [1, 2], isr: [1] })
    judge.high([1], 4)
    acknowledge(judge, 3)
    expect(judge.found('S4')).toEqual([])
    judge.event(1, { type: 'IsrAdopted', partition, partitionEpoch: 2, isr: [1] })
    acknowledge(judge, 3)
    expect(judge.found('S4')).toHaveLength(1)
  })
})

describe('S6: the leader of a partition in an epoch', () => {
  test('was elected by the committed metadata, which may become known a little later', () => {
    const judge = replicated()
    judge.leads(2, 1, 2)
    judge.change({ leader: 2 })
    expect(judge.broken).toEqual([])
    judge.leads(3, 1, 2)
    judge.leads(3, 2, 2)
    expect(judge.broken).toEqual(['S6: node 3 leads orders-0 in epoch 1; the committed leader of that epoch is node 2'])
    judge.change({ leader: -1 })
    expect(judge.broken[1]).toContain('the committed leader of that epoch is nobody')
  })

  test('never goes back to an earlier epoch, not even in a later incarnation', () => {
    const judge = replicated()
    judge.follows(2, 3)
    judge.reload(2, 'process-kill', 3)
    judge.follows(2, 1)
    expect(judge.broken).toEqual(['S6: node 2 went back from leader epoch 3 of orders-0 to 1'])
  })
})

describe('S9: a consumer', () => {
  test('is never shown uncommitted records, by a leader or by a follower', () => {
    const judge = replicated()
    show(judge, 1, 2, batch({ at: 1 }))
    show(judge, 3, 1, batch({ at: 0 }))
    expect(judge.broken).toEqual([])
    show(judge, 3, 3)
    show(judge, 3, 2, batch({ at: 2 }))
    expect(judge.broken).toEqual([
      'S9: node 3 reported 3 as its high watermark in orders-0, but only offsets below 2 are committed',
      'S9: node 3 showed a consumer the record at 2 in orders-0, but only offsets below 2 are committed',
    ])
  })

  test('is given no latest offset beyond the committed records', () => {
    const judge = replicated()
    const list = (timestamp: number, offset: number) => {
      const topic = { name: 'orders', partitions: [{ partitionIndex: 0, timestamp }] }
      const answer = { name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0, offset }] }
      judge.said(1, apis.listOffsets, { replicaId: -1, topics: [topic] }, { topics: [answer] })
    }
    list(-1, 2)
    expect(judge.broken).toEqual([])
    list(-1, 3)
    expect(judge.broken).toEqual([
      'S9: node 1 reported 3 as its latest offset in orders-0, but only offsets below 2 are committed',
    ])
  })

  test('reads from a follower what its leader committed', () => {
    const judge = replicated()
    judge.high([3], 3)
    expect(judge.broken).toEqual([
      'S9: node 3, a follower of orders-0, has the high watermark 3, but no leader has committed more than 2',
    ])
  })
})

describe('S3: a follower that its leader proposes for the ISR', () => {
  /** Node 3 has offsets 0 to 2 and is out of the ISR; the others have committed offset 3. */
  const found = (partitionEpoch: number, brokerEpoch: number): readonly string[] => {
    const judge = replicated()
    judge.register([1, 11], [2, 12], [3, 13])
    judge.change({ isr: [1, 2] })
    judge.append([1, 2], { at: 3 })
    judge.high([1], 4)
    const about = { partition: 'orders-0', topicId: judge.topicId, leaderEpoch: 0, partitionEpoch }
    judge.event(1, { type: 'IsrChangeAsked', ...about, isr: [{ brokerId: 3, brokerEpoch }] })
    return judge.broken
  }

  test('has everything that is committed', () => {
    expect(found(1, 13)).toEqual([
      'S3: node 3 is proposed for the ISR in orders-0 but has records only up to 3; offsets below 4 are committed, and it could become the leader',
    ])
  })

  test('may lack committed records if the controller will refuse the request', () => {
    expect(found(0, 13)).toEqual([])
    expect(found(1, 9)).toEqual([])
  })
})
