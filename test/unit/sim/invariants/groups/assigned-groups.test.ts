/** The judges of groups whose coordinator assigns. */

import { beforeEach, describe, expect, test } from 'vitest'
import type { GroupRecordInput } from '../../../../../src/protocol/group-records/table.ts'
import { gone, holding, inEpoch, joined } from './assigned-records.ts'
import { GroupsJudge } from './groups-judge.ts'

let judge: GroupsJudge

beforeEach(() => {
  judge = new GroupsJudge()
})

const step = (...records: readonly GroupRecordInput[]) => judge.step(...records)

describe('S16: a partition', () => {
  test('goes to another member once the one that has it has said that it reads it no longer', () => {
    judge.beat('a', 0, [])
    step(inEpoch(1), joined('a'), holding('a', { epoch: 1, has: [0, 1] }))
    step(inEpoch(2), joined('b'), holding('b', { epoch: 2 }))
    step(holding('a', { epoch: 1, has: [0], revoking: [1] }))
    judge.beat('a', 1, [0])
    step(holding('a', { epoch: 2, previousEpoch: 1, has: [0] }))
    expect(step(holding('b', { epoch: 2, has: [1] }))).toEqual([])
  })

  test('belongs to nobody else while it is to be given back', () => {
    step(inEpoch(2), joined('a'), holding('a', { epoch: 1, has: [0], revoking: [1] }))
    expect(step(joined('b'), holding('b', { epoch: 2, has: [1] }))).toEqual([
      'S16: in the group billing both a and b own orders-1',
    ])
  })

  test('is not taken from a member that has said nothing', () => {
    judge.beat('a', 0, [])
    step(inEpoch(1), joined('a'), holding('a', { epoch: 1, has: [0, 1] }))
    judge.beat('a', 1)
    judge.beat('a', 1, [0, 1])
    expect(step(inEpoch(2), holding('a', { epoch: 2, previousEpoch: 1, has: [0] }))).toEqual([
      'S16: in the group billing orders-1 was taken from a, which has not confirmed its revocation',
    ])
  })

  test('is free when its member is gone, or away', () => {
    step(inEpoch(1), joined('a'), joined('b', { instanceId: 'desk' }), holding('a', { epoch: 1, has: [0] }))
    step(holding('b', { epoch: 1, revoking: [1] }))
    step(holding('b', { epoch: -2 }))
    expect(step(gone('a'), joined('c'), holding('c', { epoch: 1, has: [0, 1] }))).toEqual([])
  })
})

test('S16: a name is taken over from who has left, and from nobody else', () => {
  step(inEpoch(1), joined('a', { instanceId: 'desk' }), holding('a', { epoch: 1, has: [0] }))
  step(holding('a', { epoch: -2, has: [0] }))
  expect(step(gone('a'), joined('b', { instanceId: 'desk' }), holding('b', { epoch: 1, has: [0] }))).toEqual([])
  expect(step(gone('b'), joined('c', { instanceId: 'desk' }), holding('c', { epoch: 1, has: [0] }))).toEqual([
    'S16: in the group billing c has taken the instance id desk from b, which has not left',
  ])
})

describe('S16: a member', () => {
  test('hears its epoch and its partitions as they are on record', () => {
    const answer = judge.beat('a', 0, [])
    step(inEpoch(1), joined('a'), holding('a', { epoch: 1, has: [0, 1] }))
    expect([answer(1, [1, 0]), judge.beat('a', 1)(1)]).toEqual([[], []])
    expect(judge.beat('a', 1)(1, [0])).toEqual([
      'S16: node 1 sent a an assignment for epoch 1 of the group billing that is not persisted',
    ])
  })

  test('may ask in the epoch before, and in no earlier one', () => {
    step(inEpoch(3), joined('a'), holding('a', { epoch: 3, previousEpoch: 2 }))
    expect(judge.beat('a', 2)(3)).toEqual([])
    expect(judge.beat('a', 1)(3)).toEqual([
      'S16: node 1 accepted a as a member of the group billing in the stale epoch 1',
    ])
  })
})

test('S17: a commit counts in the epoch of its member', () => {
  step(inEpoch(2), joined('a'), holding('a', { epoch: 1 }))
  const [early, other] = [judge.commitOffset(5, 1, 'a'), judge.commitOffset(5, 1, 'b')]
  step(holding('a', { epoch: 2, previousEpoch: 1 }))
  judge.position(5)
  expect(early()).toEqual([])
  expect(other()).toEqual([
    'S17: node 1 accepted a commit from b for the group billing, but it sent epoch 1 and it is not a persisted member',
  ])
  const late = judge.commitOffset(5, 1, 'a')
  judge.position(5)
  expect(late().at(-1)).toBe(
    'S17: node 1 accepted a commit from a for the group billing, but it sent epoch 1 and its persisted epoch is 2',
  )
})

test('S8: no epoch falls, but that of a member that is away', () => {
  step(inEpoch(3), joined('a', { instanceId: 'desk' }), holding('a', { epoch: 3 }))
  expect([step(holding('a', { epoch: -2 })), step(holding('a', { epoch: 3 }))]).toEqual([[], []])
  expect(step(holding('a', { epoch: 2 }))).toEqual(['S8: the epoch of a in billing fell from 3 to 2'])
  expect(step(inEpoch(2)).slice(1)).toEqual(['S8: the epoch of the group billing fell from 3 to 2'])
})

describe('L6: a partition', () => {
  const pass = (ms: number): readonly string[] => {
    judge.nowUs += ms * 1000
    return judge.beat('a', 1)(1)
  }

  test('has a reader soon', () => {
    step(inEpoch(1), joined('a'), holding('a', { epoch: 1, has: [0] }))
    pass(0)
    // Three times a second for others, and one of slack.
    expect(pass(3900)).toEqual([])
    expect(pass(200)).toEqual([
      'L6: no member of the group billing has owned orders-1 for 4100 ms, although members subscribe to it',
    ])
  })

  test('waits anew when its group has changed', () => {
    step(inEpoch(1), joined('a'), holding('a', { epoch: 1, has: [0] }))
    pass(0)
    pass(3900)
    step(inEpoch(2))
    expect([pass(200), pass(3900)]).toEqual([[], []])
    step(holding('a', { epoch: 1, has: [0, 1] }))
    expect(pass(9000)).toEqual([])
  })
})
