import { describe, expect, it } from 'vitest'
import { groupTombstones } from '../../../../../src/broker/groups/consumer/group-records.ts'
import { ConsumerScene } from './consumer-scene.ts'

describe('a member that leaves', () => {
  it('frees its partitions for the others, from their next heartbeat on', () => {
    const scene = new ConsumerScene()
    scene.join('m1')
    scene.join('m2')
    expect(scene.leave('m1')).toBe('-1')
    expect(scene.state).toBe('Assigning 4')
    expect(scene.heartbeat('m2', { epoch: 3 })).toBe('4 a0123')
    expect(scene.leave('m1')).toBe('UNKNOWN_MEMBER_ID')
  })

  it('as the last one leaves an empty group, which can be joined again', () => {
    const scene = new ConsumerScene()
    scene.join('m1')
    scene.leave('m1')
    expect(scene.state).toBe('Empty 3')
    expect(scene.join('m2')).toBe('4 a0123')
  })

  it('is removed when its session ends', () => {
    const scene = new ConsumerScene()
    scene.join('m1')
    expect(scene.timers).toEqual([{ kind: 'session', memberId: 'm1', delayMs: 45_000 }])
    scene.timeOut('session', 'm1')
    scene.timeOut('session', 'm1')
    expect(scene.state).toBe('Empty 3')
    expect(scene.heartbeat('m1', { epoch: 2 })).toBe('UNKNOWN_MEMBER_ID')
  })
})

describe('a static member', () => {
  const instance = 'i'

  function restarting(): ConsumerScene {
    const scene = new ConsumerScene()
    scene.join('m1', { instance })
    scene.join('m2')
    scene.heartbeat('m1', { epoch: 2, owned: 'a0123', instance })
    scene.heartbeat('m1', { epoch: 2, owned: 'a01', instance })
    scene.heartbeat('m2', { epoch: 3 })
    return scene
  }

  it('gets its assignment back when it returns, without a rebalance', () => {
    const scene = restarting()
    expect(scene.leave('m1', { epoch: -2, instance })).toBe('-2')
    expect(scene.heartbeat('m2', { epoch: 3 })).toBe('3')
    expect(scene.join('m3', { instance })).toBe('3 a01')
    expect(scene.holding('m1')).toBe('nobody')
    expect(scene.state).toBe('Stable 3')
    expect(scene.heartbeat('m1', { epoch: 3, instance })).toBe('FENCED_INSTANCE_ID')
  })

  it('returns to a full group, which admits no other instance', () => {
    const scene = restarting()
    scene.sizeMax = 2
    scene.leave('m1', { epoch: -2, instance })
    expect(scene.join('m3', { instance: 'other' })).toBe('GROUP_MAX_SIZE_REACHED')
    expect(scene.join('m3', { instance })).toBe('3 a01')
  })

  it('gets its assignment back with its old member id too', () => {
    const scene = restarting()
    scene.leave('m1', { epoch: -2, instance })
    expect(scene.join('m1', { instance })).toBe('3 a01')
    expect(scene.heartbeat('m1', { epoch: 3, instance })).toBe('3')
  })

  it('loses its assignment when its session expires, or when it leaves permanently', () => {
    const scene = restarting()
    scene.leave('m1', { epoch: -2, instance })
    scene.timeOut('rebalance', 'm1')
    expect(scene.holding('m1')).toBe('-2 a01')
    scene.timeOut('session', 'm1')
    expect(scene.heartbeat('m2', { epoch: 3 })).toBe('4 a0123')
    const other = restarting()
    expect(other.leave('m1', { epoch: -1, instance })).toBe('-1')
    expect(other.heartbeat('m2', { epoch: 3 })).toBe('4 a0123')
  })

  it('is not replaced by another member of the group while it is away', () => {
    const scene = restarting()
    scene.leave('m1', { epoch: -2, instance })
    expect(scene.join('m2', { instance })).toBe('FENCED_INSTANCE_ID')
  })

  it('keeps others from using its instance id while it is active', () => {
    const scene = restarting()
    expect(scene.join('m3', { instance })).toBe('UNRELEASED_INSTANCE_ID')
    expect(scene.heartbeat('m3', { epoch: 3, instance })).toBe('FENCED_INSTANCE_ID')
    expect(scene.heartbeat('m1', { epoch: 3, instance: 'other' })).toBe('UNKNOWN_MEMBER_ID')
  })
})

describe('a group that is deleted', () => {
  it('leaves no state behind', () => {
    const scene = new ConsumerScene()
    scene.join('m1')
    scene.write(groupTombstones(scene.group))
    expect([scene.state, scene.group.targets.size, scene.group.topics.size, scene.group.topicsHash]).toEqual([
      ...['Empty 1', 0, 0, new ConsumerScene().group.topicsHash],
    ])
  })
})
