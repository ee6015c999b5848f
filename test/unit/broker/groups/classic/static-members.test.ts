import { describe, expect, it } from 'vitest'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { GroupScene, SESSION_MS, speaks } from './group-scene.ts'

/** A static member `a`, which leads, and a dynamic one. */
function stable(): GroupScene {
  const scene = new GroupScene()
  scene.join({ instanceId: 'a' })
  scene.join()
  while (scene.group?.phase.kind === 'preparing') scene.timeOut('rebalance')
  scene.sync('id2')
  scene.sync('id1', { instanceId: 'a', parts: { id1: 1, id2: 2 } })
  scene.written()
  return scene
}

describe('a static member that comes back', () => {
  it('takes its place in a stable group without a rebalance, once its new id is persisted', () => {
    const scene = stable()
    const token = scene.join({ instanceId: 'a' })
    const id = `id${token}`
    expect(scene.errorOf(token)).toBe('waits')
    expect(scene.writes.at(-1)?.metadata).toMatchObject({
      leader: id,
      members: [{ memberId: 'id2' }, { memberId: id, groupInstanceId: 'a', assignment: Uint8Array.of(1) }],
    })
    scene.written()
    expect(scene.answer(token, 'join')).toMatchObject({
      memberId: id,
      generation: 1,
      leaderId: id,
      skipAssignment: true,
    })
    expect(scene.answer(token, 'join').members).toHaveLength(2)
    expect(scene.state).toBe('stable 1')
    expect(scene.answer(scene.sync(id, { instanceId: 'a' }), 'sync').assignment).toEqual(Uint8Array.of(1))
    expect(scene.timers.get(id)).toBe(SESSION_MS)
    expect(scene.timers.has('id1')).toBe(false)
  })

  it('is not named as the leader if its version would then compute an assignment', () => {
    const scene = stable()
    const token = scene.join({ instanceId: 'a', canSkipAssignment: false })
    scene.written()
    expect(scene.answer(token, 'join')).toMatchObject({ leaderId: 'id1', skipAssignment: false, members: [] })
  })

  it('fences its previous incarnation', () => {
    const scene = stable()
    const token = scene.join({ instanceId: 'a' })
    scene.written()
    expect(scene.heartbeat('id1', { instanceId: 'a' })).toBe('FENCED_INSTANCE_ID')
    expect(scene.errorOf(scene.sync('id1', { instanceId: 'a' }))).toBe('FENCED_INSTANCE_ID')
    expect(scene.errorOf(scene.join({ memberId: 'id1', instanceId: 'a' }))).toBe('FENCED_INSTANCE_ID')
    expect(scene.heartbeat(`id${token}`, { instanceId: 'a' })).toBe('NONE')
  })

  it('fences its previous incarnation, even if that waits for a response', () => {
    const scene = stable()
    const joining = scene.join({ memberId: 'id1', instanceId: 'a' })
    scene.join({ instanceId: 'a' })
    expect(scene.errorOf(joining)).toBe('FENCED_INSTANCE_ID')
    scene.join({ memberId: 'id2' })
    expect(scene.state).toBe('completing 2')
  })

  it('while the leader assigns begins a rebalance, because it would get nothing', () => {
    const scene = stable()
    scene.join({ memberId: 'id1', instanceId: 'a' })
    scene.join({ memberId: 'id2' })
    expect(scene.state).toBe('completing 2')
    const syncing = scene.sync('id1', { instanceId: 'a', parts: { id1: 1 } })
    const token = scene.join({ instanceId: 'a' })
    expect(scene.errorOf(syncing)).toBe('FENCED_INSTANCE_ID')
    expect(scene.state).toBe('preparing 2')
    scene.join({ memberId: 'id2' })
    expect(scene.answer(token, 'join').generation).toBe(3)
  })

  it('begins a rebalance if the group would choose another protocol', () => {
    const scene = new GroupScene()
    scene.join({ instanceId: 'a', protocols: speaks('range', 'sticky') })
    scene.timeOut('rebalance')
    scene.sync('id1', { instanceId: 'a' })
    scene.written()
    const token = scene.join({ instanceId: 'a', protocols: speaks('sticky', 'range') })
    expect(scene.answer(token, 'join')).toMatchObject({ generation: 2, protocol: 'sticky' })
  })

  it('keeps its new id if the write times out, because the record is in the log and may still be committed', () => {
    const scene = stable()
    const token = scene.join({ instanceId: 'a' })
    scene.written(errorCode.COORDINATOR_NOT_AVAILABLE)
    expect(scene.errorOf(token)).toBe('COORDINATOR_NOT_AVAILABLE')
    expect(scene.heartbeat('id1', { instanceId: 'a' })).toBe('FENCED_INSTANCE_ID')
    expect(scene.timers.has(`id${token}`)).toBe(true)
    const retry = scene.join({ instanceId: 'a' })
    scene.written()
    expect(scene.errorOf(retry)).toBe('NONE')
  })

  it('is refused if its new id was not appended, and the previous incarnation continues', () => {
    const scene = stable()
    const token = scene.join({ instanceId: 'a', protocols: speaks('range', 'sticky') })
    scene.written(errorCode.NOT_COORDINATOR)
    expect(scene.errorOf(token)).toBe('NOT_COORDINATOR')
    expect(scene.heartbeat('id1', { instanceId: 'a' })).toBe('NONE')
    expect(scene.group?.leaderId).toBe('id1')
    expect(scene.timers.has(`id${token}`)).toBe(false)
  })

  it('gets the next generation if a rebalance has begun meanwhile', () => {
    const scene = stable()
    const token = scene.join({ instanceId: 'a' })
    scene.join({ memberId: 'id2', protocols: speaks('range', 'sticky') })
    expect(scene.answer(token, 'join').generation).toBe(2)
    scene.written()
  })
})

describe('a static member that is away', () => {
  it('keeps its place in a rebalance, until its session is over', () => {
    const scene = stable()
    const token = scene.join({ memberId: 'id2', protocols: speaks('range', 'sticky') })
    scene.timeOut('rebalance')
    expect(scene.answer(token, 'join')).toMatchObject({ generation: 2, leaderId: 'id2' })
    expect(scene.answer(token, 'join').members).toHaveLength(2)
  })

  it('is waited for again if there is no other member', () => {
    const scene = GroupScene.stable(1, {}, { instanceId: 'a' })
    const guest = scene.join()
    scene.leave({ memberId: `id${guest}`, instanceId: null })
    scene.timeOut('rebalance')
    expect(scene.state).toBe('preparing 1')
    scene.timeOut({ memberId: 'id1' })
    expect(scene.state).toBe('empty 2')
  })
})
