/** Scenarios for the group coordinator and the share coordinator. */

import { apis } from '../../../src/protocol/apis.ts'
import type { Encodable } from '../../../src/protocol/schema.ts'
import { type Scenarios, type Scene, UNKNOWN_ID } from './scene.ts'

type Heartbeat = Partial<Encodable<typeof apis.shareGroupHeartbeat.request>>

function heartbeat(scene: Scene, label: string, fields: Heartbeat = {}) {
  const subscribedTopicNames = fields.memberEpoch ? null : [scene.name]
  const body = { groupId: scene.name, memberId: 'ann', memberEpoch: 0, subscribedTopicNames, ...fields }
  return scene.note(label, apis.shareGroupHeartbeat, body)
}

function describe(scene: Scene, label: string, groupId = scene.name) {
  return scene.note(label, apis.shareGroupDescribe, { groupIds: [groupId], includeAuthorizedOperations: true })
}

/** Sends every request of an administrator. */
async function administer(
  scene: Scene,
  label: string,
  { groupId = scene.name, topicName = scene.name, index = 0 } = {},
) {
  await describe(scene, label, groupId)
  const groups = [{ groupId, topics: [{ topicName, partitions: [index] }] }]
  await scene.note(label, apis.describeShareGroupOffsets, { groups })
  await scene.note(`${label}, all topics`, apis.describeShareGroupOffsets, { groups: [{ groupId, topics: null }] })
  await scene.note(label, apis.deleteShareGroupOffsets, { groupId, topics: [{ topicName }] })
  const topics = [{ topicName, partitions: [{ partitionIndex: index, startOffset: 2 }] }]
  await scene.note(label, apis.alterShareGroupOffsets, { groupId, topics })
  await scene.note(label, apis.deleteGroups, { groupsNames: [groupId] })
}

function commit({ name, topicId }: Scene) {
  const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: null }]
  return { groupId: name, generationIdOrMemberEpoch: -1, memberId: '', topics: [{ name, topicId, partitions }] }
}

const STATE = { stateEpoch: 3, leaderEpoch: 2, startOffset: 10, deliveryCompleteCount: 0, stateBatches: [] }

/** Sends every request of the share coordinator. */
async function coordinate(scene: Scene, label: string, body = scene.about(STATE)): Promise<void> {
  await scene.note(label, apis.readShareGroupStateSummary, body)
  await scene.note(label, apis.readShareGroupState, body)
  await scene.note(label, apis.writeShareGroupState, body)
  await scene.note(label, apis.initializeShareGroupState, body)
  await scene.note(label, apis.deleteShareGroupState, body)
}

export const coordinatorScenarios: Scenarios = {
  async members(scene) {
    const first = await heartbeat(scene, 'joining', { rackId: 'east' })
    const body = { groupId: scene.name, memberId: 'ann', memberEpoch: first.memberEpoch }
    const { memberEpoch } = await scene.broker.until(
      () => scene.ask(apis.shareGroupHeartbeat, body),
      ({ assignment }) => assignment?.topicPartitions.length === 1,
    )
    await heartbeat(scene, 'unchanged', { memberEpoch })
    await heartbeat(scene, 'the previous epoch', { memberEpoch: memberEpoch - 1 })
    await heartbeat(scene, 'a future epoch', { memberEpoch: 99 })
    await heartbeat(scene, 'joining again')
    await heartbeat(scene, 'a second member', { memberId: 'bob' })
    await describe(scene, 'two members')
    await heartbeat(scene, 'another topic', { memberEpoch, subscribedTopicNames: ['missing'] })
    await heartbeat(scene, 'an older epoch', { memberEpoch: first.memberEpoch })
    await administer(scene, 'with members')
    for (const memberId of ['ann', 'bob', 'eve'])
      await heartbeat(scene, `${memberId} leaves`, { memberId, memberEpoch: -1 })
    await heartbeat(scene, 'after leaving', { memberEpoch })
    await administer(scene, 'empty')
    await describe(scene, 'deleted')
  },

  async 'invalid heartbeats'(scene) {
    const cases: readonly Heartbeat[] = [
      ...['', ' '].flatMap((text) => [{ groupId: text }, { memberId: text }, { rackId: text }]),
      ...[1, -1, -2].map((memberEpoch) => ({ memberEpoch })),
      { memberId: 'm'.repeat(37) },
      { subscribedTopicNames: null },
      { subscribedTopicNames: [] },
    ]
    for (const fields of cases) await heartbeat(scene, JSON.stringify(fields), fields)
    for (let index = 1; index <= 11; index++)
      await heartbeat(scene, `member ${index}`, { memberId: `m${index}`, subscribedTopicNames: ['missing'] })
  },

  async administration(scene) {
    await scene.produce(5)
    await administer(scene, 'no group')
    const cases = {
      valid: {},
      'unknown topic': { topicName: 'missing' },
      'unknown partition': { index: 7 },
      'negative partition': { index: -1 },
      'no group id': { groupId: '' },
    }
    for (const [label, names] of Object.entries(cases)) {
      await scene.startAt(1)
      await administer(scene, label, names)
    }
    for (const offset of [3, 99, -1]) {
      await scene.startAt(offset)
      for (const version of [0, 1]) await scene.offsets(`set to ${offset}`, version)
    }
    const nothing = { groupId: scene.name, topics: [] }
    await scene.note('no topics', apis.alterShareGroupOffsets, nothing)
    await scene.note('no topics', apis.deleteShareGroupOffsets, nothing)
    await scene.note('no topics', apis.describeShareGroupOffsets, { groups: [nothing] })
    for (const label of ['once', 'twice'])
      await scene.note(label, apis.deleteShareGroupOffsets, { ...nothing, topics: [{ topicName: scene.name }] })
  },

  async 'other types of groups'(scene) {
    const groupId = scene.name
    await scene.ensure(apis.offsetCommit, commit(scene))
    await heartbeat(scene, 'a classic group')
    await administer(scene, 'a classic group')
    await scene.startAt(0)
    const label = 'a share group'
    await scene.note(label, apis.offsetCommit, commit(scene))
    await scene.note(label, apis.offsetFetch, { groups: [{ groupId, topics: null }] })
    await scene.note(label, apis.offsetDelete, commit(scene))
    await scene.note(label, apis.describeGroups, { groups: [groupId] })
    await scene.note(label, apis.consumerGroupDescribe, { groupIds: [groupId], includeAuthorizedOperations: false })
    const member = { groupId, memberId: 'ann', rebalanceTimeoutMs: 10_000 }
    await scene.note(label, apis.consumerGroupHeartbeat, {
      ...member,
      memberEpoch: 0,
      subscribedTopicNames: ['a'],
      topicPartitions: [],
    })
    await scene.note(label, apis.heartbeat, { ...member, generationId: 1 })
    const protocols = [{ name: 'range', metadata: new Uint8Array() }]
    await scene.note(label, apis.joinGroup, {
      ...member,
      memberId: '',
      sessionTimeoutMs: 10_000,
      protocolType: 'consumer',
      protocols,
    })
  },

  async 'invalid state requests'(scene) {
    await coordinate(scene, 'no state')
    await coordinate(scene, 'unknown topic', scene.about(STATE, UNKNOWN_ID))
    await coordinate(scene, 'no group id', { ...scene.about(STATE), groupId: '' })
    await coordinate(scene, 'no topics', { groupId: scene.name, topics: [] })
    await coordinate(scene, 'no partitions', {
      groupId: scene.name,
      topics: [{ topicId: scene.topicId, partitions: [] }],
    })
    for (const field of ['partition', 'stateEpoch', 'leaderEpoch']) {
      for (const value of [-1, 1, 7]) {
        await scene.ensure(apis.deleteShareGroupState, scene.about(STATE))
        await scene.ensure(apis.initializeShareGroupState, scene.about(STATE))
        await scene.ensure(apis.readShareGroupState, scene.about(STATE))
        await coordinate(scene, `${field} ${value}`, scene.about({ ...STATE, [field]: value }))
      }
    }
    for (const key of ['group', 'group:id:0', `group:${UNKNOWN_ID}:x`])
      await scene.note(key, apis.findCoordinator, { keyType: 2, coordinatorKeys: [key] })
  },

  async 'overlapping writes'(scene) {
    await scene.ensure(apis.initializeShareGroupState, scene.about(STATE))
    // The start offset, and a batch: its first and last offset, state and delivery count.
    const writes = [
      [10, 10, 19, 0, 1],
      [10, 12, 14, 2, 1],
      [10, 14, 22, 0, 2],
      [10, 16, 17, 4, 1],
      [13, 23, 25, 0, 2],
      [11, 5, 13, 4, 3],
      [-1, 30, 31, 2, 1],
      [40, 1, 2, 2, 1],
    ] as const
    for (const [index, write] of writes.entries()) {
      const [startOffset, firstOffset, lastOffset, deliveryState, deliveryCount] = write
      const stateBatches = [{ firstOffset, lastOffset, deliveryState, deliveryCount }]
      const body = scene.about({ ...STATE, startOffset, deliveryCompleteCount: index, stateBatches })
      const version = Math.min(index, 1)
      await scene.note(`${write}`, apis.writeShareGroupState, body, version)
      await scene.note(`${write}`, apis.readShareGroupState, body)
      await scene.note(`${write}`, apis.readShareGroupStateSummary, body, version)
    }
    await scene.note('repeated', apis.initializeShareGroupState, scene.about(STATE))
    await scene.note('initialized twice', apis.readShareGroupState, scene.about(STATE))
  },
}
