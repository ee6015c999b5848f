/**
 * One broker with the consumers of a group that speak either protocol; each has a connection of its own, for a JoinGroup may wait for the
 * others. Ids of members become the names of the consumers, ids of topics the names of those.
 */

import { setTimeout as pause } from 'node:timers/promises'
import { type Api, apis } from '../../../src/protocol/apis.ts'
import { decodeResponse, encodeRequest } from '../../../src/protocol/headers.ts'
import type { Decoded, Encodable, Message } from '../../../src/protocol/schema.ts'
import { type Reply, TwinConnection } from '../../../test/support/protocol/connection.ts'
import type { RunningBroker } from '../broker.ts'
import { ClassicConsumer, partitionsIn } from './classic-consumer.ts'
import type { Request } from './consumer.ts'
import { MIXED_CONSUMERS, type MixedAct, type MixedActKind } from './mixed-act.ts'
import { type HeartbeatAnswer, NewConsumer } from './new-consumer.ts'

/** Between two looks whether a broker's coordinator has heard of new topics. */
const LOOK_MS = 20
/** By the letter with which its name ends. */
export const PARTITIONS = { a: 5, b: 2, c: 2 }
/** The dynamic member. It reads `c` and leaves no life behind, because dynamic members of a topic go by their ids, which brokers draw. */
const DYNAMIC = MIXED_CONSUMERS - 1
const ofDynamic: Readonly<Partial<Record<MixedActKind, MixedActKind>>> = { subscribe: 'everything', restart: 'leave' }

export class MixedArm {
  readonly #group: string
  readonly #control: TwinConnection
  readonly #connections: readonly TwinConnection[]
  readonly #consumers: (ClassicConsumer | NewConsumer)[]
  readonly #asking = new Set<number>()
  readonly #names = new Map<string, string>()
  #answers = new Map<number, unknown>()

  constructor({ port }: RunningBroker, group: string) {
    const numbers = Array.from({ length: MIXED_CONSUMERS }, (_, number) => number)
    this.#group = group
    this.#control = new TwinConnection(port)
    this.#connections = numbers.map(() => new TwinConnection(port))
    this.#consumers = numbers.map((number) => this.#classic(number))
  }

  async createTopics(): Promise<void> {
    const topics = Object.entries(PARTITIONS).map(([letter, numPartitions]) => ({
      name: `${this.#group}-${letter}`,
      numPartitions,
      replicationFactor: 1,
      assignments: [],
      configs: [],
    }))
    const answer = await this.#ask(apis.createTopics, { topics, timeoutMs: 10_000, validateOnly: false })
    for (const { topicId, name } of answer.topics) this.#names.set(topicId, name.slice(-1))
    const names = topics.map(({ name }) => name)
    while (!(await this.#areKnown(names))) await pause(LOOK_MS)
  }

  /** The members that got a response since responses were last collected. */
  get answered(): string {
    return String([...this.#answers.keys()].sort())
  }

  /** The answers, by consumer. */
  get answers(): string {
    return this.#named([...this.#answers].map(([number, answer]) => ({ number, answer })))
  }

  takeAnswers(): void {
    this.#answers = new Map()
  }

  isAsking(consumer: number): boolean {
    return this.#asking.has(consumer)
  }

  /** Sends a request; the answer comes into `answers`. @returns what it was, for people. */
  start(act: MixedAct): string {
    const { consumer: number, which } = act
    const kind = number === DYNAMIC ? (ofDynamic[act.kind] ?? act.kind) : act.kind
    const consumer = this.#consumers[number]!
    const request =
      consumer instanceof ClassicConsumer
        ? consumer.request({ ...act, kind })
        : {
            api: apis.consumerGroupHeartbeat,
            body: consumer.request({ ...act, kind: kind === 'change' ? 'leave' : kind }),
          }
    if (kind === 'change') {
      this.#consumers[number] = consumer instanceof ClassicConsumer ? this.#new(number) : this.#classic(number)
      if (number !== DYNAMIC && which % 2 === 0) return `${number}: is gone`
    }
    this.#asking.add(number)
    const { api, body } = request as Request
    const version = api.versions.max
    const frame = encodeRequest(api, version, number, `consumer-${number}`, body as Encodable<Message>)
    this.#connections[number]!.ask(frame).then((reply) => this.#hear(number, consumer, api, reply))
    return `${number}: ${api.name} ${this.#named(body)}`
  }

  /** The group as its coordinator describes it, in whichever protocol. */
  async describe(): Promise<string> {
    const groups = { groupIds: [this.#group], includeAuthorizedOperations: false }
    const [group] = (await this.#ask(apis.consumerGroupDescribe, groups)).groups
    if (group!.errorCode === 0) return this.#named(group)
    const [classic] = (await this.#ask(apis.describeGroups, { groups: [this.#group] })).groups
    const { groupState, members } = classic!
    return `${groupState} ${members.map(({ clientId, groupInstanceId }) => `${clientId}/${groupInstanceId}`).sort()}`
  }

  close(): void {
    for (const connection of [this.#control, ...this.#connections]) connection.close()
  }

  #classic(number: number): ClassicConsumer {
    return new ClassicConsumer(number, this.#group, instanceOf(number), number === DYNAMIC ? 'c' : 'a')
  }

  #new(number: number): NewConsumer {
    return new NewConsumer(number, this.#group, instanceOf(number), number === DYNAMIC ? 'c' : 'a')
  }

  #hear(number: number, consumer: ClassicConsumer | NewConsumer, api: Api<Message, Message>, reply: Reply): void {
    this.#asking.delete(number)
    if (typeof reply === 'string') return void this.#answers.set(number, reply)
    const { body } = decodeResponse(api, api.versions.max, reply)
    const { memberId } = body as { readonly memberId?: string | null }
    // The others give themselves their ids.
    if (memberId && consumer instanceof ClassicConsumer) this.#names.set(memberId, `consumer ${number}`)
    if (consumer instanceof ClassicConsumer) consumer.hear(api, body)
    else consumer.hear(body as unknown as HeartbeatAnswer)
    const { assignment } = body as { readonly assignment?: unknown }
    const told = assignment instanceof Uint8Array ? { ...body, assignment: partitionsIn(assignment) } : body
    this.#answers.set(number, told)
  }

  /** Whether somebody who reads the topics, in a group of its own, is given every partition. */
  async #areKnown(subscribedTopicNames: readonly string[]): Promise<boolean> {
    const body = { groupId: `${this.#group}-before`, memberId: 'anybody', memberEpoch: 0, rebalanceTimeoutMs: 60_000 }
    const joining = { ...body, subscribedTopicNames, topicPartitions: [] }
    const { assignment } = await this.#ask(apis.consumerGroupHeartbeat, joining)
    const given = assignment?.topicPartitions.flatMap(({ partitions }) => partitions) ?? []
    return given.length === Object.values(PARTITIONS).reduce((sum, count) => sum + count, 0)
  }

  async #ask<Q extends Message, R extends Message>(api: Api<Q, R>, body: Encodable<Q>): Promise<Decoded<R>> {
    const version = api.versions.max
    const reply = await this.#control.ask(encodeRequest(api, version, 0, 'twin', body))
    if (typeof reply === 'string') throw new Error(`${api.name} is not answered: ${reply}`)
    return decodeResponse(api, version, reply).body as Decoded<R>
  }

  #named(value: unknown): string {
    let text = JSON.stringify(sorted(value))
    for (const [id, name] of this.#names) text = text.replaceAll(id, name)
    return JSON.stringify(sorted(JSON.parse(text)))
  }
}

function instanceOf(number: number): string | null {
  return number === DYNAMIC ? null : `static-${number}`
}

/** Lists in one order, whatever they are of, and bytes as text. */
function sorted(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex')
  if (Array.isArray(value)) return value.map(sorted).sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))
  if (value === null || typeof value !== 'object') return value
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, sorted(each)]))
}
