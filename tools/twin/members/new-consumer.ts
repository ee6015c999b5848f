/** A consumer of the new protocol as one of the two brokers knows it: its epoch there, what it has, its target assignment. */

import type { apis } from '../../../src/protocol/apis.ts'
import type { Encodable } from '../../../src/protocol/schema.ts'
import type { Uuid } from '../../../src/protocol/uuid.ts'
import type { NewConsumerAct } from './new-consumer-act.ts'

export type HeartbeatRequest = Encodable<typeof apis.consumerGroupHeartbeat.request>

export interface HeartbeatAnswer {
  readonly errorCode: number
  readonly memberEpoch: number
  readonly assignment: { readonly topicPartitions: readonly TopicPartitions[] } | null
}

interface TopicPartitions {
  readonly topicId: Uuid
  readonly partitions: readonly number[]
}

/** Nobody reads nothing: Kafka gives such a member partitions that nobody else gets then. */
const SUBSCRIPTIONS = [['a'], ['b'], ['a', 'b']]
const LEAVES = -1
const IS_AWAY = -2

export class NewConsumer {
  readonly #number: number
  readonly #groupId: string
  readonly #instanceId: string | null
  #life = 0
  #epoch = 0
  #epochBefore = 0
  #topics: readonly string[]
  /** What it has, and has to say; null: it was heard. */
  #owned: readonly TopicPartitions[] = []
  #isHeard = true

  /** `topic`: what it reads first. */
  constructor(number: number, groupId: string, instanceId = number === 0 ? 'static' : null, topic = 'a') {
    this.#number = number
    this.#groupId = groupId
    this.#instanceId = instanceId
    this.#topics = [`${groupId}-${topic}`]
  }

  get identity() {
    return { memberId: `${this.#number}-${this.#life}`, epoch: this.#epoch }
  }

  request({ kind, which }: NewConsumerAct): HeartbeatRequest {
    const named = { groupId: this.#groupId, memberId: this.identity.memberId, instanceId: this.#instanceId }
    if (kind === 'leave' || kind === 'restart') {
      const memberEpoch = this.#instanceId !== null && kind === 'restart' ? IS_AWAY : LEAVES
      this.#begin()
      this.#life++
      return { ...named, memberEpoch }
    }
    if (kind === 'subscribe') this.#topics = SUBSCRIPTIONS[which % 3]!.map((topic) => `${this.#groupId}-${topic}`)
    const isFull = this.#epoch === 0 || kind === 'subscribe' || kind === 'everything'
    const owned = { topicPartitions: isFull || !this.#isHeard ? this.#owned : null }
    const memberEpoch = kind === 'as-before' ? this.#epochBefore : this.#epoch
    if (!isFull) return { ...named, memberEpoch, ...owned }
    const said = { rebalanceTimeoutMs: 300_000, subscribedTopicNames: this.#topics, serverAssignor: 'range' }
    return { ...named, memberEpoch, ...owned, ...said }
  }

  /** Goes on with an answer, as clients do: it has at once what is assigned to it. */
  hear({ errorCode, memberEpoch, assignment }: HeartbeatAnswer): void {
    if (errorCode !== 0) return this.#begin()
    if (memberEpoch < 0) return
    if (memberEpoch !== this.#epoch) this.#epochBefore = this.#epoch
    this.#epoch = memberEpoch
    this.#isHeard = assignment === null
    this.#owned = assignment?.topicPartitions ?? this.#owned
  }

  #begin(): void {
    this.#epoch = 0
    this.#owned = []
  }
}
