import { describe, expect, it } from 'vitest'
import { ConsumerScene } from './consumer-scene.ts'

/** Two members; the first is to give a-2 and a-3 back to the second. */
function sharing(): ConsumerScene {
  const scene = new ConsumerScene()
  scene.join('m1')
  scene.join('m2')
  return scene
}

describe('a member that joins', () => {
  it('an empty group gets all partitions', () => {
    const scene = new ConsumerScene()
    expect(scene.join('m1')).toBe('2 a0123')
    expect(scene.state).toBe('Stable 2')
    expect(scene.heartbeat('m1', { epoch: 2 })).toBe('2')
  })

  it('gets the same response again if the first was lost', () => {
    const scene = new ConsumerScene()
    scene.join('m1')
    expect(scene.join('m1')).toBe('2 a0123')
    expect(scene.state).toBe('Stable 2')
  })

  it('gets the partitions of a missing topic as soon as it is created', () => {
    const scene = new ConsumerScene()
    expect(scene.join('m1', { topics: 'c' })).toBe('2 ')
    scene.grow('c', 1)
    expect(scene.heartbeat('m1', { epoch: 2 })).toBe('3 c0')
  })

  it('is refused if the group is full', () => {
    const scene = new ConsumerScene()
    scene.sizeMax = 1
    scene.join('m1')
    expect(scene.join('m2')).toBe('GROUP_MAX_SIZE_REACHED')
    expect(scene.heartbeat('m1', { epoch: 2 })).toBe('2')
  })
})

describe('a partition', () => {
  it('is given to its new owner once the old one has revoked it', () => {
    const scene = sharing()
    expect(scene.holding('m2')).toBe('3 ')
    expect(scene.heartbeat('m1', { epoch: 2 })).toBe('2 a01')
    expect(scene.holding('m1')).toBe('2 a01 -a23')
    expect(scene.heartbeat('m1', { epoch: 2, owned: 'a0123' })).toBe('2')
    expect(scene.heartbeat('m2', { epoch: 3 })).toBe('3')
    expect(scene.state).toBe('Reconciling 3')
    expect(scene.heartbeat('m1', { epoch: 2, owned: 'a01' })).toBe('3')
    expect(scene.heartbeat('m2', { epoch: 3 })).toBe('3 a23')
    expect(scene.state).toBe('Stable 3')
  })

  it('moves to its new owner if the old one does not revoke it in time', () => {
    const scene = sharing()
    scene.heartbeat('m1', { epoch: 2 })
    expect(scene.timers).toContainEqual({ kind: 'rebalance', memberId: 'm1', delayMs: 60_000 })
    scene.timeOut('rebalance', 'm1')
    expect(scene.heartbeat('m1', { epoch: 2 })).toBe('UNKNOWN_MEMBER_ID')
    expect(scene.heartbeat('m2', { epoch: 3 })).toBe('4 a0123')
  })

  it('does not cost its old owner the membership if it is revoked in time', () => {
    const scene = sharing()
    scene.heartbeat('m1', { epoch: 2 })
    scene.heartbeat('m1', { epoch: 2, owned: 'a01' })
    scene.timeOut('rebalance', 'm1')
    expect(scene.holding('m1')).toBe('3 a01')
  })

  it('that is new is assigned to a member', () => {
    const scene = new ConsumerScene()
    scene.join('m1')
    scene.grow('a', 5)
    expect(scene.heartbeat('m1', { epoch: 2 })).toBe('3 a01234')
    expect(scene.heartbeat('m1', { epoch: 3 })).toBe('3')
  })

  it('that was revoked returns to the same member if the target has changed since', () => {
    const scene = sharing()
    scene.heartbeat('m1', { epoch: 2 })
    scene.leave('m2')
    expect(scene.heartbeat('m1', { epoch: 2, owned: 'a01' })).toBe('4 a0123')
  })

  it('of a topic that is no longer subscribed to is revoked at once', () => {
    const scene = new ConsumerScene()
    scene.join('m1', { topics: 'a b' })
    expect(scene.heartbeat('m1', { epoch: 2, topics: 'b', owned: 'a0123 b01' })).toBe('2 b01')
    expect(scene.heartbeat('m1', { epoch: 2, owned: 'b01' })).toBe('3')
  })
})

describe('the epoch of a heartbeat', () => {
  it('may be the previous one, if the member owns only partitions that are still assigned to it', () => {
    const scene = sharing()
    scene.heartbeat('m1', { epoch: 2 })
    scene.heartbeat('m1', { epoch: 2, owned: 'a01' })
    expect(scene.heartbeat('m1', { epoch: 2, owned: 'a01' })).toBe('3')
    expect(scene.heartbeat('m1', { epoch: 2, owned: 'a012' })).toBe('FENCED_MEMBER_EPOCH')
    expect(scene.heartbeat('m1', { epoch: 2 })).toBe('FENCED_MEMBER_EPOCH')
  })

  it('must not be a future epoch', () => {
    expect(sharing().heartbeat('m1', { epoch: 10 })).toBe('FENCED_MEMBER_EPOCH')
  })
})

describe('the assignor', () => {
  it('is the one that most members ask for', () => {
    const scene = new ConsumerScene()
    scene.join('m1', { topics: 'a b', assignor: 'range' })
    scene.join('m2', { topics: 'a b', assignor: 'range' })
    scene.join('m3', { topics: 'a b', assignor: 'uniform' })
    scene.heartbeat('m1', { epoch: 2 })
    expect(scene.holding('m1')).toBe('2 a01 b0 -a23 b1')
  })

  it('causes a rebalance when it changes, but a vote that changes nothing does not', () => {
    const scene = new ConsumerScene()
    scene.join('m1')
    expect(scene.heartbeat('m1', { epoch: 2, assignor: 'uniform' })).toBe('2')
    expect(scene.heartbeat('m1', { epoch: 2, assignor: 'range' })).toBe('3')
  })

  it('is the first configured one if no member asks for an available one', () => {
    const scene = new ConsumerScene()
    scene.assignors = ['range']
    scene.join('m1', { topics: 'a b', assignor: 'uniform' })
    scene.join('m2', { topics: 'a b' })
    scene.heartbeat('m1', { epoch: 2 })
    expect(scene.holding('m1')).toBe('2 a01 b0 -a23 b1')
  })
})
