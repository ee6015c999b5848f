/**
 * Polls a cluster with Metadata, DescribeQuorum and ListOffsets. ListOffsets is sent as the debugging replica, so
 * followers respond to it too. Leaders are asked for their log ends first and followers afterwards, so any difference
 * is real lag. If a broker does not respond, its last reported offsets are used. Brokers that are known to be down or
 * paused are not polled.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import { METADATA_TOPIC, REPLICA_ID, SPECIAL_TIMESTAMP } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { MetadataResponse } from '../../protocol/messages/03-metadata.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { createRealWorld, type RealWorld } from '../../real/world.ts'
import { Peers } from '../../wire/peers.ts'
import type { Address } from '../../world/network.ts'
import type { ClusterPicture, PartitionPicture } from './cluster-picture.ts'
import type { LocalBroker } from './local-cluster.ts'

/** The nodes are on this machine, so a short timeout is enough. */
const RESPONSE_MS_MAX = 1_000
/** One missed poll may be a busy moment. */
const MISSED_POLLS_MAX = 2

type Topics = MetadataResponse['topics']
/** Log end offsets, by broker and then by `TOPIC-PARTITION`. */
type LogEnds = ReadonlyMap<number, ReadonlyMap<string, number>>

export class ClusterWatch {
  readonly #brokers: readonly LocalBroker[]
  readonly #world: RealWorld
  readonly #peers: Peers
  #known: LogEnds = new Map()
  /** For each running broker, how many polls in a row it has not responded to. */
  readonly #missedPolls = new Map<number, number>()
  #last: ClusterPicture = { controller: undefined, partitions: [] }

  constructor(brokers: readonly LocalBroker[]) {
    this.#brokers = brokers
    this.#world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
    this.#peers = new Peers({
      world: this.#world,
      clientId: 'samsa-up',
      security: brokers[0]?.security,
      setupTimeoutMs: RESPONSE_MS_MAX,
    })
  }

  /** Returns a current snapshot. If no broker responds, it has the partitions of the previous one. */
  async look(): Promise<ClusterPicture> {
    const controller = await this.#controller()
    const topics = await this.#topics(controller)
    const unresponsive = [...this.#missedPolls].flatMap(([id, missed]) => (missed >= MISSED_POLLS_MAX ? [id] : []))
    if (topics === undefined) return { ...this.#last, controller, unresponsive }
    const leaders = await this.#logEnds(topics, ({ leaderId }, broker) => leaderId === broker)
    const followers = await this.#logEnds(topics, ({ leaderId }, broker) => leaderId !== broker)
    this.#known = merged(this.#brokers, [this.#known, leaders, followers])
    this.#last = { controller, unresponsive, partitions: picturesOf(topics, this.#known) }
    return this.#last
  }

  close(): void {
    this.#peers.close()
    this.#world.close()
  }

  get #reachable(): readonly LocalBroker[] {
    return this.#brokers.filter(({ process }) => process.state !== 'down' && !process.isPaused)
  }

  /** The quorum leader in the newest epoch that any node reports. */
  async #controller(): Promise<number | undefined> {
    const body = { topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] }
    const asked = this.#reachable
    const responses = await Promise.all(
      asked.map(({ controllerAddress }) => this.#ask(controllerAddress, apis.describeQuorum, body)),
    )
    const silent = asked.filter((_, index) => responses[index] === undefined)
    for (const broker of this.#brokers) {
      const hasMissed = silent.includes(broker) && broker.process.state === 'running'
      this.#missedPolls.set(broker.id, hasMissed ? (this.#missedPolls.get(broker.id) ?? 0) + 1 : 0)
    }
    const seen = responses.flatMap((response) => response?.topics[0]?.partitions[0] ?? [])
    const newest = seen.reduce((epoch, { leaderEpoch }) => Math.max(epoch, leaderEpoch), -1)
    return seen.find(({ leaderEpoch, leaderId }) => leaderEpoch === newest && leaderId >= 0)?.leaderId
  }

  /** Asks the active controller's node first, because its metadata is the newest. */
  async #topics(controller: number | undefined): Promise<Topics | undefined> {
    const first = (broker: LocalBroker): number => (broker.id === controller ? 0 : 1)
    for (const { address } of [...this.#reachable].sort((a, b) => first(a) - first(b))) {
      const response = await this.#ask(address, apis.metadata, { topics: null, allowAutoTopicCreation: false })
      if (response !== undefined) return response.topics
    }
    return undefined
  }

  async #logEnds(
    topics: Topics,
    isAsked: (partition: Topics[number]['partitions'][number], broker: number) => boolean,
  ): Promise<LogEnds> {
    const ends = this.#reachable.map(async ({ id, address }) => {
      const wanted = topics.flatMap(({ name, partitions }) => {
        const here = partitions.filter((each) => each.replicaNodes.includes(id) && isAsked(each, id))
        const asked = here.map(({ partitionIndex }) => ({ partitionIndex, timestamp: SPECIAL_TIMESTAMP.latest }))
        return asked.length === 0 ? [] : [{ name: name!, partitions: asked }]
      })
      const body = { replicaId: REPLICA_ID.debugging, topics: wanted, timeoutMs: RESPONSE_MS_MAX }
      const response = wanted.length === 0 ? undefined : await this.#ask(address, apis.listOffsets, body)
      const listed = (response?.topics ?? []).flatMap(({ name, partitions }) =>
        partitions
          .filter((each) => each.errorCode === errorCode.NONE)
          .map(({ partitionIndex, offset }) => [`${name}-${partitionIndex}`, offset] as const),
      )
      return [id, new Map(listed)] as const
    })
    return new Map(await Promise.all(ends))
  }

  /** Resolves with undefined if no response arrives in time. */
  #ask<Request extends Message, Response extends Message>(
    address: Address,
    api: Api<Request, Response>,
    body: Encodable<Request>,
  ): Promise<Decoded<Response> | undefined> {
    return new Promise((resolve) => {
      this.#peers.request(
        address,
        api,
        () => body,
        RESPONSE_MS_MAX,
        (_error, response) => resolve(response),
      )
    })
  }
}

/** Keeps the latest reported end of each log. */
function merged(brokers: readonly LocalBroker[], all: readonly LogEnds[]): LogEnds {
  return new Map(
    brokers.map(({ id }) => [id, new Map(all.flatMap((ends) => [...(ends.get(id) ?? new Map<string, number>())]))]),
  )
}

function picturesOf(topics: Topics, ends: LogEnds): readonly PartitionPicture[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex: partition, leaderId: leader, replicaNodes, isrNodes }) => {
      const key = `${name}-${partition}`
      const end = ends.get(leader)?.get(key)
      const replicas = replicaNodes.map((broker) => {
        const own = ends.get(broker)?.get(key)
        const behind = end === undefined || own === undefined ? undefined : Math.max(0, end - own)
        return { broker, isInSync: isrNodes.includes(broker), behind }
      })
      return { topic: name!, partition, leader, replicas }
    }),
  )
}
