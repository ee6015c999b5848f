import { testProperty } from '../harness/in-vitest.ts'
import { property as classic } from './classic-groups.property.ts'
import { property as offsets } from './committed-offsets.property.ts'
import { property as consumer } from './consumer-groups.property.ts'
import { property as mixed } from './mixed-groups.property.ts'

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
testProperty(mixed, ['kafka-19546-downgrade-keeps-a-stale-target'])
testProperty(offsets, [
  'kip-98-aborted-offsets-take-effect',
  'kip-98-marker-revives-an-older-offset',
  'kip-447-pending-offsets-ignored',
  'kip-447-zombie-commits-in-a-transaction',
])
