import { describe, expect, test } from 'vitest'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { CoordinatorScene } from './coordinator-scene.ts'
import {
  aAlone,
  aAndB,
  asClassic,
  classicGroup,
  generation,
  gone,
  holding,
  inEpoch,
  joined,
  REBALANCE_MS,
  rebalanceBegun,
  removed,
  SESSION_MS,
  targets,
} from './records.ts'

/** The leader of `aAndB` has asked for a rebalance. */
function rebalancing(name: string): CoordinatorScene {
  const scene = new CoordinatorScene(name, { stored: aAndB })
  scene.join('a')
  return scene.report(rebalanceBegun)
}

/** Both members have joined generation 4. */
function completing(name: string): CoordinatorScene {
  const scene = rebalancing(name)
  scene.join('b')
  return scene.report(generation('GenerationBegun'))
}

describe('only members are answered as members', () => {
  const name = 'S16 errors have a cause'

  test.each([
    ['a', 3, undefined],
    ['c', 3, 'UNKNOWN_MEMBER_ID'],
    ['a', 2, 'ILLEGAL_GENERATION'],
  ])('a heartbeat of %s in generation %i must fail with %s', (member, asked, error) => {
    const { violation } = new CoordinatorScene(name, { stored: aAndB }).heartbeat(member, asked)
    expect(violation).toBe(
      error &&
        `the broker answered the Heartbeat of ${member} for the group billing with NONE, but it must get ${error}`,
    )
  })

  test('a coordinator that is still loading accepts every heartbeat', () => {
    expect(new CoordinatorScene(name, { stored: undefined }).heartbeat('c', 3).violation).toBeUndefined()
  })

  test('a member may use its previous epoch, but no earlier one', () => {
    const scene = new CoordinatorScene(name, { stored: aAlone })
    expect(scene.beat('a', 2, [0])(3).violation).toBeUndefined()
    expect(scene.beat('a', 1, [0])(3).violation).toContain('must get FENCED_MEMBER_EPOCH')
  })
})

describe('S16 members are removed for a cause', () => {
  const name = 'S16 members are removed for a cause'

  test.each([
    [SESSION_MS, undefined],
    [SESSION_MS - 1, 'b was removed for a reason that does not hold: session'],
  ])('a classic member that is removed %i ms after its heartbeat', (ms, violation) => {
    const scene = new CoordinatorScene(name, { stored: aAndB }).pass(1000).heartbeat('b', 3)
    expect(scene.pass(ms).report(removed('b', 'session')).violation).toBe(violation)
  })

  test('a member that waits for its JoinGroup response needs no heartbeats', () => {
    expect(rebalancing(name).pass(SESSION_MS).report(removed('a', 'session')).violation).toContain('a was removed')
  })

  test.each([
    [SESSION_MS, undefined],
    [SESSION_MS - 1, 'a was removed, although it has not left and has missed no deadline'],
  ])('a member of a consumer group that is removed after %i ms', (ms, violation) => {
    expect(new CoordinatorScene(name, { stored: aAlone }).pass(ms).write(...gone('a')).violation).toBe(violation)
  })
})

describe('L6 silent members are removed', () => {
  const name = 'L6 silent members are removed'

  test.each([
    ['classic', aAndB, 'a is still a member, although it sent no heartbeat for 3000 ms'],
    ['consumer', aAlone, 'a is still a member, although it sent no heartbeat for 3000 ms'],
  ])('a %s member goes when its session expires', (_, stored, violation) => {
    const scene = new CoordinatorScene(name, { stored })
    expect([scene.pass(SESSION_MS).violation, scene.pass(400).violation]).toEqual([undefined, violation])
  })

  test('a member that does not revoke goes after its rebalance timeout', () => {
    const scene = new CoordinatorScene(name, { stored: [...aAlone, holding('a', 3, [0], [1])] })
    expect(scene.pass(REBALANCE_MS + 400).violation).toContain('has not revoked its partitions in 1000 ms')
  })

  test('the time does not count while the coordinator is paused', () => {
    const scene = new CoordinatorScene(name, { stored: aAlone })
    scene.cluster.clock.apply({ node: 1, resource: 'process', untilUs: 5_000_000 })
    expect(scene.pass(5000).violation).toBeUndefined()
  })

  test('a pause also postpones the retry of a removal that could not be written', () => {
    const scene = new CoordinatorScene(name, { stored: aAlone })
    for (const ms of [SESSION_MS, ...Array(9).fill(1000)]) scene.pass(ms).failToWrite()
    scene.cluster.clock.apply({ node: 1, resource: 'process', isStall: true, untilUs: scene.cluster.nowUs + 5_000_000 })
    expect(scene.pass(6000).violation).toBeUndefined()
    expect(scene.pass(SESSION_MS + 400).violation).toContain('a is still a member')
  })
})

describe('S16 rebalances have a cause', () => {
  const name = 'S16 rebalances have a cause'

  test('the leader causes one by rejoining, and a follower does not', () => {
    expect(rebalancing(name).violation).toBeUndefined()
    const scene = new CoordinatorScene(name, { stored: aAndB })
    scene.join('b')
    expect(scene.report(rebalanceBegun).violation).toBe('a rebalance began for a reason that does not hold: a whim')
  })

  test('a removal must lead to one', () => {
    const classic = new CoordinatorScene(name, { stored: aAndB }).report(removed('b', 'session'))
    expect(classic.violation).toBe('no rebalance began, although a member was removed')
    expect(new CoordinatorScene(name, { stored: aAlone }).write(...gone('a')).violation).toBe(
      'the epoch stays 3, although a was removed',
    )
  })

  test('an epoch does not rise by itself', () => {
    expect(new CoordinatorScene(name, { stored: aAlone }).write(inEpoch(4)).violation).toContain(
      'no member and no topic has changed',
    )
  })
})

describe('S16 generations have the joined members', () => {
  const name = 'S16 generations have the joined members'
  const alone = generation('GenerationBegun', { members: 1 })

  test('a generation waits for all members, or for the rebalance timeout', () => {
    expect(completing(name).violation).toBeUndefined()
    expect(rebalancing(name).pass(REBALANCE_MS).report(removed('b', 'join'), alone).violation).toBeUndefined()
    expect(rebalancing(name).report(generation('GenerationBegun')).violation).toContain(
      'began before all members had joined',
    )
  })

  test('only the leader receives the members', () => {
    const scene = rebalancing(name)
    const answer = scene.join('b')
    scene.report(generation('GenerationBegun'))
    answer({
      errorCode: 0,
      generationId: 4,
      protocolType: 'consumer',
      protocolName: 'range',
      leader: 'a',
      memberId: 'b',
      members: [{ memberId: 'a', metadata: new Uint8Array() }],
    })
    expect(scene.violation).toBe(
      'in the response to the JoinGroup of b for the group billing, members has 1 entries instead of 0',
    )
  })
})

describe('L6 groups get stable', () => {
  const name = 'L6 groups get stable'

  test('a rebalance ends as soon as all members have joined', () => {
    const scene = rebalancing(name)
    scene.join('b')
    expect(scene.violation).toBe('the rebalance continues, although all members have joined')
  })

  test('a rebalance continues without members that do not rejoin', () => {
    const scene = rebalancing(name)
    expect([scene.pass(REBALANCE_MS).violation, scene.pass(400).violation]).toEqual([
      undefined,
      'the rebalance still waits for b after 1000 ms',
    ])
  })

  test('a rebalance that waited for an absent static member may last one more period after its removal', () => {
    const scene = new CoordinatorScene(name, { stored: [classicGroup(3, { a: [0, 1] }, { groupInstanceId: 'desk' })] })
    scene.report(rebalanceBegun, { type: 'MemberIdIssued', memberId: 'pending', clientId: 'b' }).pass(2 * REBALANCE_MS)
    scene.report(removed('a', 'session'))
    expect([scene.pass(REBALANCE_MS).violation, scene.pass(400).violation]).toEqual([
      undefined,
      'the rebalance still waits for nobody after 1000 ms',
    ])
  })

  test('members wait for the one with the longest rebalance timeout', () => {
    const scene = new CoordinatorScene(name, { stored: aAndB })
    scene.join('a', [], { rebalanceTimeoutMs: 6000 })
    expect([scene.report(rebalanceBegun).pass(6000).violation, scene.pass(400).violation]).toEqual([
      undefined,
      expect.stringContaining('after 6000 ms'),
    ])
  })

  test('a generation ends if its leader sends no assignment', () => {
    const scene = completing(name)
    scene.sync('b', 4)
    expect(scene.pass(REBALANCE_MS).violation).toBeUndefined()
    expect(scene.pass(400).violation).toBe('generation 4 continues, although a sent no SyncGroup within 1000 ms')
  })

  test('a group does not complete one generation after the other with the same members', () => {
    const scene = new CoordinatorScene(name, { stored: aAndB })
    for (let times = 0; times < 21; times++) scene.report(generation('GenerationCompleted'))
    expect(scene.violation).toBeUndefined()
    expect(scene.report(generation('GenerationCompleted')).violation).toBe(
      '21 generations in a row have had the same members',
    )
  })
})

describe('S16 groups are stored as they are', () => {
  const name = 'S16 groups are stored as they are'

  test.each([
    [{}, undefined],
    [{ sessionTimeout: 1 }, 'the record of generation 4 is wrong: members[0].sessionTimeout is 1 instead of 3000'],
  ])('the record of a generation has the timeouts of its members', (fields, violation) => {
    const scene = completing(name)
    scene.sync('a', 4, { a: [1], b: [0] })
    expect(scene.write(classicGroup(4, { a: [1], b: [0] }, fields)).violation).toBe(violation)
  })

  test('all records of a removed member get a tombstone', () => {
    const { violation } = new CoordinatorScene(name, { stored: aAlone }).write(...gone('a').slice(1))
    expect(violation).toBe('the record ConsumerGroupCurrentMemberAssignment a is no longer needed but has no tombstone')
  })
})

describe('S16 conversions keep the members', () => {
  const name = 'S16 conversions keep the members'

  test.each([
    [[1], undefined],
    [[], 'the upgrade is wrong: orders-1 was taken from b, which has not confirmed its revocation'],
  ])('members keep what their leader gave them', (ofB, violation) => {
    const scene = new CoordinatorScene(name, { stored: aAndB })
    scene.beat('c', 0, [])
    const members = [
      joined('a', asClassic),
      holding('a', 3, [0]),
      joined('b', asClassic),
      holding('b', 3, ofB),
      joined('c'),
    ]
    expect(scene.write(classicGroup(3, null), inEpoch(4), ...members).violation).toBe(violation)
  })

  test.each([
    ['bidirectional', 'only classic members are left, but it was not downgraded'],
    ['upgrade', undefined],
  ])('with the policy %s, the last member of the consumer protocol leaves', (policy, violation) => {
    const stored = [...aAlone, joined('b', asClassic), ...targets(3, { b: [] })]
    const scene = new CoordinatorScene(name, { stored, settings: { 'group.consumer.migration.policy': policy } })
    expect(scene.write(...gone('a'), inEpoch(4)).violation).toBe(violation)
  })
})

test('S16 errors have a cause: a member is asked to rejoin only during a rebalance', () => {
  const name = 'S16 errors have a cause'
  const error = errorCode.REBALANCE_IN_PROGRESS
  expect(rebalancing(name).heartbeat('b', 3, error).violation).toBeUndefined()
  expect(rebalancing(name).heartbeat('b', 3).violation).toContain('with NONE, but it must get REBALANCE_IN_PROGRESS')
  expect(new CoordinatorScene(name, { stored: aAndB }).heartbeat('b', 3, error).violation).toContain(
    'but it must get NONE',
  )
})
