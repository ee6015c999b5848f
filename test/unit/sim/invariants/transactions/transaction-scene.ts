/**
 * A coordinator and a partition leader whose records and responses are written by hand. Node 1 leads `__transaction_state-0`,
 * `__consumer_offsets-0` and both partitions of `orders`. One invariant watches it.
 */

import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { partitionRecord, topicIdOf, topicRecord } from '../../../../../src/properties/fixtures/metadata-records.ts'
import { ObservedCluster, type ObservedOptions } from '../../../../../src/properties/fixtures/observed-cluster.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { encodeEndTxnMarker } from '../../../../../src/protocol/control-records.ts'
import { encodeGroupRecord } from '../../../../../src/protocol/group-records/table.ts'
import { readBatchHeader } from '../../../../../src/protocol/record-batch.ts'
import { encodeBatch } from '../../../../../src/protocol/record-batch-encode.ts'
import { assignOffsets } from '../../../../../src/protocol/record-batch-patch.ts'
import { encodeTransactionRecord, TRANSACTION_STATUSES } from '../../../../../src/protocol/transaction-records.ts'
import { ZERO_UUID } from '../../../../../src/protocol/uuid.ts'
import { invariants } from '../../../../../src/sim/invariants/table.ts'
import type { Status } from '../../../../../src/sim/model/transactions/stored-state.ts'

export const STATE = '__transaction_state-0'
export const TIMEOUT_MS = 5000
export const transactionalId = 'billing'
export const producerId = 7

const topics = { __transaction_state: 1, __consumer_offsets: 1, orders: 2 } as const

export interface Stored {
  /** The indexes of partitions of `orders`. Default: 0 while there is a transaction. */
  readonly partitions?: readonly number[]
  /** Whether the transaction also has `__consumer_offsets-0`. Default: no. */
  readonly hasOffsets?: boolean
  /** Default: 0. */
  readonly transactionVersion?: number
  /** Default: yes. */
  readonly isCommitted?: boolean
  readonly updatedMs?: number
}

export class TransactionScene {
  readonly cluster: ObservedCluster
  #startMs = -1
  #status: Status = 'Empty'
  #sequence = 0

  constructor(name: string, options: Omit<ObservedOptions, 'invariants'> = {}) {
    this.cluster = new ObservedCluster({ ...options, invariants: [invariants.find((one) => one.name === name)!] })
    const logs = Object.entries(topics).flatMap(([topic, count], at) =>
      Array.from({ length: count }, (_, index) => ({ topic, index, topicId: topicIdOf(at + 1) })),
    )
    this.cluster.commitMetadata(
      ...Object.keys(topics).map((topic, at) => topicRecord(topic, topicIdOf(at + 1))),
      ...logs.map(({ topicId, index }) => partitionRecord(topicId, index, [1])),
      { type: 'FeatureLevelRecord', version: 0, name: 'transaction.version', featureLevel: 2 },
    )
    this.cluster.model.apply({ type: 'ProcessReady', node: 1 })
    const role = { type: 'ReplicaRoleChanged', role: 'leader', leaderEpoch: 0, highWatermark: 0 } as const
    for (const { topic, index, topicId } of logs)
      this.cluster.trace(1, { ...role, partition: `${topic}-${index}`, topicId })
    for (const partition of [STATE, '__consumer_offsets-0']) {
      this.cluster.trace(1, { type: 'CoordinatorLoading', partition })
      this.cluster.trace(1, { type: 'CoordinatorLoaded', partition, endOffset: 0 })
    }
    this.pass(1)
  }

  /** The first violation, without the name of the invariant. */
  get violation(): string | undefined {
    return this.cluster.violations[0]?.replace(/^[^:]*: /, '')
  }

  pass(ms: number): this {
    this.cluster.pass(ms)
    return this
  }

  /** The coordinator appends a state, or a tombstone. */
  store(status: Status | 'deleted', producerEpoch = 0, stored: Stored = {}): this {
    const nowMs = this.cluster.nowUs / 1000
    const { transactionVersion = 0, isCommitted = true, updatedMs = nowMs } = stored
    const { partitions = /Ongoing|Prepare/.test(status) ? [0] : [] } = stored
    if (status === 'Empty') this.#startMs = -1
    else if (/Ongoing|Prepare/.test(status) && this.#status !== 'Ongoing') this.#startMs = nowMs
    if (status !== 'deleted') this.#status = status
    const value = {
      version: 1,
      producerId,
      producerEpoch,
      clientTransactionVersion: transactionVersion,
      transactionTimeoutMs: TIMEOUT_MS,
      transactionStatus: TRANSACTION_STATUSES.indexOf(this.#status),
      transactionStartTimestampMs: this.#startMs,
      transactionLastUpdateTimestampMs: updatedMs,
      transactionPartitions: [
        { topic: 'orders', partitionIds: partitions },
        ...(stored.hasOffsets ? [{ topic: '__consumer_offsets', partitionIds: [0] }] : []),
      ],
    }
    const record = encodeTransactionRecord({ transactionalId, value: status === 'deleted' ? null : value })
    return this.append(
      STATE,
      encodeBatch({ baseOffset: 0, records: [{ timestamp: 0, ...record }] }, crc32c),
      isCommitted,
    )
  }

  append(partition: string, batch: Uint8Array, isCommitted = true): this {
    const placed = batch.slice()
    assignOffsets(placed, 0, this.cluster.model.node(1).replicas.get(partition)!.endOffset, 0)
    this.cluster.appendBatch(1, partition, placed)
    if (!isCommitted) return this
    const highWatermark = readBatchHeader(placed, 0).lastOffset + 1
    this.cluster.trace(1, { type: 'HighWatermarkMoved', partition, highWatermark })
    if (partition === STATE) this.cluster.trace(1, { type: 'CoordinatorSettled', partition, highWatermark })
    return this.pass(1)
  }

  mark(
    type: 'COMMIT' | 'ABORT',
    producerEpoch = 0,
    { index = 0, coordinatorEpoch = 0, isCommitted = true } = {},
  ): this {
    const marker = encodeEndTxnMarker({ type, producerId, producerEpoch, coordinatorEpoch, timestamp: 0 }, crc32c)
    return this.append(`orders-${index}`, marker, isCommitted)
  }

  /** A restart finds that a log ends at this offset. */
  losePower(partition: string, endOffset: number): this {
    this.cluster.trace(1, {
      type: 'LogLoaded',
      partition,
      startOffset: 0,
      endOffset,
      recovered: true,
      truncatedBytes: 0,
    })
    return this
  }

  /** Sends InitProducerId, of a new instance unless it has an epoch. Returns the function that responds. */
  init(epoch = -1): (errorCode: number, producerEpoch?: number) => this {
    const producer = { producerId: epoch < 0 ? -1 : producerId, producerEpoch: epoch }
    const respond = this.#send(apis.initProducerId, { transactionalId, transactionTimeoutMs: TIMEOUT_MS, ...producer })
    return (errorCode, producerEpoch = -1) => respond({ errorCode, producerId, producerEpoch })
  }

  /** Sends AddPartitionsToTxn of the old protocol. */
  add(epoch = 0, partitionIndex = 0): (partitionErrorCode: number) => this {
    const producer = {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: epoch,
    }
    const v3AndBelowTopics = [{ name: 'orders', partitions: [partitionIndex] }]
    const respond = this.#send(apis.addPartitionsToTxn, { ...producer, v3AndBelowTopics }, 3)
    return (partitionErrorCode) =>
      respond({
        resultsByTopicV3AndBelow: [{ name: 'orders', resultsByPartition: [{ partitionIndex, partitionErrorCode }] }],
      })
  }

  end(decision: 'commit' | 'abort', epoch = 0, version = 4): (errorCode: number, producerEpoch?: number) => this {
    const body = { transactionalId, producerId, producerEpoch: epoch, committed: decision === 'commit' }
    const respond = this.#send(apis.endTxn, body, version)
    return (errorCode, producerEpoch = -1) => respond({ errorCode, producerId, producerEpoch })
  }

  /** Sends one record to `orders-0`. */
  produce(value: string, producerEpoch = 0, version = 11) {
    const records = [{ timestamp: 0, key: null, value: new TextEncoder().encode(value) }]
    const producer = { producerId, producerEpoch, baseSequence: this.#sequence++, isTransactional: true }
    const batch = encodeBatch({ baseOffset: 0, ...producer, records }, crc32c)
    const topic = { name: 'orders', topicId: ZERO_UUID }
    const topicData = [{ ...topic, partitionData: [{ index: 0, records: batch }] }]
    const respond = this.#send(apis.produce, { transactionalId, acks: -1, topicData }, version)
    return {
      append: (isCommitted = true) => this.append('orders-0', batch, isCommitted),
      refuse: (errorCode: number) =>
        respond({ responses: [{ ...topic, partitionResponses: [{ index: 0, errorCode }] }] }),
    }
  }

  /** Sends TxnOffsetCommit of the old protocol for `orders-1`. Returns the function that appends it. */
  commitOffset(offset: number): () => this {
    const producer = { producerId, producerEpoch: 0 }
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 1, committedOffset: offset }] }]
    this.#send(apis.txnOffsetCommit, { transactionalId, groupId: 'readers', ...producer, topics }, 4)
    const record = encodeGroupRecord({
      type: 'OffsetCommit',
      key: { group: 'readers', topic: 'orders', partition: 1 },
      value: { version: 3, offset, leaderEpoch: -1, metadata: '', commitTimestamp: 0 },
    })
    const records = [{ timestamp: 0, ...record }]
    const batch = encodeBatch({ baseOffset: 0, ...producer, isTransactional: true, records }, crc32c)
    return () => this.append('__consumer_offsets-0', batch)
  }

  /** Node 2 becomes a coordinator with the states so far, and sees no later ones. */
  addDeposedCoordinator(): this {
    const { cluster } = this
    const { batches, endOffset } = cluster.model.node(1).replicas.get(STATE)!
    const role = { type: 'ReplicaRoleChanged', partition: STATE, topicId: topicIdOf(1), leaderEpoch: 0 } as const
    cluster.trace(2, { ...role, role: 'follower', highWatermark: 0 })
    for (const { bytes } of batches) cluster.appendBatch(2, STATE, bytes)
    cluster.trace(2, { type: 'HighWatermarkMoved', partition: STATE, highWatermark: endOffset })
    cluster.trace(2, { type: 'CoordinatorLoading', partition: STATE })
    cluster.trace(2, { type: 'CoordinatorLoaded', partition: STATE, endOffset })
    return this.pass(1)
  }

  /** A producer gets epoch 0, adds `orders-0` with the old protocol, and writes to it. */
  opened(): this {
    const respond = this.init()
    this.store('Empty')
    respond(0, 0)
    return this.begin('first')
  }

  begin(value: string): this {
    const respond = this.add()
    this.store('Ongoing')
    return respond(0).produce(value).append()
  }

  /** Ends the open transaction with the old protocol. */
  finish(decision: 'commit' | 'abort'): this {
    const respond = this.end(decision)
    const name = decision === 'commit' ? 'Commit' : 'Abort'
    this.store(`Prepare${name}`)
    return respond(0)
      .mark(decision === 'commit' ? 'COMMIT' : 'ABORT')
      .store(`Complete${name}`)
  }

  #send(...[api, body, version = api.versions.max]: [Parameters<ObservedCluster['request']>[1], unknown, number?]) {
    const respond = this.cluster.request(1, api, body, { version })
    this.pass(1)
    return (response: unknown): this => {
      respond(response)
      return this.pass(1)
    }
  }
}
