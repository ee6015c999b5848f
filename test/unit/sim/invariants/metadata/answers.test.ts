import { describe, expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import type { MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { parseUuid } from '../../../../../src/protocol/uuid.ts'
import { QuorumScript } from '../quorum-script.ts'

const uuid = (last: string) => parseUuid(`AAAAAAAAAAAAAAAAAAAA${last}`)!
const orders = uuid('BA')
const clicks = uuid('CA')

const topic = (name: string, topicId = orders): MetadataRecordInput => ({
  type: 'TopicRecord',
  version: 0,
  name,
  topicId,
})
const partition = (partitionId: number, topicId = orders): MetadataRecordInput => ({
  type: 'PartitionRecord',
  version: 1,
  partitionId,
  topicId,
  replicas: [4],
  isr: [4],
  leader: 4,
  removingReplicas: [],
  addingReplicas: [],
  leaderEpoch: 3,
  partitionEpoch: 0,
  directories: [],
})
const setting = (value: string | null, resourceName = 'orders'): MetadataRecordInput => ({
  type: 'ConfigRecord',
  version: 0,
  resourceType: 2,
  resourceName,
  name: 'retention.ms',
  value,
})
const begin: MetadataRecordInput = { type: 'BeginTransactionRecord', version: 0 }
const end: MetadataRecordInput = { type: 'EndTransactionRecord', version: 0 }

function clusterOf(...records: readonly MetadataRecordInput[]): QuorumScript {
  const cluster = new QuorumScript()
  cluster.replicate([1, 2], { at: 0, epoch: 1, records })
  return cluster
}

describe('S7: an acknowledged change', () => {
  const wanted = (partitions: number, value?: string) => ({
    name: 'orders',
    numPartitions: partitions,
    assignments: [],
    configs: value === undefined ? [] : [{ name: 'retention.ms', value }],
  })
  const created = (cluster: QuorumScript, asked: ReturnType<typeof wanted>): readonly string[] => {
    const done = { topics: [{ errorCode: 0, name: 'orders', topicId: orders }] }
    cluster.answered(1, apis.createTopics, { topics: [asked], validateOnly: false }, done)
    return cluster.found
  }

  test('a topic is created with the partitions and settings that were asked for', () => {
    expect(created(clusterOf(topic('orders'), setting('17'), partition(0), partition(1)), wanted(2, '17'))).toEqual([])
    expect(created(clusterOf(topic('orders'), partition(0)), wanted(-1))).toEqual([])
    expect(created(clusterOf(topic('orders'), partition(0)), wanted(2))).toEqual([
      'S7: node 1 acknowledged CreateTopics, but topic orders was created with 1 partitions, not 2',
    ])
    expect(created(clusterOf(topic('orders'), partition(0)), wanted(1, '17'))).toEqual([
      'S7: node 1 acknowledged CreateTopics, but topic orders was created with no settings, not retention.ms=17',
    ])
    expect(created(clusterOf(topic('orders'), setting('5'), partition(0)), wanted(1))[0]).toMatch(
      /with retention.ms=5, not no/,
    )
  })

  test('later changes of a topic do not matter', () => {
    const cluster = clusterOf(begin, topic('orders'), setting('17'), partition(0), end)
    cluster.replicate([1, 2], { at: 5, epoch: 1, records: [setting('18'), partition(1)] })
    expect(created(cluster, wanted(1, '17'))).toEqual([])
  })

  test('a topic of a transaction that has not ended is not created', () => {
    expect(created(clusterOf(begin, topic('orders'), partition(0)), wanted(1))).toEqual([
      'S7: node 1 responded to CreateTopics with topic orders, whose creation is not committed',
    ])
  })

  test('a topic is deleted', () => {
    const deleted = { responses: [{ errorCode: 0, name: 'orders', topicId: orders }] }
    const cluster = clusterOf(topic('orders'), partition(0))
    cluster.answered(
      1,
      apis.deleteTopics,
      { topics: [], topicNames: [] },
      { responses: [{ ...deleted.responses[0], errorCode: 7 }] },
    )
    expect(cluster.found).toEqual([])
    cluster.answered(1, apis.deleteTopics, { topics: [], topicNames: [] }, deleted)
    expect(cluster.found).toEqual(['S7: node 1 acknowledged DeleteTopics, but topic orders exists'])
    const other = clusterOf(topic('orders'), { type: 'RemoveTopicRecord', version: 0, topicId: orders })
    other.answered(1, apis.deleteTopics, { topics: [], topicNames: [] }, deleted)
    expect(other.found).toEqual([])
  })

  test('a setting is set, whatever it is set to afterwards', () => {
    const asked = (value: string, validateOnly = false) => ({
      validateOnly,
      resources: [
        { resourceType: 2, resourceName: 'orders', configs: [{ name: 'retention.ms', configOperation: 0, value }] },
      ],
    })
    const done = { responses: [{ errorCode: 0, resourceType: 2, resourceName: 'orders' }] }
    const cluster = clusterOf(topic('orders'), setting('17'))
    cluster.replicate([1, 2], { at: 2, epoch: 1, records: [setting('18'), setting(null)] })
    cluster.answered(1, apis.incrementalAlterConfigs, asked('17'), done)
    cluster.answered(1, apis.incrementalAlterConfigs, asked('19', true), done)
    expect(cluster.found).toEqual([])
    cluster.answered(1, apis.incrementalAlterConfigs, asked('19'), done)
    expect(cluster.found).toEqual([
      'S7: node 1 acknowledged IncrementalAlterConfigs, but retention.ms of topic orders was never set to 19',
    ])
  })

  test('producer ids are allocated', () => {
    const cluster = clusterOf({
      type: 'ProducerIdsRecord',
      version: 0,
      brokerId: 4,
      brokerEpoch: 0,
      nextProducerId: 1000,
    })
    const block = (producerIdStart: number) => ({ errorCode: 0, producerIdStart, producerIdLen: 1000 })
    cluster.answered(1, apis.allocateProducerIds, { brokerId: 1, brokerEpoch: 0 }, block(0))
    cluster.answered(1, apis.allocateProducerIds, { brokerId: 1, brokerEpoch: 0 }, { ...block(1000), errorCode: 41 })
    expect(cluster.found).toEqual([])
    cluster.answered(1, apis.allocateProducerIds, { brokerId: 1, brokerEpoch: 0 }, block(1000))
    expect(cluster.found[0]).toMatch(
      /S7: node 1 acknowledged AllocateProducerIds, but the log allocates producer ids below 1000, not the 1000 from 1000 on/,
    )
  })
})

describe('S7: what a node shows', () => {
  const shownPartition = (partitionIndex: number) => ({
    partitionIndex,
    leaderId: 4,
    leaderEpoch: 3,
    replicaNodes: [4],
    isrNodes: [4],
  })
  const shown = (name = 'orders', topicId = orders, partitions = [shownPartition(0)]) => ({
    errorCode: 0,
    name,
    topicId,
    partitions,
  })
  const records = [topic('orders'), partition(0), setting('17')]

  /** Node 2 has applied what is committed, and is asked after that. */
  function asked(api: 'metadata' | 'describeConfigs', request: unknown, response: unknown, appliedTo = records.length) {
    const cluster = clusterOf(...records)
    cluster.trace(2, { type: 'ImageApplied', endOffset: appliedTo, hash: 'a' })
    cluster.nowUs = 1
    cluster.answered(2, apis[api], request, response)
    return cluster.found
  }

  test('is every topic, and no other, as it is', () => {
    const all = { topics: null }
    expect(asked('metadata', all, { topics: [shown()] })).toEqual([])
    expect(asked('metadata', all, { topics: [] })).toEqual([
      'S7: node 2 has applied the metadata up to offset 3, but reports no topic orders',
    ])
    expect(asked('metadata', all, { topics: [shown('orders', orders, [])] })).toEqual([
      'S7: node 2 has applied the metadata up to offset 3, but reports 0 partitions of topic orders',
    ])
    const away = { ...shownPartition(0), leaderId: -1 }
    expect(asked('metadata', all, { topics: [shown('orders', orders, [away])] })).toEqual([])
    const odd = { ...shownPartition(0), isrNodes: [4, 5] }
    expect(asked('metadata', all, { topics: [shown('orders', orders, [odd])] })[0]).toMatch(
      /^S7: node 2 has applied the metadata up to offset 3, but reports partition orders-0 as {"partitionIndex":0,"leaderId":4,"leaderEpoch":3,"replicaNodes":\[4\],"isrNodes":\[4,5\]}/,
    )
  })

  test('may be any image that the node had since the request', () => {
    const none = { topics: [] }
    expect(asked('metadata', { topics: null }, none, records.length - 1)).toEqual([])
    const cluster = clusterOf(...records)
    const respond = cluster.request(2, apis.metadata, { topics: null })
    cluster.trace(2, { type: 'ImageApplied', endOffset: records.length, hash: 'a' })
    respond(none)
    expect(cluster.found).toEqual([])
  })

  test('must not be a topic under the id of another', () => {
    expect(asked('metadata', { topics: [{ name: 'orders' }] }, { topics: [shown('orders', clicks)] })[0]).toMatch(
      /orders/,
    )
  })
})
