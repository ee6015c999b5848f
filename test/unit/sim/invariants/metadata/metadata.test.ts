import { describe, expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import type { MetadataRecordInput } from '../../../../../src/protocol/metadata-records/table.ts'
import { parseUuid } from '../../../../../src/protocol/uuid.ts'
import { metadataMatching } from '../../../../../src/sim/invariants/metadata/images.ts'
import { foundIn, QuorumScript } from '../quorum-script.ts'

const uuid = (last: string) => parseUuid(`AAAAAAAAAAAAAAAAAAAA${last}`)!
const orders = uuid('BA')

const topic = (name: string, topicId = orders): MetadataRecordInput => ({
  type: 'TopicRecord',
  version: 0,
  name,
  topicId,
})

const registration = (brokerEpoch: number, incarnation = uuid('CA'), fenced = false): MetadataRecordInput => ({
  type: 'RegisterBrokerRecord',
  version: 3,
  brokerId: 4,
  incarnationId: incarnation,
  brokerEpoch,
  fenced,
  endPoints: [],
  features: [],
  rack: null,
})

const fencing = (fenced: number): MetadataRecordInput => ({
  type: 'BrokerRegistrationChangeRecord',
  version: 2,
  brokerId: 4,
  brokerEpoch: 0,
  fenced,
})

const partition = (state: { replicas?: number[]; isr?: number[]; leader?: number }): MetadataRecordInput => {
  const { replicas = [4, 5], isr = replicas, leader = isr[0]! } = state
  return {
    type: 'PartitionRecord',
    version: 1,
    partitionId: 0,
    topicId: orders,
    replicas,
    isr,
    leader,
    removingReplicas: [],
    addingReplicas: [],
    leaderEpoch: 0,
    partitionEpoch: 0,
    directories: [],
  }
}

const change = (to: { isr?: number[]; leader?: number }): MetadataRecordInput => ({
  type: 'PartitionChangeRecord',
  version: 2,
  partitionId: 0,
  topicId: orders,
  ...to,
})

describe('S21: registrations', () => {
  test('have rising epochs, and partitions continue without the fenced brokers', () => {
    const batches = [
      [registration(0)],
      [fencing(-1)],
      [topic('orders'), partition({})],
      [fencing(1), change({ isr: [5], leader: 5 })],
      [registration(5, uuid('DA'))],
      [registration(5, uuid('DA'))],
    ]
    expect(foundIn(...batches)).toEqual([])
  })

  test('may leave the last member in an ISR, without a leader', () => {
    const batches = [
      [registration(0)],
      [topic('orders'), partition({ replicas: [4] })],
      [fencing(1), change({ leader: -1 })],
    ]
    expect(foundIn(...batches)).toEqual([])
  })

  test('of a broker that is fenced and stays in sync are a violation', () => {
    const batches = [[registration(0), topic('orders'), partition({})], [fencing(1)]]
    expect(foundIn(...batches)).toEqual([expect.stringMatching(/^S21: partition orders-0 .* broker 4 is fenced/)])
  })

  test('a leader or an ISR member that is not a replica is a violation', () => {
    expect(foundIn([topic('orders'), partition({ isr: [7] })])[0]).toMatch(
      /^S21: partition orders-0 with leader 7, ISR 7 and replicas 4, 5: 7 is in the ISR but is not a replica/,
    )
    expect(foundIn([topic('orders'), partition({ isr: [5], leader: 4 })])[0]).toMatch(/^S21: .* leader is not in sync/)
  })

  test('records of a transaction count when it ends', () => {
    const begin: MetadataRecordInput = { type: 'BeginTransactionRecord', version: 0 }
    const end: MetadataRecordInput = { type: 'EndTransactionRecord', version: 0 }
    const abort: MetadataRecordInput = { type: 'AbortTransactionRecord', version: 0, reason: null }
    const before = [registration(0), topic('orders'), partition({})]
    expect(foundIn(before, [begin, fencing(1)], [change({ isr: [5], leader: 5 }), end])).toEqual([])
    expect(foundIn(before, [begin, fencing(1)], [abort])).toEqual([])
    expect(foundIn(before, [begin, fencing(1)], [end])[0]).toMatch(/^S21: .* broker 4 is fenced/)
  })
})

describe('S7: what is shown', () => {
  const shown = (name: string, topicId = orders) => ({ topics: [{ errorCode: 0, name, topicId, partitions: [] }] })
  const asked = { topics: [], validateOnly: false }

  test('is committed, even if it has been removed since', () => {
    const cluster = new QuorumScript([metadataMatching])
    cluster.replicate([1, 2], { at: 0, epoch: 1, records: [topic('orders')] })
    cluster.replicate([1, 2], {
      at: 1,
      epoch: 1,
      records: [{ type: 'RemoveTopicRecord', version: 0, topicId: orders }],
    })
    cluster.answered(2, apis.metadata, { topics: [] }, shown('orders'))
    cluster.answered(2, apis.createTopics, asked, shown('orders'))
    cluster.answered(2, apis.createTopics, { ...asked, validateOnly: true }, shown('clicks', uuid('EA')))
    expect(cluster.found).toEqual([])
  })

  test('is a violation if it was only appended', () => {
    const cluster = new QuorumScript([metadataMatching])
    cluster.append(1, { at: 0, epoch: 1, records: [topic('orders')] })
    cluster.answered(1, apis.createTopics, asked, shown('orders'))
    cluster.answered(1, apis.metadata, { topics: [] }, shown('orders'))
    expect(cluster.found).toEqual([
      'S7: node 1 responded to CreateTopics with topic orders, whose creation is not committed',
      'S7: node 1 responded to Metadata with topic orders, whose creation is not committed',
    ])
  })

  test('images of the same offsets are the same on all nodes', () => {
    const cluster = new QuorumScript([metadataMatching])
    const applied = (node: number, endOffset: number, hash: string) =>
      cluster.trace(node, { type: 'ImageApplied', endOffset, hash })
    applied(1, 3, 'a')
    applied(2, 4, 'b')
    applied(2, 3, 'a')
    expect(cluster.found).toEqual([])
    applied(3, 4, 'c')
    expect(cluster.found).toEqual([
      'S7: after applying the same metadata up to offset 4, node 3 has a different image than node 2 has',
    ])
  })
})
