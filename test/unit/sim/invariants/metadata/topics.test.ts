import { describe, expect, test } from 'vitest'
import type { MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { parseUuid } from '../../../../../src/protocol/uuid.ts'
import { foundIn } from '../quorum-script.ts'

const uuid = (last: string) => parseUuid(`AAAAAAAAAAAAAAAAAAAA${last}`)!
const first = uuid('BA')
const second = uuid('CA')

const topic = (name: string, topicId = first): MetadataRecordInput => ({
  type: 'TopicRecord',
  version: 0,
  name,
  topicId,
})
const removal = (topicId = first): MetadataRecordInput => ({ type: 'RemoveTopicRecord', version: 0, topicId })
const partition = (partitionId: number, topicId = first): MetadataRecordInput => ({
  type: 'PartitionRecord',
  version: 1,
  partitionId,
  topicId,
  replicas: [4],
  isr: [4],
  leader: 4,
  removingReplicas: [],
  addingReplicas: [],
  leaderEpoch: 0,
  partitionEpoch: 0,
  directories: [],
})

describe('S21: topics', () => {
  test('are created, expanded, deleted, and created again under another id', () => {
    const batches = [
      [topic('orders'), partition(0), partition(1)],
      [partition(2)],
      [removal()],
      [topic('orders', second), partition(0, second)],
    ]
    expect(foundIn(...batches)).toEqual([])
  })

  test('with the same name at the same time are a violation', () => {
    expect(foundIn([topic('orders')], [topic('orders', second)])[0]).toMatch(
      /^S21: topic orders exists twice, with the ids \S+ and \S+/,
    )
  })

  test('that get the id of a deleted topic are a violation', () => {
    expect(foundIn([topic('orders')], [removal()], [topic('clicks')])[0]).toMatch(
      /^S21: topic clicks has the id \S+, which belonged to a deleted topic/,
    )
  })

  test('with a gap in their partitions, or partitions without a topic, are a violation', () => {
    expect(foundIn([topic('orders'), partition(0), partition(2)])[0]).toBe(
      'S21: topic orders has 2 partitions, but the last is number 2',
    )
    expect(foundIn([partition(0)])[0]).toMatch(/^S21: there are partitions with the topic id \S+, but no such topic/)
  })

  test('count once the transaction that creates them has ended', () => {
    const begin: MetadataRecordInput = { type: 'BeginTransactionRecord', version: 0 }
    const end: MetadataRecordInput = { type: 'EndTransactionRecord', version: 0 }
    expect(foundIn([begin, topic('orders'), partition(1)], [partition(0), end])).toEqual([])
  })
})
