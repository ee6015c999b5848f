/** One instance of a transactional producer. It sends what its caller says, and remembers its requests in order to repeat them. */

import type { TopicPartition } from '../../../client/topic-partition.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { encodeBatch } from '../../../protocol/record-batch-encode.ts'
import { getOrInsert } from '../../../world/maps.ts'
import { encodeKey, recordValue } from '../../actor/record-content.ts'
import { rowChangeOf } from '../../cleanup/row-changes.ts'
import type { PlannedTransaction } from '../../workload.ts'
import type { ClusterView, Request } from './cluster-view.ts'
import {
  addPartition,
  endTransaction,
  initProducerId,
  type ProducerIdentity,
  produce,
  type Result,
  type Sender,
} from './requests.ts'

const REMEMBERED_MAX = 40
/** The pauses before the retries of a request that a coordinator is not ready for, in milliseconds. */
const BACKOFFS_MS = [5, 30, 100, 300]
const notReadyCodes: readonly number[] = [
  errorCode.CONCURRENT_TRANSACTIONS,
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
  errorCode.NOT_ENOUGH_REPLICAS,
]
const NO_PRODUCER: ProducerIdentity = { producerId: -1, producerEpoch: -1 }

/** An acknowledged batch. */
export interface Write extends TopicPartition, ProducerIdentity {
  readonly offset: number
}

export class RawProducer {
  readonly cluster: ClusterView
  sender: Sender
  /** False after a request that the producer relies on has failed. It then needs a new epoch. */
  isReady = false
  /** While true, it ignores the first response to each request and retries, as if that response had been lost. */
  losesResponses = false
  lastWrite: Write | undefined
  readonly #sent: Request<Result>[] = []
  /** A sequence number is never used for two different batches. */
  readonly #batches = new Map<string, Uint8Array>()
  readonly #sequences = new Map<string, number>()

  constructor(cluster: ClusterView, transactionalId: string) {
    this.cluster = cluster
    this.sender = { transactionalId, isVersion2: false, ...NO_PRODUCER }
  }

  /** Gets the next epoch (KIP-360). If it is fenced or `isNew`, it takes the transactional id as a new instance. */
  async init({ protocol, timeoutMs }: PlannedTransaction, isNew: boolean): Promise<void> {
    const { cluster } = this
    this.isReady = false
    const level = (await cluster.refresh()) ? await cluster.transactionVersion() : undefined
    if (level === undefined) return
    const sender = { ...this.sender, ...(isNew && NO_PRODUCER) }
    let result = await this.send(initProducerId(cluster, sender, timeoutMs))
    if (result?.errorCode === errorCode.PRODUCER_FENCED || result?.errorCode === errorCode.INVALID_PRODUCER_EPOCH) {
      result = await this.send(initProducerId(cluster, { ...sender, ...NO_PRODUCER }, timeoutMs))
    }
    if (result?.errorCode !== errorCode.NONE) return
    this.#become(result, protocol !== 'old' && level >= 2)
    this.isReady = true
  }

  /** Gets the next epoch at once, and keeps its protocol. */
  async renew({ timeoutMs }: PlannedTransaction): Promise<void> {
    const result = await this.require(initProducerId(this.cluster, this.sender, timeoutMs))
    if (result !== undefined) this.#become(result, this.sender.isVersion2)
  }

  /** In version 2, the leader adds the partition. */
  async add(target: TopicPartition): Promise<void> {
    if (!this.sender.isVersion2) await this.require(addPartition(this.cluster, this.sender, target))
  }

  /** A slow write is given up, so that its transaction is aborted while it is in progress. */
  async write(target: TopicPartition): Promise<void> {
    const { sender } = this
    const result = await this.require(this.cluster.impatient(this.batch(target)))
    if (result === undefined) return
    const key = sequenceKey(sender, target)
    this.#sequences.set(key, (this.#sequences.get(key) ?? 0) + 1)
    this.lastWrite = { ...target, ...sender, offset: result.baseOffset }
  }

  /** A request with the next batch, or with the one that is `ahead` batches later. */
  batch(target: TopicPartition, ahead = 0, sender = this.sender): ReturnType<typeof produce> {
    const { clock, codecs } = this.cluster.world
    const baseSequence = (this.#sequences.get(sequenceKey(sender, target)) ?? 0) + ahead
    const key = `${sequenceKey(sender, target)}/${baseSequence}`
    const records = [{ timestamp: clock.wallMs(), ...this.#content(sender, baseSequence) }]
    const batch = getOrInsert(this.#batches, key, () =>
      encodeBatch({ ...sender, baseOffset: 0, baseSequence, isTransactional: true, records }, codecs.crc32c),
    )
    return produce(this.cluster, sender, target, batch)
  }

  async end(isCommitted: boolean): Promise<void> {
    const result = await this.require(endTransaction(this.cluster, this.sender, isCommitted))
    if (result !== undefined && this.sender.isVersion2) this.#become(result, true)
  }

  /** Sends a request, and retries it a few times while the coordinator is not ready. */
  async send<R extends Result>(request: Request<R>): Promise<R | undefined> {
    this.#sent.push(request)
    if (this.#sent.length > REMEMBERED_MAX) this.#sent.shift()
    if (this.losesResponses) await request()
    let result = await request()
    for (const backoffMs of BACKOFFS_MS) {
      if (result === undefined || !notReadyCodes.includes(result.errorCode)) break
      await this.cluster.pause(backoffMs)
      result = await request()
    }
    return result
  }

  /** Like `send`, but a failure results in undefined, and the producer is no longer ready. */
  async require<R extends Result>(request: Request<R>): Promise<R | undefined> {
    const result = await this.send(request)
    if (result?.errorCode === errorCode.NONE) return result
    this.isReady = false
    return undefined
  }

  /** Sends a copy of an earlier request, more often a recent one. */
  async repeat(): Promise<void> {
    const age = this.cluster.below(Math.min(this.#sent.length, this.cluster.pick(4, 8, REMEMBERED_MAX)) || 1)
    await this.#sent.at(-1 - age)?.('side')
  }

  /** In a compacted topic, the producers share a few keys, and some records are tombstones. */
  #content({ producerId, producerEpoch }: Sender, sequence: number) {
    const value = Uint8Array.of(sequence)
    if (!this.cluster.isCompacted) return { key: null, value }
    const { row, isDeletion } = rowChangeOf(recordValue(Math.abs(producerId + producerEpoch), sequence))!
    return { key: encodeKey(row), value: isDeletion ? null : value }
  }

  #become({ producerId, producerEpoch }: ProducerIdentity, isVersion2: boolean): void {
    this.sender = { ...this.sender, producerId, producerEpoch, isVersion2 }
  }
}

function sequenceKey({ producerId, producerEpoch }: ProducerIdentity, { topic, partition }: TopicPartition): string {
  return `${producerId}/${producerEpoch}/${topic}-${partition}`
}
