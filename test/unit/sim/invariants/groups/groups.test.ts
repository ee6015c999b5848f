import { beforeEach, describe, expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import { GroupsJudge } from './groups-judge.ts'

let judge: GroupsJudge

beforeEach(() => {
  judge = new GroupsJudge()
})

describe('S17: a commit that was acknowledged', () => {
  test('is in the committed log', () => {
    const acknowledge = judge.commitOffset(5)
    judge.position(5, false)
    expect(acknowledge()).toEqual([
      'S17: node 1 acknowledged the commit of offset 5 of orders-0 for the group billing, but its record is not committed in __consumer_offsets-0',
    ])
    judge = new GroupsJudge()
    const acknowledgeLater = judge.commitOffset(5)
    judge.position(5)
    expect(acknowledgeLater()).toEqual([])
  })

  test('was written for that request, not for an earlier one', () => {
    judge.position(5)
    expect(judge.commitOffset(5)()).toHaveLength(1)
  })

  test('is what is fetched from then on, or a later one', () => {
    judge.position(5)
    const answer = judge.fetchOffset()
    judge.position(7)
    expect([answer(5), judge.fetchOffset()(7)]).toEqual([[], []])
    expect(judge.fetchOffset()(5)).toEqual([
      'S17: node 1 returned 5 as the position of the group billing in orders-0, but the group committed 7',
    ])
  })

  test('is not there any more once it was deleted, or a power loss took it', () => {
    judge.position(5)
    judge.position(null)
    expect(judge.fetchOffset()(-1)).toEqual([])
    judge.lose(1)
    expect(judge.fetchOffset()(5)).toEqual([])
    expect(judge.fetchOffset()(-1)).toEqual([
      'S17: node 1 returned nothing as the position of the group billing in orders-0, but the group committed 5',
    ])
  })

  test('need not be known to a node that does not know yet that another one leads', () => {
    judge.position(5)
    judge.lead(2, 1)
    judge.position(7)
    expect([judge.fetchOffset(1)(5), judge.fetchOffset(2)(7)]).toEqual([[], []])
    expect(judge.fetchOffset(2)(5)).toHaveLength(1)
  })
})

describe('S17: a commit', () => {
  test('of a member that slept through a rebalance is refused', () => {
    judge.group(3, [{ id: 'a' }])
    const [late, inTime] = [judge.commitOffset(5, 3, 'a'), judge.commitOffset(5, 3, 'a')]
    judge.position(5)
    expect(inTime()).toEqual([])
    judge.group(4, [{ id: 'a' }])
    // It was asked for before.
    expect(late()).toEqual([])
    expect(judge.commitOffset(5, 3, 'a')(22)).toEqual([])
    const taken = judge.commitOffset(5, 3, 'a')
    judge.position(5)
    expect(taken()).toEqual([
      'S17: node 1 accepted a commit from a for the group billing, but it sent generation 3 and the persisted generation is 4',
    ])
  })

  test('of who is in no group asks for no generation', () => {
    judge.group(3, [])
    const commit = judge.commitOffset(5)
    judge.position(5)
    expect(commit()).toEqual([])
  })
})

describe('S16: a member', () => {
  test('is answered as one while it is on record, or in a generation that is not yet', () => {
    judge.group(3, [{ id: 'a' }])
    // Nobody knows yet whether the coordinator has loaded the group.
    expect(judge.heartbeat('b', 3)()).toEqual([])
    judge.join()
    expect([judge.heartbeat('a', 3)(), judge.heartbeat('b', 4)(), judge.heartbeat('b', 3)(25)]).toEqual([[], [], []])
    expect(judge.heartbeat('b', 3)()).toEqual([
      'S16: node 1 accepted b as a member of the group billing, but it is not in the persisted generation 3',
    ])
  })

  test('of an earlier generation is told so', () => {
    judge.group(3, [{ id: 'a' }])
    judge.join()
    expect(judge.heartbeat('a', 2)()).toEqual([
      'S16: node 1 accepted a as a member of the group billing, but it sent generation 2 and the persisted generation is 3',
    ])
  })

  test('is told what is on record for it', () => {
    judge.group(3, [{ id: 'a', has: [0] }])
    expect(judge.sync('a', 3)([0])).toEqual([])
    expect(judge.sync('a', 3)([1])).toEqual([
      'S16: node 1 sent a an assignment for generation 3 of the group billing that is not persisted',
    ])
    judge = new GroupsJudge()
    const answer = judge.sync('a', 1)
    judge.group(1, [{ id: 'a', has: [0] }], false)
    expect(answer([0])).toHaveLength(1)
  })
})

test('S16: no two members of a generation have the same partition, or the same name', () => {
  judge.group(3, [
    { id: 'a', has: [0, 1] },
    { id: 'b', has: [1] },
  ])
  expect(judge.heartbeat('a', 3)()).toEqual(['S16: in generation 3 of the group billing both a and b have orders-1'])
  judge = new GroupsJudge()
  judge.group(3, [
    { id: 'a', instance: 'desk' },
    { id: 'b', instance: 'desk' },
  ])
  expect(judge.heartbeat('a', 3)()).toEqual([
    'S16: in generation 3 of the group billing both a and b have the instance id desk',
  ])
})

test('what others ask a broker is no concern of groups', () => {
  expect(judge.ask(apis.metadata, {})({})).toEqual([])
})
