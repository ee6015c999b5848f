/**
 * A cluster in this process, as a test holds it: where clients connect, its topics and records, its brokers, scripted
 * answers, a wall clock that can be moved.
 *
 * It ends with `close`, or where it was declared with `await using`; afterwards nothing of it keeps the process alive. What
 * it asks of itself goes over the wire as any client's requests do, under a client id of its own that no script meets.
 */

import { inspect } from 'node:util'
import { Client } from '../client/client.ts'
import type { ConsumedRecord } from '../client/fetched-records.ts'
import type { ClientOptions } from '../client/options.ts'
import type { Outcome } from '../client/outcomes.ts'
import { createRealWorld, type RealWorld } from '../real/world.ts'
import type { World } from '../world/world.ts'
import { checkFields } from './checked-fields.ts'
import { type ClientRequests, OWN_CLIENT_ID, type RequestCounts } from './client-requests.ts'
import { type ClusterBroker, STOP_MS_MAX } from './cluster-broker.ts'
import { ClusterError } from './cluster-error.ts'
import { clusterStatus, type StatusSubject, suggestion } from './cluster-status.ts'
import { compareTopic, equalsDeeply } from './compare-topic.ts'
import { createTopics, type TopicsToCreate } from './create-topics.ts'
import { type Duration, millisecondsOf } from './duration.ts'
import { endpointOf } from './endpoint.ts'
import type { ExpectedRecord } from './expected-record.ts'
import { groupLag } from './group-lag.ts'
import type { BrokerGroup, NetworkCuts } from './network-cuts.ts'
import { type NewRecord, produceRecords } from './produce-records.ts'
import { readTopic } from './read-topic.ts'
import type { ApiName, Script, ScriptedAnswer, ScriptedAnswers } from './scripted-answers.ts'
import { ShiftedClock, type WallShift } from './shifted-clock.ts'
import { OUTSIDE } from './two-listeners.ts'

/** How long a wait lasts at most unless the caller says, and how often is looked, in ms. */
const WAIT_MS = 10_000
const LOOK_AGAIN_MS = 20
/** The timeout of each request that `status` sends, in ms. */
const STATUS_MS = 1000
/** A member sends two JoinGroup requests to join a group. Many more in one wait mean a rebalance loop. */
const JOINS_OF_A_LOOP = 6

/** What a cluster is made of; see `startCluster`. */
export interface ClusterParts {
  readonly brokers: readonly ClusterBroker[]
  readonly scripts: ScriptedAnswers
  readonly requests: ClientRequests
  readonly shift: WallShift
  readonly cuts: NetworkCuts
  /** Whether there is a disk that a clean stop leaves in order. */
  readonly stopsCleanly: boolean
  /** Whether a topic comes with the first record for it. */
  readonly createsTopics: boolean
}

/** A topic as `describe` tells. */
export interface ClusterTopic {
  readonly name: string
  readonly partitions: readonly {
    readonly partition: number
    /** The leader's id, or -1 where there is none. */
    readonly leader: number
    readonly replicas: readonly number[]
    readonly isr: readonly number[]
  }[]
}

/** A consumer group, and where it goes on. */
export interface ClusterGroup {
  readonly name: string
  /** `Stable`, `PreparingRebalance`, `Empty`, … */
  readonly state: string
  /** Client ids of its members. */
  readonly members: readonly string[]
  /** The offset of the next record to process, for each partition of which one was committed. */
  readonly committed: readonly { readonly topic: string; readonly partition: number; readonly offset: number }[]
}

/** See the head of this file. */
export class Cluster {
  readonly #parts: ClusterParts
  readonly #clientLife: RealWorld
  /** The world of all clients that the cluster hands out: its time is the cluster's. */
  readonly #clientWorld: World
  readonly #client: Client
  readonly #clients = new Set<Client>()
  #closing: Promise<void> | undefined

  constructor(parts: ClusterParts) {
    this.#parts = parts
    this.#clientLife = createRealWorld({ directory: 'memory', onHalt: () => undefined })
    this.#clientWorld = { ...this.#clientLife, clock: new ShiftedClock(this.#clientLife.clock, parts.shift) }
    this.#client = this.client({ clientId: OWN_CLIENT_ID, defaultApiTimeoutMs: 10_000 })
  }

  /** `HOST:PORT` of every broker, in a list of the caller's own; `.join(',')` makes Kafka's `bootstrap.servers` of it. */
  get bootstrap(): string[] {
    return this.#parts.brokers.map(({ endpoint }) => endpoint)
  }

  /**
   * The same for clients elsewhere, in containers or on other machines: what `advertise` says. Without that option there is no
   * other way than `bootstrap`.
   */
  get advertisedBootstrap(): string[] {
    return this.#parts.brokers.map((broker) => endpointOf(broker.addressAt(OUTSIDE) ?? broker.address))
  }

  get clusterId(): string {
    return this.brokers[0]!.clusterId
  }

  /** By id, in ascending order. */
  get brokers(): readonly ClusterBroker[] {
    return this.#parts.brokers
  }

  /** How far the brokers' wall clock is ahead of this machine's, in ms: the sum of what it was advanced by. */
  get aheadMs(): number {
    return this.#parts.shift.aheadMs
  }

  /** How many requests of each API clients have sent so far. The cluster's own requests and those of followers do not count. */
  get requestCounts(): RequestCounts {
    return this.#parts.requests.counts
  }

  /**
   * A client of this cluster, closed with it at the latest: what is under way then fails as `CLOSED`. Default of `clientId`:
   * `samsa-client`. @throws {ClusterError} when the cluster is closed.
   */
  client(options: Partial<ClientOptions> = {}): Client {
    if (this.#closing !== undefined) throw closedError()
    const bootstrap = this.#parts.brokers.map(({ address }) => address)
    const client = new Client(this.#clientWorld, { bootstrap, clientId: 'samsa-client', ...options })
    this.#clients.add(client)
    return client
  }

  /** Creates topics that are not there yet; resolves when all can be used. @throws {ClusterError} */
  async createTopics(topics: TopicsToCreate): Promise<void> {
    this.#assertUsable()
    await createTopics(this.#client, topics, (ms) => this.#pause(ms))
  }

  /**
   * All topics, by name in ascending order of their UTF-16 code units, as the broker has them that knows most: one that is cut
   * off is not asked. @throws {ClusterError} where none runs.
   */
  async topics(): Promise<readonly ClusterTopic[]> {
    this.#assertUsable()
    const images = this.brokers.flatMap(({ image }) => image ?? [])
    if (images.length === 0) throw new ClusterError('no broker runs that could tell of topics; start one')
    const newest = images.reduce((a, b) => (b.endOffset > a.endOffset ? b : a))
    return [...newest.topics()]
      .map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ index, leader, replicas, isr }) => ({ partition: index, leader, replicas, isr })),
      }))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  /** The broker that leads a partition now. @throws {ClusterError} where there is no such partition, or no leader. */
  async leaderOf(topic: string, partition: number): Promise<ClusterBroker> {
    const found = (await this.topics()).find(({ name }) => name === topic)
    const leader = found?.partitions.find((each) => each.partition === partition)?.leader
    const broker = this.brokers.find(({ id }) => id === leader)
    if (broker !== undefined) return broker
    const missing = found === undefined ? this.#suggestTopic(topic) : ''
    const why = leader === undefined ? `there is no such partition${missing}` : 'it has no leader at the moment'
    throw new ClusterError(`the leader of ${topic}-${partition} is not known: ${why}`)
  }

  /**
   * Appends records, acknowledged by all in-sync replicas when this resolves. A topic that is not there is created, unless
   * `auto.create.topics.enable` is false. @throws {ClusterError} if a record is not appended.
   */
  async produce(topic: string, records: readonly NewRecord[]): Promise<void> {
    const isThere = (await this.topics()).some(({ name }) => name === topic)
    if (!isThere && !this.#parts.createsTopics) {
      throw new ClusterError(
        `there is no topic ${topic}; create it first: cluster.createTopics(['${topic}'])${this.#suggestTopic(topic)}`,
      )
    }
    if (!isThere) await this.createTopics([topic])
    await produceRecords(this.#client, topic, records)
  }

  /** Everything in a topic that can be read now, in the order of partitions and offsets. @throws {ClusterError} */
  async records(topic: string): Promise<readonly ConsumedRecord[]> {
    this.#assertUsable()
    return this.#suggestingTopic(topic, readTopic(this.#client, topic))
  }

  /**
   * Waits until a topic holds these records and no others: in this order where it has one partition, in any order where it has
   * several. What is not named in an expected record is not compared. For test frameworks without the matchers. Default of
   * `withinMs`: 10 000. @throws {ClusterError} that names the records, where they do not come in time.
   */
  async waitForRecords(
    topic: string,
    expected: readonly ExpectedRecord[],
    options: { readonly withinMs?: number } = {},
  ): Promise<void> {
    checkFields(options, 'what waitForRecords takes', { withinMs: 'a number' })
    const { withinMs = WAIT_MS } = options
    const problem = await this.#waitUntil(withinMs, async () => {
      const { isAsExpected, sight, actual } = await compareTopic(this, topic, expected, equalsDeeply)
      if (isAsExpected) return undefined
      const shown = inspect(actual, { depth: 5, maxArrayLength: 20 })
      return `the topic ${topic} did not get these ${expected.length} records within ${withinMs} ms; ${sight}: ${shown}`
    })
    if (problem !== undefined) throw new ClusterError([problem, ...(await this.status({ topic }))].join('\n'))
  }

  /**
   * Waits until a consumer group has committed every record that lies in a topic, so until its application has processed them.
   * Default of `withinMs`: 10 000. @throws {ClusterError} that says how far it is, where it does not get there in time.
   */
  async waitForGroup(group: string, topic: string, options: { readonly withinMs?: number } = {}): Promise<void> {
    checkFields(options, 'what waitForGroup takes', { withinMs: 'a number' })
    const { withinMs = WAIT_MS } = options
    const { requests } = this.#parts
    const joinsBefore = requests.joinsOf(group)
    const lag = await this.#waitUntil(withinMs, () =>
      this.#suggestingTopic(topic, groupLag(this.#client, group, topic)),
    )
    if (lag === undefined) return
    const joins = requests.joinsOf(group) - joinsBefore
    const lines = [
      `the group ${group} did not commit all of the topic ${topic} within ${withinMs} ms: ${lag}`,
      ...(await this.status({ group, topic })),
      ...(joins < JOINS_OF_A_LOOP
        ? []
        : [`It got ${joins} JoinGroup requests during the wait, so it may be in a rebalance loop.`]),
    ]
    throw new ClusterError(lines.join('\n'))
  }

  /**
   * Describes the cluster for a person whose test is stuck: stopped brokers, the state and members of consumer groups, and
   * the name that was probably meant if the given topic or group does not exist. Returns one sentence for each finding.
   */
  async status(subject: StatusSubject = {}): Promise<readonly string[]> {
    const client = this.client({ clientId: OWN_CLIENT_ID, defaultApiTimeoutMs: STATUS_MS })
    try {
      return await clusterStatus(this, client, subject)
    } finally {
      client.close()
      this.#clients.delete(client)
    }
  }

  /** All consumer groups, by name. @throws {ClusterError} where their coordinators cannot be asked. */
  async groups(): Promise<readonly ClusterGroup[]> {
    this.#assertUsable()
    const listed = known(await this.#client.groups())
    return Promise.all(
      listed.map(async ({ groupId: name }) => {
        const { state, members } = known(await this.#client.describeGroup(name))
        const committed = known(await this.#client.committedOffsets(name))
        return { name, state, members: members.map(({ clientId }) => clientId), committed }
      }),
    )
  }

  /**
   * Scripts the answers to the next requests that fit. In a request of several topics all of it is answered so. Fetches that
   * wait at the broker already are not affected. @throws {ClusterError} where the script says nothing.
   */
  respond(api: ApiName, answer: ScriptedAnswer): Script {
    return this.#parts.scripts.add(api, answer)
  }

  /**
   * Cuts the network between two groups of brokers, named by their ids: in both directions, open connections too, besides
   * what was cut before. Clients reach every broker all the time. @throws {ClusterError} where a broker is in both, or not
   * there.
   */
  partition(one: BrokerGroup, other: BrokerGroup): void {
    this.#assertUsable()
    this.#parts.cuts.cut(one, other)
  }

  /** Mends the network between the brokers, everywhere; harmless where nothing is cut. */
  heal(): void {
    this.#assertUsable()
    this.#parts.cuts.heal()
  }

  /**
   * Moves the brokers' wall clock forward, and applies what hangs on it: when this resolves, retention has deleted what has
   * expired, and producers that were silent for too long are forgotten. Durations, such as of sessions and timeouts, are
   * not moved. Records that clients of this process stamp themselves have the machine's time; those of `client` and
   * `produce` have the cluster's. @throws {ClusterError} unless it is a length of time.
   */
  async advance(duration: Duration | number): Promise<void> {
    this.#assertUsable()
    this.#parts.shift.aheadMs += millisecondsOf(duration)
    await Promise.all(this.brokers.map((broker) => broker.retainNow()))
  }

  /**
   * Ends the cluster; harmless when repeated. Every connection ends, every port is free. On a disk the brokers stop
   * cleanly, if they can soon; in memory everything is gone.
   */
  close(): Promise<void> {
    this.#closing ??= this.#end()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #end(): Promise<void> {
    for (const client of this.#clients) client.close()
    const { brokers, stopsCleanly } = this.#parts
    try {
      if (stopsCleanly) await Promise.all(brokers.map((broker) => broker.leave(STOP_MS_MAX)))
      await Promise.all(brokers.map((broker) => broker.close(stopsCleanly, STOP_MS_MAX)))
      // Sockets and listeners that were closed are let go of in the events that follow.
      for (let turn = 0; turn < 3; turn++) await this.#pause(0)
    } finally {
      this.#clientLife.close()
    }
  }

  #suggestTopic(topic: string): string {
    const names = this.brokers.flatMap(({ image }) => Array.from(image?.topics() ?? [], ({ name }) => name))
    return suggestion(topic, names)
  }

  /** If reading a topic fails, adds the name that was probably meant to the error. */
  async #suggestingTopic<T>(topic: string, reading: Promise<T>): Promise<T> {
    try {
      return await reading
    } catch (error) {
      if (error instanceof ClusterError) throw new ClusterError(error.message + this.#suggestTopic(topic))
      throw error
    }
  }

  /** Polls until `look` returns undefined. Returns the last problem that it reported if the time runs out. */
  async #waitUntil(withinMs: number, look: () => Promise<string | undefined>): Promise<string | undefined> {
    const { clock } = this.#clientLife
    const untilUs = clock.monotonicUs() + withinMs * 1000
    for (;;) {
      this.#assertUsable()
      const missing = await look()
      if (missing === undefined || clock.monotonicUs() >= untilUs) return missing
      await this.#pause(LOOK_AGAIN_MS)
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.#clientLife.clock.setTimer(ms * 1000, resolve)
    })
  }

  #assertUsable(): void {
    if (this.#closing !== undefined) throw closedError()
    const failed = this.brokers.find(({ failure }) => failure !== undefined)
    if (failed === undefined) return
    throw new ClusterError(`broker ${failed.id} stopped itself: ${failed.failure?.message}`, { cause: failed.failure })
  }
}

function known<T>(outcome: Outcome<T>): T {
  if (outcome.kind === 'ok') return outcome.value
  throw new ClusterError(outcome.message)
}

function closedError(): ClusterError {
  return new ClusterError('the cluster was closed; start another one')
}
