/**
 * Elects the writer through Kafka's classic group protocol. The leader of the group is the writer; its assignment to every
 * member is its own address. A coordinator keeps its leader for as long as that is a member, so the writer rarely changes.
 *
 * The loop: join, sync, send heartbeats until one fails, join again. The last writer stays in use during a rebalance and is
 * forgotten when this instance loses the group. Two instances can therefore both believe that they are the writer; safety
 * comes from fencing (`topic/topic-writer.ts`), not from here.
 */

import { CoordinatorCalls } from '../../client/coordinator-calls.ts'
import { type Failure, failureOfCode } from '../../client/outcomes.ts'
import type { Services } from '../../client/services.ts'
import { type Api, apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { decodeUtf8OrEmpty, encodeUtf8 } from '../../protocol/utf8.ts'
import type { Address } from '../../world/network.ts'
import { promised } from '../../world/promises.ts'
import { sleep } from '../../world/sleep.ts'
import type { RegistrySettings } from './settings.ts'
import { parsedObject } from './text.ts'
import { Condition, type Deadline } from './waiting.ts'

export interface ElectedWriter {
  readonly memberId: string
  readonly address: Address
  readonly isThisInstance: boolean
}

/** Not Confluent's `sr`: its writers cannot be fenced, so the coordinator must keep the two kinds out of one group. */
const PROTOCOL_TYPE = 'samsa-registry'
const HEARTBEAT_MS_MAX = 1000
const LEAVE_MS = 1000

/** Errors that only an operator can resolve. */
const advice: ReadonlyMap<number, string> = new Map([
  [
    errorCode.INCONSISTENT_GROUP_PROTOCOL,
    "Confluent's registry, or a program with another topic, uses the group; stop it first",
  ],
  [errorCode.INVALID_SESSION_TIMEOUT, 'choose a session timeout within group.min.session.timeout.ms and its maximum'],
  [errorCode.INVALID_GROUP_ID, 'choose another group'],
  [errorCode.GROUP_AUTHORIZATION_FAILED, 'allow access to the group'],
  [errorCode.GROUP_MAX_SIZE_REACHED, 'raise group.max.size'],
])

/** One instance's membership in the group, and its view of who the writer is. */
export class Election {
  readonly #services: Services
  readonly #settings: RegistrySettings
  #calls: CoordinatorCalls
  readonly #changed: Condition
  readonly #heartbeatMs: number
  #memberId = ''
  #generationId = -1
  #writer: ElectedWriter | undefined
  #refusal: Failure | undefined
  #isClosed = false

  /** Owns the services. */
  constructor(services: Services, settings: RegistrySettings) {
    this.#services = services
    this.#settings = settings
    this.#calls = new CoordinatorCalls(services, settings.group)
    this.#changed = new Condition(services.world)
    this.#heartbeatMs = Math.min(HEARTBEAT_MS_MAX, Math.ceil(settings.sessionTimeoutMs / 3))
  }

  get writer(): ElectedWriter | undefined {
    return this.#writer
  }

  /** Joins the group and waits for the first election. Returns a failure only if the group refuses this instance. */
  async start(deadline: Deadline): Promise<Failure | undefined> {
    void this.#run()
    await this.#changed.until(() => (this.#writer ?? this.#refusal) !== undefined, deadline)
    return this.#refusal
  }

  /** Leaves the group, so that the others need not wait for the session to expire. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#writer = undefined
    const { groupId, memberId } = this.#identity
    const body = (version: number) => (version >= 3 ? { groupId, members: [{ memberId }] } : { groupId, memberId })
    if (memberId !== '') await this.#call(apis.leaveGroup, body, LEAVE_MS)
    this.#services.connections.close()
  }

  get #identity() {
    return { groupId: this.#settings.group, memberId: this.#memberId, generationId: this.#generationId }
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      let code = await this.#join()
      while (code === errorCode.NONE && !this.#isClosed) code = await this.#heartbeat()
      if (code === errorCode.REBALANCE_IN_PROGRESS || code === errorCode.MEMBER_ID_REQUIRED) continue
      this.#lose(code)
      await sleep(this.#services.world, this.#heartbeatMs)
    }
  }

  /** Returns an error code. */
  async #join(): Promise<number> {
    const { sessionTimeoutMs, topic, address, group: groupId } = this.#settings
    const ownAddress = encodeUtf8(JSON.stringify(address))
    // With the topic as the protocol's name, the coordinator refuses an instance that has another topic.
    const protocol = { protocolType: PROTOCOL_TYPE, protocols: [{ name: topic, metadata: ownAddress }] }
    const join = {
      groupId,
      memberId: this.#memberId,
      sessionTimeoutMs,
      rebalanceTimeoutMs: sessionTimeoutMs,
      ...protocol,
    }
    const joined = await this.#call(apis.joinGroup, () => join, 2 * sessionTimeoutMs)
    if (joined?.errorCode === errorCode.MEMBER_ID_REQUIRED) this.#memberId = joined.memberId
    if (joined?.errorCode !== errorCode.NONE) return joined?.errorCode ?? errorCode.REQUEST_TIMED_OUT
    this.#memberId = joined.memberId
    this.#generationId = joined.generationId
    // Only the leader receives the list of members.
    const assignments = joined.members.map(({ memberId }) => ({ memberId, assignment: ownAddress }))
    const sync = { ...this.#identity, protocolType: PROTOCOL_TYPE, protocolName: topic, assignments }
    const synced = await this.#call(apis.syncGroup, () => sync, 2 * sessionTimeoutMs)
    if (synced?.errorCode !== errorCode.NONE) return synced?.errorCode ?? errorCode.REQUEST_TIMED_OUT
    const { host, port } = parsedObject(decodeUtf8OrEmpty(synced.assignment)) ?? {}
    if (typeof host !== 'string' || typeof port !== 'number') return errorCode.INCONSISTENT_GROUP_PROTOCOL
    this.#follow({
      memberId: joined.leader,
      address: { host, port },
      isThisInstance: joined.leader === joined.memberId,
    })
    return errorCode.NONE
  }

  /** Returns an error code. */
  async #heartbeat(): Promise<number> {
    await sleep(this.#services.world, this.#heartbeatMs)
    const response = await this.#call(apis.heartbeat, () => this.#identity, this.#settings.sessionTimeoutMs)
    return response?.errorCode ?? errorCode.REQUEST_TIMED_OUT
  }

  #follow(writer: ElectedWriter): void {
    if (this.#isClosed || writer.memberId === this.#writer?.memberId) return
    this.#writer = writer
    this.#refusal = undefined
    const { host, port } = writer.address
    this.#settings.log('info', `the writer is ${writer.isThisInstance ? 'this instance' : `${host}:${port}`}`)
    this.#changed.notify()
  }

  #lose(code: number): void {
    const failure = failureOfCode(
      code,
      `this instance is not in the group ${this.#settings.group}`,
      advice.get(code) ?? null,
    )
    if (this.#writer !== undefined) this.#settings.log('warn', failure.message)
    this.#writer = undefined
    if (code === errorCode.UNKNOWN_MEMBER_ID) this.#memberId = ''
    if (advice.has(code)) this.#refusal = failure
    // The coordinator may have moved: look it up again.
    this.#calls = new CoordinatorCalls(this.#services, this.#settings.group)
    this.#changed.notify()
  }

  /** Resolves to undefined if the coordinator does not respond in time. */
  #call<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    body: (version: number) => Encodable<Request>,
    timeoutMs: number,
  ): Promise<Decoded<Response> | undefined> {
    const codesOf = (response: unknown) => [(response as { errorCode: number }).errorCode]
    return promised(this.#services.world.promises, (done) =>
      this.#calls.call({ api, body, timeoutMs, attemptMs: timeoutMs, codesOf }, (_, response) =>
        done(undefined, response),
      ),
    )
  }
}
