/** A consumer of the classic protocol that reads topics, and assigns them where it leads, as one of the two brokers knows it. */

import { type Api, apis } from '../../../src/protocol/apis.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  decodeConsumerProtocol,
  encodeConsumerProtocol,
} from '../../../src/protocol/consumer-protocol.ts'
import { errorCode } from '../../../src/protocol/errors.ts'
import type { Message } from '../../../src/protocol/schema.ts'
import type { Request } from './consumer.ts'
import type { MixedAct } from './mixed-act.ts'

interface Joined {
  readonly errorCode: number
  readonly memberId: string
  readonly generationId: number
  readonly members: readonly { readonly memberId: string; readonly metadata: Uint8Array }[]
}

type Partitions = readonly { readonly topic: string; readonly partitions: readonly number[] }[]

const TIMEOUTS = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 300_000 }

export class ClassicConsumer {
  readonly #number: number
  readonly #groupId: string
  readonly #groupInstanceId: string | null
  /** A cooperative consumer keeps its partitions while it joins, and says which. */
  readonly #isCooperative: boolean
  #topics: readonly string[]
  #memberId = ''
  #generationId = -1
  #generationBefore = 0
  #wants: 'joinGroup' | 'syncGroup' | 'heartbeat' = 'joinGroup'
  #owned: Partitions = []
  #led: Joined['members'] = []

  constructor(number: number, groupId: string, groupInstanceId: string | null, topic: string) {
    this.#number = number
    this.#groupId = groupId
    this.#groupInstanceId = groupInstanceId
    this.#isCooperative = number % 2 === 1
    this.#topics = [`${groupId}-${topic}`]
  }

  request({ kind, which }: MixedAct): Request {
    if (kind === 'leave' || kind === 'change') return this.#leave()
    if (kind === 'restart') this.#begin('')
    if (kind === 'subscribe') {
      this.#topics = [['a'], ['b'], ['a', 'b']][which % 3]!.map((letter) => `${this.#groupId}-${letter}`)
    }
    if (kind === 'subscribe' || kind === 'everything') this.#wants = 'joinGroup'
    if (kind === 'as-before') return this.#heartbeat(this.#generationBefore)
    if (this.#wants === 'joinGroup') return this.#join()
    return this.#wants === 'syncGroup' ? this.#sync() : this.#heartbeat(this.#generationId)
  }

  /** Goes on with an answer, as clients do. */
  hear({ key }: Api<Message, Message>, answer: unknown): void {
    const { errorCode: code, memberId, generationId, members } = answer as Joined
    if (key === apis.leaveGroup.key) return
    if (code === errorCode.MEMBER_ID_REQUIRED) return this.#begin(memberId)
    if (code === errorCode.UNKNOWN_MEMBER_ID || code === errorCode.FENCED_INSTANCE_ID) return this.#begin('')
    if (code === errorCode.ILLEGAL_GENERATION) this.#owned = []
    if (code !== errorCode.NONE) {
      this.#wants = 'joinGroup'
    } else if (key === apis.joinGroup.key) {
      if (generationId !== this.#generationId) this.#generationBefore = this.#generationId
      this.#memberId = memberId
      this.#generationId = generationId
      this.#led = members
      this.#wants = 'syncGroup'
    } else if (key === apis.syncGroup.key) {
      this.#owned = partitionsIn((answer as { readonly assignment: Uint8Array }).assignment)
      this.#wants = 'heartbeat'
    }
  }

  #begin(memberId: string): void {
    this.#memberId = memberId
    this.#generationId = -1
    this.#owned = []
    this.#wants = 'joinGroup'
  }

  #join(): Request {
    if (!this.#isCooperative) this.#owned = []
    const said = { topics: this.#topics, ownedPartitions: this.#owned, generationId: this.#generationId }
    const subscription = { ...said, userData: Uint8Array.of(this.#number) }
    const metadata = encodeConsumerProtocol(consumerProtocolSubscription, 3, subscription)
    const protocols = [{ name: 'range', metadata }]
    const who = { memberId: this.#memberId, groupInstanceId: this.#groupInstanceId }
    const about = { protocolType: 'consumer', protocols, reason: null, ...TIMEOUTS }
    return { api: apis.joinGroup, body: { groupId: this.#groupId, ...who, ...about } }
  }

  #sync(): Request {
    const protocol = { protocolType: 'consumer', protocolName: 'range', assignments: assigned(this.#led) }
    return { api: apis.syncGroup, body: { ...this.#named(this.#generationId), ...protocol } }
  }

  #heartbeat(generationId: number): Request {
    return { api: apis.heartbeat, body: this.#named(generationId) }
  }

  #leave(): Request {
    const members = [{ memberId: this.#memberId, groupInstanceId: this.#groupInstanceId, reason: null }]
    this.#begin('')
    return { api: apis.leaveGroup, body: { groupId: this.#groupId, members } }
  }

  #named(generationId: number) {
    const who = { memberId: this.#memberId, groupInstanceId: this.#groupInstanceId }
    return { groupId: this.#groupId, generationId, ...who }
  }
}

/** Each topic goes to the first consumer that reads it: what a leader does is no business of the brokers. */
function assigned(members: Joined['members']) {
  const given = new Set<string>()
  return members
    .map(({ memberId, metadata }) => ({
      memberId,
      said: decodeConsumerProtocol(consumerProtocolSubscription, metadata),
    }))
    .sort((one, other) => one.said.userData![0]! - other.said.userData![0]!)
    .map(({ memberId, said }) => {
      const own = said.topics.filter((topic) => !given.has(topic))
      for (const topic of own) given.add(topic)
      const assignedPartitions = own.map((topic) => ({ topic, partitions: [0, 1] }))
      return { memberId, assignment: encodeConsumerProtocol(consumerProtocolAssignment, 1, { assignedPartitions }) }
    })
}

export function partitionsIn(assignment: Uint8Array): Partitions {
  return assignment.length === 0
    ? []
    : decodeConsumerProtocol(consumerProtocolAssignment, assignment).assignedPartitions
}
