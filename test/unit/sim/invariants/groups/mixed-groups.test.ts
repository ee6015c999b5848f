/** The judges of groups that move from one protocol to the other while they have members. */

import { beforeEach, expect, test } from 'vitest'
import { gone, holding, inEpoch, joined } from './assigned-records.ts'
import { classicGroup, GroupsJudge } from './groups-judge.ts'

let judge: GroupsJudge

/** Members a and b have a partition each when c comes, which speaks the new protocol. */
function upgrade(ofB: readonly number[]): readonly string[] {
  const members = [joined('a', { isClassic: true }), joined('b', { isClassic: true }), joined('c')]
  const held = [holding('a', { epoch: 3, has: [0] }), holding('b', { epoch: 3, has: ofB }), holding('c', { epoch: 4 })]
  return judge.step(classicGroup(null), inEpoch(4), ...members, ...held)
}

beforeEach(() => {
  judge = new GroupsJudge()
  judge.group(3, [
    { id: 'a', has: [0] },
    { id: 'b', has: [1] },
  ])
})

test('S16: members keep what their leader gave them when the group changes its protocol', () => {
  expect(upgrade([1])).toEqual([])
  judge = new GroupsJudge()
  judge.group(3, [{ id: 'b', has: [1] }])
  expect(upgrade([])).toEqual([
    'S16: in the group billing orders-1 was taken from b, which has not confirmed its revocation',
  ])
})

test('S16: who has given up what it had before it joined again has lost nothing', () => {
  judge.joinAgain('b', -1, [])
  judge.joinAgain('b', 3, [])
  expect(upgrade([])).toEqual([])
})

test('S16: a member of the classic protocol says that it has given something up when it joins again', () => {
  upgrade([1])
  judge.joinAgain('b', 3, [1])
  judge.step(holding('b', { epoch: 3, revoking: [1] }))
  judge.joinAgain('b', 3, [])
  expect(judge.step(holding('b', { epoch: 4, previousEpoch: 3 }), holding('c', { epoch: 4, has: [1] }))).toEqual([])
  judge.joinAgain('a', 3, [0])
  expect(judge.step(holding('a', { epoch: 4, previousEpoch: 3 }))).toEqual([
    'S16: in the group billing orders-0 was taken from a, which has not confirmed its revocation',
  ])
})

test('S16: a member of the classic protocol is told what is on record for it in its epoch', () => {
  upgrade([1])
  expect([judge.sync('a', 3)([0]), judge.sync('b', 3)([1])]).toEqual([[], []])
  expect(judge.sync('b', 3)([0, 1])).toEqual([
    'S16: node 1 sent b an assignment for generation 3 of the group billing that is not persisted',
  ])
})

test('S16: a name changes hands at once where one of both speaks the classic protocol', () => {
  const named = { instanceId: 'desk' }
  judge.step(inEpoch(1), joined('d', { ...named, isClassic: true }), holding('d', { epoch: 1 }))
  judge.step(gone('d'), joined('e', named), holding('e', { epoch: 1 }))
  expect(judge.step(gone('e'), joined('f', { ...named, isClassic: true }), holding('f', { epoch: 1 }))).toEqual([])
})
