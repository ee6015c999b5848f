import { describe, expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { CoordinatorScene } from './coordinator-scene.ts'
import { aAlone, aAndB, classicGroup, groupId, ordersId, position } from './records.ts'

describe('S17 committed positions stay', () => {
  const name = 'S17 committed positions stay'
  const uncommitted =
    'the broker answered the OffsetCommit of tool for the group billing, but the record of offset 5 of orders-0 is not committed'

  test.each([
    [true, undefined],
    [false, uncommitted],
  ])('a commit is acknowledged when its record is committed: %s', (isCommitted, violation) => {
    const scene = new CoordinatorScene(name)
    const acknowledge = scene.commitOffset(5)
    scene.write(position(5))
    if (isCommitted) scene.commit()
    expect(acknowledge().violation).toBe(violation)
  })

  test('the record was written for that request, not for an earlier one', () => {
    expect(new CoordinatorScene(name, { stored: [position(5)] }).commitOffset(5)().violation).toBe(uncommitted)
  })

  test('a fetch returns the offset that was committed when it arrived', () => {
    const scene = new CoordinatorScene(name, { stored: [position(5)] })
    const answer = scene.fetchOffset()
    scene.write(position(7)).commit()
    expect([answer(5).violation, scene.fetchOffset()(7).violation]).toEqual([undefined, undefined])
    expect(scene.fetchOffset()(5).violation).toContain(
      'it returned 5 as the position in orders-0, and the group committed 7',
    )
  })

  test('a fetch does not return an offset that a failover could undo', () => {
    const pending = () => new CoordinatorScene(name, { stored: [position(5)] }).write(position(7))
    expect(pending().fetchOffset()(5).violation).toBeUndefined()
    expect(pending().fetchOffset()(7).violation).toContain('it returned 7')
    expect(pending().fetchOffset(true)(7).violation).toContain('the offsets that it returned are not committed')
  })

  test('an offset is missing only if it was deleted', () => {
    expect(
      new CoordinatorScene(name, { stored: [position(5), position(null)] }).fetchOffset()(-1).violation,
    ).toBeUndefined()
    expect(new CoordinatorScene(name, { stored: [position(5)] }).fetchOffset()(-1).violation).toContain(
      'it returned nothing',
    )
    expect(new CoordinatorScene(name, { stored: undefined }).fetchOffset()(-1).violation).toContain(
      'before it had loaded the group',
    )
  })
})

test.each([
  ['a', 3, aAndB, undefined],
  ['a', 2, aAndB, 'ILLEGAL_GENERATION'],
  ['', -1, aAndB, 'UNKNOWN_MEMBER_ID'],
  ['', -1, [classicGroup(3, {})], undefined],
  ['a', 3, aAlone, undefined],
  ['a', 2, aAlone, 'STALE_MEMBER_EPOCH'],
  ['b', 3, aAlone, 'UNKNOWN_MEMBER_ID'],
])('S17 dead generations commit nothing: "%s" in generation %i, case %#', (member, asked, stored, error) => {
  const scene = new CoordinatorScene('S17 dead generations commit nothing', { stored })
  scene.commitOffset(5, member, asked)
  const violation =
    error && `the commit of ${member || 'tool'} in generation ${asked} was accepted, but it must fail with ${error}`
  expect(scene.write(position(5)).violation).toBe(violation)
})

const settings = { 'internal.offsets.retention.ms': '2000', 'offsets.retention.check.interval.ms': '500' }

describe('S17 offsets are deleted for a cause', () => {
  const name = 'S17 offsets are deleted for a cause'
  const early = 'the offset of orders-0 was deleted, although it is in use or has not expired'

  test.each([
    [2000, [], undefined],
    [1999, [], early],
    [2000, aAndB, early],
    [2000, aAlone, early],
  ])('an offset is deleted after %i ms, case %#', (ms, members, violation) => {
    const scene = new CoordinatorScene(name, { settings, stored: [position(5), ...members] })
    expect(scene.pass(ms).write(position(null)).violation).toBe(violation)
  })

  test('a group with members is not deleted', () => {
    expect(new CoordinatorScene(name, { stored: aAndB }).write(classicGroup(3, null)).violation).toBe(
      'the group was deleted, although it is in use',
    )
  })

  test('DeleteGroups leaves no offsets', () => {
    const scene = new CoordinatorScene(name, { stored: [position(5)] })
    scene.start(apis.deleteGroups, 'tool', { groupsNames: [groupId] })({
      throttleTimeMs: 0,
      results: [{ groupId, errorCode: 0 }],
    })
    expect(scene.violation).toBe('after the DeleteGroups of tool for the group billing, records of it are left')
  })
})

describe('L7 unused offsets expire', () => {
  const name = 'L7 unused offsets expire'

  test('an expired offset goes with the next retention check', () => {
    const scene = new CoordinatorScene(name, { settings, stored: [position(5)] })
    expect([scene.pass(2500).violation, scene.pass(800).violation]).toEqual([
      undefined,
      'the offset of orders-0 is still there, although it has expired',
    ])
  })

  test('the offsets of a deleted topic go without waiting for it', () => {
    const scene = new CoordinatorScene(name, { stored: [position(5)] })
    scene.cluster.commitMetadata({ type: 'RemoveTopicRecord', version: 0, topicId: ordersId })
    expect(scene.pass(1500).violation).toBe('the offset of orders-0 is still there, although its topic was deleted')
  })

  test('an expired offset still has until the next retention check when its topic is deleted', () => {
    const scene = new CoordinatorScene(name, {
      settings: { 'internal.offsets.retention.ms': '0' },
      stored: [position(5)],
    })
    scene.pass(2000).cluster.commitMetadata({ type: 'RemoveTopicRecord', version: 0, topicId: ordersId })
    expect(scene.pass(250).violation).toBeUndefined()
  })

  test('an empty group without offsets goes too', () => {
    expect(new CoordinatorScene(name, { settings, stored: [classicGroup(3, {})] }).pass(3000).violation).toContain(
      'has not deleted the group',
    )
  })
})

describe('a write that waits for its commit', () => {
  const waiting = (name: string) => {
    const scene = new CoordinatorScene(name, { settings: { 'offsets.commit.timeout.ms': '1000' } })
    const answer = scene.commitOffset(5)
    return { scene: scene.write(position(5)), answer }
  }

  test.each([
    [1000, undefined],
    [999, expect.stringContaining('with COORDINATOR_NOT_AVAILABLE, but it must wait for its commit')],
  ])('times out after %i ms', (ms, violation) => {
    const { scene, answer } = waiting('S16 errors have a cause')
    scene.pass(ms)
    expect(answer(errorCode.COORDINATOR_NOT_AVAILABLE).violation).toEqual(violation)
  })

  test('is answered when it is committed, and at the latest after the commit timeout', () => {
    const name = 'L2 coordinators respond in time'
    expect(waiting(name).scene.pass(1000).violation).toBeUndefined()
    expect(waiting(name).scene.pass(1400).violation).toContain(
      'has no response, although the commit timeout is 1000 ms',
    )
    expect(waiting(name).scene.commit().pass(700).violation).toContain(
      'has no response, although nothing is left to wait for',
    )
  })
})

test('L2 coordinators respond in time: a load ends', () => {
  const scene = new CoordinatorScene('L2 coordinators respond in time', { stored: undefined })
  expect([scene.pass(1000).violation, scene.pass(400).violation]).toEqual([
    undefined,
    'at the broker, __consumer_offsets-0 is still being loaded',
  ])
})

test.each([
  ['Stable', undefined],
  ['Empty', 'in the ListGroups response of the broker, billing[0].groupState is "Empty" instead of "Stable"'],
])('S16 groups are described as they are: a stable group is listed as %s', (groupState, violation) => {
  const scene = new CoordinatorScene('S16 groups are described as they are', { stored: aAlone })
  scene.start(
    apis.listGroups,
    'tool',
    {},
  )({ errorCode: 0, groups: [{ groupId, groupState, groupType: 'consumer', protocolType: 'consumer' }] })
  expect(scene.violation).toBe(violation)
})
