/** A broker that coordinates the group `g`, with a producer that commits its offsets. The test plays the transaction coordinator. */

import { correctRules } from '../../../../src/broker/rules.ts'
import { TransactionVerifier, type VerifierOptions } from '../../../../src/broker/transactions/verification/verifier.ts'
import {
  decoded,
  partitionRecord,
  topicIdOf,
  topicRecord,
} from '../../../../src/properties/fixtures/metadata-records.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { type ErrorCode, errorCode, errorName } from '../../../../src/protocol/errors.ts'
import type { AddPartitionsToTxnRequest } from '../../../../src/protocol/messages/24-add-partitions-to-txn.ts'
import type { Encodable } from '../../../../src/protocol/schema.ts'
import { TOPIC } from '../../../support/broker/coordinator/internal-topic.ts'
import { GroupBroker } from '../../../support/broker/groups/group-broker.ts'

export type CommitFields = Partial<Encodable<typeof apis.txnOffsetCommit.request>>
type MarkerFields = Partial<Encodable<typeof apis.writeTxnMarkers.request>['markers'][number]>

const producer = { producerId: 7, producerEpoch: 3 }
const COORDINATOR_MS = 5

export class TransactingBroker {
  readonly broker: GroupBroker
  /** What the transaction coordinator responds, or undefined if it cannot be reached. */
  verification: ErrorCode | undefined = errorCode.NONE
  /** The `verifyOnly` field of each request that the coordinator has received. */
  readonly verifyOnly: boolean[] = []

  private constructor(broker: GroupBroker) {
    this.broker = broker
    const { machine, observer, settings } = broker.topic
    const { clock } = machine.world
    const request = (
      _broker: number,
      _api: unknown,
      body: AddPartitionsToTxnRequest,
      _ms: number,
      done: (response: unknown) => void,
    ) => {
      this.verifyOnly.push(body.transactions[0]!.verifyOnly)
      clock.setTimer(COORDINATOR_MS * 1000, () => done(this.#response()))
    }
    const channel = { request, close: () => undefined } as VerifierOptions['channel']
    const rules = correctRules.verification
    broker.verifier = new TransactionVerifier({
      clock,
      observer,
      settings,
      rules,
      nodeId: 1,
      channel,
      coordinators: { leaderOf: () => 2, leaderEpochOf: () => 1 },
    })
  }

  /** The topic `a` has two partitions. */
  static async start(
    replicas: readonly number[] = [1],
    settings: Record<string, string> = {},
  ): Promise<TransactingBroker> {
    const scene = new TransactingBroker(await GroupBroker.start(replicas, true, settings))
    scene.broker.topic.commit(
      decoded({ type: 'FeatureLevelRecord', version: 0, name: 'group.version', featureLevel: 1 }),
    )
    scene.createTopic(2)
    return scene
  }

  createTopic(id: number): void {
    const topicId = topicIdOf(id)
    this.broker.topic.commit(topicRecord('a', topicId), ...[0, 1].map((index) => partitionRecord(topicId, index, [1])))
  }

  deleteTopic(id: number): void {
    this.broker.topic.commit(decoded({ type: 'RemoveTopicRecord', version: 0, topicId: topicIdOf(id) }))
  }

  /** Starts a TxnOffsetCommit for `a-0`. Resolves to the errors of its partitions. */
  async beginSend(committedOffset: number, fields: CommitFields = {}, version = 5): Promise<string> {
    const topics = [{ name: 'a', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: null }] }]
    const body = { transactionalId: 't', groupId: 'g', ...producer, topics, ...fields }
    const response = await this.broker.begin(apis.txnOffsetCommit, body, version)
    return response.topics.flatMap(({ partitions }) => partitions.map((one) => errorName(one.errorCode))).join()
  }

  send(committedOffset: number, fields: CommitFields = {}, version = 5): Promise<string> {
    return this.run(this.beginSend(committedOffset, fields, version))
  }

  async beginMark(transactionResult: boolean, fields: MarkerFields = {}): Promise<string> {
    const topics = [{ name: TOPIC, partitionIndexes: [0] }]
    const markers = [{ ...producer, coordinatorEpoch: 1, transactionResult, topics, ...fields }]
    const response = await this.broker.begin(apis.writeTxnMarkers, { markers })
    return errorName(response.markers[0]!.topics[0]!.partitions[0]!.errorCode)
  }

  mark(transactionResult: boolean, fields: MarkerFields = {}): Promise<string> {
    return this.run(this.beginMark(transactionResult, fields))
  }

  /** Starts an OffsetCommit for `a-0`, and does not wait for its response. */
  commit(committedOffset: number): void {
    const topics = [{ name: 'a', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }]
    void this.broker.begin(apis.offsetCommit, { groupId: 'g', memberId: '', topics }, 7)
  }

  /** The offset of a partition of `a`, or the error. */
  async fetch(requireStable: boolean, partition = 0): Promise<number | bigint | string> {
    const body = { groupId: 'g', topics: [{ name: 'a', partitionIndexes: [partition] }], requireStable }
    const response = await this.broker.ask(apis.offsetFetch, body, 7)
    const found = response.topics[0]?.partitions[0]
    const error = response.errorCode || found!.errorCode
    return error === errorCode.NONE ? found!.committedOffset : errorName(error)
  }

  run<T>(promise: Promise<T>): Promise<T> {
    return this.broker.topic.machine.run(promise)
  }

  #response() {
    if (this.verification === undefined) return undefined
    const resultsByPartition = [{ partitionIndex: 0, partitionErrorCode: this.verification }]
    const resultsByTransaction = [{ transactionalId: 't', topicResults: [{ name: TOPIC, resultsByPartition }] }]
    return { errorCode: errorCode.NONE, resultsByTransaction }
  }
}
