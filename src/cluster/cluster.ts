/**
 * The in-process cluster that a test holds: its addresses, topics, records and brokers, scripted responses, and a wall
 * clock that can be moved.
 *
 * It ends with `close`, or at the end of its `await using` block. Afterwards nothing of it keeps the process alive. Its
 * own requests go over the network like any client's, with a client id that scripts ignore.
 */

import type { LogLevel } from '../broker/observe/observer.ts'
import type { Acl } from '../client/acl-admin.ts'
import { Client } from '../client/client.ts'
import type { ConsumedRecord } from '../client/fetched-records.ts'
import { readFields } from '../client/option-fields.ts'
import type { ClientOptions, ReadOptions } from '../client/options.ts'
import { createRealWorld, type RealWorld } from '../real/world.ts'
import type { Address } from '../world/network.ts'
import type { World } from '../world/world.ts'
import { type ClusterBroker, STOP_MS_MAX } from './brokers/cluster-broker.ts'
import type { BrokerGroup, NetworkCuts } from './brokers/network-cuts.ts'
import { ShiftedClock, type WallShift } from './brokers/shifted-clock.ts'
import { OUTSIDE } from './brokers/two-listeners.ts'
import { checkFields } from './checked-fields.ts'
import { ClusterError } from './cluster-error.ts'
import { clusterStatus, type StatusSubject } from './cluster-status.ts'
import type { ClusterRegistry, ClusterTopic, RegistryOptions } from './cluster-view.ts'
import { ClusterWaits, PAUSED_MS } from './cluster-waits.ts'
import { type Duration, millisecondsOf } from './duration.ts'
import { endpointOf } from './endpoint.ts'
import { type Expired, type ExpireOptions, expire } from './expire.ts'
import { type ClusterGroup, clusterGroups } from './groups/cluster-groups.ts'
import type { AssignedMember, AssignmentOptions } from './groups/group-assignment.ts'
import { type ClientRequests, OWN_CLIENT_ID, type RequestCounts } from './requests/client-requests.ts'
import type { ApiChoice, Script, ScriptedAnswer } from './requests/script.ts'
import type { ScriptedAnswers } from './requests/scripted-answers.ts'
import type { Slowdown } from './requests/slowdown.ts'
import { type ClientConfig, type CredentialOptions, clientConfigOf } from './security/client-config.ts'
import { type ClusterSecurity, INTERNAL } from './security/cluster-security.ts'
import { createAcls } from './security/create-acls.ts'
import { createTopics, type TopicsToCreate } from './topics/create-topics.ts'
import type { ExpectedRecord } from './topics/expected-record.ts'
import { waitForMarkers } from './topics/pending-markers.ts'
import { type NewRecord, produceRecords } from './topics/produce-records.ts'
import { readTopic } from './topics/read-topic.ts'
import { suggestingTopic, suggestTopic } from './topics/suggest-topic.ts'

/** The timeout of each request that `status` sends, in ms. */
const STATUS_MS = 1000
/** The timeout of a call of the cluster's own client, in ms. */
const CALL_MS = 10_000

/** The parts that `startCluster` assembles. */
export interface ClusterParts {
  readonly brokers: readonly ClusterBroker[]
  readonly scripts: ScriptedAnswers
  readonly requests: ClientRequests
  readonly shift: WallShift
  readonly cuts: NetworkCuts
  readonly security: ClusterSecurity
  /** The default timeout of `waitForGroup` in ms, if it is not the usual one. */
  readonly groupWaitMs: number | undefined
  /** Whether the data is on disk, so that a clean shutdown matters. */
  readonly stopsCleanly: boolean
  /** Whether writing to a missing topic creates it. */
  readonly createsTopics: boolean
  /** Receives the log lines of the schema registry. */
  readonly log: (level: LogLevel, message: string) => void
}

/** A Kafka cluster in this process. `startCluster` creates it. */
export class Cluster {
  readonly #parts: ClusterParts
  readonly #realWorld: RealWorld
  /** The world of the clients that the cluster creates. Its wall clock is the cluster's. */
  readonly #clientWorld: World
  /** The clients for the cluster's own requests, by the ids of the brokers that were paused when they were created. */
  readonly #ownClients = new Map<string, Client>()
  readonly #clients = new Set<Client>()
  readonly #onClose = new AbortController()
  readonly #waits: ClusterWaits
  #registry: Promise<ClusterRegistry> | undefined
  #closing: Promise<void> | undefined

  constructor(parts: ClusterParts) {
    this.#parts = parts
    this.#realWorld = createRealWorld({ directory: 'memory', onHalt: () => undefined })
    this.#clientWorld = { ...this.#realWorld, clock: new ShiftedClock(this.#realWorld.clock, parts.shift) }
    this.#waits = new ClusterWaits(this, {
      clock: this.#realWorld.clock,
      requests: parts.requests,
      groupWaitMs: parts.groupWaitMs,
      client: () => this.#ownClient,
      pause: (ms) => this.#pause(ms),
      assertUsable: () => this.#assertUsable(),
    })
  }

  /** `HOST:PORT` of every broker, in a new array. `.join(',')` turns it into Kafka's `bootstrap.servers`. */
  get bootstrap(): string[] {
    return this.#parts.brokers.map(({ endpoint }) => endpoint)
  }

  /**
   * The addresses for clients in containers or on other machines, as set by `advertise`. Without that option they equal
   * `bootstrap`.
   */
  get advertisedBootstrap(): string[] {
    return this.#parts.brokers.map((broker) => endpointOf(broker.addressAt(OUTSIDE) ?? broker.address))
  }

  get clusterId(): string {
    return this.brokers[0]!.clusterId
  }

  /** The brokers, in ascending order of their ids. */
  get brokers(): readonly ClusterBroker[] {
    return this.#parts.brokers
  }

  /** How far the brokers' wall clock is ahead of this machine's, in ms. It is the sum of all calls to `advance`. */
  get aheadMs(): number {
    return this.#parts.shift.aheadMs
  }

  /** How many requests of each API clients have sent so far. The cluster's own requests and those of followers do not count. */
  get requestCounts(): RequestCounts {
    return this.#parts.requests.counts
  }

  /**
   * Creates a client that is closed with the cluster at the latest. Its pending calls then fail with `CLOSED`. The
   * default `clientId` is `samsa-client`. In a secured cluster it is a super user, unless it is given `security`.
   * @throws {ClusterError} if the cluster is closed
   */
  client(options: Partial<ClientOptions> = {}): Client {
    if (this.#closing !== undefined) throw closedError()
    const { isOn, own } = this.#parts.security
    const isOwn = isOn && options?.security === undefined
    const bootstrap = this.brokers.map((broker) => (isOwn ? ownAddress(broker) : broker.address))
    const client = new Client(this.#clientWorld, { bootstrap, ...options, ...(isOwn ? { security: own } : {}) })
    this.#clients.add(client)
    return client
  }

  /**
   * The addresses, certificates and credentials with which a user connects, for kafkajs, librdkafka, Java and samsa's
   * client. @throws {ClusterError} if there is no such user
   */
  clientConfig(options: CredentialOptions = {}): ClientConfig {
    return clientConfigOf(this.bootstrap, this.#parts.security.credentials(options))
  }

  /** Adds ACLs, and resolves when every running broker enforces them. It needs the option `acls`. @throws {ClusterError} */
  async createAcls(acls: readonly Acl[]): Promise<void> {
    this.#assertUsable()
    await createAcls(this, this.#ownClient, acls)
  }

  /** Creates the topics that do not exist yet, and resolves when all can be used. @throws {ClusterError} */
  async createTopics(topics: TopicsToCreate): Promise<void> {
    this.#assertUsable()
    await createTopics(this.#ownClient, topics, (ms) => this.#pause(ms))
  }

  /**
   * All topics, sorted by the UTF-16 code units of their names. They come from the broker with the newest metadata, so
   * a broker that is cut off does not affect the result. @throws {ClusterError} if no broker is running
   */
  async topics(): Promise<readonly ClusterTopic[]> {
    this.#assertUsable()
    const images = this.brokers.flatMap(({ image }) => image ?? [])
    if (images.length === 0)
      throw new ClusterError('the topics cannot be listed because no broker is running; start one')
    const newest = images.reduce((a, b) => (b.endOffset > a.endOffset ? b : a))
    return [...newest.topics()]
      .map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ index, leader, replicas, isr }) => ({ partition: index, leader, replicas, isr })),
      }))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  /** The current leader of a partition. @throws {ClusterError} if the partition does not exist or has no leader */
  async leaderOf(topic: string, partition: number): Promise<ClusterBroker> {
    const found = (await this.topics()).find(({ name }) => name === topic)
    const leader = found?.partitions.find((each) => each.partition === partition)?.leader
    const broker = this.brokers.find(({ id }) => id === leader)
    if (broker !== undefined) return broker
    const missing = found === undefined ? suggestTopic(this, topic) : ''
    const why = leader === undefined ? `there is no such partition${missing}` : 'it has no leader at the moment'
    throw new ClusterError(`the leader of ${topic}-${partition} is not known: ${why}`)
  }

  /**
   * Appends records, and resolves when all in-sync replicas have acknowledged them. A missing topic is created, unless
   * `auto.create.topics.enable` is false. @throws {ClusterError} if a record is not appended
   */
  async produce(topic: string, records: readonly NewRecord[]): Promise<void> {
    const isThere = (await this.topics()).some(({ name }) => name === topic)
    if (!isThere && !this.#parts.createsTopics) {
      throw new ClusterError(
        `there is no topic ${topic}; create it first: cluster.createTopics(['${topic}'])${suggestTopic(this, topic)}`,
      )
    }
    if (!isThere) await this.createTopics([topic])
    await produceRecords(this.#ownClient, topic, records)
  }

  /**
   * All records of a topic that can be read now, ordered by partition and offset. The default `isolationLevel` is
   * `read_uncommitted`. With `read_committed`, aborted records are left out, and a partition ends at its oldest open
   * transaction. A transaction whose commit has returned is included. @throws {ClusterError}
   */
  async records(topic: string, options: ReadOptions = {}): Promise<readonly ConsumedRecord[]> {
    checkFields(options, 'the options object of records', readFields)
    this.#assertUsable()
    if (options.isolationLevel === 'read_committed') await waitForMarkers(this, this.#ownClient)
    return suggestingTopic(this, topic, readTopic(this.#ownClient, topic, options.isolationLevel))
  }

  /**
   * Waits until a topic has these records and no others. The order matters only if the topic has one partition, and
   * only the given fields are compared. Use it in test frameworks without the matchers. `withinMs` defaults to 10 000.
   * @throws {ClusterError} on a timeout, with the actual records
   */
  async waitForRecords(
    topic: string,
    expected: readonly ExpectedRecord[],
    options: ReadOptions & { readonly withinMs?: number } = {},
  ): Promise<void> {
    return this.#waits.forRecords(topic, expected, options)
  }

  /**
   * Waits until a consumer group has committed every record of a topic, which means that its application has processed
   * them. It waits for open transactions in the topic, and ignores aborted records. `withinMs` defaults to 10 000.
   * In a share group, every record must be accepted, rejected or at its delivery limit.
   * @throws {ClusterError} on a timeout, with the group's lag, state and members
   */
  async waitForGroup(group: string, topic: string, options: { readonly withinMs?: number } = {}): Promise<void> {
    return this.#waits.forGroup(group, topic, options)
  }

  /**
   * Waits until a consumer group is stable, its members have every partition of a topic, and they have begun to fetch.
   * Returns the members. @throws {ClusterError} on a timeout, with the group's state and members
   */
  async waitForAssignment(
    group: string,
    topic: string,
    options: AssignmentOptions = {},
  ): Promise<readonly AssignedMember[]> {
    return this.#waits.forAssignment(group, topic, options)
  }

  /**
   * Starts a schema registry on this cluster, which is closed with it. Later calls return the same registry, with the
   * options of the first.
   * @throws {ClusterError} if it cannot create or read its topic
   */
  async registry(options: RegistryOptions = {}): Promise<ClusterRegistry> {
    this.#assertUsable()
    this.#registry ??= this.#startRegistry(options).catch((error: unknown) => {
      this.#registry = undefined
      throw error
    })
    return this.#registry
  }

  /**
   * Describes the cluster for a person whose test is stuck: stopped brokers, consumer groups, open transactions, and
   * the name that was probably meant if the given topic or group does not exist. Returns one sentence for each finding.
   */
  async status(subject: StatusSubject = {}): Promise<readonly string[]> {
    const client = this.client({ ...this.#ownOptions, defaultApiTimeoutMs: STATUS_MS })
    try {
      return await clusterStatus(this, client, subject)
    } finally {
      client.close()
      this.#clients.delete(client)
    }
  }

  /** All consumer groups and share groups, sorted by name. @throws {ClusterError} if a coordinator cannot be reached */
  async groups(): Promise<readonly ClusterGroup[]> {
    this.#assertUsable()
    await waitForMarkers(this, this.#ownClient)
    return clusterGroups(this.#ownClient)
  }

  /**
   * Scripts the responses to the next matching requests of an API, or with `*` of any. If a request covers several topics, all of them are affected,
   * except by an error for one `partition`. Fetches that are already waiting at the broker are not.
   * @throws {ClusterError} if the script is invalid
   */
  respond(api: ApiChoice, answer: ScriptedAnswer): Script {
    this.#checkBroker(`respond('${api}', …)`, answer?.broker)
    return this.#parts.scripts.add(api, answer)
  }

  /**
   * Adds latency to the matching traffic of clients, or limits its bandwidth, until the returned script is cancelled. It adds to
   * scripted responses and to other slowdowns. Fetches that are already waiting at the broker are not affected.
   * @throws {ClusterError} if the slowdown is invalid
   */
  slow(api: ApiChoice, slowdown: Slowdown): Script {
    this.#checkBroker(`slow('${api}', …)`, slowdown?.broker)
    return this.#parts.scripts.addSlowdown(api, slowdown)
  }

  /**
   * Removes members from their groups and aborts open transactions, as their timeouts would. Call it after a process was
   * killed, so that its successor need not wait. Without options it affects all groups and transactions.
   * @throws {ClusterError} if a coordinator cannot be reached
   */
  async expire(options: ExpireOptions = {}): Promise<Expired> {
    this.#assertUsable()
    return expire(this, this.#ownClient, options)
  }

  /**
   * Cuts the network between two groups of brokers, given by their ids, in addition to earlier cuts. It affects both
   * directions and open connections. Clients still reach every broker. @throws {ClusterError} if a broker is unknown or
   * in both groups
   */
  partition(one: BrokerGroup, other: BrokerGroup): void {
    this.#assertUsable()
    this.#parts.cuts.cut(one, other)
  }

  /** Restores every link between the brokers. It does nothing if none is cut. */
  heal(): void {
    this.#assertUsable()
    this.#parts.cuts.heal()
  }

  /**
   * Moves the brokers' wall clock forward. When this resolves, retention and compaction have run, and idle producer
   * ids, unused offsets and empty groups have expired. Transactions that are past their timeout are aborted, and unused
   * transactional ids and the record locks of share groups have expired.
   *
   * Sessions and other timeouts are not moved, because the clocks of your clients cannot move with them, and every healthy
   * client would look dead. Your own clients still stamp records with the machine's time; `client` and `produce` use the cluster's.
   *
   * @throws {ClusterError} if the duration is invalid
   */
  async advance(duration: Duration | number): Promise<void> {
    this.#assertUsable()
    this.#parts.shift.aheadMs += millisecondsOf(duration)
    await Promise.all(this.brokers.map((broker) => broker.retainNow()))
  }

  /**
   * Ends the cluster, closes every connection and frees every port. Repeated calls do nothing. Brokers with a directory
   * shut down cleanly if they can within a few seconds. Data in memory is gone.
   */
  close(): Promise<void> {
    this.#closing ??= this.#end()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** A paused broker never responds, so a new client avoids it and gives up on it soon. */
  get #ownOptions(): Partial<ClientOptions> {
    const options = { clientId: OWN_CLIENT_ID, defaultApiTimeoutMs: CALL_MS }
    const bootstrap = this.brokers.filter(({ isPaused }) => !isPaused).map(ownAddress)
    if (bootstrap.length === this.brokers.length || bootstrap.length === 0) return options
    return { ...options, bootstrap, requestTimeoutMs: PAUSED_MS }
  }

  get #ownClient(): Client {
    const paused = this.brokers.flatMap(({ id, isPaused }) => (isPaused ? [id] : [])).join()
    return this.#ownClients.getOrInsertComputed(paused, () => this.client(this.#ownOptions))
  }

  async #startRegistry(options: RegistryOptions): Promise<ClusterRegistry> {
    const client = this.client(this.#ownOptions)
    // Most tests need no registry, and loading it takes time.
    const { startRegistry } = await import('./registry/cluster-registry.ts')
    this.#assertUsable()
    const { log, security } = this.#parts
    return startRegistry(options, {
      security,
      world: this.#clientWorld,
      client,
      clusterId: this.clusterId,
      closing: this.#onClose.signal,
      log,
    })
  }

  async #end(): Promise<void> {
    this.#onClose.abort()
    this.#parts.scripts.dropAll()
    for (const client of this.#clients) client.close()
    const { brokers, stopsCleanly } = this.#parts
    try {
      if (stopsCleanly) await Promise.all(brokers.map((broker) => broker.leave(STOP_MS_MAX)))
      await Promise.all(brokers.map((broker) => broker.close(stopsCleanly, STOP_MS_MAX)))
      // Node releases closed sockets and listeners in later turns of the event loop.
      for (let turn = 0; turn < 3; turn++) await this.#pause(0)
    } finally {
      this.#realWorld.close()
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.#realWorld.clock.setTimer(ms * 1000, resolve)
    })
  }

  #checkBroker(call: string, id: unknown): void {
    const ids = this.brokers.map((broker) => broker.id)
    if (typeof id !== 'number' || ids.includes(id)) return
    throw new ClusterError(`${call}: there is no broker ${id}; the brokers are ${ids.join(', ')}`)
  }

  #assertUsable(): void {
    if (this.#closing !== undefined) throw closedError()
    const failed = this.brokers.find(({ failure }) => failure !== undefined)
    if (failed === undefined) return
    throw new ClusterError(`broker ${failed.id} stopped itself: ${failed.failure?.message}`, { cause: failed.failure })
  }
}

/** Where the cluster's own client connects. */
function ownAddress(broker: ClusterBroker): Address {
  return broker.addressAt(INTERNAL) ?? broker.address
}

function closedError(): ClusterError {
  return new ClusterError('the cluster was closed; start another one')
}
