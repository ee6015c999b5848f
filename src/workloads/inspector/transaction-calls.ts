/**
 * Plays a careless transactional producer: it sends the requests of a transaction in any order, repeats them, and sometimes uses
 * the wrong producer id or epoch. It has its own transactional ids, and writes only to scratch topics.
 */

import { apis } from '../../protocol/apis.ts'
import { COORDINATOR_KEY_TYPE, TRANSACTIONS_TOPIC } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import { encodeBatch } from '../../protocol/record-batch-encode.ts'
import { promised } from '../../world/promises.ts'
import { encodeKey } from '../actor/record-content.ts'
import { type Inspect, type Inspection, scratchNames, type Target } from './inspection.ts'

const RECOVERY_PAUSE_US = 50_000
/** Far above any id that the controller allocates in a run. */
const UNUSED_PRODUCER_ID = 2 ** 39

/** A batch may have been appended in spite of these errors. */
const unknownOutcomes: readonly number[] = [
  errorCode.REQUEST_TIMED_OUT,
  errorCode.NOT_LEADER_OR_FOLLOWER,
  errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  errorCode.KAFKA_STORAGE_ERROR,
]

/** The versions of the requests in each protocol (KIP-890). Each has its own id, because a producer does not mix them. */
const protocols = [
  { transactionalId: 'inspector-old', add: { min: 0, max: 3 }, end: { min: 0, max: 4 }, produce: { min: 9, max: 11 } },
  { transactionalId: 'inspector-new', add: { min: 4, max: 5 }, end: { min: 5, max: 5 }, produce: { min: 12, max: 13 } },
] as const

export const transactionCalls: Readonly<Record<string, Inspect>> = {
  EndTxn: async (at) => {
    // Only clusters that have transactions anyway pay for their topic.
    if (!at.cluster.topics.some(({ name }) => name === TRANSACTIONS_TOPIC)) return
    if (at.scratchTopics.length === 0) {
      // The next operation will find it.
      const topics = [
        { name: at.dice.pick(scratchNames), numPartitions: 2, replicationFactor: -1, assignments: [], configs: [] },
      ]
      await at.send(apis.createTopics, () => ({ topics, timeoutMs: 500 }), undefined, { min: 4, max: 7 })
    }
    const protocol = at.dice.pick(protocols)
    const { transactionalId } = protocol
    const found = await at.send(
      apis.findCoordinator,
      () => ({ key: transactionalId, keyType: COORDINATOR_KEY_TYPE.transaction }),
      undefined,
      { min: 1, max: 3 },
    )
    if (found?.errorCode !== errorCode.NONE) return
    const producer = new CarelessProducer(at, protocol, found.nodeId)
    if (!(await producer.init(false))) return
    for (let count = 4 + at.dice.below(12); count > 0; count--) if (!(await producer.step())) return
  },
}

/** Each request resolves to false if there was no response. */
class CarelessProducer {
  readonly #at: Inspection
  readonly #protocol: (typeof protocols)[number]
  readonly #coordinator: number
  /** The partition that it writes to. It does not exist if there is no scratch topic. */
  readonly #target: Target
  #current = { producerId: UNUSED_PRODUCER_ID, producerEpoch: 0 }
  #sequence = 0

  constructor(at: Inspection, protocol: (typeof protocols)[number], coordinator: number) {
    this.#at = at
    this.#protocol = protocol
    this.#coordinator = coordinator
    this.#target = at.target(at.scratchTopics)
  }

  step(): Promise<boolean> {
    const choice = this.#at.dice.below(10)
    if (choice < 2) return this.init(choice === 0)
    if (choice < 4) return this.#addPartitions()
    if (choice < 5) return this.#addOffsets()
    return choice < 6 ? this.#produce() : this.#end()
  }

  async init(continues: boolean): Promise<boolean> {
    const { dice } = this.#at
    const request = (version: number) => ({
      ...(continues && version >= 3 ? this.#identity() : { transactionalId: this.#protocol.transactionalId }),
      transactionTimeoutMs: dice.mostly(dice.pick([300, 2000]), [0, 2 ** 31 - 1], 12),
    })
    return this.#adopt(await this.#at.send(apis.initProducerId, request, this.#node()))
  }

  async #addPartitions(): Promise<boolean> {
    const at = this.#at
    const { transactionalId, producerId, producerEpoch } = this.#identity()
    const targets = at.dice.oneIn(3) ? [this.#target, at.target(at.scratchTopics)] : [this.#target]
    const topics = targets.map(({ topic, index }) => ({ name: topic, partitions: [index] }))
    const request = (version: number) =>
      version >= 4
        ? { transactions: [{ transactionalId, producerId, producerEpoch, topics, verifyOnly: at.dice.oneIn(3) }] }
        : {
            v3AndBelowTransactionalId: transactionalId,
            v3AndBelowProducerId: producerId,
            v3AndBelowProducerEpoch: producerEpoch,
            v3AndBelowTopics: topics,
          }
    return (await at.send(apis.addPartitionsToTxn, request, this.#node(), this.#protocol.add)) !== undefined
  }

  async #addOffsets(): Promise<boolean> {
    const request = () => ({ ...this.#identity(), groupId: 'inspector' })
    return (await this.#at.send(apis.addOffsetsToTxn, request, this.#node())) !== undefined
  }

  async #produce(): Promise<boolean> {
    // An unused producer id could be appended without verification.
    if (this.#current.producerId === UNUSED_PRODUCER_ID) return this.init(false)
    const { world } = this.#at
    const { topic, topicId, index, node } = this.#target
    const { transactionalId } = this.#protocol
    const record = { timestamp: world.clock.wallMs(), key: encodeKey('key-0'), value: Uint8Array.of(this.#sequence) }
    const batch = {
      baseOffset: 0,
      ...this.#current,
      baseSequence: this.#sequence,
      isTransactional: true,
      records: [record],
    }
    const topicData = [
      { name: topic, topicId, partitionData: [{ index, records: encodeBatch(batch, world.codecs.crc32c) }] },
    ]
    const request = () => ({ transactionalId, acks: -1, timeoutMs: 500, topicData })
    const response = await this.#at.send(apis.produce, request, node, this.#protocol.produce)
    const code = response?.responses[0]?.partitionResponses[0]?.errorCode
    if (code === errorCode.NONE) this.#sequence++
    // After an unknown outcome, another batch with the same sequence would be taken for a retry.
    return code !== undefined && !unknownOutcomes.includes(code)
  }

  async #end(): Promise<boolean> {
    const request = () => ({ ...this.#identity(), committed: this.#at.dice.oneIn(2) })
    const response = await this.#at.send(apis.endTxn, request, this.#node(), this.#protocol.end)
    if (response?.errorCode !== errorCode.NONE || !this.#at.dice.oneIn(3)) return this.#adopt(response)
    // It acts as if the response were lost, and recovers with its old epoch once the markers are written.
    const { world } = this.#at
    await promised(world.promises, (done) => world.clock.setTimer(RECOVERY_PAUSE_US, () => done(undefined, undefined)))
    return this.init(true)
  }

  #identity() {
    const { producerId, producerEpoch } = this.#current
    const previous = { producerId, producerEpoch: Math.max(0, producerEpoch - 1) }
    const wrong = [
      previous,
      previous,
      { producerId, producerEpoch: producerEpoch + 1 },
      { producerId: UNUSED_PRODUCER_ID, producerEpoch },
    ]
    return { transactionalId: this.#protocol.transactionalId, ...this.#at.dice.mostly(this.#current, wrong) }
  }

  #node(): number {
    return this.#at.dice.mostly(this.#coordinator, [this.#at.broker()], 12)
  }

  #adopt(
    response: { readonly errorCode: number; readonly producerId: number; readonly producerEpoch: number } | undefined,
  ): boolean {
    if (response?.errorCode === errorCode.NONE && response.producerId >= 0) {
      const { producerId, producerEpoch } = response
      const isNew = producerId !== this.#current.producerId || producerEpoch !== this.#current.producerEpoch
      if (isNew) this.#sequence = 0
      this.#current = { producerId, producerEpoch }
    }
    return response !== undefined
  }
}
