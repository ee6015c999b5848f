/** Which states a share group must have deleted before it drops a topic from its record. */

import { expect, test } from 'vitest'
import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { partitionRecord, topicIdOf, topicRecord } from '../../../../../src/properties/fixtures/metadata-records.ts'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { encodeGroupRecord } from '../../../../../src/protocol/group-records/table.ts'
import { encodeBatch } from '../../../../../src/protocol/record-batch-encode.ts'
import { resetsCountAtOnce } from '../../../../../src/sim/invariants/queues/resets.ts'

const GROUPS = '__consumer_offsets-0'
const groupId = 'work'
const topicId = topicIdOf(1)

class Scene extends ObservedCluster {
  constructor() {
    super({ invariants: [resetsCountAtOnce] })
    for (const [number, topic] of ['jobs', '__share_group_state', '__consumer_offsets'].entries()) {
      const id = topicIdOf(number + 1)
      this.commitMetadata(topicRecord(topic, id), partitionRecord(id, 0, [1]))
      const role = { type: 'ReplicaRoleChanged', role: 'leader', leaderEpoch: 0, highWatermark: 0 } as const
      this.trace(1, { ...role, partition: `${topic}-0`, topicId: id })
    }
    this.trace(1, { type: 'CoordinatorLoading', partition: GROUPS })
    this.trace(1, { type: 'CoordinatorLoaded', partition: GROUPS, endOffset: 0 })
    this.pass(1)
  }

  /** The group's record begins or completes the deletion of the states of `jobs`. */
  record(baseOffset: number, isDeleting: boolean): void {
    const deletingTopics = isDeleting ? [{ topicId, topicName: 'jobs' }] : []
    const value = { version: 0, initializingTopics: [], initializedTopics: [], deletingTopics }
    const record = encodeGroupRecord({ type: 'ShareGroupStatePartitionMetadata', key: { groupId }, value })
    this.appendBatch(1, GROUPS, encodeBatch({ baseOffset, records: [{ timestamp: 0, ...record }] }, crc32c))
    this.trace(1, { type: 'CoordinatorWrote', partition: GROUPS, baseOffset, endOffset: baseOffset + 1, error: 0 })
  }

  initialize(partition: number, clientId: string): void {
    const request = { groupId, topics: [{ topicId, partitions: [{ partition, stateEpoch: 1, startOffset: 0 }] }] }
    this.trace(1, { type: 'ShareStateRequestStarted', clientId, operation: 'initialize', request })
    const results = [{ topicId, partitions: [{ partition, errorCode: 0 }] }]
    this.trace(1, { type: 'ShareStateRequestAnswered', request, response: { results } })
  }
}

test.each([
  ['if a client created it for a partition that was added meanwhile', 1, 'tool', true],
  ['not if a broker did', 1, 'self', false],
  ['not if the partition existed before', 0, 'tool', false],
])('a state may outlast the deletion of its topic from the group %s', (_, partition, clientId, isAllowed) => {
  const scene = new Scene()
  scene.record(0, true)
  scene.commitMetadata(partitionRecord(topicId, 1, [1]))
  scene.initialize(partition, clientId)
  const earlier = scene.violations.length
  scene.record(1, false)
  const expected = isAllowed ? [] : [expect.stringContaining(`jobs-${partition} counts as deleted`)]
  expect(scene.violations.slice(earlier)).toEqual(expected)
})
