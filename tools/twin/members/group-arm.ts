/**
 * One broker with the consumers of a group: each has a connection of its own, for an answer may wait for the others. Ids of
 * members become the names that they were made from.
 */

import { type Api, apis } from '../../../src/protocol/apis.ts'
import { decodeResponse, encodeRequest } from '../../../src/protocol/headers.ts'
import type { Decoded, Encodable, Message } from '../../../src/protocol/schema.ts'
import { type Reply, TwinConnection } from '../../../test/support/protocol/connection.ts'
import type { RunningBroker } from '../broker.ts'
import { fitted } from '../request.ts'
import { Consumer, type Request } from './consumer.ts'
import { CONSUMERS, type ConsumerAct } from './consumer-act.ts'

export class GroupArm {
  readonly #group: string
  readonly #control: TwinConnection
  readonly #connections: readonly TwinConnection[]
  readonly #consumers: readonly Consumer[]
  /** Which member each consumer that waits for an answer has asked as. */
  readonly #asking = new Map<number, string>()
  #answers = new Map<number, unknown>()

  constructor({ port }: RunningBroker, group: string) {
    const numbers = Array.from({ length: CONSUMERS }, (_, number) => number)
    this.#group = group
    this.#control = new TwinConnection(port)
    this.#connections = numbers.map(() => new TwinConnection(port))
    this.#consumers = numbers.map((number) => new Consumer(number, group))
  }

  /** Answers that have come since they were taken last, by consumer. */
  get answers(): ReadonlyMap<number, unknown> {
    return this.#answers
  }

  takeAnswers(): void {
    this.#answers = new Map()
  }

  /** Whether the consumer, or another one that is the same member, waits for an answer. */
  isAsking(consumer: number): boolean {
    const { memberId } = this.#consumers[consumer]!
    return this.#asking.has(consumer) || (memberId !== '' && [...this.#asking.values()].includes(memberId))
  }

  /** Sends a request; what it was, for people. The answer comes into `answers`. */
  start(act: ConsumerAct): string {
    const { consumer: number, which } = act
    const consumer = this.#consumers[number]!
    const request = consumer.request(act)
    const { api } = request
    const version = versionOf(api, which)
    const body = fitted(api.request.fields, version, request.body) as Encodable<Message>
    this.#asking.set(number, String(request.body['memberId'] ?? ''))
    const frame = encodeRequest(api, version, number, `consumer-${number}`, body)
    this.#connections[number]!.ask(frame).then((reply) => this.#hear(number, request, version, reply))
    return `${number}: ${api.name} v${version} ${JSON.stringify(named(body))}`
  }

  /** The group as its coordinator describes it: `Stable`, and who is in it. */
  async describe(): Promise<string> {
    const { groups } = await this.#ask(apis.describeGroups, 5, { groups: [this.#group] })
    const { groupState, members } = groups[0]!
    const who = members.map(({ clientId, groupInstanceId }) => `${clientId}/${groupInstanceId}`)
    return `${groupState} ${who.sort().join(' ')}`
  }

  close(): void {
    for (const connection of [this.#control, ...this.#connections]) connection.close()
  }

  #hear(number: number, { api }: Request, version: number, reply: Reply): void {
    this.#asking.delete(number)
    if (typeof reply === 'string') return void this.#answers.set(number, reply)
    const { body } = decodeResponse(api, version, reply)
    this.#consumers[number]!.hear(api, body)
    this.#answers.set(number, named(body))
  }

  async #ask<Q extends Message, R extends Message>(api: Api<Q, R>, version: number, body: Encodable<Q>) {
    const reply = await this.#control.ask(encodeRequest(api, version, 0, 'twin', body))
    if (typeof reply === 'string') throw new Error(`${api.name} is not answered: ${reply}`)
    return decodeResponse(api, version, reply).body as Decoded<R>
  }
}

/** Mostly the newest, for who changes versions becomes another member; without topic ids, which OffsetCommit has from 10 on. */
function versionOf(api: Api<Message, Message>, which: number): number {
  const versions = api.versions
  const max = api.key === apis.offsetCommit.key ? 9 : versions.max
  return which % 8 === 0 ? versions.min + ((which / 8) % (max - versions.min + 1)) : max
}

const UUID = /-[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g

/** Without what is drawn in ids; members in the order of their names. */
function named(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex')
  if (typeof value === 'string') return value.replaceAll(UUID, '')
  if (value === null || typeof value !== 'object') return value
  if (Array.isArray(value)) return value.map(named).sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1))
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, named(each)]))
}
