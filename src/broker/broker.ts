/**
 * One node of a cluster (a broker, a controller, or both), and the order in which its components start and stop.
 *
 * Startup:
 * 1. Lock the log directory, and check whether the last shutdown was clean.
 * 2. Load the metadata log, join the quorum, and open the controller listener.
 * 3. After catching up with the committed metadata, register the broker and load its partitions.
 * 4. Open the client listeners. The broker is ready once it is unfenced.
 *
 * Shutdown: request a controlled shutdown, close the client connections, resign from leading the quorum, flush the
 * logs, and write the clean-shutdown marker.
 */

import type { MetadataRecord } from '../protocol/metadata-records/table.ts'
import { DiskError } from '../world/disk.ts'
import { type FieldKinds, fieldProblem, textsProblem } from '../world/field-problem.ts'
import type { Address } from '../world/network.ts'
import { promised } from '../world/promises.ts'
import type { World } from '../world/world.ts'
import { type Authenticator, loadTokenKeys } from './authentication/authenticator.ts'
import { reviewStoredAcls } from './authorization/ineffective-acls.ts'
import { startsEarly } from './config/authorizer-settings.ts'
import { BrokerSettings } from './config/broker-settings.ts'
import { clusterPlace, isOnlyController, mayHaveFellowVoters } from './config/cluster-settings.ts'
import { CurrentListeners } from './config/current-listeners.ts'
import type { NodeListener, OpenListener } from './config/node-listeners.ts'
import { nodeSasl } from './config/sasl/node-sasl.ts'
import { settingWarnings } from './config/setting-warnings.ts'
import { sayWithoutEffect } from './config/unserved-settings.ts'
import { Connections } from './connections/connections.ts'
import { ListenerKeeper } from './connections/listener-keeper.ts'
import { warnOfLockOut } from './connections/listener-limits.ts'
import { logAdvertisedAddresses, nameHosts, openListeners } from './connections/open-listeners.ts'
import { bootstrap, firstRecords } from './controller/bootstrap.ts'
import { type ScramUser, scramUserProblem, scramUserRecords } from './controller/scram-credentials.ts'
import type { Counters } from './counters/counters.ts'
import type { Interceptor, OnRefusal } from './handlers/interceptor.ts'
import { readDroppedSettings } from './log/directory/dropped-settings.ts'
import { LogDirectory } from './log/directory/log-directory.ts'
import { portableDisk } from './log/directory/portable-disk.ts'
import { guardedDisk } from './log/room/guarded-disk.ts'
import { Room } from './log/room/room.ts'
import type { BrokerChannel } from './membership/broker-channel.ts'
import { dropSettings } from './membership/drop-settings.ts'
import { JoinDeadline } from './membership/join-deadline.ts'
import { checkHeartbeats } from './membership/lifecycle.ts'
import { VoterEntry } from './membership/voter-entry.ts'
import type { BeforeApply } from './metadata/before-apply.ts'
import { followQuorum } from './metadata/follow-quorum.ts'
import type { MetadataImage } from './metadata/image.ts'
import { SnapshotKeeper } from './metadata/snapshot-keeper.ts'
import { StoredSettings } from './metadata/stored-settings.ts'
import { nameUnservedFeatures } from './metadata/unserved-features.ts'
import { type LogLine, Observer } from './observe/observer.ts'
import { brokerChannelOf, makeParts, type Parts } from './parts.ts'
import { LeaderLines } from './quorum/leader-lines.ts'
import type { RaftState } from './quorum/raft/raft-state.ts'
import type { LogView } from './quorum/raft/raft-surroundings.ts'
import { warnOfHostNames } from './quotas/address-quotas.ts'
import type { Partitions } from './replication/partitions.ts'
import { correctRules, type Rules } from './rules.ts'

/** The options with which a `Broker` starts. */
export interface BrokerOptions {
  /**
   * The client listener, if the settings have no `listeners`. Port 0 picks a free port. An empty host or `0.0.0.0`
   * listens on all interfaces and advertises the machine's host name.
   */
  readonly listen: Address
  /** The path that DescribeLogDirs reports. Default: `/`, the root of the world's disk. */
  readonly logDirectoryPath?: string
  /** The controller listener. Default: this node's address in `controller.quorum.voters`. A single node needs none. */
  readonly controllerListen?: Address
  /** The cluster id for formatting an empty directory. Default: a new one. */
  readonly clusterId?: string
  /**
   * The caller's promise that no node with this id has run in the cluster. An empty directory is then not logged, and
   * one of several voters votes from it at once, as after `samsa format`. Default: false.
   */
  readonly isNewNode?: boolean
  /** Broker settings under Kafka's names, as strings. Default: none. */
  readonly settings?: Readonly<Record<string, string>>
  /** SCRAM credentials that a new cluster starts with, if this node is its first active controller. Default: none. */
  readonly scramUsers?: readonly ScramUser[]
  /** Default: `correctRules`. */
  readonly rules?: Rules
  /** Receives the log lines. Default: they are dropped. */
  readonly onLogLine?: LogLine
  /** See `BeforeApply`. Default: none. */
  readonly beforeApply?: BeforeApply
  /** Can respond to client requests instead of their handlers, or delay responses. Default: none. */
  readonly intercept?: Interceptor
  /** See `OnRefusal`. Default: none. */
  readonly onRefusal?: OnRefusal | undefined
  /** Whether to count requests and traffic for `monitored`. Default: false. */
  readonly counters?: boolean
  /** Receives readers of the node's Raft state and log, before the start waits for a majority. Default: none. */
  readonly watchQuorum?: (stateNow: () => RaftState | undefined, logNow: () => LogView | undefined) => void
}

const fields: FieldKinds<BrokerOptions> = {
  listen: 'an object',
  logDirectoryPath: 'text',
  controllerListen: 'an object',
  clusterId: 'text',
  isNewNode: 'true or false',
  settings: 'an object',
  scramUsers: 'a list',
  rules: 'an object',
  onLogLine: 'a function',
  beforeApply: 'a function',
  intercept: 'a function',
  onRefusal: 'a function',
  counters: 'true or false',
  watchQuorum: 'a function',
}

function settingsProblem({ settings = {}, scramUsers = [] }: BrokerOptions): string | undefined {
  const ofUser = scramUsers.map(scramUserProblem).find((problem) => problem !== undefined)
  return ofUser === undefined ? textsProblem(settings, 'the settings') : `scramUsers: ${ofUser}`
}

/** Counts of resources that could leak. All return to zero when the broker is idle. */
export interface BrokerLoad {
  readonly connections: number
  readonly delayedProduces: number
  readonly delayedFetches: number
  readonly fetchSessions: number
  readonly waitingDecisions: number
  /** The bytes held in unsent responses, in pending requests, and in the reads of fetches. */
  readonly unsentBytes: number
  readonly requestBytes: number
  readonly fetchBytes: number
}

/** The parts of a node that monitoring reads. It must not modify them. */
export interface MonitoredNode
  extends Pick<Parts, 'world' | 'nodeId' | 'clusterId' | 'place' | 'directory' | 'image' | 'quorum' | 'controller'>,
    Pick<Parts, 'partitions' | 'groups' | 'quotas' | 'fetchSessions' | 'queues' | 'authenticator'>,
    Pick<Parts, 'settings' | 'lifecycle' | 'transactions' | 'addressQuotas' | 'clientMetrics'> {
  readonly counters: Counters
  /** For asking other brokers what this one does not know. */
  readonly brokers: BrokerChannel
}

/** One node of a cluster, in a real or a simulated world. A test of an application needs only `startCluster`. */
export class Broker {
  /** Undefined unless the node was started with `counters`. */
  readonly monitored: MonitoredNode | undefined
  readonly #parts: Parts
  readonly #directory: LogDirectory
  readonly #clients: Connections
  readonly #controllerListener: Connections
  #snapshots: SnapshotKeeper | undefined
  #voterEntry: VoterEntry | undefined
  readonly #listeners: ListenerKeeper
  #controllerAddress: Address | undefined
  /** This machine's host name, if a listener advertises it. */
  #ownName: string | undefined
  /** Settles when the controlled shutdown has finished. */
  #left: Promise<void> | undefined

  private constructor(parts: Parts, directory: LogDirectory) {
    this.#parts = parts
    this.#directory = directory
    const { counters } = parts
    this.monitored = counters && { ...parts, counters, brokers: brokerChannelOf(parts) }
    this.#clients = new Connections(parts, 'broker')
    this.#controllerListener = new Connections(parts, 'controller')
    this.#listeners = new ListenerKeeper(parts, this.#clients, this.#controllerListener)
  }

  /**
   * Starts a node. @throws {TypeError | SettingError | DirectoryError | DiskError | NetworkError} with advice on the
   * cause.
   */
  static async start(surroundings: World, options: BrokerOptions): Promise<Broker> {
    const problem = fieldProblem(options, 'the options object of Broker.start', fields) ?? settingsProblem(options)
    if (problem !== undefined) throw new TypeError(problem)
    const settings = new BrokerSettings(options.settings)
    const place = clusterPlace(settings, options)
    const sasl = nodeSasl(settings, place)
    const tokenKeys = sasl.listeners.size === 0 ? new Map() : await loadTokenKeys(surroundings, sasl.listeners)
    const rules = options.rules ?? correctRules
    const observer = new Observer(surroundings.trace, options.onLogLine)
    const reserveBytes = settings.value('internal.disk.reserve.bytes')
    const disk = portableDisk(surroundings.disk, rules.log)
    const room = new Room({ reserveBytes, ...surroundings, disk, observer: observer.named('logs') })
    const world: World = { ...surroundings, disk: guardedDisk(disk, room) }
    if (settings.withoutEffect.size > 0) observer.info(sayWithoutEffect(settings.withoutEffect))
    for (const warning of settingWarnings(options.settings ?? {}, settings, sasl)) observer.warn(warning)
    if (place.isBroker) checkHeartbeats(settings, observer)
    const { nodeId } = place
    const { clusterId, logDirectoryPath = '/', beforeApply = () => undefined, intercept } = options
    const directory = await LogDirectory.open({
      world,
      observer: observer.named('logs'),
      room,
      rules: rules.log,
      nodeId,
      onFormat: (meta) => {
        if (!options.isNewNode)
          observer.info(`formatting the empty directory for node ${nodeId} of cluster ${meta.clusterId}`)
      },
      mayFound: isOnlyController(place),
      isDynamic: place.isController && place.isDynamic,
      needsAdmission: mayHaveFellowVoters(place) && !options.isNewNode && rules.quorum.distrustsEmptyVoters,
      ...(clusterId === undefined ? {} : { clusterId }),
    })
    // Validate the bootstrap records before anything is written.
    const records = place.isController ? [...(await firstRecords(world))] : []
    if (options.scramUsers !== undefined) records.push(...(await scramUserRecords(world, options.scramUsers)))
    const given = { logDirectoryPath, beforeApply, intercept, tokenKeys, isMonitored: options.counters === true }
    const parts = makeParts({
      world,
      observer,
      settings,
      place,
      rules,
      directory,
      listeners: new CurrentListeners({ cryptography: world.cryptography, settings, addresses: options, place }),
      onRefusal: options.onRefusal,
      ...given,
    })
    const broker = new Broker(parts, directory)
    options.watchQuorum?.(
      () => parts.quorum.state,
      () => parts.quorum.log,
    )
    await directory.start(() => broker.#join(records))
    await broker.#serve()
    return broker
  }

  /** The advertised address of the broker's first listener. Meaningless on a controller-only node. */
  get address(): Address {
    const told = this.#parts.place.listeners.broker.find(({ advertised }) => advertised !== undefined)
    return told?.advertised ?? { host: '', port: 0 }
  }

  /** The listeners for clients and other brokers, in the order of the settings. */
  get listeners(): readonly OpenListener[] {
    return this.#listeners.open
  }

  /** The address of the controller listener, if there is one. */
  get controllerAddress(): Address | undefined {
    return this.#controllerAddress
  }

  /** Whether this node has the broker role. A controller-only node has no client listener. */
  get isBroker(): boolean {
    return this.#parts.place.isBroker
  }

  /** This node's live metadata image. Callers must not modify it. */
  get image(): MetadataImage {
    return this.#parts.image
  }

  /** The partitions of which this broker has a replica. Callers must not modify them. */
  get partitions(): Partitions {
    return this.#parts.partitions
  }

  get clusterId(): string {
    return this.#parts.clusterId
  }

  /** The outcomes of SASL authentications since the start. */
  get authentications(): Readonly<Authenticator['counts']> {
    return this.#parts.authenticator.counts
  }

  get load(): BrokerLoad {
    const { partitions, fetchSessions, controller, fetchBytes } = this.#parts
    return {
      connections: this.#clients.size,
      delayedProduces: partitions.produces.size,
      delayedFetches: partitions.fetches.size,
      fetchSessions: fetchSessions.size,
      waitingDecisions: controller.waiting,
      unsentBytes: this.#clients.unsentBytes,
      requestBytes: this.#clients.requestBytes,
      fetchBytes: fetchBytes.taken,
    }
  }

  /**
   * Runs every periodic task that depends on wall time, for a caller that has moved the clock: the timeouts of
   * transactions and record locks, the expiry of transactional ids, committed offsets, groups and producer ids, log retention, and compaction.
   */
  async retainNow(): Promise<void> {
    this.#parts.queues.expireNow()
    await this.#until((done) => this.#parts.transactions.expireNow(done))
    await this.#until((done) => this.#parts.groups.expireNow(done))
    await this.#until((done) => this.#parts.partitions.retainNow(done))
  }

  /**
   * Performs the controlled shutdown, which moves this broker's leaderships away. The node stays in the quorum. To stop
   * several nodes, call this on all of them before `stop`, or the last ones wait for a quorum that no longer exists.
   * Safe to call more than once.
   */
  leave(): Promise<void> {
    this.#left ??= this.#controlledShutdown()
    return this.#left
  }

  /** Shuts down cleanly, so that the next start needs no recovery. */
  async stop(): Promise<void> {
    const { world, observer, partitions, groups, lifecycle, channel, quorumPeers, replicaPeers, quorum } = this.#parts
    await this.leave()
    observer.tell({ type: 'ComponentsStopping' })
    this.#listeners.stop()
    this.#parts.queues.stop()
    groups.stop()
    this.#parts.transactions.stop()
    this.#parts.verifier.stop()
    this.#parts.shareState.stop()
    this.#parts.shareProgress.stop()
    this.#parts.shareCoordinator.stop()
    partitions.stop()
    await this.#until((done) => this.#clients.close(done))
    // On a full disk the previous checkpoint stays. That is safe, because a lower high watermark soon catches up.
    await promised<void>(world.promises, (done) =>
      partitions.checkpointHighWatermarks((error) => {
        done(error instanceof DiskError && error.code === 'FULL' ? undefined : error, undefined)
      }),
    )
    this.#voterEntry?.stop()
    await this.#until((done) => quorum.stop(done))
    await this.#until((done) => this.#controllerListener.close(done))
    await this.#until((done) => (this.#snapshots === undefined ? done() : this.#snapshots.stop(done)))
    this.monitored?.brokers.close()
    for (const connections of [quorumPeers, channel, ...replicaPeers]) connections.close()
    await this.#directory.stop(lifecycle.epoch)
    if (world.checksState) for (const part of this.#runningParts()) part.checkStopped()
    observer.tell({ type: 'BrokerStopped' })
  }

  /**
   * Asserts what must hold between the components when no step is in progress. A simulation calls it between two events, from the end
   * of `start` to the end of `stop`. @throws {AssertionFailed}
   */
  checkBetweenEvents(): void {
    const { producerIds, fetchSessions } = this.#parts
    for (const part of [...this.#runningParts(), producerIds, fetchSessions]) part.checkBetweenEvents()
    this.#snapshots?.checkBetweenEvents()
  }

  /** The components that have work of their own, which must end when the broker stops. */
  #runningParts() {
    const { quorum, controller, partitions, groups, transactions, verifier, shareCoordinator, queues } = this.#parts
    const entry = this.#voterEntry === undefined ? [] : [this.#voterEntry]
    return [quorum, ...entry, controller, partitions, groups, transactions, verifier, shareCoordinator, queues]
  }

  async #controlledShutdown(): Promise<void> {
    const { registration, observer, place, lifecycle } = this.#parts
    registration?.stop()
    observer.tell({ type: 'BrokerStopping' })
    if (place.isBroker) await this.#until((done) => lifecycle.shutDown(done))
  }

  /** Joins the quorum, catches up with the committed metadata, registers, and loads the local partitions. */
  async #join(records: readonly MetadataRecord[]): Promise<void> {
    const { world, observer, settings, directory, rules, image, quorum, controller } = this.#parts
    const { partitions, place, lifecycle, registration, beforeApply, authorizer } = this.#parts
    const toImage = (type: MetadataRecord['type']) => beforeApply('image', type)
    this.#ownName = await nameHosts(world, [...place.listeners.broker, ...place.listeners.controller])
    if (this.#parts.counters !== undefined) quorum.listen(this.#parts.counters.quorum)
    followQuorum(image, quorum, { world, observer, rules: rules.metadata, beforeApply: toImage })
    // A non-voter is never elected. Its controller only follows the log, and serves requests that any node can answer.
    quorum.listen(controller)
    quorum.listen({ elected: () => bootstrap(controller, image, records) })
    quorum.listen(
      new LeaderLines({ clock: world.clock, observer: observer.named('quorum'), voters: () => quorum.voterSet.voters }),
    )
    const voterEntry = registration && new VoterEntry(this.#parts)
    if (voterEntry !== undefined) quorum.listen(voterEntry)
    this.#voterEntry = voterEntry
    this.#snapshots = new SnapshotKeeper({
      world,
      observer,
      settings,
      rules: rules.snapshots,
      directory,
      quorum,
      image,
    })
    image.onPublished(() => lifecycle.applied())
    settings.onChanged(() => lifecycle.reportCordon())
    const dropped = await readDroppedSettings(world)
    this.#listeners.ignore(dropped?.own ?? [])
    await this.#startQuorum()
    const early = settings.value('early.start.listeners')
    const isEarly = ({ name }: NodeListener): boolean => authorizer === undefined || startsEarly(early, name)
    if (place.listeners.controller.some(isEarly)) await this.#listenForController(isEarly)
    const deadline = new JoinDeadline(this.#parts)
    await this.#until((done) => quorum.whenCaughtUp(done))
    authorizer?.loaded()
    await this.#listeners.caughtUp()
    if (!place.listeners.controller.every(isEarly)) await this.#listenForController((each) => !isEarly(each))
    nameUnservedFeatures(image, observer)
    warnOfHostNames(image, observer)
    reviewStoredAcls(image.acls, authorizer !== undefined, observer)
    this.#parts.counters?.followImage()
    registration?.start()
    voterEntry?.start()
    if (place.isBroker) {
      // Listeners on port 0 must be bound now, because the registration includes their ports.
      await this.#listeners.listen(({ listen }) => listen.port === 0)
      lifecycle.start()
      await this.#until((done) => lifecycle.whenKnown(done))
    }
    deadline.met()
    if (dropped !== undefined) await dropSettings(this.#parts, dropped)
    this.#listeners.ignore([])
    await partitions.load()
    warnOfLockOut(this.#parts)
  }

  /** Secures the connections of the quorum with the node's stored settings before there are any. */
  #startQuorum(): Promise<void> {
    const { quorum, image, nodeId, place } = this.#parts
    const stored = new StoredSettings(nodeId)
    const { controller, controllerProtocol } = place.listeners
    // Plaintext has no settings, which saves decoding the log twice.
    const isSecured = [controllerProtocol, ...controller.map(({ protocol }) => protocol)].some(
      (each) => each !== 'PLAINTEXT',
    )
    return quorum.start({
      onBatch: isSecured ? (bytes, at) => stored.read(bytes, at) : undefined,
      onLoaded: () => this.#listeners.loaded(isSecured ? stored.after(image, quorum.logEndOffset) : new Map()),
    })
  }

  async #listenForController(which: (listener: NodeListener) => boolean): Promise<void> {
    this.#controllerListener.open()
    const [first] = await openListeners(this.#controllerListener, this.#parts.place.listeners.controller.filter(which))
    this.#controllerAddress ??= first?.bound
  }

  /** Starts serving clients, and waits until the broker is unfenced. */
  async #serve(): Promise<void> {
    const { observer, partitions, place, lifecycle } = this.#parts
    if (place.isBroker) {
      await this.#listeners.listen(({ listen }) => listen.port !== 0)
      logAdvertisedAddresses(observer.named('network'), this.listeners, this.#ownName)
      this.#clients.open()
      partitions.startHousekeeping()
      await this.#until((done) => lifecycle.ready(done))
    }
    this.#listeners.follow()
    observer.tell({ type: 'BrokerReady', partitions: [...partitions.all()].length })
    this.#snapshots?.started()
  }

  #until(start: (done: () => void) => void): Promise<void> {
    return promised<void>(this.#parts.world.promises, (done) => start(() => done(undefined, undefined)))
  }
}
