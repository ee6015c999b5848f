import { describe, expect, test } from 'vitest'
import type { MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { parseUuid } from '../../../../../src/protocol/uuid.ts'
import { foundIn } from '../quorum-script.ts'

const topicId = parseUuid('AAAAAAAAAAAAAAAAAAAABA')!

/** What is found of a topic with replicas 1, 2 and 3, of which two must be in sync. */
function foundWith(isr: readonly number[], eligibleLeaderReplicas: readonly number[]): readonly string[] {
  const partition: MetadataRecordInput = {
    type: 'PartitionRecord',
    version: 2,
    partitionId: 0,
    topicId,
    replicas: [1, 2, 3],
    isr,
    leader: isr[0] ?? -1,
    removingReplicas: [],
    addingReplicas: [],
    leaderEpoch: 0,
    partitionEpoch: 0,
    directories: [],
    eligibleLeaderReplicas,
  }
  const setting = { resourceType: 2, resourceName: 'orders', name: 'min.insync.replicas', value: '2' }
  return foundIn([
    { type: 'FeatureLevelRecord', version: 0, name: 'eligible.leader.replicas.version', featureLevel: 1 },
    { type: 'TopicRecord', version: 0, name: 'orders', topicId },
    { type: 'ConfigRecord', version: 0, ...setting },
    partition,
  ])
}

describe('S21: eligible leader replicas', () => {
  test('are there while too few replicas are in sync', () => {
    expect(foundWith([1], [2, 3])).toEqual([])
    expect(foundWith([], [3])).toEqual([])
    expect(foundWith([1, 2], [3])).toEqual([
      'S21: partition orders-0 with leader 1, ISR 1, 2, ELR 3 and replicas 1, 2, 3: there must be no eligible leaders while at least 2 replicas are in sync',
    ])
  })

  test('are replicas, and not in sync', () => {
    expect(foundWith([1], [4])[0]).toContain(
      'S21: partition orders-0 with leader 1, ISR 1, ELR 4 and replicas 1, 2, 3: 4 is not a replica',
    )
    expect(foundWith([1], [1, 2])[0]).toContain(': 1 is in both')
  })
})
