import { describe, expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import type { Uuid } from '../../../../../src/protocol/uuid.ts'
import { problemsHaveACause } from '../../../../../src/sim/invariants/disk/faults.ts'
import { orders } from '../judge.ts'
import { ReplicasJudge, replicated } from './replicas-judge.ts'

describe('S2: what is committed in a partition', () => {
  test('is the same on every replica, below its high watermark', () => {
    const judge = replicated()
    judge.high([1, 3], 3)
    expect(judge.broken).toEqual([])
    judge.truncate(2, 2)
    judge.violations.length = 0
    judge.leads(2, 1, 2)
    judge.append([2], { at: 2, value: 'another', leaderEpoch: 1 })
    judge.high([2], 3)
    expect(judge.found('S2')).toEqual([
      'S2: node 2 has a record of epoch 1 at offset 2 of orders-0, below its high watermark 3, but a different record is committed there, of epoch 0',
    ])
  })

  test('is never truncated, but uncommitted records may be', () => {
    const judge = replicated()
    judge.truncate(2, 2)
    expect(judge.broken).toEqual([])
    judge.truncate(3, 1)
    expect(judge.found('S2')).toEqual([
      'S2: node 3 truncated orders-0 to 1 and removed the record of epoch 0 at 1, but offsets below 2 are committed',
    ])
  })

  test.each([
    { who: 'outside the ISR', change: { isr: [1, 3] }, epoch: 0, to: 2, violations: 0 },
    { who: 'in the ISR', change: {}, epoch: 0, to: 2, violations: 1 },
    { who: 'in the ELR', change: { isr: [3], eligibleLeaderReplicas: [2] }, epoch: 0, to: 2, violations: 1 },
    { who: 'in the new epoch', change: { isr: [1, 3] }, epoch: 1, to: 2, violations: 1 },
    { who: 'that removes earlier commits', change: { isr: [1, 3] }, epoch: 0, to: 1, violations: 1 },
  ])(
    'in a later epoch is truncated by a follower $who: $violations violations',
    ({ change, epoch, to, violations }) => {
      const judge = replicated()
      judge.change({ leader: 3, ...change })
      judge.leads(3, 1, 2)
      judge.high([3], 3)
      judge.follows(2, epoch, 2)
      judge.truncate(2, to)
      expect(judge.found('S2')).toHaveLength(violations)
    },
  )

  test('may be ahead of a follower, and is compared once the follower learns of it', () => {
    const judge = replicated()
    judge.high([1], 3)
    judge.reload(2, 'process-kill', 3)
    judge.follows(2, 1, 1)
    judge.high([2], 3)
    expect(judge.broken).toEqual([])
  })

  test('belongs to its topic: a recreated topic of the same name starts empty', () => {
    const judge = replicated()
    judge.commitMetadata({ type: 'RemoveTopicRecord', version: 0, topicId: judge.topicId })
    for (const node of [1, 2, 3]) judge.loses(node)
    judge.topicId = 'another' as Uuid
    judge.leads(1, 0)
    judge.append([1], { at: 0, value: 'another' })
    expect(judge.broken).toEqual([])
  })
})

describe('deleted records', () => {
  const servedDuring = ({ model }: ReplicasJudge) =>
    model.releases().flatMap((one) => ('servedDuring' in one ? one.servedDuring : []))
  const deleteBelow = (judge: ReplicasJudge, node: number, startOffset: number) => {
    judge.epochMs = 1e12
    judge.event(node, { type: 'LogStartMoved', partition: 'orders-0', startOffset })
  }

  test('are served by a deposed leader until it learns of its successor', () => {
    const judge = replicated()
    judge.change({ leader: 2 })
    judge.leads(2, 1, 2)
    judge.nowUs = 5
    deleteBelow(judge, 2, 2)
    judge.nowUs = 9
    judge.follows(1, 1, 2)
    expect(servedDuring(judge)).toEqual([{ fromOffset: 0, fromUs: 5, untilUs: 9 }])
  })

  test('are served again after a crash has undone their deletion, until they are deleted again', () => {
    const judge = replicated()
    deleteBelow(judge, 1, 2)
    expect(servedDuring(judge)).toEqual([])
    judge.nowUs = 5
    judge.reload(1, 'process-kill', 3)
    judge.leads(1, 1, 2)
    judge.nowUs = 9
    deleteBelow(judge, 1, 2)
    expect(servedDuring(judge)).toEqual([{ fromOffset: 0, fromUs: 5, untilUs: 9 }])
  })

  test.each([
    { leader: 2, storedAgain: [{ firstOffset: 3, secondOffset: 4, recordCount: 1 }] },
    { leader: 3, storedAgain: [] },
  ])('may be stored again only by a leader that never had them: node $leader', ({ leader, storedAgain }) => {
    const judge = replicated()
    const retried = { producer: 7, value: 'retried', timestamp: 1 }
    judge.append([1, 3], { at: 3, ...retried })
    judge.high([1], 4)
    deleteBelow(judge, 1, 4)
    judge.event(2, { type: 'LogBegunAnew', partition: 'orders-0', offset: 4 })
    judge.leads(2, 1, 4)
    judge.leads(leader, 2, 4)
    judge.append([leader], { at: 4, leaderEpoch: 2, ...retried })
    expect(judge.model.releases()).toMatchObject([{ reason: 'retention', storedAgain }])
  })

  test('include those of a deleted topic whose first replica is opened later, by a broker with old metadata', () => {
    const judge = new ReplicasJudge()
    judge.commitMetadata({ type: 'RemoveTopicRecord', version: 0, topicId: judge.topicId })
    judge.leads(1, 0)
    judge.append([1], { at: 0 })
    expect(judge.model.releases()).toMatchObject([{ reason: 'topic-deleted' }])
  })
})

describe('S1: the leader of a partition', () => {
  test('has everything that was committed before its epoch', () => {
    const judge = replicated()
    judge.truncate(2, 2)
    judge.high([1], 3)
    judge.leads(3, 1, 2)
    expect(judge.found('S1')).toEqual([])
    judge.leads(2, 2, 2)
    expect(judge.found('S1')).toEqual([
      'S1: node 2 leads orders-0 in epoch 2 with a log that ends at 2, but offsets below 3 are committed',
    ])
  })

  test('may learn of its election late, when later epochs have committed more', () => {
    const judge = replicated()
    judge.leads(2, 2, 2)
    judge.append([2, 3], { at: 3, leaderEpoch: 2 })
    judge.high([2], 4)
    judge.leads(1, 1, 2)
    expect(judge.found('S1')).toEqual([])
  })
})

describe('a record that was acknowledged with acks=1', () => {
  const acknowledge = (judge: ReplicasJudge, node: number, baseOffset: number) =>
    judge.said(
      node,
      apis.produce,
      { acks: 1, topicData: [{ name: 'orders', partitionData: [{ index: 0, records: null }] }] },
      { responses: [{ name: 'orders', partitionResponses: [{ index: 0, errorCode: 0, baseOffset }] }] },
    )

  test('may be lost if a reassignment has moved the partition to another single replica', () => {
    const judge = new ReplicasJudge([1])
    judge.leads(1, 0)
    judge.change({ replicas: [2], isr: [2], leader: 2 })
    judge.append([1], { at: 0 })
    acknowledge(judge, 1, 0)
    expect(judge.model.releases()).toMatchObject([{ reason: 'failover', fromOffset: 0, endOffset: 1 }])
  })

  test('is not released by a new epoch of the only replica', () => {
    const judge = new ReplicasJudge([1])
    judge.leads(1, 0)
    judge.append([1], { at: 0 })
    acknowledge(judge, 1, 0)
    judge.change({ leader: 1 })
    expect(judge.model.releases()).toEqual([])
  })
})

describe('a power loss', () => {
  test('may lose the unflushed records of the only replica, which excuses the history', () => {
    const judge = new ReplicasJudge([1])
    judge.leads(1, 0)
    judge.append([1], { at: 0 })
    judge.append([1], { at: 1 })
    judge.high([1], 2)
    judge.nowUs = 77
    judge.reload(1, 'power-loss', 1)
    judge.leads(1, 2, 1)
    judge.append([1], { at: 1, value: 'another', leaderEpoch: 2 })
    judge.high([1], 2)
    expect(judge.broken).toEqual([])
    expect(judge.model.releases()).toMatchObject([
      { reason: 'power-loss', key: 'orders-0', fromOffset: 1, endOffset: 2, atTimeUs: 77 },
    ])
  })

  test.each([
    ['the new replica, while the old one leads', 2, 1, 0],
    ['the new replica before it has caught up, while nobody leads', 2, -1, 0],
    ['the old replica', 1, -1, 1],
  ])('during the move of a single replica, at %s', (_, node, leader, losses) => {
    const judge = new ReplicasJudge([1, 2])
    judge.change({ replicas: [2, 1], addingReplicas: [2], removingReplicas: [1], isr: [1] })
    judge.leads(1, 0)
    judge.follows(2, 0)
    judge.append([1, 2], { at: 0 })
    judge.append(leader < 0 ? [1] : [1, 2], { at: 1 })
    judge.high([1], 2)
    if (leader < 0) judge.change({ leader, isr: [] })
    judge.reload(node, 'power-loss', 0)
    expect(judge.model.releases().filter(({ reason }) => reason === 'power-loss')).toHaveLength(losses)
  })

  test('at a single replica is a cause for the new replica of its move to report lost records', () => {
    const judge = new ReplicasJudge([1, 2], [problemsHaveACause])
    const report = (message: string, offset: number) =>
      judge.event(2, { type: 'ProblemLogged', cause: 'loss', partition: orders, offset, message })
    judge.change({ replicas: [2, 1], addingReplicas: [2], removingReplicas: [1], isr: [1] })
    judge.leads(1, 0)
    judge.follows(2, 0)
    judge.append([1, 2], { at: 0 })
    judge.high([1, 2], 1)
    report('before', 0)
    judge.reload(1, 'power-loss', 0)
    report('after', 0)
    report('above', 1)
    expect(judge.violations).toEqual(
      ['before', 'above'].map((line) => expect.stringContaining(`nothing has caused: ${line}`)),
    )
  })

  test('excuses nothing if there are other replicas: a replica that lost committed records must not lead', () => {
    const judge = replicated()
    judge.reload(2, 'power-loss', 0)
    judge.follows(2, 1)
    expect([judge.found('S1'), judge.model.releases()]).toEqual([[], []])
    judge.leads(2, 2)
    expect(judge.found('S1')).toEqual([
      'S1: node 2 leads orders-0 in epoch 2 with a log that ends at 0, but offsets below 2 are committed',
    ])
  })
})
