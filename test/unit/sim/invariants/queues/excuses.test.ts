/** What a loss excuses in a share group. Partition 0 of both internal topics belongs to the group, and partition 1 does not. */

import { expect, test } from 'vitest'
import { DELETED, shareStateId } from '../../../../../src/broker/coordinator/share-state-client.ts'
import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { partitionRecord, topicIdOf, topicRecord } from '../../../../../src/properties/fixtures/metadata-records.ts'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../../../../src/protocol/constants.ts'
import { encodeEndTxnMarker } from '../../../../../src/protocol/control-records.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { encodeGroupRecord } from '../../../../../src/protocol/group-records/table.ts'
import { encodeResponse } from '../../../../../src/protocol/headers.ts'
import { encodeBatch } from '../../../../../src/protocol/record-batch-encode.ts'
import { encodeShareRecord } from '../../../../../src/protocol/share-records/table.ts'
import { acceptsAreFinal, nothingIsSkipped } from '../../../../../src/sim/invariants/queues/deliveries.ts'
import {
  offsetRequestsFailForACause,
  offsetsAreDescribed,
} from '../../../../../src/sim/invariants/queues/described-offsets.ts'
import { resetsCountAtOnce } from '../../../../../src/sim/invariants/queues/resets.ts'
import { offsetRequestsEnd } from '../../../../../src/sim/invariants/queues/state-progress.ts'
import { indexFor } from '../../../../../src/sim/model/groups/catalog.ts'

const STATES = '__share_group_state-0'
const GROUPS = '__consumer_offsets-0'
const groupId = 'b'
const topicId = topicIdOf(1)
const index = [0, 1].find((partition) => indexFor(shareStateId({ groupId, topicId, partition }), 2) === 0)!
const key = { groupId, topicId, partition: index }
const JOBS = `jobs-${index}`
const at = { group: groupId, partition: JOBS, topicId, leaderEpoch: 0 }

class Scene extends ObservedCluster {
  constructor() {
    super({
      invariants: [
        acceptsAreFinal,
        nothingIsSkipped,
        resetsCountAtOnce,
        offsetsAreDescribed,
        offsetRequestsFailForACause,
        offsetRequestsEnd,
      ],
    })
    for (const [number, topic] of ['jobs', '__share_group_state', '__consumer_offsets'].entries()) {
      const id = topicIdOf(number + 1)
      this.commitMetadata(topicRecord(topic, id), partitionRecord(id, 0, [1]), partitionRecord(id, 1, [1]))
      const role = { type: 'ReplicaRoleChanged', role: 'leader', leaderEpoch: 0, highWatermark: 0 } as const
      for (const partition of [`${topic}-0`, `${topic}-1`]) this.trace(1, { ...role, partition, topicId: id })
    }
    this.append(JOBS).append(JOBS)
  }

  append(partition: string, record = {}): this {
    const baseOffset = this.#endOf(partition)
    const records = [{ timestamp: 0, key: null, value: null, ...record }]
    this.appendBatch(1, partition, encodeBatch({ baseOffset, records }, crc32c))
    this.trace(1, { type: 'HighWatermarkMoved', partition, highWatermark: baseOffset + 1 })
    return this
  }

  store(startOffset: number, group = groupId): this {
    const epochs = { snapshotEpoch: 0, stateEpoch: 1, leaderEpoch: 0 }
    const rest = { deliveryCompleteCount: 0, createTimestamp: 0, writeTimestamp: 0, stateBatches: [] }
    const value = { version: 0, ...epochs, ...rest, startOffset }
    return this.append(STATES, encodeShareRecord({ type: 'ShareSnapshot', key: { ...key, groupId: group }, value }))
  }

  /** A member accepts offset 0. */
  accept(): this {
    const finish = { member: 'first', type: 'accept', stateEpoch: 1, leaderEpoch: 0, askedUs: this.nowUs }
    this.model.queues.queueOf(key).finished.set(0, finish)
    return this.store(1)
  }

  /** A power loss takes the last record of a log. */
  cut(partition = STATES): this {
    const endOffset = this.#endOf(partition) - 1
    this.trace(1, { type: 'LogLoaded', partition, startOffset: 0, endOffset, recovered: true, truncatedBytes: 0 })
    this.pass(1)
    return this
  }

  cutGroup(id: string): this {
    const record = encodeGroupRecord({ type: 'ShareGroupMetadata', key: { groupId: id }, value: null })
    return this.append(GROUPS, record).cut(GROUPS)
  }

  corrupt(partition: string): void {
    this.model.apply({ type: 'FileCorrupted', node: 1, path: `${partition}/0.log`, position: 0 })
  }

  /** More replicas fail than the budget allows. All of them had flushed the states below this offset. */
  damage(fromOffset: number): this {
    this.model.node(1).damage.applyExcessLoss(this.model.logOf('__share_group_state', 0)!, fromOffset)
    return this
  }

  /** The group's coordinator creates the state. */
  create(stateEpoch: number, startOffset: number): void {
    const partition = STATES
    this.trace(1, { type: 'CoordinatorLoading', partition })
    this.trace(1, { type: 'CoordinatorLoaded', partition, endOffset: 0 })
    this.call('initialize', 'self', { stateEpoch, startOffset })
    this.store(startOffset).trace(1, { type: 'CoordinatorWrote', partition, baseOffset: 0, endOffset: 1, error: 0 })
    const decided = { id: shareStateId(key), stateEpoch, leaderEpoch: 0, startOffset }
    this.trace(1, { ...decided, type: 'ShareStateDecided', partition, operation: 'initialize', error: 0 })
  }

  /** A broker learns that the state is deleted in this epoch. */
  showDeleted(stateEpoch: number): this {
    const results = [{ topicId, partitions: [{ partition: index, errorCode: 0, stateEpoch, startOffset: DELETED }] }]
    this.trace(1, { type: 'ShareStateRequestAnswered', request: this.call('summarize', 'self'), response: { results } })
    return this
  }

  load(): this {
    this.trace(1, { ...at, type: 'SharePartitionLoaded', stateEpoch: 1, startOffset: 0, ranges: [] })
    return this
  }

  /** The share coordinator starts a request, which is returned. */
  call(operation: 'initialize' | 'delete' | 'summarize', clientId: string, fields = {}): object {
    const request = { groupId, topics: [{ topicId, partitions: [{ partition: index, ...fields }] }] }
    this.trace(1, { type: 'ShareStateRequestStarted', clientId, operation, request })
    this.pass(1)
    return request
  }

  #endOf(partition: string): number {
    return this.model.node(1).replicas.get(partition)!.endOffset
  }
}

type Case = [name: string, happen: (scene: Scene) => unknown, isExcused: boolean]

const violation = (isExcused: boolean, text: string) => (isExcused ? [] : [expect.stringContaining(text)])

test.each<Case>([
  ['if a power loss took its acknowledgement', (it) => it.accept().cut(), true],
  ['not if it took only a later one', (it) => it.accept().store(2).cut(), false],
  ['not if it took a state of another group', (it) => it.accept().store(1, 'other').cut(), false],
  ['not if it came earlier', (it) => it.store(0).cut().accept(), false],
  ['if a client has deleted the state since', (it) => it.accept().call('delete', 'tool'), true],
  ['not if it did so earlier', (it) => it.call('delete', 'tool') && it.accept(), false],
  ['if the log of its state is corrupt', (it) => it.accept().corrupt(STATES), true],
  ['not if another one is', (it) => it.accept().corrupt('__share_group_state-1'), false],
  ['if a loss beyond the budget reaches its acknowledgement', (it) => it.accept().damage(1), true],
  ['not if that lies below the loss', (it) => it.accept().store(2).damage(2), false],
])('an accepted record may return %s', (_, happen, isExcused) => {
  const scene = new Scene().store(0)
  happen(scene)
  const ranges = [{ firstOffset: 0, lastOffset: 0, deliveryCount: 1 }]
  scene.load().trace(1, { ...at, type: 'ShareRecordsAcquired', member: 'second', lockMs: 1000, ranges })
  expect(scene.violations).toEqual(violation(isExcused, 'after first had finished it'))
})

test.each<[...Case, startOffset: number]>([
  ['if a power loss took it', (it) => it.store(0).cut(), true, -1],
  ['not if it took that of another group', (it) => it.store(0, 'other').cut(), false, -1],
  ['if it took a record of the group', (it) => it.cutGroup(groupId), true, -1],
  ['not with a start offset that the group has never had', (it) => it.cutGroup(groupId), false, 1],
  ['not if it took a record of another group', (it) => it.cutGroup('other'), false, -1],
  ['if the log of the group is corrupt', (it) => it.corrupt(GROUPS), true, 1],
  ['not if another one is', (it) => it.corrupt('__consumer_offsets-1'), false, 1],
])('a state may be created without a record of its group %s', (_, happen, isExcused, startOffset) => {
  const scene = new Scene()
  happen(scene)
  scene.create(1, startOffset)
  expect(scene.violations).toEqual(violation(isExcused, 'no committed record of the group asks for that'))
})

test.each<Case>([
  ['if that was the lowest free one before a loss', (it) => it.showDeleted(2).store(0).cut(), true],
  ['not if another one was', (it) => it.showDeleted(1).store(0).cut(), false],
  ['not if the loss came first', (it) => it.store(0).cut().showDeleted(2), false],
])('a late request may create a state in a higher epoch %s', (_, happen, isExcused) => {
  const scene = new Scene()
  happen(scene)
  scene.create(3, -1)
  expect(scene.violations).toEqual(violation(isExcused, 'no committed record of the group asks for that'))
})

test.each([
  ['that a cleaning has reached may be skipped', 0, true],
  ['above it may not', 1, false],
])('while segments are swapped, a record %s', (_, offset, isExcused) => {
  const scene = new Scene().load()
  scene.trace(1, { type: 'CleaningBegun', partition: JOBS, endOffset: 1 })
  scene.trace(1, { type: 'StateEntered', state: 'swapping-segments', partition: JOBS })
  const ranges = [{ firstOffset: offset, lastOffset: offset, deliveryCount: 0, state: 'archived' }] as const
  scene.trace(1, { ...at, type: 'ShareRecordsSettled', member: undefined, cause: 'skipped', ranges })
  expect(scene.violations).toEqual(violation(isExcused, 'although it is in the log'))
})

test.each([
  ['during the request', true],
  ['not before it', false],
])('a lag may count records that were lost %s', (_, isDuring) => {
  const scene = new Scene()
  const api = apis.describeShareGroupOffsets
  const body = { groups: [{ groupId, topics: [{ topicName: 'jobs', partitions: [index] }] }] }
  const described = { api: api.key, clientId: 'tool', correlationId: 1, request: { version: 1, body } }
  if (!isDuring) scene.cut(JOBS)
  scene.trace(1, { ...described, type: 'RequestStarted' })
  if (isDuring) scene.cut(JOBS)
  const state = { errorCode: 0, errorMessage: null, startOffset: 0, leaderEpoch: 0 }
  const results = [{ topicId, partitions: [{ ...state, partition: index, deliveryCompleteCount: 0 }] }]
  scene.trace(1, { type: 'ShareStateRequestAnswered', request: scene.call('summarize', 'self'), response: { results } })
  const topics = [{ topicName: 'jobs', topicId, partitions: [{ ...state, partitionIndex: index, lag: 2 }] }]
  const response = encodeResponse(api, 1, 1, { throttleTimeMs: 0, groups: [{ groupId, topics, errorCode: 0 }] })
  scene.trace(1, { ...described, type: 'RequestAnswered', response })
  expect(scene.violations).toEqual(violation(isDuring, 'has the lag 2, but the log ends at 1'))
})

test.each([
  ['is reported under a name of its own', false],
  ['is not judged after a stall', true],
])('an error in a description %s', (_, isStalled) => {
  const scene = new Scene()
  scene.model.apply({ type: 'ProcessReady', node: 1 })
  scene.trace(1, { type: 'CoordinatorLoading', partition: STATES })
  scene.trace(1, { type: 'CoordinatorLoaded', partition: STATES, endOffset: 0 })
  scene.pass(5000)
  const api = apis.describeShareGroupOffsets
  const body = { groups: [{ groupId, topics: [{ topicName: 'jobs', partitions: [index] }] }] }
  const described = { api: api.key, clientId: 'tool', correlationId: 1, request: { version: 1, body } }
  scene.trace(1, { ...described, type: 'RequestStarted' })
  if (isStalled) scene.clock.apply({ node: 1, resource: 'disk', untilUs: scene.nowUs + 1000, isStall: true })
  const failed = {
    partitionIndex: index,
    errorCode: errorCode.COORDINATOR_NOT_AVAILABLE,
    startOffset: -1,
    leaderEpoch: 0,
  }
  const topics = [{ topicName: 'jobs', topicId, partitions: [failed] }]
  const response = encodeResponse(api, 1, 1, { throttleTimeMs: 0, groups: [{ groupId, topics, errorCode: 0 }] })
  scene.trace(1, { ...described, type: 'RequestAnswered', response })
  const needless = expect.stringMatching(/^S68 requests for share offsets fail for a cause: .* without a cause$/)
  expect(scene.violations).toEqual(isStalled ? [] : [needless])
})

test('a deleted state may be forgotten as soon as the clock of its coordinator shows that a day has passed', () => {
  const scene = new Scene().store(DELETED)
  const { coordinators } = scene.model.queues
  scene.trace(1, { type: 'CoordinatorLoading', partition: STATES })
  scene.trace(1, { type: 'CoordinatorLoaded', partition: STATES, endOffset: 1 })
  const state = coordinators.termsAt(1).get(STATES)!.states.get(shareStateId(key))
  for (const hours of [23, 24]) {
    scene.epochMs = hours * 3_600_000
    expect(coordinators.mayBeForgotten(state)).toBe(hours === 24)
  }
})

test('a fetch may have read with an isolation level that was set and reverted since it started', () => {
  const scene = new Scene().store(0).load()
  const node = scene.model.node(1)
  const loaded = scene.model.queues.leaderAt(1).loaded.get(scene.model.queues.queueOf(key))!
  const set = (value: string) => {
    const name = 'share.isolation.level'
    scene.commitMetadata({
      type: 'ConfigRecord',
      version: 0,
      resourceType: CONFIG_RESOURCE.group,
      resourceName: groupId,
      name,
      value,
    })
    Object.assign(node, { imageEnd: scene.model.catalogs.at(Infinity).state.endOffset })
    return { imageEnd: node.imageEnd }
  }
  const calls = ['read_committed', 'read_uncommitted', 'read_committed', 'read_committed'].map(set)
  expect(calls.map((call) => loaded.hasIsolationChanged(call))).toEqual([true, true, false, false])
})

test.each([
  ['after a load', { type: 'LogLoaded', startOffset: 0, recovered: true, truncatedBytes: 0 }, 'committed'],
  ['not after a truncation', { type: 'LogTruncated' }, 'open'],
] as const)('a marker above the high watermark may count %s', (_, event, state) => {
  const scene = new Scene().store(0).load()
  const producer = { producerId: 7, producerEpoch: 0 }
  const records = [{ timestamp: 0, key: null, value: null }]
  const batch = { ...producer, baseOffset: 2, baseSequence: 0, isTransactional: true, records }
  const marker = encodeEndTxnMarker({ ...producer, type: 'COMMIT', coordinatorEpoch: 0, timestamp: 0 }, crc32c)
  Buffer.from(marker.buffer, marker.byteOffset).writeBigInt64BE(3n)
  for (const bytes of [encodeBatch(batch, crc32c), marker]) scene.appendBatch(1, JOBS, bytes)
  const loaded = scene.model.queues.leaderAt(1).loaded.get(scene.model.queues.queueOf(key))!
  scene.trace(1, { ...event, partition: JOBS, endOffset: 4 })
  Object.assign(loaded.replica, { highWatermark: 3 })
  expect(loaded.transactionOf(loaded.replica.batchAt(2)!)).toBe(state)
})

test('a leader that has lost the committed states may prune by the snapshots that it has stored at their offsets', () => {
  const scene = new Scene().store(0, 'lost').store(0)
  scene.trace(1, { type: 'LogTruncated', partition: STATES, endOffset: 0 })
  const replica = scene.store(0).store(1).model.node(1).replicas.get(STATES)!
  expect([1, 2].map((offset) => scene.model.deletionReasons.of(replica, offset))).toEqual(['delete-records', undefined])
})

test.each([
  [groupId, 3000, false],
  ['without-partitions', 600, true],
])('a description of the offsets of the group %s waits for %i ms', (id, ms, isExcused) => {
  const scene = new Scene()
  scene.model.apply({ type: 'ProcessReady', node: 1 })
  scene.store(0).trace(1, { type: 'CoordinatorLoading', partition: STATES })
  scene.trace(1, { type: 'CoordinatorLoaded', partition: STATES, endOffset: 1 })
  scene.load()
  const request = { version: 0, body: { groups: [{ groupId: id, topics: null }] } }
  const api = apis.describeShareGroupOffsets.key
  scene.trace(1, { type: 'RequestStarted', api, clientId: null, correlationId: 1, request })
  scene.pass(ms)
  expect(scene.violations.slice(0, 1)).toEqual(violation(isExcused, 'has no response'))
})
