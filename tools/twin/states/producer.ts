/** The requests of one transactional producer. `Protocol` 1 is the old protocol, and 2 that of KIP-890. */

import { apis } from '../../../src/protocol/apis.ts'
import { encodeBatch } from '../../../src/protocol/record-batch-encode.ts'
import { LONG_MS, TOPIC } from './held-cluster.ts'
import type { Requester } from './requester.ts'

export type Protocol = 1 | 2

export const OFFSETS = [{ name: TOPIC, partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }] }]

export class Producer {
  /** What it has last received. Until then, an id that no coordinator has given out. */
  identity = { producerId: 2 ** 40, producerEpoch: 2 }
  /** What it had before. */
  previous = { producerId: 2 ** 40, producerEpoch: 1 }
  timeoutMs = LONG_MS
  readonly broker: Requester
  readonly #id: string

  constructor(broker: Requester, id: string) {
    this.broker = broker
    this.#id = id
  }

  get #sender() {
    return { transactionalId: this.#id, ...this.identity }
  }

  init(version: number, identity = { producerId: -1, producerEpoch: -1 }) {
    return this.broker.ask(apis.initProducerId, version, {
      ...this.#sender,
      ...identity,
      transactionTimeoutMs: this.timeoutMs,
    })
  }

  add(version: number, name = TOPIC, verifyOnly = false) {
    const topics = [{ name, partitions: [0] }]
    const single = {
      v3AndBelowTransactionalId: this.#id,
      v3AndBelowProducerId: this.identity.producerId,
      v3AndBelowProducerEpoch: this.identity.producerEpoch,
      v3AndBelowTopics: topics,
    }
    const body = version < 4 ? single : { transactions: [{ ...this.#sender, verifyOnly, topics }] }
    return this.broker.ask(apis.addPartitionsToTxn, version, body)
  }

  addOffsets(version: number) {
    return this.broker.ask(apis.addOffsetsToTxn, version, { ...this.#sender, groupId: this.#id })
  }

  /** By default, the group is named like the transactional id. */
  commitOffset(version: number, member = {}) {
    return this.broker.ask(apis.txnOffsetCommit, version, {
      ...this.#sender,
      groupId: this.#id,
      ...member,
      topics: OFFSETS,
    })
  }

  produce(version: number) {
    const { clock, codecs } = this.broker.world
    const records = [{ timestamp: clock.wallMs(), key: null, value: null }]
    const batch = encodeBatch(
      { ...this.identity, baseOffset: 0, baseSequence: 0, isTransactional: true, records },
      codecs.crc32c,
    )
    const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records: batch }] }]
    return this.broker.ask(apis.produce, version, {
      transactionalId: this.#id,
      acks: -1,
      timeoutMs: LONG_MS,
      topicData,
    })
  }

  end(version: number, committed: boolean) {
    return this.broker.ask(apis.endTxn, version, { ...this.#sender, committed })
  }

  describe() {
    return this.broker.ask(apis.describeTransactions, 0, { transactionalIds: [this.#id] })
  }

  /** Starts as a new instance. */
  async start(): Promise<void> {
    this.#become(await this.broker.until(() => this.init(4)))
  }

  /** Gets the next epoch as the same instance. */
  async renew(): Promise<void> {
    this.#become(await this.broker.until(() => this.init(4, this.identity)))
  }

  async open(protocol: Protocol, topic: string): Promise<void> {
    await this.broker.until(() => this.add(protocol === 2 ? 5 : 3, topic))
  }

  async decide(protocol: Protocol, committed: boolean): Promise<void> {
    const response = await this.broker.until(() => this.end(protocol === 2 ? 5 : 3, committed))
    if (protocol === 2) this.#become(response)
  }

  async awaitState(state: string): Promise<void> {
    await this.broker.until(
      () => this.describe(),
      ({ transactionStates }) => transactionStates[0]?.transactionState === state,
    )
  }

  #become({ producerId, producerEpoch }: Producer['identity']): void {
    this.previous = this.identity
    this.identity = { producerId, producerEpoch }
  }
}
