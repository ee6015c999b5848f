import { expect, test } from 'vitest'
import { apis } from '../../../../src/protocol/apis.ts'
import { consumerProtocolAssignment, encodeConsumerProtocol } from '../../../../src/protocol/consumer-protocol.ts'
import type { Uuid } from '../../../../src/protocol/uuid.ts'
import type { SeenRequest } from '../../../../src/sim/facts/wire-tap.ts'
import { groupWords } from '../../../../src/sim/story/group-words.ts'

const topicId = 'qbuXg9PTauJKI-DL-Nsqww' as Uuid

function told(api: SeenRequest['api'], request: object, body: object): readonly string[] {
  const names = new Map([[topicId, 'orders']])
  return groupWords({ api, body: request }, body, names)
}

test('the responses of a coordinator become facts about the members, assignments and state of a group', () => {
  const groupId = 'billing'
  const memberId = 'm-1'
  const generationId = 3
  const ok = { errorCode: 0 }
  expect(told(apis.joinGroup, { groupId }, { ...ok, generationId, memberId, leader: 'm-1' })).toEqual([
    'you lead generation 3 of billing as m-1',
  ])
  expect(told(apis.joinGroup, { groupId }, { errorCode: 79 })).toEqual(['you cannot join billing: MEMBER_ID_REQUIRED'])
  const assignment = encodeConsumerProtocol(consumerProtocolAssignment, 0, {
    assignedPartitions: [{ topic: 'orders', partitions: [0, 2] }],
  })
  const sync = { groupId, generationId }
  expect(told(apis.syncGroup, sync, { ...ok, assignment })).toEqual([
    'you are assigned orders-0, orders-2 in generation 3 of billing',
  ])
  expect(told(apis.syncGroup, sync, { ...ok, assignment: new Uint8Array() })).toEqual([
    'you are assigned nothing in generation 3 of billing',
  ])
  expect(told(apis.syncGroup, sync, { errorCode: 27 })).toEqual([
    'SyncGroup for billing failed with REBALANCE_IN_PROGRESS',
  ])
  expect(told(apis.heartbeat, sync, ok)).toEqual([])
  expect(told(apis.heartbeat, sync, { errorCode: 22 })).toEqual([
    'the heartbeat failed with ILLEGAL_GENERATION in billing, generation 3',
  ])
  expect(told(apis.leaveGroup, { groupId }, ok)).toEqual(['you have left billing'])
  expect(told(apis.produce, {}, {})).toEqual([])
})

test('a member of the consumer protocol receives its assignment, and reports the partitions that it owns', () => {
  const quiet = { groupId: 'billing', memberEpoch: 3, topicPartitions: null }
  const asking = { groupId: 'billing', memberEpoch: 3, topicPartitions: [{ topicId, partitions: [1] }] }
  const ok = { errorCode: 0, memberEpoch: 4 }
  const assignment = { topicPartitions: [{ topicId, partitions: [0, 2] }] }
  expect(told(apis.consumerGroupHeartbeat, quiet, { ...ok, assignment: null })).toEqual([])
  expect(told(apis.consumerGroupHeartbeat, quiet, { ...ok, assignment })).toEqual([
    'you are assigned orders-0, orders-2 in epoch 4 of billing',
  ])
  expect(told(apis.consumerGroupHeartbeat, asking, { ...ok, assignment: null })).toEqual([
    'you are in epoch 4 of billing (the member reported owning orders-1)',
  ])
  expect(told(apis.consumerGroupHeartbeat, asking, { errorCode: 110 })).toEqual([
    'the heartbeat failed with FENCED_MEMBER_EPOCH in billing, epoch 3 (the member reported owning orders-1)',
  ])
  expect(told(apis.consumerGroupHeartbeat, { ...quiet, memberEpoch: -1 }, ok)).toEqual(['you have left billing'])
})

test('each position that is committed, or asked for, is a fact of its own', () => {
  const topics = (...partitions: readonly object[]) => ({ topics: [{ name: 'orders', partitions }] })
  const asked = topics({ partitionIndex: 0, committedOffset: 5 }, { partitionIndex: 1, committedOffset: 6 })
  const commit = { groupId: 'billing', generationIdOrMemberEpoch: 3, ...asked }
  expect(told(apis.offsetCommit, commit, topics({ errorCode: 0 }, { errorCode: 22 }))).toEqual([
    'committed offset 5 of orders-0 for billing, generation 3',
    'the commit of offset 6 of orders-1 for billing, generation 3 failed with ILLEGAL_GENERATION',
  ])
  const positions = topics(
    { partitionIndex: 0, committedOffset: 5, errorCode: 0 },
    { partitionIndex: 1, committedOffset: -1, errorCode: 88 },
  )
  expect(told(apis.offsetFetch, {}, { groups: [{ errorCode: 0, ...positions }] })).toEqual([
    'the committed offset of orders-0 is 5',
    'the committed offset of orders-1 is UNSTABLE_OFFSET_COMMIT',
  ])
  expect(told(apis.offsetFetch, {}, { groups: [], errorCode: 16 })).toEqual(['OffsetFetch failed with NOT_COORDINATOR'])
})

test('a TxnOffsetCommit is described with its transaction and the result of each partition', () => {
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, committedOffset: 7 }))
  const request = {
    transactionalId: 'biller',
    groupId: 'billing',
    generationIdOrMemberEpoch: 3,
    topics: [{ name: 'orders', partitions }],
  }
  expect(
    told(apis.txnOffsetCommit, request, { topics: [{ partitions: [{ errorCode: 0 }, { errorCode: 22 }] }] }),
  ).toEqual([
    'added offset 7 of orders-0 for billing, generation 3, to the transaction of biller',
    'adding offset 7 of orders-1 for billing, generation 3, to the transaction of biller failed with ILLEGAL_GENERATION',
  ])
})
