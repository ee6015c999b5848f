import { describe, expect, it } from 'vitest'
import { ClusterState } from '../../../../src/broker/controller/cluster-state.ts'
import { MetadataImage } from '../../../../src/broker/metadata/image.ts'
import { decoded, partitionRecord } from '../../../../src/properties/fixtures/metadata-records.ts'
import type { MetadataRecord } from '../../../../src/protocol/metadata-records/table.ts'
import { uuidOf } from './controller-fixture.ts'

const begin: MetadataRecord = { type: 'BeginTransactionRecord', version: 0, name: null }
const end: MetadataRecord = { type: 'EndTransactionRecord', version: 0 }
const abort: MetadataRecord = { type: 'AbortTransactionRecord', version: 0, reason: null }
const topic = (number: number): MetadataRecord => ({
  type: 'TopicRecord',
  version: 0,
  name: `t${number}`,
  topicId: uuidOf(number),
})

function stateOf(...records: readonly MetadataRecord[]): ClusterState {
  const state = new ClusterState()
  for (const [offset, record] of records.entries()) state.apply(record, offset)
  return state
}

function imageOf(records: readonly MetadataRecord[]): MetadataImage {
  const image = new MetadataImage()
  image.apply({ baseOffset: 0, endOffset: records.length, epoch: 1, records })
  return image
}

const names = (state: ClusterState): string[] => [...state.topics()].map(({ name }) => name).sort()

describe('a transaction of records', () => {
  it('that is aborted has no effect, although its records were committed', () => {
    const state = stateOf(topic(1), begin, topic(2))
    state.commitTo(2)
    state.apply(abort, 3)
    expect(names(state)).toEqual(['t1'])
  })

  it('that has ended cannot be undone', () => {
    const state = stateOf(begin, topic(1), end, begin, topic(2))
    state.commitTo(4)
    state.apply(abort, 5)
    expect(names(state)).toEqual(['t1'])
  })

  it('whose end is rolled back can still be aborted', () => {
    const state = stateOf(begin, topic(1), end, topic(2))
    state.commitTo(1)
    state.revertTo(1)
    expect(state.isInTransaction).toBe(true)
    state.apply(abort, 2)
    expect(names(state)).toEqual([])
  })

  it('whose abort is rolled back is open again with all its changes, even if another began meanwhile', () => {
    const state = stateOf(begin, topic(1), abort, begin, topic(2))
    state.commitTo(1)
    state.revertTo(1)
    expect(names(state)).toEqual(['t1'])
    state.apply(abort, 2)
    expect(names(state)).toEqual([])
  })
})

it('ACLs, credentials, quotas and tokens give the same hash as in the image', () => {
  const bytes = Uint8Array.of(1, 2, 3)
  const records: readonly MetadataRecord[] = [
    decoded({
      type: 'AccessControlEntryRecord',
      version: 0,
      id: uuidOf(4),
      resourceType: 2,
      resourceName: 'orders',
      patternType: 3,
      principal: 'User:alice',
      host: '*',
      operation: 3,
      permissionType: 3,
    }),
    decoded({
      type: 'UserScramCredentialRecord',
      version: 0,
      name: 'alice',
      mechanism: 1,
      salt: bytes,
      storedKey: bytes,
      serverKey: bytes,
      iterations: 4096,
    }),
    decoded({
      type: 'ClientQuotaRecord',
      version: 0,
      entity: [{ entityType: 'user', entityName: null }],
      key: 'producer_byte_rate',
      value: 1.5,
      remove: false,
    }),
    decoded({
      type: 'DelegationTokenRecord',
      version: 0,
      owner: 'User:alice',
      requester: 'User:alice',
      renewers: [],
      issueTimestamp: 1,
      maxTimestamp: 2,
      expirationTimestamp: 2,
      tokenId: 'token',
    }),
  ]
  expect(stateOf(...records).hash).toBe(imageOf(records).hash)
  expect(stateOf(...records).hash).not.toBe(stateOf().hash)
})

it('clearing ELRs counts as a change of their partitions, in the controller as in the image', () => {
  const id = uuidOf(1)
  const shrunk: MetadataRecord = decoded({
    type: 'PartitionChangeRecord',
    version: 2,
    topicId: id,
    partitionId: 0,
    isr: [1],
    eligibleLeaderReplicas: [2],
  })
  const records = [
    topic(1),
    partitionRecord(id, 0, [1, 2]),
    shrunk,
    decoded({ type: 'ClearElrRecord', version: 0, topicName: '' }),
  ]
  const state = stateOf(...records)
  expect(state.partition(id, 0)).toMatchObject({ eligibleLeaderReplicas: [], leaderEpoch: 0, partitionEpoch: 2 })
  expect(state.hash).toBe(imageOf(records).hash)
})

it('a topic has all its settings in one batch before its partitions, and they are deleted with it', () => {
  const setting: MetadataRecord = {
    type: 'ConfigRecord',
    version: 0,
    resourceType: 2,
    resourceName: 't1',
    name: 'retention.ms',
    value: '1',
  }
  const state = stateOf(topic(1), setting)
  expect(state.configs(2, 't1')).toEqual(new Map([['retention.ms', '1']]))
  state.apply({ type: 'RemoveTopicRecord', version: 0, topicId: uuidOf(1) }, 2)
  expect(state.configs(2, 't1')).toEqual(new Map())
  state.revertTo(1)
  expect(state.configs(2, 't1').size).toBe(1)
})
