/** What one operation of the inspector works with: its choices, its last view of the cluster, and a way to send requests. */

import type { Api } from '../../protocol/apis.ts'
import type { MetadataResponse } from '../../protocol/messages/03-metadata.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { type Uuid, uuidFromBytes } from '../../protocol/uuid.ts'
import type { World } from '../../world/world.ts'
import type { Requester } from '../actor/requester.ts'
import type { ActorSession } from '../workload.ts'
import type { Dice } from './dice.ts'

/** The topics that the inspector may change. The first two names collide, because metrics treat `.` and `_` alike. */
export const scratchNames: readonly string[] = ['scratch.a', 'scratch_a', 'scratch-b']

/** Nobody creates or registers these. */
export const unknownTopic = 'no-such-topic'
export const unknownTopicId: Uuid = uuidFromBytes(new Uint8Array(16).fill(7))
export const unknownBroker = 77

export const invalidNames: readonly string[] = ['no spaces', '..', '']

/** A partition to send a request about, with what the last Metadata response said about it. */
export interface Target {
  readonly topic: string
  readonly topicId: Uuid
  readonly index: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  /** The broker to ask. It is usually the leader. */
  readonly node: number
}

/** The requests of one API. It may send further ones first, to find interesting arguments. */
export type Inspect = (inspection: Inspection) => Promise<unknown>

export class Inspection {
  readonly world: World
  readonly connect: ActorSession['connect']
  readonly dice: Dice
  /** It lists at least one broker. */
  readonly cluster: MetadataResponse
  readonly #requester: Requester

  constructor({ world, connect }: ActorSession, requester: Requester, cluster: MetadataResponse, dice: Dice) {
    this.world = world
    this.connect = connect
    this.#requester = requester
    this.cluster = cluster
    this.dice = dice
  }

  /** Sends a request at the newest version of the range, or half of the time at any other. Default `node`: any live broker. */
  send<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    bodyAt: (version: number) => Encodable<Request>,
    node: number = this.broker(),
    { min, max }: { readonly min: number; readonly max: number } = api.versions,
  ): Promise<Decoded<Response> | undefined> {
    const version = this.dice.oneIn(2) ? max : min + this.dice.below(max - min + 1)
    return this.#requester.send(api, bodyAt(version), { node, version })
  }

  broker(): number {
    return this.dice.pick(this.cluster.brokers).nodeId
  }

  /** The name of a topic that exists, or sometimes an unknown or invalid one. */
  topicName(): string {
    const names = this.cluster.topics.map(({ name }) => name ?? '')
    const others = [unknownTopic, unknownTopic, ...invalidNames]
    return names.length === 0 ? unknownTopic : this.dice.mostly(this.dice.pick(names), others, 6)
  }

  /** The scratch topics that exist. */
  get scratchTopics(): MetadataResponse['topics'] {
    return this.cluster.topics.filter(({ name }) => scratchNames.includes(name ?? ''))
  }

  /** The topics that are neither internal nor the inspector's own. */
  get workloadTopics(): MetadataResponse['topics'] {
    return this.cluster.topics.filter(({ name }) => !/^(__|scratch)/i.test(name ?? ''))
  }

  /** A partition of one of these topics, or sometimes one that does not exist. */
  target(topics: MetadataResponse['topics'] = this.cluster.topics): Target {
    const { dice } = this
    const missing = { leaderEpoch: 0, replicas: [], node: this.broker() }
    const topic = topics.length === 0 || dice.oneIn(16) ? undefined : dice.pick(topics)
    if (topic === undefined) return { topic: unknownTopic, topicId: unknownTopicId, index: 0, ...missing }
    const named = { topic: topic.name ?? '', topicId: topic.topicId }
    const partition = topic.partitions.length === 0 || dice.oneIn(16) ? undefined : dice.pick(topic.partitions)
    if (partition === undefined) return { ...named, index: dice.pick([-1, 99]), ...missing }
    const { partitionIndex: index, leaderId, leaderEpoch, replicaNodes: replicas } = partition
    const node = leaderId < 0 || dice.oneIn(4) ? this.broker() : leaderId
    return { ...named, index, leaderEpoch, replicas, node }
  }

  /** The `currentLeaderEpoch` of a request: the known one, or sometimes none, an older one or a newer one. */
  currentEpoch({ leaderEpoch }: Target): number {
    return this.dice.mostly(leaderEpoch, [-1, -1, leaderEpoch - 1, leaderEpoch + 1], 3)
  }
}
