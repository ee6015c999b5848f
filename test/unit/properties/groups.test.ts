import { expect, test, vi } from 'vitest'
import { property as classic } from '../../../src/properties/groups/classic-groups.property.ts'
import { ClassicMember } from '../../../src/properties/groups/classic-member.ts'
import { property as offsets } from '../../../src/properties/groups/committed-offsets.property.ts'
import { property as consumer } from '../../../src/properties/groups/consumer-groups.property.ts'
import { GroupScene, usualSubscription } from '../../../src/properties/groups/group-scene.ts'
import { property as mixed } from '../../../src/properties/groups/mixed-groups.property.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { allRules } from '../../../src/sim/mutants/rules.ts'
import { amount } from '../../support/amount.ts'
import { testProperty } from './in-vitest.ts'

testProperty(classic, [
  'groups-assignment-sent-before-commit',
  'groups-stale-generation-commits',
  'kafka-12890-a-leader-that-never-syncs',
  'kafka-8225-two-members-of-one-name',
  'kafka-12759-static-member-keeps-its-old-topics',
])
testProperty(consumer, [
  'kip-848-given-before-it-is-given-back',
  'kip-848-nobody-inherits',
  'kip-848-silence-taken-for-consent',
  'kip-848-a-commit-of-an-epoch-that-is-over',
  'kip-848-a-name-taken-from-who-is-there',
  'kip-1251-commit-from-before-the-assignment',
  'samsa-returning-member-inherits-a-pattern',
])
// This mutant takes many rounds, and more time than the rest of the file.
testProperty(mixed, amount(['kafka-19546-downgrade-keeps-a-stale-target'], []))
testProperty(offsets, [
  'kip-98-aborted-offsets-take-effect',
  'kip-98-marker-revives-an-older-offset',
  'kip-447-pending-offsets-ignored',
  'kip-447-zombie-commits-in-a-transaction',
])

test('the model allows a classic group that has replaced an empty consumer group, and could not be stored', () => {
  const context = { rules: allRules, reach: vi.fn(), setUp: vi.fn(), note: vi.fn(), isTold: false }
  const { broker } = new GroupScene({ timersLateMs: 0, partitions: 1, settings: {} }, context, ['classic'])
  const member = {
    groupId: 'g',
    memberId: 'm',
    rebalanceTimeoutMs: 500,
    subscribedTopicNames: ['a'],
    topicPartitions: [],
  }
  broker.heal()
  for (const memberEpoch of [0, -1]) {
    broker.request(apis.consumerGroupHeartbeat, { ...member, memberEpoch })
    broker.pass(50)
  }
  Object.assign(broker.partitions.all[0]!, { appendsBeforeFailure: 1, failingAppends: 1 })
  const join = { groupId: 'g', memberId: '', sessionTimeoutMs: 1000, protocolType: 'consumer', protocols: [] }
  broker.request(apis.joinGroup, join)
  const types: string[] = []
  broker.request(apis.listGroups, {}, {}, ({ groups }) => types.push(...groups.map(({ groupType }) => groupType)))
  broker.pass(50)
  expect(types).toEqual(['classic'])
})

test('classic members with a short rebalance timeout settle after a change of subscription', () => {
  const context = { rules: allRules, reach: vi.fn(), setUp: vi.fn(), note: vi.fn(), isTold: false }
  const scene = new GroupScene({ timersLateMs: 0, partitions: 3, settings: {} }, context, ['classic'])
  const subscription = { ...usualSubscription, topics: ['a', 'b'], rebalanceMs: 300 }
  const profile = { instanceId: null, subscription }
  const eager = new ClassicMember(scene, { ...profile, name: 'm1', isOld: true })
  eager.subscribe({ ...subscription, topics: ['a'] })
  scene.members.push(eager, new ClassicMember(scene, { ...profile, name: 'm2', isOld: false }))
  scene.settle()
  eager.subscribe(subscription)
  scene.settle()
  expect(scene.members.map(({ owned }) => owned.length)).toEqual([3, 2])
  expect(context.reach.mock.calls.flat().filter((state) => state.startsWith('removal'))).toEqual([])
})
