/**
 * What the generator knows about the cluster, so that its requests name things that exist. Topics, leaders and epochs come
 * from the nodes' metadata; members, producers and fetch sessions come from earlier responses.
 */

import { partitionOfId } from '../../../src/broker/coordinator/partition-of-id.ts'
import type { MetadataImage } from '../../../src/broker/metadata/image.ts'
import type { Api } from '../../../src/protocol/apis.ts'
import type { Decoded, Message } from '../../../src/protocol/schema.ts'
import { type Uuid, uuidFromBytes } from '../../../src/protocol/uuid.ts'
import type { Dice } from '../hostile/dice.ts'
import type { Body } from './encode.ts'
import { type ExtremeValues, LONGEST_STRING } from './extreme-values.ts'
import type { ListenerKind, TestCluster } from './test-cluster.ts'

/** A request that a real client or node might send. */
export interface Plausible<Response extends Message = Message> {
  readonly body: Body
  /** The node that should get it. Default: any. */
  readonly to?: number
  readonly learn?: (response: Decoded<Response>) => void
}

/** The request that is being built. */
export interface Draft {
  readonly version: number
  readonly listener: ListenerKind
  readonly values: ExtremeValues
  /** Builds a request for the controller with its header, to be sent in an envelope. */
  readonly enclosed: () => Uint8Array
}

/** How to build the requests of one API. */
export interface RequestMaker {
  readonly api: Api
  /** How often it is chosen, relative to the others. */
  readonly weight: number
  readonly make: (scenario: Scenario, draft: Draft) => Plausible
}

export function maker<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  weight: number,
  make: (scenario: Scenario, draft: Draft) => Plausible<Response>,
): RequestMaker {
  return { api, weight, make } as unknown as RequestMaker
}

export interface Member {
  readonly groupId: string
  readonly instanceId: string | null
  memberId: string
  /** The generation in a classic group, the member epoch in a consumer group. */
  epoch: number
  assigned: readonly Body[]
}

/** A transactional producer. */
export interface Transactor {
  readonly transactionalId: string
  producerId: number
  producerEpoch: number
  /** The next sequence number, by topic id and partition. */
  readonly sequences: Map<string, number>
  /** The partition that it last tried to add to a transaction. */
  added?: ReturnType<Scenario['partition']>
}

const INTERNAL_TOPICS = ['__consumer_offsets', '__transaction_state'] as const
const TOPICS = ['orders', 'table', 'a.b', 'a_b', 't'.repeat(249)]

export class Scenario {
  readonly cluster: TestCluster
  readonly dice: Dice
  readonly members: readonly Member[]
  readonly #transactors: readonly Transactor[]
  readonly producers = [{ producerId: -1, producerEpoch: -1, sequences: new Map<string, number>() }]
  readonly fetchSession = { node: 1, id: 0, epoch: 0 }
  /** The next epoch of the share session, by node. */
  readonly shareEpochs = new Map<number, number>()
  readonly quorum = { leader: 1, epoch: 1 }
  /** The step that a member takes next in its protocol. Left to chance, a rebalance would rarely complete. */
  followUp: { readonly api: Api; readonly member: Member } | undefined
  /** The member whose follow-up request is being built. */
  sender: Member | undefined

  constructor(cluster: TestCluster, dice: Dice) {
    this.cluster = cluster
    this.dice = dice
    const groups = ['classic', 'consumer', dice.onceIn(25) ? LONGEST_STRING : 'mixed']
    this.members = Array.from({ length: 9 }, (_, index) => {
      const instanceId = dice.onceIn(3) ? `instance-${index}` : null
      return { groupId: groups[index % 3]!, instanceId, memberId: '', epoch: 0, assigned: [] }
    })
    this.#transactors = ['payments', 'payouts', dice.onceIn(25) ? LONGEST_STRING : 'refunds'].map(
      (transactionalId) => ({
        transactionalId,
        producerId: -1,
        producerEpoch: -1,
        sequences: new Map(),
      }),
    )
  }

  get image(): MetadataImage {
    return this.cluster.broker(1).image
  }

  get wallMs(): number {
    return this.cluster.clientWorld.clock.wallMs()
  }

  node(): number {
    return this.dice.oneOf(this.cluster.ids)
  }

  /** A node of the cluster, or one that exists only in generated registrations. */
  brokerId(): number {
    return this.dice.onceIn(3) ? 7 + this.dice.below(2) : this.node()
  }

  /** Distinct broker ids. */
  replicas(): number[] {
    return [...new Set(Array.from({ length: 1 + this.dice.below(3) }, () => (this.dice.onceIn(8) ? 7 : this.node())))]
  }

  uuid(): Uuid {
    return uuidFromBytes(Uint8Array.from({ length: 16 }, () => 1 + this.dice.below(200)))
  }

  /** A snapshot that the leader of the quorum has, if it has any. */
  snapshotId(): Body {
    const names = this.cluster.filesOf(this.quorum.leader, '__cluster_metadata-0')
    const [, endOffset = 0, epoch = 0] = /(\d+)-(\d+)\.checkpoint$/m.exec(names.join('\n')) ?? []
    return { endOffset: Number(endOffset), epoch: Number(epoch) }
  }

  topicName(): string {
    return this.dice.oneOf(TOPICS)
  }

  /** A partition that exists, if any does. */
  partition() {
    const { dice, image, cluster } = this
    // The internal topics are chosen rarely, because most changes to them stop their coordinators.
    const avoided: readonly string[] = dice.onceIn(20) ? [] : INTERNAL_TOPICS
    const topics = [...image.topics()].filter(
      ({ name, partitions }) => partitions.length > 0 && !avoided.includes(name),
    )
    const topic = topics.length === 0 ? undefined : dice.oneOf(topics)
    const state = topic && dice.oneOf(topic.partitions)
    const name = topic?.name ?? this.topicName()
    const index = state?.index ?? 0
    const leader = state !== undefined && cluster.ids.includes(state.leader) ? state.leader : this.node()
    const log = cluster.broker(leader).partitions.get(name, index)?.log
    const start = log?.startOffset ?? 0
    const end = log?.endOffset ?? 0
    const offset = start + dice.below(end - start + 1)
    return { name, topicId: topic?.id ?? this.uuid(), index, leader, epoch: state?.leaderEpoch ?? 0, offset, state }
  }

  /** A member that mostly belongs to a group of that protocol; one group mixes both. */
  member(protocol?: 'classic' | 'consumer'): Member {
    if (this.sender !== undefined) return this.sender
    const avoided = protocol === undefined ? -1 : protocol === 'classic' ? 1 : 0
    const candidates = this.dice.onceIn(20) ? this.members : this.members.filter((_, index) => index % 3 !== avoided)
    return this.dice.oneOf(candidates)
  }

  transactor(): Transactor {
    return this.dice.oneOf(this.#transactors)
  }

  /** The coordinator of a group id, or of a transactional id. */
  coordinatorOf(id: string, topic: (typeof INTERNAL_TOPICS)[number] = '__consumer_offsets'): number {
    const partitions = this.image.topic(topic)?.partitions ?? []
    const leader = partitions[partitionOfId(id, partitions.length)]?.leader ?? -1
    return this.cluster.ids.includes(leader) ? leader : this.node()
  }
}
