import { expect, test } from 'vitest'
import {
  assignmentOf,
  partitionsIn,
  subscriberOf,
  subscriptionOf,
} from '../../../../src/client/group/member-metadata.ts'

const partitions = [
  { topic: 'a', partition: 2 },
  { topic: 'b', partition: 0 },
  { topic: 'a', partition: 1 },
]
const member = { memberId: 'm', groupInstanceId: null }

test('subscriptions and assignments survive a round trip, topic by topic', () => {
  const sorted = [partitions[0], partitions[2], partitions[1]]
  expect(partitionsIn(assignmentOf(partitions))).toEqual(sorted)
  expect(subscriberOf({ ...member, metadata: subscriptionOf(['a', 'b'], partitions, 7) })).toEqual({
    memberId: 'm',
    instanceId: null,
    topics: ['a', 'b'],
    owned: sorted,
    generation: 7,
  })
})

test('an unreadable subscription has no topics, and an unreadable assignment is rejected', () => {
  const junk = Uint8Array.of(0, 1, 255, 255)
  expect(subscriberOf({ ...member, metadata: junk })).toMatchObject({ topics: [], owned: [] })
  expect(partitionsIn(junk)).toBeUndefined()
  expect(partitionsIn(new Uint8Array(0))).toEqual([])
})
