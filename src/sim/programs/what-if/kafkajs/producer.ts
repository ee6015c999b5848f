/**
 * The producer of kafkajs. Each call of `send` is a request with a retry loop of its own, so later calls overtake it. Even
 * without a failure, the last of several calls that begin together overtakes the one before it, at the lock of the topics' list.
 *
 * With a producer id, one request at a time goes to a broker. If it fails, its sequence numbers go to the next call, whether or not
 * the broker has stored it. The broker then takes that call for a repeat, and the retry for new records.
 * Source: `producer/sendMessages.js` and `producer/eosManager` of 2.2.4.
 */

import { crc32c } from '../../../../compression/crc32c.ts'
import { apis } from '../../../../protocol/apis.ts'
import { COORDINATOR_KEY_TYPE } from '../../../../protocol/constants.ts'
import { errorCode } from '../../../../protocol/errors.ts'
import { NONE } from '../../../../protocol/record-batch.ts'
import { encodeBatch } from '../../../../protocol/record-batch-encode.ts'
import { getOrInsert } from '../../../../world/maps.ts'
import type { Plan } from '../../../plan/plan.ts'
import type { PlannedProducer } from '../../../plan/what-if.ts'
import type { Machine } from '../../program.ts'
import { RETRIES } from '../ledger.ts'
import type { Broker } from './broker.ts'
import { Cluster } from './cluster.ts'
import { check, type Failure, Lock, onlyAfter } from './failures.ts'
import type { KafkajsProducer } from './kafkajs.ts'

/** How long a call waits for its turn at a broker. */
const LOCK_TIMEOUT_MS = 0xffff
/** How long a broker waits for its followers. */
const ACKS_TIMEOUT_MS = 30_000

export class ModelledProducer implements KafkajsProducer {
  readonly #machine: Machine
  readonly #planned: PlannedProducer
  readonly #transactionalId: string | null
  readonly #cluster: Cluster
  /** By broker. */
  readonly #locks = new Map<number, Lock>()
  /** By partition. */
  readonly #sequences = new Map<number, number>()
  /** The partitions of the open transaction. */
  readonly #added = new Set<number>()
  /** The calls that have begun in this turn of the event loop. */
  #beginning: (() => void)[] = []
  #identity = { producerId: NONE, producerEpoch: 0 }

  constructor(machine: Machine, plan: Plan, transactionalId: string | undefined) {
    this.#machine = machine
    this.#planned = plan.whatIf!.producer
    this.#transactionalId = transactionalId ?? null
    this.#cluster = new Cluster(machine, plan, this.#planned)
  }

  async connect(): Promise<void> {
    await this.#cluster.connect()
    if (this.#planned.idempotent && this.#transactionalId === null) await this.#identify()
  }

  disconnect(): Promise<void> {
    return this.#cluster.disconnect()
  }

  async send(partition: number, values: readonly string[]): Promise<number | undefined> {
    await this.#turn()
    const cluster = this.#cluster
    const attempt = async (): Promise<number | undefined> => {
      await cluster.refreshIfOld()
      const node = cluster.leaders[partition]!
      const broker = await cluster.broker(node)
      if (this.#identity.producerId === NONE) return await this.#produce(broker, partition, values)
      const lock = getOrInsert(this.#locks, node, () => new Lock(this.#machine, LOCK_TIMEOUT_MS))
      return await lock.during(() => this.#produceInSequence(broker, partition, values))
    }
    return await cluster.retry(attempt, (failure, retries) => {
      if (retries === 0 && failure.isRetriable && this.#planned.retries > 0)
        this.#machine.log(`${RETRIES}: ${failure.message}`)
      return this.#recover(failure)
    })
  }

  async begin(): Promise<void> {
    if (this.#identity.producerId === NONE) await this.#identify()
    this.#added.clear()
  }

  /** It has no retry. */
  async commit(): Promise<void> {
    if (this.#added.size === 0) return
    const body = { transactionalId: this.#transactionalId!, committed: true, ...this.#identity }
    check((await (await this.#coordinator()).call(apis.endTxn, body)).errorCode)
  }

  #turn(): Promise<void> {
    if (this.#beginning.length === 0)
      void Promise.resolve().then(() => {
        const calls = this.#beginning.splice(0)
        for (const resume of [...calls.slice(0, -2), ...calls.slice(-2).toReversed()]) resume()
      })
    return new Promise((resolve) => this.#beginning.push(resolve))
  }

  async #recover(failure: Failure): Promise<Failure | 'stop'> {
    const cluster = this.#cluster
    if (failure.is('CLOSED')) cluster.forget(failure)
    const wasConnected = cluster.isConnected
    if (!wasConnected) await cluster.connect()
    else if (!failure.isRetriable) return 'stop'
    if (!wasConnected || !failure.is('TIMED_OUT', 'UNKNOWN_BROKER')) await cluster.refresh()
    return failure
  }

  async #produceInSequence(broker: Broker, partition: number, values: readonly string[]): Promise<number | undefined> {
    if (this.#transactionalId !== null && !this.#added.has(partition)) await this.#add(partition)
    const advance = (count: number) => this.#sequences.set(partition, (this.#sequences.get(partition) ?? 0) + count)
    const sequence = this.#sequences.get(partition) ?? 0
    advance(values.length)
    try {
      return await this.#produce(broker, partition, values, sequence)
    } catch (error) {
      advance(-values.length)
      throw error
    }
  }

  async #produce(broker: Broker, index: number, values: readonly string[], baseSequence = 0) {
    const { acks } = this.#planned
    const transactionalId = this.#transactionalId
    const timestamp = this.#machine.world.clock.wallMs()
    const inputs = values.map((text) => {
      const value = Uint8Array.from(text, (digit) => digit.charCodeAt(0))
      return { timestamp, key: value, value }
    })
    const header = { baseOffset: 0, baseSequence, isTransactional: transactionalId !== null, ...this.#identity }
    const records = encodeBatch({ records: inputs, ...header }, crc32c)
    const topicData = [{ name: this.#cluster.topic, partitionData: [{ index, records }] }]
    const body = { transactionalId, acks: acks === 'all' ? -1 : acks, timeoutMs: ACKS_TIMEOUT_MS, topicData }
    const response = await broker.call(apis.produce, body, { expectsResponse: acks !== 0 })
    if (acks === 0) return undefined
    const { errorCode: code, baseOffset } = response.responses[0]!.partitionResponses[0]!
    check(code)
    return baseOffset
  }

  async #add(partition: number): Promise<void> {
    const response = await (await this.#coordinator()).call(apis.addPartitionsToTxn, {
      v3AndBelowTransactionalId: this.#transactionalId!,
      v3AndBelowProducerId: this.#identity.producerId,
      v3AndBelowProducerEpoch: this.#identity.producerEpoch,
      v3AndBelowTopics: [{ name: this.#cluster.topic, partitions: [partition] }],
    })
    check(response.resultsByTopicV3AndBelow[0]!.resultsByPartition[0]!.partitionErrorCode)
    this.#added.add(partition)
  }

  #identify(): Promise<void> {
    const cluster = this.#cluster
    const transactionalId = this.#transactionalId
    const { transactionTimeoutMs = 60_000 } = this.#planned
    const attempt = async (): Promise<void> => {
      await cluster.refreshIfOld()
      const broker = await (transactionalId === null ? cluster.broker(cluster.controller) : this.#coordinator())
      const response = await broker.call(apis.initProducerId, { transactionalId, transactionTimeoutMs })
      check(response.errorCode)
      this.#identity = { producerId: response.producerId, producerEpoch: response.producerEpoch }
    }
    return cluster.retry(
      attempt,
      onlyAfter(
        errorCode.NOT_COORDINATOR,
        errorCode.COORDINATOR_NOT_AVAILABLE,
        errorCode.COORDINATOR_LOAD_IN_PROGRESS,
        errorCode.CONCURRENT_TRANSACTIONS,
      ),
    )
  }

  async #coordinator(): Promise<Broker> {
    return (await this.#cluster.coordinator(this.#transactionalId!, COORDINATOR_KEY_TYPE.transaction)).broker
  }
}
