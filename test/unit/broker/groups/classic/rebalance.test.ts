import { describe, expect, it } from 'vitest'
import { groupRules } from '../../../../../src/broker/groups/rules.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { GroupScene, REBALANCE_MS, SESSION_MS } from './group-scene.ts'

const name = (memberId: string) => ({ memberId, instanceId: null })

describe('a rebalance', () => {
  it('ends when everybody has joined', () => {
    const scene = GroupScene.stable(2)
    const newcomer = scene.join()
    const first = scene.join({ memberId: 'id1' })
    expect(scene.errorOf(newcomer)).toBe('waits')
    scene.join({ memberId: 'id2' })
    expect(scene.answer(newcomer, 'join')).toMatchObject({ generation: 2, leaderId: 'id1', members: [] })
    expect(scene.answer(first, 'join').members).toHaveLength(3)
    expect(scene.timers.has('rebalance')).toBe(false)
  })

  it('removes members that have not joined in time, even the leader', () => {
    const scene = GroupScene.stable(2)
    const second = scene.join({
      memberId: 'id2',
      rebalanceTimeoutMs: 1,
      protocols: [{ name: 'range', metadata: Uint8Array.of(9) }],
    })
    expect(scene.timers.get('rebalance')).toBe(REBALANCE_MS)
    scene.timeOut('rebalance')
    expect(scene.answer(second, 'join')).toMatchObject({ generation: 2, leaderId: 'id2' })
    expect(scene.group?.members.has('id1')).toBe(false)
    expect(scene.heartbeat('id1')).toBe('UNKNOWN_MEMBER_ID')
  })

  it('is announced to members with their next heartbeat', () => {
    const scene = GroupScene.stable(2)
    scene.join()
    expect(scene.heartbeat('id1')).toBe('REBALANCE_IN_PROGRESS')
  })

  it('without remaining members empties the group, which is persisted', () => {
    const scene = GroupScene.stable(1)
    expect(scene.leave(name('id1'))).toEqual(['NONE'])
    expect(scene.state).toBe('empty 2')
    expect(scene.writes.at(-1)?.metadata).toEqual({
      version: 3,
      protocolType: 'consumer',
      generation: 2,
      protocol: null,
      leader: null,
      currentStateTimestamp: 1000,
      members: [],
    })
  })
})

describe('an assignment', () => {
  it('is sent once it is persisted, each member getting its part', () => {
    const scene = new GroupScene()
    scene.join()
    scene.join()
    while (scene.group?.phase.kind === 'preparing') scene.timeOut('rebalance')
    const second = scene.sync('id2')
    const first = scene.sync('id1', { parts: { id1: 7, id2: 8 } })
    expect([scene.errorOf(first), scene.errorOf(second)]).toEqual(['waits', 'waits'])
    expect(scene.writes.at(-1)?.metadata).toMatchObject({
      generation: 1,
      protocol: 'range',
      leader: 'id1',
      members: [
        { memberId: 'id1', assignment: Uint8Array.of(7), subscription: Uint8Array.of(5), sessionTimeout: SESSION_MS },
        { memberId: 'id2', assignment: Uint8Array.of(8), clientHost: '/127.0.0.1', rebalanceTimeout: REBALANCE_MS },
      ],
    })
    scene.written()
    expect(scene.answer(second, 'sync')).toMatchObject({
      error: errorCode.NONE,
      protocolType: 'consumer',
      protocol: 'range',
      assignment: Uint8Array.of(8),
    })
    expect(scene.answer(first, 'sync').assignment).toEqual(Uint8Array.of(7))
    expect(scene.state).toBe('stable 1')
    expect(scene.timers.has('sync')).toBe(false)
  })

  it('is returned to a member that syncs late, and is empty if the leader left that member out', () => {
    const scene = new GroupScene()
    scene.join()
    scene.join()
    while (scene.group?.phase.kind === 'preparing') scene.timeOut('rebalance')
    scene.sync('id1', { parts: { id1: 7 } })
    scene.written()
    expect(scene.timers.has('sync')).toBe(true)
    expect(scene.answer(scene.sync('id2'), 'sync').assignment).toEqual(new Uint8Array(0))
    expect(scene.timers.has('sync')).toBe(false)
  })

  it('is not replaced if the leader sends another in the same generation', () => {
    const scene = new GroupScene()
    scene.join()
    scene.timeOut('rebalance')
    const lost = scene.sync('id1', { parts: { id1: 7 } })
    const again = scene.sync('id1', { parts: { id1: 8 } })
    expect(scene.errorOf(lost)).toBe('REBALANCE_IN_PROGRESS')
    scene.written()
    expect(scene.answer(again, 'sync').assignment).toEqual(Uint8Array.of(7))
    expect(scene.writes).toHaveLength(2)
  })

  it('that may not have been persisted is not sent, and the group rebalances', () => {
    const scene = new GroupScene()
    scene.join()
    scene.timeOut('rebalance')
    const token = scene.sync('id1', { parts: { id1: 7 } })
    scene.written(errorCode.COORDINATOR_NOT_AVAILABLE)
    expect(scene.errorOf(token)).toBe('COORDINATOR_NOT_AVAILABLE')
    expect(scene.state).toBe('preparing 1')
    scene.written()
    expect(scene.state).toBe('preparing 1')
  })

  it('is not waited for when the group rebalances again', () => {
    const scene = new GroupScene()
    scene.join()
    scene.timeOut('rebalance')
    const token = scene.sync('id1', { parts: { id1: 7 } })
    scene.join()
    expect(scene.errorOf(token)).toBe('REBALANCE_IN_PROGRESS')
    scene.written()
    expect(scene.state).toBe('preparing 1')
  })
})

describe('a member that does not send SyncGroup', () => {
  /** Two members have joined, and one asks for its part. */
  function halfSynced(who: string, around = {}): GroupScene {
    const scene = new GroupScene(around)
    scene.join()
    scene.join()
    while (scene.group?.phase.kind === 'preparing') scene.timeOut('rebalance')
    scene.sync(who, { parts: { id1: 1, id2: 2 } })
    return scene
  }

  it('is removed although it sends heartbeats, and the others share its partitions', () => {
    for (const [present, silent] of [
      ['id1', 'id2'],
      ['id2', 'id1'],
    ] as const) {
      const scene = halfSynced(present)
      expect(scene.heartbeat(silent)).toBe('NONE')
      expect(scene.timers.get('sync')).toBe(REBALANCE_MS)
      scene.timeOut('sync')
      expect(scene.state).toBe('preparing 1')
      expect(scene.heartbeat(silent)).toBe('UNKNOWN_MEMBER_ID')
      scene.join({ memberId: present })
      expect(scene.group?.leaderId).toBe(present)
      expect(scene.state).toBe('completing 2')
    }
  })

  it('blocks the group forever if the rule that removes it is disabled', () => {
    const scene = halfSynced('id2', { rules: { ...groupRules, removesWhoNeverSyncs: false } })
    scene.timeOut('sync')
    expect(scene.state).toBe('completing 1')
  })
})

describe('SyncGroup is refused', () => {
  it.each([
    ['of a member that is not known', 'nobody', {}, 'UNKNOWN_MEMBER_ID'],
    ['of another generation', 'id1', { generation: 7 }, 'ILLEGAL_GENERATION'],
    ['with another type of protocol', 'id1', { protocolType: 'connect' }, 'INCONSISTENT_GROUP_PROTOCOL'],
    ['with another protocol', 'id1', { protocol: 'sticky' }, 'INCONSISTENT_GROUP_PROTOCOL'],
    ['of a static member that is not known', 'id1', { instanceId: 'a' }, 'UNKNOWN_MEMBER_ID'],
  ])('%s', (_, memberId, request, error) => {
    const scene = GroupScene.stable(1)
    expect(scene.errorOf(scene.sync(memberId, request))).toBe(error)
  })

  it('while the group rebalances, and if the group does not exist', () => {
    const scene = GroupScene.stable(1)
    scene.join()
    expect(scene.errorOf(scene.sync('id1'))).toBe('REBALANCE_IN_PROGRESS')
    const empty = new GroupScene()
    expect(empty.errorOf(empty.sync('id1'))).toBe('UNKNOWN_MEMBER_ID')
    empty.join({ canJoinAgain: true })
    expect(empty.errorOf(empty.sync('id1'))).toBe('UNKNOWN_MEMBER_ID')
  })
})
