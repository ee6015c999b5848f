import { describe, expect, test } from 'vitest'
import type { Uuid } from '../../../../../src/protocol/uuid.ts'
import { ReplicasJudge, replicated } from './replicas-judge.ts'

describe('S2: what is committed in a partition', () => {
  test('is the same on every replica, below its high watermark', () => {
    const judge = replicated()
    judge.high([1, 3], 3)
    expect(judge.broken).toEqual([])
    judge.truncate(2, 2)
    judge.broken.length = 0
    judge.leads(2, 1, 2)
    judge.append([2], { at: 2, value: 'another', leaderEpoch: 1 })
    judge.high([2], 3)
    expect(judge.found('S2')).toEqual([
      'S2: node 2 has a record of epoch 1 at offset 2 of orders-0, below its high watermark 3, but a different record is committed there, of epoch 0',
    ])
  })

  test('is cut off by nobody, and what is not may be', () => {
    const judge = replicated()
    judge.truncate(2, 2)
    expect(judge.broken).toEqual([])
    judge.truncate(3, 1)
    expect(judge.found('S2')).toEqual([
      'S2: node 3 truncated orders-0 to 1 and removed the record of epoch 0 at 1, but offsets below 2 are committed',
    ])
  })

  test('may lie behind a follower, and is compared once it knows of it', () => {
    const judge = replicated()
    judge.high([1], 3)
    judge.reload(2, 'process-kill', 3)
    judge.follows(2, 1, 1)
    judge.high([2], 3)
    expect(judge.broken).toEqual([])
  })

  test('belongs to its topic: one made anew under the name begins with nothing', () => {
    const judge = replicated()
    judge.commitMetadata({ type: 'RemoveTopicRecord', version: 0, topicId: judge.topicId })
    for (const node of [1, 2, 3]) judge.loses(node)
    judge.topicId = 'another' as Uuid
    judge.leads(1, 0)
    judge.append([1], { at: 0, value: 'another' })
    expect(judge.broken).toEqual([])
  })
})

describe('the start of a log', () => {
  test('is told too low by who leads no longer and does not know it, and by nobody else', () => {
    const judge = replicated()
    judge.event(2, { type: 'LogStartMoved', partition: 'orders-0', startOffset: 1 })
    expect(judge.watch.restored).toEqual([])
    judge.change({ leader: 2 })
    judge.leads(2, 1, 2)
    judge.event(2, { type: 'LogStartMoved', partition: 'orders-0', startOffset: 2 })
    expect(judge.watch.restored).toEqual([{ key: 'orders-0', fromOffset: 0, endOffset: 2 }])
  })
})

describe('S1: who leads a partition', () => {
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

  test('may learn late that it did, when later epochs have committed more', () => {
    const judge = replicated()
    judge.leads(2, 2, 2)
    judge.append([2, 3], { at: 3, leaderEpoch: 2 })
    judge.high([2], 4)
    judge.leads(1, 1, 2)
    expect(judge.found('S1')).toEqual([])
  })
})

describe('a power loss', () => {
  test('may take of the only replica what it had not flushed, which excuses the history', () => {
    const judge = new ReplicasJudge([1])
    judge.leads(1, 0)
    judge.append([1], { at: 0 })
    judge.append([1], { at: 1 })
    judge.high([1], 2)
    judge.reload(1, 'power-loss', 1)
    judge.leads(1, 2, 1)
    judge.append([1], { at: 1, value: 'another', leaderEpoch: 2 })
    judge.high([1], 2)
    expect(judge.broken).toEqual([])
    expect(judge.watch.lost).toEqual([{ key: 'orders-0', fromOffset: 1, endOffset: 2, atTimeUs: 77 }])
  })

  test('excuses nothing where there are other replicas: who has lost committed records may not lead', () => {
    const judge = replicated()
    judge.reload(2, 'power-loss', 0)
    judge.follows(2, 1)
    expect([judge.found('S1'), judge.watch.lost]).toEqual([[], []])
    judge.leads(2, 2)
    expect(judge.found('S1')).toEqual([
      'S1: node 2 leads orders-0 in epoch 2 with a log that ends at 0, but offsets below 2 are committed',
    ])
  })
})
