/**
 * Creates an internal topic when it is first needed, and finds the broker that coordinates an id.
 *
 * The topic gets the configured number of replicas. Until there are that many brokers, creation fails and the next request
 * retries it, because a factor that was lowered for late brokers would stay low. The default factor is lowered to the number of
 * registered brokers, with a warning, unless this broker is one of several voters and therefore knows that more nodes will come.
 *
 * Source: Kafka's `AutoTopicCreationManager`, `GroupCoordinatorService.groupMetadataTopicConfigs`.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { AskController } from '../replication/ask-controller.ts'
import type { InternalTopicKind } from './internal-topics.ts'
import { partitionOfId } from './partition-of-id.ts'

export interface InternalTopicOptions {
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly image: Pick<MetadataImage, 'brokers' | 'topic'>
  /** Whether this node is one of several voters of the quorum. */
  readonly hasFellowVoters: boolean
  readonly askController: AskController
}

/** Apache Kafka does not start if a topic has a smaller `segment.bytes`. */
const SEGMENT_BYTES_MIN = 2 ** 20

export class InternalTopic {
  readonly #options: InternalTopicOptions
  readonly #kind: InternalTopicKind
  #isRequested = false
  /** The last reason for a failed creation that was logged. */
  #loggedProblem: string | undefined

  constructor(kind: InternalTopicKind, options: InternalTopicOptions) {
    this.#kind = kind
    this.#options = options
  }

  /** The broker that coordinates the id, or −1 if there is none. Requests the creation of the topic if it does not exist. */
  leaderOf(id: string): number {
    const topic = this.#options.image.topic(this.#kind.name)
    if (topic === undefined) this.create()
    return topic?.partitions[partitionOfId(id, topic.partitions.length)]?.leader ?? -1
  }

  /** The leader epoch of the partition that stores this id, or −1 if the topic does not exist. */
  leaderEpochOf(id: string): number {
    const topic = this.#options.image.topic(this.#kind.name)
    return topic?.partitions[partitionOfId(id, topic.partitions.length)]?.leaderEpoch ?? -1
  }

  /**
   * Requests the creation, unless a request is in flight. It does not wait, because clients retry until the topic
   * exists.
   */
  create(): void {
    if (this.#isRequested) return
    this.#isRequested = true
    const topic = this.#topic()
    const timeoutMs = this.#options.settings.value('internal.request.timeout.ms')
    const body = { topics: [topic], timeoutMs, validateOnly: false }
    this.#options.askController(apis.createTopics, body, (response) => {
      this.#isRequested = false
      const outcome = response?.topics[0]
      if (outcome === undefined) return
      if (outcome.errorCode === errorCode.NONE) return this.#warnIfLowered(topic.replicationFactor)
      if (outcome.errorCode !== errorCode.TOPIC_ALREADY_EXISTS) this.#warn(outcome.errorMessage ?? 'it was refused')
    })
  }

  #topic() {
    const { settings } = this.#options
    const segmentBytes = settings.value(this.#kind.segmentBytes)
    const replicationFactor = this.#replicationFactor()
    return {
      name: this.#kind.name,
      numPartitions: settings.value(this.#kind.partitions),
      replicationFactor,
      assignments: [],
      configs: [
        ...Object.entries(this.#kind.configs).map(([name, value]) => ({ name, value })),
        ...this.#minIsrConfig(replicationFactor),
        {
          name: segmentBytes < SEGMENT_BYTES_MIN ? 'internal.segment.bytes' : 'segment.bytes',
          value: String(segmentBytes),
        },
      ],
    }
  }

  #minIsrConfig(replicas: number) {
    const { settings } = this.#options
    const { minIsr } = this.#kind
    if (minIsr === undefined) return []
    const inSync = settings.isSet(minIsr) ? settings.value(minIsr) : Math.min(settings.value(minIsr), replicas)
    return [{ name: 'min.insync.replicas', value: String(inSync) }]
  }

  #replicationFactor(): number {
    const { settings, hasFellowVoters, image } = this.#options
    const factor = settings.value(this.#kind.replicationFactor)
    if (settings.isSet(this.#kind.replicationFactor) || hasFellowVoters) return factor
    return Math.max(1, Math.min(factor, [...image.brokers()].length))
  }

  #warnIfLowered(replicas: number): void {
    const { settings, observer } = this.#options
    // A controller without static voters lowers the factor only if it knows of no other node.
    const isStandalone =
      settings.value('controller.quorum.voters') === '' && settings.value('process.roles') !== 'broker'
    if (isStandalone || replicas === settings.value(this.#kind.replicationFactor)) return
    observer.warn(
      `${this.#kind.name} was created with replication factor ${replicas}, because no more brokers are registered and ` +
        `${this.#kind.replicationFactor} is not set; if you add brokers, reassign its partitions to give them more replicas`,
    )
  }

  /** Logs why the topic cannot be created, once for each reason. */
  #warn(problem: string): void {
    if (problem === this.#loggedProblem) return
    this.#loggedProblem = problem
    const { name, stores, replicationFactor } = this.#kind
    const toDo = `start as many brokers as ${replicationFactor} requires, or lower that setting on all brokers`
    this.#options.observer.warn(`${stores} are not served yet, because ${name} cannot be created: ${problem}; ${toDo}`)
  }
}
