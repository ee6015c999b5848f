import { describe, expect, it } from 'vitest'
import { type ClassicGroup, emptyGroup } from '../../../../../src/broker/groups/classic/classic-group.ts'
import type { ClassicMember } from '../../../../../src/broker/groups/classic/classic-member.ts'
import { MemberTable } from '../../../../../src/broker/groups/classic/member-table.ts'
import { upgraded } from '../../../../../src/broker/groups/mixed/upgrade.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  encodeConsumerProtocol,
} from '../../../../../src/protocol/consumer-protocol.ts'
import { ConsumerScene } from '../consumer/consumer-scene.ts'

const scene = new ConsumerScene()

interface Said {
  readonly assigned?: readonly number[]
  readonly owned?: readonly number[]
  readonly userData?: Uint8Array
}

/** A consumer of topic `a`, which has four partitions. */
function member(id: string, { assigned, owned = [], userData }: Said = {}): ClassicMember {
  const parts = (partitions: readonly number[]) => [{ topic: 'a', partitions }]
  const subscription = { topics: ['a'], ownedPartitions: parts(owned) }
  const assignment = { assignedPartitions: parts(assigned ?? []), userData: userData ?? null }
  return {
    id,
    instanceId: null,
    clientId: 'c',
    clientHost: '/h',
    rebalanceTimeoutMs: 1,
    sessionTimeoutMs: 1,
    protocols: [{ name: 'range', metadata: encodeConsumerProtocol(consumerProtocolSubscription, 1, subscription) }],
    assignment: assigned ? encodeConsumerProtocol(consumerProtocolAssignment, 1, assignment) : new Uint8Array(0),
    joining: undefined,
    syncing: undefined,
    isNew: false,
    owesSync: false,
  }
}

function group(phase: ClassicGroup['phase'], ...members: readonly ClassicMember[]): ClassicGroup {
  const about = { generation: 3, protocolType: 'consumer', protocol: 'range', leaderId: 'm1' }
  return { ...emptyGroup(0), phase, ...about, members: new MemberTable(members) }
}

/** The persisted assignments, as `2 a01`; or why the group stays as it is. */
function converted(classic: ClassicGroup, around: Partial<ConsumerScene['around']> = {}): string {
  const records = upgraded('g', classic, { ...scene.around, ...around })
  if (typeof records === 'string') return records.replace(/.*because /, '')
  const after = new ConsumerScene()
  after.write(records)
  return [...classic.members.keys()].map((id) => after.holding(id)).join(', ')
}

describe('members of a classic group that becomes one of the new protocol', () => {
  it('keep the assignment of the leader, with their generation as their epoch', () => {
    const classic = group({ kind: 'stable' }, member('m1', { assigned: [0, 1] }), member('m2', { assigned: [2, 3] }))
    expect(converted(classic)).toBe('3 a01, 3 a23')
  })

  it('own each partition only once, whatever their leader assigned', () => {
    const classic = group({ kind: 'stable' }, member('m1', { assigned: [0, 1] }), member('m2', { assigned: [1, 2] }))
    expect(converted(classic)).toBe('3 a01, 3 a2')
  })

  it('keep the partitions that they still own if a rebalance is interrupted', () => {
    const members = [member('m1', { owned: [0, 1] }), member('m2')]
    expect(converted(group({ kind: 'preparing', initial: undefined }, ...members))).toBe('3 a01, 3 ')
  })

  it.each<[string, Said, string]>([
    ['a part', { owned: [0, 1, 2], assigned: [0] }, '3 a0 -a1, 3 a23'],
    ['nothing', { owned: [0, 1] }, '3  -a01, 3 a23'],
  ])('still revoke what they have listed and nobody else has, if they were assigned %s of it', (_, said, holdings) => {
    expect(converted(group({ kind: 'stable' }, member('m1', said), member('m2', { assigned: [2, 3] })))).toBe(holdings)
  })

  it('get a new target after an interrupted rebalance, even if they subscribe to no existing topic', () => {
    const protocols = [
      { name: 'range', metadata: encodeConsumerProtocol(consumerProtocolSubscription, 1, { topics: ['missing'] }) },
    ]
    const unsubscribed = { ...member('m1', { assigned: [0, 1] }), protocols }
    const after = new ConsumerScene()
    after.write(upgraded('g', group({ kind: 'preparing', initial: undefined }, unsubscribed), after.around) as never)
    after.heartbeat('m1', { epoch: 3 })
    expect([after.group.epoch, after.holding('m1')]).toEqual([4, '3  -a01'])
  })

  it.each<[string, ClassicGroup['phase'], number[], number]>([
    ['keep a complete assignment as their target', { kind: 'stable' }, [0, 1, 2, 3], 3],
    ['get a new target if their leader has not noticed a new partition', { kind: 'stable' }, [0, 1, 2], 4],
    ['get a new target if a rebalance was interrupted', { kind: 'preparing', initial: undefined }, [0, 1, 2, 3], 4],
  ])('%s', (_, phase, assigned, epoch) => {
    const after = new ConsumerScene()
    after.write(upgraded('g', group(phase, member('m1', { assigned })), after.around) as never)
    after.heartbeat('m1', { epoch: 3 })
    expect(after.group.epoch).toBe(epoch)
  })
})

describe('a classic group stays as it is', () => {
  it.each<[string, ClassicMember, Partial<ConsumerScene['around']>, string]>([
    ['if it is too large', member('m1'), { sizeMax: 0 }, 'the group size exceeds the consumer group maximum size.'],
    [
      'if its assignor needs more than partitions',
      member('m1', { assigned: [0], userData: Uint8Array.of(1) }),
      {},
      'an unsupported custom assignor is in use. Please refer to the documentation or switch to a default assignor before ' +
        're-attempting the upgrade.',
    ],
    [
      'if an assignment cannot be read',
      { ...member('m1'), assignment: Uint8Array.of(0) },
      {},
      'the embedded consumer protocol is malformed.',
    ],
  ])('%s', (_, each, around, reason) => {
    expect(converted(group({ kind: 'stable' }, each), around)).toBe(reason)
  })
})
