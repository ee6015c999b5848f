import { describe, expect, test } from 'vitest'
import type { GroupRecordInput } from '../../../../../src/protocol/group-records/table.ts'
import { CoordinatorScene } from './coordinator-scene.ts'
import {
  aAlone,
  aAndB,
  asClassic,
  classicGroup,
  generation,
  gone,
  groupId,
  holding,
  inEpoch,
  joined,
  rebalanceBegun,
  targets,
} from './records.ts'

/** `b` has joined `aAlone`, and `a` must revoke partition 1. */
const revoking = [
  ...aAlone,
  inEpoch(4),
  joined('b'),
  ...targets(4, { a: [0], b: [1] }),
  holding('b', 4),
  holding('a', 3, [0], [1]),
]

describe('S16 one partition has one owner', () => {
  const name = 'S16 one partition has one owner'

  test('no two members of a generation have the same partition or instance id', () => {
    expect(new CoordinatorScene(name).write(classicGroup(3, { a: [0, 1], b: [1] })).violation).toBe(
      'both a and b have orders-1 in generation 3',
    )
    const twins = classicGroup(3, { a: [], b: [] }, { groupInstanceId: 'desk' })
    expect(new CoordinatorScene(name).write(twins).violation).toBe(
      'both a and b have the instance id desk in generation 3',
    )
  })

  test('a member receives its stored assignment', () => {
    const scene = new CoordinatorScene(name, { stored: aAndB })
    expect(scene.sync('a', 3)([0]).violation).toBeUndefined()
    expect(scene.sync('a', 3)([1]).violation).toBe(
      'in the response to the SyncGroup of a for the group billing, assignment has other bytes',
    )
  })

  test.each([true, false])('an assignment is sent only if it is committed: %s', (isCommitted) => {
    const scene = new CoordinatorScene(name, { stored: aAndB }).report(rebalanceBegun, generation('GenerationBegun'))
    scene.sync('a', 4, { a: [1], b: [0] })
    scene.write(classicGroup(4, { a: [1], b: [0] }))
    if (isCommitted) scene.commit()
    const { violation } = scene.report(generation('GenerationCompleted'))
    expect(violation).toBe(
      isCommitted ? undefined : 'members are sent an assignment for generation 4 that is not committed',
    )
  })
})

describe('S16 one partition has one owner in a consumer group', () => {
  const name = 'S16 one partition has one owner'
  const taken = 'orders-1 was taken from a, which has not confirmed its revocation'

  test.each([
    [[0], undefined],
    [[0, 1], taken],
    [undefined, taken],
  ])('a partition is taken from a member that reports %j', (owned, violation) => {
    const scene = new CoordinatorScene(name, { stored: revoking })
    scene.beat('a', 3, owned)
    expect(scene.write(holding('a', 4, [0])).write(holding('b', 4, [1])).violation).toBe(violation)
  })

  test.each([
    [[0], undefined],
    [[0, 1], taken],
  ])('a classic member reports %j when it rejoins', (owned, violation) => {
    const scene = new CoordinatorScene(name, { stored: [...revoking, joined('a', asClassic)] })
    scene.join('a', owned)
    expect(scene.write(holding('a', 4, [0])).violation).toBe(violation)
  })

  test('a partition belongs to nobody else while it is being revoked', () => {
    expect(new CoordinatorScene(name, { stored: revoking }).write(holding('b', 4, [1])).violation).toBe(
      'both a and b have orders-1',
    )
  })

  test('a partition is free when its member is gone or away', () => {
    expect(
      new CoordinatorScene(name, { stored: revoking }).write(...gone('a'), holding('b', 4, [0, 1])).violation,
    ).toBeUndefined()
    expect(
      new CoordinatorScene(name, { stored: revoking }).write(holding('a', -2, [0]), holding('b', 4, [1])).violation,
    ).toBeUndefined()
  })

  test.each([
    ['has left', -2, {}, {}, undefined],
    ['uses the classic protocol', 3, asClassic, {}, undefined],
    ['is replaced by a classic member', 3, {}, asClassic, undefined],
    ['is still there', 3, {}, {}, 'b has taken the instance id desk from a, which has not left'],
  ])('the instance id of a member that %s is given to another member', (_, epoch, ofA, ofB, violation) => {
    const stored = [inEpoch(3), joined('a', { instanceId: 'desk', ...ofA }), holding('a', epoch, [0])]
    const scene = new CoordinatorScene(name, { stored }).write(
      ...gone('a'),
      joined('b', { instanceId: 'desk', ...ofB }),
      holding('b', 3, [0]),
    )
    expect(scene.violation).toBe(violation)
  })
})

test.each([
  [[holding('a', -2)], undefined],
  [[holding('a', 2)], 'the epoch of a fell from 3 to 2'],
  [[holding('a', 4)], 'the epoch of a is 4, but it can be at most 3'],
  [[inEpoch(2)], 'the epoch of the group fell from 3 to 2'],
])('S8 member epochs never fall, case %#', (records, violation) => {
  expect(new CoordinatorScene('S8 member epochs never fall', { stored: aAlone }).write(...records).violation).toBe(
    violation,
  )
})

describe('S16 members hear what is on record', () => {
  const name = 'S16 members hear what is on record'

  test('a member receives its stored epoch and assignment', () => {
    const scene = new CoordinatorScene(name, { stored: aAlone })
    expect([scene.beat('a', 3)(3, [1, 0]).violation, scene.beat('a', 3)(3).violation]).toEqual([undefined, undefined])
    expect(scene.beat('a', 3)(3, [0]).violation).toContain(
      'the assignment is orders-0, but orders-0, orders-1 is stored',
    )
  })

  test('a classic member receives its stored assignment', () => {
    const scene = new CoordinatorScene(name, { stored: [...aAlone, joined('a', asClassic)] })
    expect(scene.sync('a', 3)([0, 1]).violation).toBeUndefined()
    expect(scene.sync('a', 3)([0]).violation).toContain('the assignment is orders-0, but')
  })

  test.each([
    [true, 'the assignment is missing, although the member may not know that it is orders-0'],
    [false, 'the epoch and the assignment are not committed'],
  ])('a new assignment is sent, and only when it is committed', (isCommitted, violation) => {
    const scene = new CoordinatorScene(name, { stored: aAlone })
    const answer = scene.beat('a', 3)
    scene.write(holding('a', 3, [0], [1]))
    if (isCommitted) scene.commit()
    expect(answer(3).violation).toContain(violation)
  })
})

test.each([
  [aAlone, undefined],
  [[...aAlone, inEpoch(4)], 'epoch 4 has no target assignment'],
  [
    [...aAlone, ...targets(3, { a: [0] }), holding('a', 3, [0])],
    'no member is to get orders-1, although members subscribe to it',
  ],
  [[...aAlone, holding('a', 3, [0])], 'the member has orders-0, but orders-0, orders-1 is in its target and free'],
  [[...aAlone, inEpoch(4), ...targets(4, {})], 'the member is in epoch 3 instead of 4'],
  [revoking, undefined],
])('L6 partitions find a reader with the next heartbeat, case %#', (stored, problem) => {
  const { violation } = new CoordinatorScene('L6 partitions find a reader', { stored }).beat('a', 3)(3)
  expect(violation).toBe(problem && `after the ConsumerGroupHeartbeat of a for the group billing, ${problem}`)
})

test.each([
  ['uniform', { a: [1], b: [0] }, undefined],
  ['uniform', { a: [0, 1], b: [] }, 'a has 2 partitions and b has 0, although it could take one'],
  ['uniform', { a: [0], b: [1] }, '2 partitions move, but 0 would be enough'],
  ['range', { a: [0], b: [1] }, undefined],
  ['range', { a: [1], b: [0] }, 'a lacks orders-0 of its range'],
  ['range', { a: [0, 1], b: [1] }, 'two members are to get orders-1'],
])('S16 targets are balanced and sticky: %s gives %j', (assignor, target, problem) => {
  const stored = [...aAlone, joined('b'), ...targets(3, { a: [1], b: [0] })]
  const scene = new CoordinatorScene('S16 targets are balanced and sticky', {
    stored,
    settings: { 'group.consumer.assignors': assignor },
  })
  expect(scene.write(inEpoch(4), ...targets(4, target)).violation).toBe(
    problem && `the ${assignor} assignor is wrong in epoch 4: ${problem}`,
  )
})

test('L6 partitions find a reader: a static member that restarts under its member id has no previous epoch', () => {
  const stored = [...aAlone, joined('a', { instanceId: 'desk', ...asClassic }), inEpoch(4), ...targets(4, {})]
  const violations = [{ instanceId: 'desk' }, {}].map((fields) => {
    const scene = new CoordinatorScene('L6 partitions find a reader', { stored })
    const answer = scene.beat('a', 0, [], fields)
    scene.write(joined('a', { instanceId: 'desk' }), holding('a', 4, [0, 1], [], 0))
    return answer(4).violation
  })
  expect(violations).toEqual([undefined, expect.stringContaining('has the previous epoch 0')])
})

describe('L6 patterns are matched', () => {
  const options = {
    stored: [...aAlone, joined('a', { subscribedTopicRegex: 'o.*' })],
    settings: { 'internal.group.regex.interval.ms': '500' },
  }
  const matches = (...topics: readonly string[]): GroupRecordInput => ({
    type: 'ConsumerGroupRegularExpression',
    key: { groupId, regularExpression: 'o.*' },
    value: { topics, version: 100, timestamp: 0 },
  })

  test('the matches are the topics that match', () => {
    const scene = new CoordinatorScene('L6 patterns are matched', options)
    expect(scene.write(matches('orders')).violation).toBeUndefined()
    expect(scene.write(matches()).violation).toBe('the matches of o.* are wrong: topics has 0 entries instead of 1')
  })

  test('a new pattern is matched while members send heartbeats', () => {
    const scene = new CoordinatorScene('L6 patterns are matched', options)
    const violations = [0, 600, 1200].map((ms) => scene.pass(ms).beat('a', 3)(3).violation)
    expect(violations).toEqual([
      undefined,
      undefined,
      'the pattern o.* is still not matched after the refresh interval of 500 ms',
    ])
  })
})
