import { describe, expect, it } from 'vitest'
import type { GroupTimer } from '../../../../../src/broker/groups/classic/group-events.ts'
import { groupFrom } from '../../../../../src/broker/groups/classic/group-record.ts'
import { admitCommit, type Committer } from '../../../../../src/broker/groups/classic/members.ts'
import { errorName } from '../../../../../src/protocol/errors.ts'
import { decodeGroupRecord, encodeGroupRecord } from '../../../../../src/protocol/group-records/table.ts'
import { GroupScene, SESSION_MS } from './group-scene.ts'

const name = (memberId: string, instanceId: string | null = null) => ({ memberId, instanceId })

describe('the session of a member', () => {
  it('is renewed by each heartbeat', () => {
    const scene = GroupScene.stable(1)
    scene.timers.delete('id1')
    expect(scene.heartbeat('id1')).toBe('NONE')
    expect(scene.timers.get('id1')).toBe(SESSION_MS)
  })

  it('expires without heartbeats, and the others rebalance', () => {
    const scene = GroupScene.stable(2)
    scene.timeOut(name('id1'))
    expect(scene.state).toBe('preparing 1')
    expect(scene.group?.leaderId).toBe('id2')
    expect(scene.heartbeat('id1')).toBe('UNKNOWN_MEMBER_ID')
  })

  it('does not expire while the member waits for a response', () => {
    const scene = GroupScene.stable(2)
    const token = scene.join({ memberId: 'id1' })
    scene.timeOut(name('id1'))
    expect(scene.errorOf(token)).toBe('waits')
    scene.join({ memberId: 'id2' })
    expect(scene.errorOf(token)).toBe('NONE')
    expect(scene.timers.get('id1')).toBe(SESSION_MS)
  })

  it('that is new and waits to join expires after five minutes', () => {
    const scene = GroupScene.stable(1)
    const token = scene.join()
    const timer: GroupTimer = { memberId: `id${token}` }
    expect(scene.timers.get(timer.memberId)).toBe(300_000)
    scene.timeOut(timer)
    expect(scene.errorOf(token)).toBe('UNKNOWN_MEMBER_ID')
  })

  it('completes the rebalance by expiring, if the others have joined', () => {
    const scene = GroupScene.stable(2)
    const token = scene.join({ memberId: 'id1' })
    scene.timeOut(name('id2'))
    expect(scene.answer(token, 'join').generation).toBe(2)
  })
})

describe('a heartbeat', () => {
  it('of another generation or of an unknown member is refused', () => {
    const scene = GroupScene.stable(1)
    expect(scene.heartbeat('id1', { generation: 0 })).toBe('ILLEGAL_GENERATION')
    expect(scene.heartbeat('nobody')).toBe('UNKNOWN_MEMBER_ID')
    expect(new GroupScene().heartbeat('id1')).toBe('UNKNOWN_MEMBER_ID')
  })
})

describe('members leave', () => {
  it('and the others rebalance, with a new leader if the leader has left', () => {
    const scene = GroupScene.stable(3)
    expect(scene.leave(name('id1'), name('nobody'), name('id3'))).toEqual(['NONE', 'UNKNOWN_MEMBER_ID', 'NONE'])
    expect(scene.state).toBe('preparing 1')
    expect(scene.answer(scene.join({ memberId: 'id2' }), 'join')).toMatchObject({ generation: 2, leaderId: 'id2' })
  })

  it('while they wait for a response, and still get it', () => {
    const scene = new GroupScene()
    scene.join()
    scene.join()
    while (scene.group?.phase.kind === 'preparing') scene.timeOut('rebalance')
    const syncing = scene.sync('id2')
    scene.leave(name('id2'))
    expect(scene.errorOf(syncing)).toBe('UNKNOWN_MEMBER_ID')
    const joining = scene.join({ memberId: 'id1', canJoinAgain: true })
    expect(scene.errorOf(joining)).toBe('NONE')
  })

  it('by instance id alone, as when an administrator removes a static member', () => {
    const scene = GroupScene.stable(1, {}, { instanceId: 'a' })
    expect(scene.leave(name('', 'b'), name(''), name('other', 'a'), name('', 'a'))).toEqual([
      ...['UNKNOWN_MEMBER_ID', 'UNKNOWN_MEMBER_ID', 'FENCED_INSTANCE_ID', 'NONE'],
    ])
    expect(scene.state).toBe('empty 2')
  })

  it('before they have joined with the id that they were given', () => {
    const scene = new GroupScene()
    scene.join({ canJoinAgain: true })
    expect(scene.leave(name('id1'))).toEqual(['NONE'])
    expect(scene.timers.size).toBe(0)
    expect(scene.leave(name('id1'))).toEqual(['UNKNOWN_MEMBER_ID'])
    expect(new GroupScene().leave(name('id1'))).toEqual(['UNKNOWN_MEMBER_ID'])
  })
})

describe('offsets may be committed', () => {
  const commit = (scene: GroupScene, committer: Partial<Committer>) => {
    const whole = { ...name(''), generation: -1, isTransactional: false, ...committer }
    return errorName(admitCommit(scene.group!, whole, scene.around).error)
  }

  it('by members of the current generation, which renews their sessions', () => {
    const scene = GroupScene.stable(1)
    const whole = { ...name('id1'), generation: 1, isTransactional: false }
    expect(admitCommit(scene.group!, whole, scene.around)).toEqual({
      error: 0,
      effects: [{ type: 'set-timer', timer: { memberId: 'id1' }, delayMs: SESSION_MS }],
    })
    expect(commit(scene, { memberId: 'id1', generation: 0 })).toBe('ILLEGAL_GENERATION')
    expect(commit(scene, { memberId: 'id1', generation: -1 })).toBe('ILLEGAL_GENERATION')
    expect(commit(scene, { memberId: 'nobody', generation: 1 })).toBe('UNKNOWN_MEMBER_ID')
  })

  it('while the group prepares a rebalance, not while it completes one', () => {
    const scene = GroupScene.stable(1)
    const newcomer = scene.join()
    expect(commit(scene, { memberId: 'id1', generation: 1 })).toBe('NONE')
    scene.join({ memberId: 'id1' })
    expect(scene.errorOf(newcomer)).toBe('NONE')
    expect(commit(scene, { memberId: 'id1', generation: 2 })).toBe('REBALANCE_IN_PROGRESS')
    expect(commit(scene, { memberId: 'id1', generation: 2, isTransactional: true })).toBe('NONE')
  })

  it('by a non-member only if the group is empty, or in a transaction', () => {
    const scene = GroupScene.stable(1)
    expect(commit(scene, {})).toBe('UNKNOWN_MEMBER_ID')
    expect(commit(scene, { isTransactional: true })).toBe('NONE')
    scene.leave(name('id1'))
    expect(commit(scene, {})).toBe('NONE')
    expect(commit(scene, { memberId: 'id1', generation: 1 })).toBe('UNKNOWN_MEMBER_ID')
  })
})

describe('a group that another coordinator takes over', () => {
  it('is stable as it was persisted, and its members have a new session', () => {
    const before = GroupScene.stable(2)
    const { metadata } = before.writes.at(-1)!
    const bytes = encodeGroupRecord({ type: 'GroupMetadata', key: { group: 'g' }, value: metadata })
    const record = decodeGroupRecord(bytes.key, bytes.value)
    if (record?.type !== 'GroupMetadata') throw new Error('a group is read as it was written')
    const scene = new GroupScene()
    scene.group = groupFrom(record.value!)
    scene.take({ type: 'started' })
    expect([...scene.timers]).toEqual([
      ['id1', SESSION_MS],
      ['id2', SESSION_MS],
    ])
    expect(scene.heartbeat('id2')).toBe('NONE')
    expect(scene.answer(scene.sync('id2'), 'sync').assignment).toEqual(Uint8Array.of(2))
    expect(scene.answer(scene.join({ memberId: 'id2' }), 'join').generation).toBe(1)
  })

  it('sends the waiting requests to the new coordinator', () => {
    const joining = GroupScene.stable(2)
    const syncing = new GroupScene()
    syncing.join()
    syncing.timeOut('rebalance')
    const tokens = [joining.join({ memberId: 'id1' }), syncing.sync('id1')] as const
    joining.take({ type: 'stopped' })
    syncing.take({ type: 'stopped' })
    expect([joining.errorOf(tokens[0]), syncing.errorOf(tokens[1])]).toEqual(['NOT_COORDINATOR', 'NOT_COORDINATOR'])
  })
})
