/**
 * A cluster in which the short states of a coordinator can be held open. Only broker 1 is real. The test registers two more:
 * broker 2 follows the internal topics or takes them over, and broker 3 lacks the listener, so that no marker reaches its partition.
 * That partition needs a leader, because Kafka 4.4 skips the marker of a partition without one.
 */

import type { NewRecord } from '../../../src/broker/coordinator/shard.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from '../../../src/protocol/constants.ts'
import { encodeBatch } from '../../../src/protocol/record-batch-encode.ts'
import { uuidFromBytes } from '../../../src/protocol/uuid.ts'
import type { Address } from '../../../src/world/network.ts'
import type { World } from '../../../src/world/world.ts'
import { Follower } from './follower.ts'
import { errorOf, Requester } from './requester.ts'

/** It has two partitions. */
export const TOPIC = 'orders'
export const OFFLINE_TOPIC = 'offline'
/** Longer than the test. */
export const LONG_MS = 900_000

/** The settings of broker 1. */
export const HELD_SETTINGS = {
  'auto.leader.rebalance.enable': 'false',
  'broker.session.timeout.ms': '3600000',
  'replica.lag.time.max.ms': '3600000',
  'transactional.id.expiration.ms': '3600000',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
  'offsets.retention.check.interval.ms': '3600000',
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.session.timeout.ms': '3600000',
  'group.consumer.max.session.timeout.ms': '3600000',
}

export type InternalTopic = typeof OFFSETS_TOPIC | typeof TRANSACTIONS_TOPIC

interface HeldClusterOptions {
  readonly world: World
  readonly broker: Address
  readonly controller: Address
  /** Appends a batch to an internal topic without its coordinator. */
  readonly append: (topic: InternalTopic, batch: Uint8Array) => Promise<unknown>
}

export class HeldCluster {
  readonly broker: Requester
  readonly followers: Readonly<Record<InternalTopic, Follower>>
  readonly #options: HeldClusterOptions
  readonly #controller: Requester
  readonly #replication: Requester

  constructor(options: HeldClusterOptions) {
    this.#options = options
    this.broker = new Requester(options.world, options.broker)
    this.#controller = new Requester(options.world, options.controller)
    this.#replication = new Requester(options.world, options.broker)
    this.followers = {
      [OFFSETS_TOPIC]: new Follower(this.#replication, OFFSETS_TOPIC),
      [TRANSACTIONS_TOPIC]: new Follower(this.#replication, TRANSACTIONS_TOPIC),
    }
  }

  async start(): Promise<void> {
    const { broker } = this
    await this.#register(2, 'PLAINTEXT')
    const setFenced = await this.#register(3, 'ELSEWHERE')
    const replicas = {
      [TOPIC]: [[1], [1]],
      [OFFLINE_TOPIC]: [[3]],
      [OFFSETS_TOPIC]: [[1, 2, 3]],
      [TRANSACTIONS_TOPIC]: [[1, 2, 3]],
    }
    const topics = Object.entries(replicas).map(([name, partitions]) => ({
      name,
      numPartitions: -1,
      replicationFactor: -1,
      configs: [],
      assignments: partitions.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
    }))
    await broker.until(() => broker.ask(apis.createTopics, 7, { topics }))
    // This removes it from the ISRs of the internal topics.
    await setFenced(true)
    await setFenced(false)
    // Kafka refuses the first request for a producer id, because it has no block of them yet.
    await broker.until(() => broker.ask(apis.initProducerId, 0, { transactionalId: null, transactionTimeoutMs: 1 }))
    await broker.until(
      () => broker.ask(apis.metadata, 9, { topics: [{ name: OFFLINE_TOPIC }], allowAutoTopicCreation: false }),
      ({ topics: [topic] }) => topic?.partitions[0]?.leaderEpoch === 2,
    )
    for (const topic of [OFFSETS_TOPIC, TRANSACTIONS_TOPIC] as const) await this.awaitPhase(topic, 'serving')
  }

  async stop(): Promise<void> {
    await Promise.all(Object.values(this.followers).map((follower) => follower.stop()))
    for (const requester of [this.broker, this.#controller, this.#replication]) requester.close()
  }

  async setTransactionVersion(level: number): Promise<void> {
    const feature = 'transaction.version'
    const isSet = async () =>
      (await this.#features()).finalizedFeatures.some(
        ({ name, maxVersionLevel }) => name === feature && maxVersionLevel === level,
      )
    if (await isSet()) return
    const featureUpdates = [{ feature, maxVersionLevel: level, upgradeType: level === 2 ? 1 : 2 }]
    await this.broker.ask(apis.updateFeatures, 1, { featureUpdates })
    await this.broker.until(isSet, Boolean)
  }

  /** Two replicas are in sync. */
  async setMinIsr(topic: InternalTopic, count: number): Promise<void> {
    const { broker } = this
    const resource = { resourceType: 2, resourceName: topic }
    const name = 'min.insync.replicas'
    const value = String(count)
    const resources = [{ ...resource, configs: [{ name, configOperation: 0, value }] }]
    await broker.ask(apis.incrementalAlterConfigs, 1, { resources, validateOnly: false })
    await broker.until(
      () => broker.ask(apis.describeConfigs, 4, { resources: [{ ...resource, configurationKeys: [name] }] }),
      ({ results }) => results[0]?.configs[0]?.value === value,
    )
    await this.followers[topic].catchUp()
  }

  /** The coordinator finds these records at its next load. */
  async store(topic: InternalTopic, stored: readonly NewRecord[]): Promise<void> {
    const { world, append } = this.#options
    const records = stored.map((record) => ({ ...record, timestamp: world.clock.wallMs() }))
    await append(topic, encodeBatch({ baseOffset: 0, records }, world.codecs.crc32c))
  }

  /** Makes broker 2 the coordinator. */
  async resign(topic: InternalTopic): Promise<void> {
    await this.#elect(topic, [2, 1, 3])
    await this.awaitPhase(topic, 'resigned')
  }

  /** Makes broker 1 the coordinator again. It does not wait for the load. */
  reelect(topic: InternalTopic): Promise<void> {
    return this.#elect(topic, [1, 2, 3])
  }

  async reload(topic: InternalTopic): Promise<void> {
    await this.resign(topic)
    await this.reelect(topic)
    await this.awaitPhase(topic, 'serving')
  }

  async phaseOf(topic: InternalTopic): Promise<Phase> {
    const error = errorOf(
      topic === OFFSETS_TOPIC
        ? await this.broker.ask(apis.describeGroups, 5, { groups: ['any'], includeAuthorizedOperations: false })
        : await this.broker.ask(apis.describeTransactions, 0, { transactionalIds: ['any'] }),
    )
    if (error === 'COORDINATOR_LOAD_IN_PROGRESS') return 'loading'
    return error.includes('COORDINATOR') ? 'resigned' : 'serving'
  }

  async awaitPhase(topic: InternalTopic, ...phases: readonly Phase[]): Promise<void> {
    await this.broker.until(
      () => this.phaseOf(topic),
      (phase) => phases.includes(phase),
    )
  }

  async #elect(topic: InternalTopic, replicas: readonly number[]): Promise<void> {
    const controller = this.#controller
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, replicas }] }]
    await controller.until(() => controller.ask(apis.alterPartitionReassignments, 0, { topics }))
    await controller.until(() =>
      controller.ask(apis.electLeaders, 2, { topicPartitions: [{ topic, partitions: [0] }] }),
    )
  }

  #features() {
    return this.broker.ask(apis.apiVersions, 4, { clientSoftwareName: 'twin', clientSoftwareVersion: '1' })
  }

  /** Registers a broker with the address of broker 1, and returns a function that fences or unfences it. */
  async #register(brokerId: number, listener: string): Promise<(isFenced: boolean) => Promise<unknown>> {
    const controller = this.#controller
    const { clusterId } = await this.broker.ask(apis.metadata, 9, { topics: [] })
    const id = uuidFromBytes(new Uint8Array(16).fill(brokerId))
    const registration = {
      brokerId,
      clusterId: clusterId!,
      incarnationId: id,
      logDirs: [id],
      rack: null,
      listeners: [{ name: listener, ...this.#options.broker, securityProtocol: 0 }],
      features: (await this.#features()).supportedFeatures.map(({ name, minVersion, maxVersion }) => ({
        name,
        minSupportedVersion: minVersion,
        maxSupportedVersion: maxVersion,
      })),
    }
    const { brokerEpoch } = await controller.until(() => controller.ask(apis.brokerRegistration, 4, registration))
    const heartbeat = { brokerId, brokerEpoch, currentMetadataOffset: brokerEpoch + 1, wantShutDown: false }
    const setFenced = (wantFence: boolean) =>
      controller.until(
        () => controller.ask(apis.brokerHeartbeat, 0, { ...heartbeat, wantFence }),
        ({ isFenced }) => isFenced === wantFence,
      )
    await setFenced(false)
    return setFenced
  }
}

type Phase = 'resigned' | 'loading' | 'serving'
