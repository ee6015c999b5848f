import { describe, expect, it } from 'vitest'
import { ConsumerScene, idOf } from './consumer-scene.ts'

const STALE = 'STALE_MEMBER_EPOCH'

/** m1 got all partitions in epoch 2, and has given a-2 and a-3 to m2 in epoch 3. */
function rebalanced(): ConsumerScene {
  const scene = new ConsumerScene()
  scene.join('m1', { instance: 'i' })
  scene.join('m2')
  scene.heartbeat('m1', { epoch: 2, owned: 'a01' })
  scene.heartbeat('m2', { epoch: 3 })
  return scene
}

describe('a commit', () => {
  it('may lack a member only if the group is empty', () => {
    expect(new ConsumerScene().commit('', -1, 'a0')).toBe('NONE')
    expect(rebalanced().commit('', -1, 'a0')).toBe('UNKNOWN_MEMBER_ID')
    expect(rebalanced().commit('m3', 3, 'a0')).toBe('UNKNOWN_MEMBER_ID')
  })

  it.each([
    [3, 'a0123', 'NONE'],
    [2, 'a01', 'NONE'],
    [2, 'a012', STALE],
    [1, 'a0', STALE],
    [4, 'a0', STALE],
  ])(
    'needs the current epoch, or one since which the member has kept each partition: %i %s',
    (epoch, partitions, error) => {
      expect(rebalanced().commit('m1', epoch, partitions)).toBe(error)
    },
  )

  it('is refused if another member has had the partition since', () => {
    const scene = rebalanced()
    scene.leave('m2')
    expect(scene.heartbeat('m1', { epoch: 3 })).toBe('4 a0123')
    expect([scene.commit('m1', 2, 'a0'), scene.commit('m1', 2, 'a2')]).toEqual(['NONE', STALE])
  })

  it('is accepted for a partition that is being revoked', () => {
    const scene = rebalanced()
    scene.heartbeat('m1', { epoch: 3, topics: 'b' })
    expect([scene.holding('m1'), scene.commit('m1', 2, 'a0')]).toEqual(['3  -a01', 'NONE'])
  })

  it('of a static member that has returned may have epoch 0, and its predecessor is refused', () => {
    const scene = rebalanced()
    scene.leave('m1', { epoch: -2, instance: 'i' })
    expect(scene.commit('m1', 3, 'a0')).toBe(STALE)
    scene.join('m3', { instance: 'i' })
    expect([scene.commit('m3', 0, 'a0'), scene.commit('m1', 3, 'a0')]).toEqual(['NONE', 'UNKNOWN_MEMBER_ID'])
  })

  it.each([[null], [[2]]])(
    'needs at least the stored member epoch if the assignment epochs are %j',
    (assignmentEpochs) => {
      const scene = rebalanced()
      const assignedPartitions = [{ topicId: idOf('a'), partitions: [0, 1], assignmentEpochs }]
      const value = {
        version: 0,
        memberEpoch: 3,
        previousMemberEpoch: 2,
        state: 0,
        assignedPartitions,
        partitionsPendingRevocation: [],
      }
      scene.write([{ type: 'ConsumerGroupCurrentMemberAssignment', key: { groupId: 'g', memberId: 'm1' }, value }])
      scene.leave('m2')
      scene.heartbeat('m1', { epoch: 3 })
      expect([scene.commit('m1', 3, 'a0'), scene.commit('m1', 2, 'a0')]).toEqual(['NONE', STALE])
    },
  )
})
