import { describe, expect, it } from 'vitest'
import { DELAY_MS, GroupScene, REBALANCE_MS, SESSION_MS, speaks } from './group-scene.ts'

describe('the first member of a group', () => {
  it('creates the group, which is persisted without members', () => {
    const scene = new GroupScene()
    scene.join()
    expect(scene.writes).toMatchObject([{ metadata: { generation: 0, protocolType: '', members: [] } }])
  })

  it('that sends a member id is refused as unknown', () => {
    const scene = new GroupScene()
    expect(scene.errorOf(scene.join({ memberId: 'old' }))).toBe('UNKNOWN_MEMBER_ID')
    expect(scene.group).toBeUndefined()
  })

  it('waits for others, and longer while more arrive, but not beyond the rebalance timeout', () => {
    const scene = new GroupScene()
    const first = scene.join({ rebalanceTimeoutMs: 8000 })
    expect(scene.timers.get('rebalance')).toBe(DELAY_MS)
    scene.join({ rebalanceTimeoutMs: 8000 })
    scene.timeOut('rebalance')
    expect(scene.timers.get('rebalance')).toBe(DELAY_MS)
    scene.join({ rebalanceTimeoutMs: 8000 })
    scene.timeOut('rebalance')
    expect(scene.timers.get('rebalance')).toBe(2000)
    scene.join({ rebalanceTimeoutMs: 8000 })
    scene.timeOut('rebalance')
    expect(scene.answer(first, 'join').members).toHaveLength(4)
  })

  it('is alone when nobody else comes', () => {
    const scene = new GroupScene()
    const token = scene.join()
    scene.timeOut('rebalance')
    expect(scene.answer(token, 'join')).toMatchObject({
      generation: 1,
      memberId: 'id1',
      leaderId: 'id1',
      protocolType: 'consumer',
      protocol: 'range',
      members: [{ memberId: 'id1', instanceId: null, metadata: Uint8Array.of(5) }],
    })
    expect(scene.state).toBe('completing 1')
  })
})

describe('a member without an id', () => {
  it('is given one and joins again with it, if its version supports that', () => {
    const scene = new GroupScene()
    const token = scene.join({ canJoinAgain: true })
    expect(scene.answer(token, 'join').memberId).toBe('id1')
    expect(scene.errorOf(token)).toBe('MEMBER_ID_REQUIRED')
    expect(scene.state).toBe('empty 0')
    expect(scene.timers.get('id1')).toBe(SESSION_MS)
    const again = scene.join({ memberId: 'id1' })
    scene.timeOut('rebalance')
    expect(scene.answer(again, 'join')).toMatchObject({ generation: 1, memberId: 'id1' })
  })

  it('delays a rebalance until its session expires', () => {
    const scene = GroupScene.stable(1)
    scene.join({ canJoinAgain: true })
    const leader = scene.join({ memberId: 'id1' })
    expect(scene.errorOf(leader)).toBe('waits')
    scene.timeOut({ memberId: `id${leader - 1}` })
    expect(scene.answer(leader, 'join').generation).toBe(2)
  })

  it('is forgotten if too many others were given ids after it', () => {
    const scene = new GroupScene()
    scene.join({ canJoinAgain: true })
    const others = Array.from({ length: 9999 }, (_, index) => `other${index}`)
    scene.group = { ...scene.group!, expected: new Set(['id1', ...others]) }
    scene.join({ canJoinAgain: true })
    expect(scene.group.expected.size).toBe(10_000)
    expect(scene.timers.has('id1')).toBe(false)
    expect(scene.errorOf(scene.join({ memberId: 'id1' }))).toBe('UNKNOWN_MEMBER_ID')
    expect(scene.errorOf(scene.join({ memberId: 'id2' }))).toBe('waits')
  })

  it('cannot use the id that it was given to join as a static member', () => {
    const scene = new GroupScene()
    scene.join({ canJoinAgain: true })
    expect(scene.errorOf(scene.join({ memberId: 'id1', instanceId: 'a' }))).toBe('UNKNOWN_SERVER_ERROR')
  })
})

describe('a member that joins again', () => {
  it('with unchanged metadata gets the current generation', () => {
    const scene = GroupScene.stable(2)
    const token = scene.join({ memberId: 'id2' })
    expect(scene.answer(token, 'join')).toMatchObject({ generation: 1, leaderId: 'id1', members: [] })
    expect(scene.state).toBe('stable 1')
  })

  it('starts a rebalance if its metadata has changed, or if it is the leader', () => {
    for (const request of [{ memberId: 'id2', protocols: speaks('range', 'sticky') }, { memberId: 'id1' }]) {
      const scene = GroupScene.stable(2)
      expect(scene.errorOf(scene.join(request))).toBe('waits')
      expect(scene.state).toBe('preparing 1')
      expect(scene.timers.get('rebalance')).toBe(REBALANCE_MS)
    }
  })

  it('after a lost response gets the response again, which for the leader lists all members', () => {
    const scene = new GroupScene()
    scene.join()
    scene.join()
    scene.timeOut('rebalance')
    scene.timeOut('rebalance')
    expect(scene.answer(scene.join({ memberId: 'id1' }), 'join').members).toHaveLength(2)
    expect(scene.answer(scene.join({ memberId: 'id2' }), 'join').members).toEqual([])
    expect(scene.state).toBe('completing 1')
    scene.join({ memberId: 'id2', protocols: speaks('range', 'sticky') })
    expect(scene.state).toBe('preparing 1')
  })

  it('while it still waits is answered once, and its earlier request gets a retriable error', () => {
    const scene = GroupScene.stable(2)
    const lost = scene.join({ memberId: 'id1' })
    const last = scene.join({ memberId: 'id1' })
    expect(scene.errorOf(lost)).toBe('REBALANCE_IN_PROGRESS')
    scene.join({ memberId: 'id2' })
    expect(scene.errorOf(last)).toBe('NONE')
  })

  it('and is not known gets an error', () => {
    const scene = GroupScene.stable(1)
    expect(scene.errorOf(scene.join({ memberId: 'nobody' }))).toBe('UNKNOWN_MEMBER_ID')
    scene.leave({ memberId: 'id1', instanceId: null })
    expect(scene.errorOf(scene.join({ memberId: 'id1' }))).toBe('UNKNOWN_MEMBER_ID')
  })
})

describe('the protocol of a group', () => {
  it('is the most preferred of those that all members support', () => {
    const scene = new GroupScene()
    scene.join({ protocols: speaks('range', 'sticky', 'own') })
    scene.join({ protocols: speaks('sticky', 'range') })
    scene.join({ protocols: speaks('other', 'sticky', 'range') })
    while (scene.group?.phase.kind === 'preparing') scene.timeOut('rebalance')
    expect(scene.group?.protocol).toBe('sticky')
  })

  it.each([
    ['without a protocol', { protocols: [] }],
    ['without a type', { protocolType: '' }],
  ])('cannot be chosen by a first member %s', (_, request) => {
    const scene = new GroupScene()
    expect(scene.errorOf(scene.join(request))).toBe('INCONSISTENT_GROUP_PROTOCOL')
  })

  it.each([
    ['of another type', { protocolType: 'connect' }],
    ['that has none of the protocols', { protocols: speaks('sticky') }],
  ])('keeps a member out %s', (_, request) => {
    const scene = GroupScene.stable(1)
    expect(scene.errorOf(scene.join(request))).toBe('INCONSISTENT_GROUP_PROTOCOL')
    expect(scene.errorOf(scene.join({ ...request, memberId: 'id1' }))).toBe('INCONSISTENT_GROUP_PROTOCOL')
    expect(scene.state).toBe('stable 1')
  })
})

describe('a group that is full', () => {
  it('refuses a new member', () => {
    const scene = GroupScene.stable(2, { sizeMax: 2 })
    expect(scene.errorOf(scene.join())).toBe('GROUP_MAX_SIZE_REACHED')
    expect(scene.errorOf(scene.join({ memberId: 'id2' }))).toBe('NONE')
  })

  it('after its limit was lowered rebalances, and refuses the last members to join', () => {
    const scene = GroupScene.stable(3, { sizeMax: 3 })
    scene.around = { ...scene.around, sizeMax: 2 }
    scene.take({ type: 'started' })
    expect(scene.state).toBe('preparing 1')
    const tokens = ['id3', 'id2', 'id1'].map((memberId) => scene.join({ memberId }))
    expect(tokens.map((token) => scene.errorOf(token))).toEqual(['NONE', 'NONE', 'GROUP_MAX_SIZE_REACHED'])
    expect(scene.state).toBe('completing 2')
    expect(scene.group?.leaderId).toBe('id2')
  })
})
