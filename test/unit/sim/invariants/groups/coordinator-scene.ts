/** One invariant that watches a coordinator of the group `billing`. A test plays the coordinator, and reads the violations. */

import type { GroupChange } from '../../../../../src/broker/observe/group-events.ts'
import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { partitionRecord, topicIdOf, topicRecord } from '../../../../../src/properties/fixtures/metadata-records.ts'
import { ObservedCluster } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { type Api, apis } from '../../../../../src/protocol/apis.ts'
import { readMessage, writeMessage } from '../../../../../src/protocol/codec.ts'
import { encodeEndTxnMarker } from '../../../../../src/protocol/control-records.ts'
import { type ErrorCode, errorCode } from '../../../../../src/protocol/errors.ts'
import { encodeGroupRecord, type GroupRecordInput } from '../../../../../src/protocol/group-records/table.ts'
import { encodeResponse } from '../../../../../src/protocol/headers.ts'
import { Reader } from '../../../../../src/protocol/reader.ts'
import { encodeBatch } from '../../../../../src/protocol/record-batch-encode.ts'
import { writeInt64 } from '../../../../../src/protocol/record-batch-patch.ts'
import type { Encodable, Message } from '../../../../../src/protocol/schema.ts'
import { Writer } from '../../../../../src/protocol/writer.ts'
import { invariants } from '../../../../../src/sim/invariants/table.ts'
import { assignmentOf, groupId, ordersId, REBALANCE_MS, SESSION_MS, subscription } from './records.ts'

const partition = '__consumer_offsets-0'
const producer = { producerId: 7, producerEpoch: 0 }

interface SceneOptions {
  readonly settings?: Readonly<Record<string, string>>
  /** The committed records that the coordinator loads, or undefined while it is still loading. Default: none. */
  readonly stored?: readonly GroupRecordInput[] | undefined
}

export class CoordinatorScene {
  readonly cluster: ObservedCluster
  #endOffset = 0
  /** The body of the request that was started last. */
  #lastBody: unknown

  constructor(name: string, options: SceneOptions = {}) {
    const settings = {
      'group.consumer.session.timeout.ms': String(SESSION_MS),
      'group.min.session.timeout.ms': '1',
      'group.consumer.heartbeat.interval.ms': '500',
      ...options.settings,
    }
    this.cluster = new ObservedCluster({ invariants: [invariants.find((one) => one.name === name)!], settings })
    const topicId = topicIdOf(1)
    this.cluster.commitMetadata(
      ...[topicRecord('__consumer_offsets', topicId), partitionRecord(topicId, 0, [1])],
      ...[topicRecord('orders', ordersId), partitionRecord(ordersId, 0, [1]), partitionRecord(ordersId, 1, [1])],
      { type: 'FeatureLevelRecord', version: 0, name: 'group.version', featureLevel: 1 },
    )
    this.cluster.model.apply({ type: 'ProcessReady', node: 1 })
    this.#trace({ type: 'ReplicaRoleChanged', partition, topicId, role: 'leader', leaderEpoch: 0, highWatermark: 0 })
    this.#trace({ type: 'CoordinatorLoading', partition })
    if ('stored' in options && options.stored === undefined) return
    this.#append(options.stored ?? [])
    this.commit().#trace({ type: 'CoordinatorLoaded', partition, endOffset: this.#endOffset })
  }

  /** Ends the event, and returns the first violation without the name of the invariant. */
  get violation(): string | undefined {
    this.cluster.model.applyEventEnd()
    return this.cluster.violations[0]?.replace(/^[^:]*: (in the group billing at the broker, )?/, '')
  }

  pass(ms: number): this {
    this.cluster.model.applyEventEnd()
    this.cluster.pass(ms)
    return this
  }

  /** The broker starts a request. Returns the function that answers it. */
  start<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    clientId: string,
    body: Encodable<Request>,
    version = api.versions.max,
  ): (response: Encodable<Response>) => this {
    const writer = new Writer({ splits: false })
    writeMessage(api.request, version, body, writer)
    const request = { version, body: readMessage(api.request, version, new Reader(writer.whole())) }
    this.#lastBody = request.body
    const about = { api: api.key, clientId, correlationId: 0, request }
    this.#trace({ type: 'RequestStarted', ...about })
    return (response) =>
      this.#trace({ type: 'RequestAnswered', ...about, response: encodeResponse(api, version, 0, response) })
  }

  write(...records: readonly GroupRecordInput[]): this {
    const baseOffset = this.#endOffset
    this.#append(records)
    return this.#trace({ type: 'CoordinatorWrote', partition, baseOffset, endOffset: this.#endOffset, error: 0 })
  }

  failToWrite(): this {
    const offsets = { baseOffset: this.#endOffset, endOffset: this.#endOffset }
    return this.#trace({ type: 'CoordinatorWrote', partition, ...offsets, error: errorCode.KAFKA_STORAGE_ERROR })
  }

  /** Writes records in the open transaction of the scene's producer. */
  writePending(...records: readonly GroupRecordInput[]): this {
    const written = { partition, baseOffset: this.#endOffset, error: 0, transactional: 'records' } as const
    this.#append(records, { ...producer, isTransactional: true })
    return this.#trace({ type: 'CoordinatorWrote', ...written, endOffset: this.#endOffset })
  }

  writeMarker(type: 'COMMIT' | 'ABORT'): this {
    const offsets = { partition, baseOffset: this.#endOffset, endOffset: ++this.#endOffset }
    const batch = encodeEndTxnMarker({ type, ...producer, coordinatorEpoch: 0, timestamp: 0 }, crc32c)
    writeInt64(batch, 0, offsets.baseOffset)
    this.#trace({ type: 'BatchAppended', ...offsets, batch })
    return this.#trace({ type: 'CoordinatorWrote', ...offsets, error: 0, transactional: 'marker' })
  }

  commit(): this {
    return this.#trace({ type: 'HighWatermarkMoved', partition, highWatermark: this.#endOffset })
  }

  report(...changes: readonly GroupChange[]): this {
    for (const change of changes) this.#trace({ ...change, group: groupId })
    return this
  }

  /** Members use their id as their client id. `owned` are partitions of `orders`. */
  beat(memberId: string, memberEpoch: number, owned?: readonly number[], fields: object = {}) {
    const joining = memberEpoch === 0 ? { rebalanceTimeoutMs: REBALANCE_MS, subscribedTopicNames: ['orders'] } : {}
    const topicPartitions =
      owned === undefined ? null : owned.map((index) => ({ topicId: ordersId, partitions: [index] }))
    const answer = this.start(apis.consumerGroupHeartbeat, memberId, {
      groupId,
      memberId,
      memberEpoch,
      topicPartitions,
      ...joining,
      ...fields,
    })
    return (epoch: number, assigned?: readonly number[], errorCode = 0) =>
      answer({
        throttleTimeMs: 0,
        errorCode,
        memberId,
        memberEpoch: epoch,
        heartbeatIntervalMs: 500,
        assignment: assigned === undefined ? null : { topicPartitions: [{ topicId: ordersId, partitions: assigned }] },
      })
  }

  join(memberId: string, owned: readonly number[] = [], fields: object = {}) {
    const timeouts = { sessionTimeoutMs: SESSION_MS, rebalanceTimeoutMs: REBALANCE_MS }
    const protocols = [{ name: 'range', metadata: subscription(owned) }]
    return this.start(apis.joinGroup, memberId, {
      groupId,
      memberId,
      ...timeouts,
      protocolType: 'consumer',
      protocols,
      ...fields,
    })
  }

  sync(memberId: string, generationId: number, proposal: Readonly<Record<string, readonly number[]>> = {}) {
    const assignments = Object.entries(proposal).map(([id, partitions]) => ({
      memberId: id,
      assignment: assignmentOf(partitions),
    }))
    const answer = this.start(apis.syncGroup, memberId, { groupId, memberId, generationId, assignments }, 3)
    return (partitions: readonly number[]) => answer({ errorCode: 0, assignment: assignmentOf(partitions) })
  }

  heartbeat(memberId: string, generationId: number, errorCode = 0): this {
    return this.start(apis.heartbeat, memberId, { groupId, memberId, generationId })({ errorCode })
  }

  /** Commits an offset of `orders-0`. */
  commitOffset(committedOffset: number, memberId = '', generationIdOrMemberEpoch = -1) {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }]
    const answer = this.start(
      apis.offsetCommit,
      memberId || 'tool',
      { groupId, memberId, generationIdOrMemberEpoch, topics },
      9,
    )
    return (errorCode = 0) => answer({ topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode }] }] })
  }

  /** Starts a TxnOffsetCommit for `orders-0`. `verified` ends its verification, and returns the function that answers it. */
  sendOffset(committedOffset: number, memberId = '', generationId = -1, version = 5) {
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }]
    const body = {
      transactionalId: 'biller',
      ...producer,
      groupId,
      memberId,
      generationIdOrMemberEpoch: generationId,
      topics,
    }
    const answer = this.start(apis.txnOffsetCommit, 'biller', body, version)
    const request = this.#lastBody
    return {
      verified: (error: ErrorCode = 0) => {
        this.#trace({ type: 'OffsetsVerified', group: groupId, error, request })
        return (errorCode = 0) =>
          answer({ topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode }] }] })
      },
    }
  }

  fetchOffset(requireStable = false) {
    const answer = this.start(
      apis.offsetFetch,
      'tool',
      { groupId, topics: [{ name: 'orders', partitionIndexes: [0] }], requireStable },
      7,
    )
    return (committedOffset: number, errorCode = 0) =>
      answer({
        topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset, metadata: '', errorCode }] }],
      })
  }

  #append(inputs: readonly GroupRecordInput[], fields: object = {}): void {
    if (inputs.length === 0) return
    const baseOffset = this.#endOffset
    const batch = encodeBatch(
      { baseOffset, ...fields, records: inputs.map((one) => ({ timestamp: 0, ...encodeGroupRecord(one) })) },
      crc32c,
    )
    this.#endOffset += inputs.length
    this.#trace({ type: 'BatchAppended', partition, baseOffset, endOffset: this.#endOffset, batch })
  }

  #trace(event: Parameters<ObservedCluster['trace']>[1]): this {
    this.cluster.model.applyTrace(1, event)
    return this
  }
}
