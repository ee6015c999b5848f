/**
 * One node of a cluster, broker or controller or both: the parts list, and the order in which they start and stop.
 *
 * Start: the log directory is taken and the life before is judged clean or not; the quorum loads the metadata log and
 * takes part in elections, the controller's listener opens; once the node has caught up with what is committed, the
 * partitions of the image are loaded; the clients' listener opens; the broker registers and is ready when it is unfenced.
 * Stop: the broker asks the controller to be let go, listeners close, connections end, a leader of the quorum resigns,
 * logs are flushed, the marker is left.
 */

import type { MetadataRecord } from '../protocol/metadata-records/table.ts'
import { type FieldKinds, fieldProblem, textsProblem } from '../world/field-problem.ts'
import type { Address } from '../world/network.ts'
import { promised } from '../world/promises.ts'
import type { World } from '../world/world.ts'
import { BrokerSettings } from './config/broker-settings.ts'
import { clusterPlace } from './config/cluster-settings.ts'
import type { NodeListener } from './config/node-listeners.ts'
import { sayWithoutEffect } from './config/unserved-settings.ts'
import { Connections } from './connections/connections.ts'
import { nameHosts, type OpenListener, openListeners, sayWhatClientsAreTold } from './connections/open-listeners.ts'
import { bootstrap, firstRecords } from './controller/bootstrap.ts'
import type { Interceptor } from './handlers/interceptor.ts'
import { LogDirectory } from './log/log-directory.ts'
import { guardedDisk } from './log/room/guarded-disk.ts'
import { Room } from './log/room/room.ts'
import { JoinDeadline } from './membership/join-deadline.ts'
import { checkHeartbeats } from './membership/lifecycle.ts'
import { followQuorum } from './metadata/follow-quorum.ts'
import type { MetadataImage } from './metadata/image.ts'
import { SnapshotKeeper } from './metadata/snapshot-keeper.ts'
import { nameUnservedFeatures } from './metadata/unserved-features.ts'
import { type LogLine, Observer } from './observe/observer.ts'
import { makeParts, type Parts, type PartsOptions } from './parts.ts'
import { LeaderLines } from './quorum/leader-lines.ts'
import type { Partitions } from './replication/partitions.ts'
import { correctRules, type Rules } from './rules.ts'

export interface BrokerOptions {
  /**
   * Where clients connect, on a broker whose settings have no `listeners`; port 0 takes a free one, an empty host or
   * `0.0.0.0` every address of this machine, whose name clients are told then.
   */
  readonly listen: Address
  /** Where the log directory lies, for those who ask (DescribeLogDirs). Default: `/`, the root of the world's disk. */
  readonly logDirectoryPath?: string
  /** Where the controller listens. Default: as `controller.quorum.voters` has it; a node alone needs none. */
  readonly controllerListen?: Address
  /** The cluster that an empty directory is formatted for. Default: a new one. */
  readonly clusterId?: string
  /** Broker settings by Kafka's names, in text form. Default: none set. */
  readonly settings?: Readonly<Record<string, string>>
  /** Default: the correct book. */
  readonly rules?: Rules
  /** Where log lines go. Default: nowhere. */
  readonly onLogLine?: LogLine
  /** See `BeforeApply`. Default: nothing. */
  readonly beforeApply?: BeforeApply
  /** Who may answer clients' requests in the place of their handlers, or hold answers back. Default: nobody. */
  readonly intercept?: Interceptor
}

const fields: FieldKinds<BrokerOptions> = {
  listen: 'an object',
  logDirectoryPath: 'text',
  controllerListen: 'an object',
  clusterId: 'text',
  settings: 'an object',
  rules: 'an object',
  onLogLine: 'a function',
  beforeApply: 'a function',
  intercept: 'a function',
}

function settingsProblem({ settings = {} }: BrokerOptions): string | undefined {
  return textsProblem(settings, 'the settings')
}

/**
 * Called with its type before a metadata record is applied to the controller's state or to the image; a `MetadataError` that it throws
 * is a failed apply. A simulation injects failures with it.
 */
export type BeforeApply = PartsOptions['beforeApply']

/** What of a broker could leak; all of it returns to zero when nobody uses the broker. */
export interface BrokerLoad {
  readonly connections: number
  readonly delayedProduces: number
  readonly delayedFetches: number
  readonly fetchSessions: number
  readonly waitingDecisions: number
  /** Bytes of answers that clients do not take, of requests that are not answered, and of what fetches have read. */
  readonly unsentBytes: number
  readonly requestBytes: number
  readonly fetchBytes: number
}

export class Broker {
  readonly #parts: Parts
  readonly #directory: LogDirectory
  readonly #clients: Connections
  readonly #controllerListener: Connections
  #snapshots: SnapshotKeeper | undefined
  #listeners: readonly OpenListener[] = []
  #controllerAddress: Address | undefined
  /** The name of this machine, where others are told it. */
  #ownName: string | undefined
  /** Settled when the controller has let this broker go. */
  #left: Promise<void> | undefined

  private constructor(parts: Parts, directory: LogDirectory) {
    this.#parts = parts
    this.#directory = directory
    this.#clients = new Connections(parts, 'broker')
    this.#controllerListener = new Connections(parts, 'controller')
  }

  /** Starts a node. @throws {TypeError | SettingError | DirectoryError | DiskError | NetworkError} with what to do about it. */
  static async start(surroundings: World, options: BrokerOptions): Promise<Broker> {
    const problem = fieldProblem(options, 'what Broker.start takes', fields) ?? settingsProblem(options)
    if (problem !== undefined) throw new TypeError(problem)
    const settings = new BrokerSettings(options.settings)
    const place = clusterPlace(settings, options)
    const rules = options.rules ?? correctRules
    const observer = new Observer(surroundings.trace, options.onLogLine)
    const reserveBytes = settings.value('internal.disk.reserve.bytes')
    const room = new Room({ ...surroundings, observer, reserveBytes })
    const world: World = { ...surroundings, disk: guardedDisk(surroundings.disk, room) }
    if (settings.withoutEffect.size > 0) observer.info(sayWithoutEffect(settings.withoutEffect))
    if (place.isBroker) checkHeartbeats(settings, observer)
    const { nodeId } = place
    const { clusterId, logDirectoryPath = '/', beforeApply = () => undefined, intercept } = options
    const directory = await LogDirectory.open({
      world,
      observer,
      room,
      rules: rules.log,
      nodeId,
      mayFound: place.voters.size === 1 && place.isController,
      ...(clusterId === undefined ? {} : { clusterId }),
    })
    // Judged before anything is written.
    const records = place.isController ? await firstRecords(world) : []
    const given = { logDirectoryPath, beforeApply, intercept }
    const parts = makeParts({ world, observer, settings, place, rules, directory, ...given })
    const broker = new Broker(parts, directory)
    await directory.start(() => broker.#join(records))
    await broker.#serve()
    return broker
  }

  /** Where clients connect, on a broker: what they are told of its first listener. Elsewhere it means nothing. */
  get address(): Address {
    const told = this.#parts.place.listeners.broker.find(({ advertised }) => advertised !== undefined)
    return told?.advertised ?? { host: '', port: 0 }
  }

  /** Where it listens for clients and other brokers. */
  get listeners(): readonly OpenListener[] {
    return this.#listeners
  }

  /** Where the controller listens; undefined where it does not. */
  get controllerAddress(): Address | undefined {
    return this.#controllerAddress
  }

  /** Whether clients can connect: a node that is controller only has no listener for them. */
  get isBroker(): boolean {
    return this.#parts.place.isBroker
  }

  /** What this node knows of the cluster; for looking at, it goes on changing. */
  get image(): MetadataImage {
    return this.#parts.image
  }

  /** The partitions of which this broker has a replica; for looking at. */
  get partitions(): Partitions {
    return this.#parts.partitions
  }

  get clusterId(): string {
    return this.#parts.clusterId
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
   * Runs every periodic task that depends on wall time, for a caller that has moved the clock: the expiry of committed
   * offsets and unused groups, log retention, the expiry of producer ids, and compaction.
   */
  async retainNow(): Promise<void> {
    await this.#until((done) => this.#parts.groups.expireNow(done))
    await this.#until((done) => this.#parts.partitions.retainNow(done))
  }

  /**
   * Asks the controller to let this broker go, which moves its leaderships away; the node still takes part in the quorum.
   * Nodes that stop together do this first, all of them, and only then `stop`: else the last ones wait in vain for a
   * quorum that has gone. Harmless when repeated.
   */
  leave(): Promise<void> {
    this.#left ??= this.#askToGo()
    return this.#left
  }

  /** Stops cleanly: the next start recovers nothing. */
  async stop(): Promise<void> {
    const { world, observer, partitions, groups, lifecycle, channel, quorumPeers, peers, replicaPeers, quorum } =
      this.#parts
    await this.leave()
    this.#snapshots?.stop()
    groups.stop()
    partitions.stop()
    await this.#until((done) => this.#clients.close(done))
    await promised<void>(world.promises, (done) =>
      partitions.checkpointHighWatermarks((error) => done(error, undefined)),
    )
    await this.#until((done) => quorum.stop(done))
    await this.#until((done) => this.#controllerListener.close(done))
    channel.close()
    quorumPeers.close()
    for (const connections of [peers, ...replicaPeers]) connections.close()
    await this.#directory.stop(lifecycle.epoch)
    observer.tell({ type: 'BrokerStopped' })
  }

  async #askToGo(): Promise<void> {
    const { registration, observer, place, lifecycle } = this.#parts
    registration?.stop()
    observer.tell({ type: 'BrokerStopping' })
    if (place.isBroker) await this.#until((done) => lifecycle.shutDown(done))
  }

  /** Takes part in the quorum until this node knows what is committed, then loads what it has of it. */
  async #join(records: readonly MetadataRecord[]): Promise<void> {
    const { world, observer, settings, directory, rules, image, quorum, controller } = this.#parts
    const { partitions, place, lifecycle, registration, beforeApply } = this.#parts
    const toImage = (type: MetadataRecord['type']) => beforeApply('image', type)
    this.#ownName = await nameHosts(world, [...place.listeners.broker, ...place.listeners.controller])
    followQuorum(image, quorum, { world, observer, rules: rules.metadata, beforeApply: toImage })
    // A node that is no voter is never elected; its controller only follows, and answers what is asked of any node.
    quorum.listen(controller)
    quorum.listen({ elected: () => bootstrap(controller, image, records) })
    const voters = [...place.voters.keys()]
    if (voters.length > 1) quorum.listen(new LeaderLines({ clock: world.clock, observer, voters }))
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
    await quorum.start()
    if (place.listeners.controller.length > 0) await this.#listenForController()
    const deadline = new JoinDeadline(this.#parts)
    await this.#until((done) => quorum.whenCaughtUp(done))
    nameUnservedFeatures(image, observer)
    registration?.start()
    if (place.isBroker) {
      // Who is to be told the port must know it.
      await this.#listen(({ listen }) => listen.port === 0)
      lifecycle.start()
      await this.#until((done) => lifecycle.whenKnown(done))
    }
    deadline.met()
    await partitions.load()
  }

  async #listenForController(): Promise<void> {
    this.#controllerListener.open()
    const [first] = await openListeners(this.#controllerListener, this.#parts.place.listeners.controller)
    this.#controllerAddress = first?.bound
  }

  /** Opens those of the listeners for clients and other brokers. */
  async #listen(which: (listener: NodeListener) => boolean): Promise<void> {
    const listeners = this.#parts.place.listeners.broker.filter(which)
    if (listeners.length > 0) this.#listeners = [...this.#listeners, ...(await openListeners(this.#clients, listeners))]
  }

  /** Opens for clients, and is ready when the controller lets this broker lead. */
  async #serve(): Promise<void> {
    const { observer, partitions, place, lifecycle } = this.#parts
    if (place.isBroker) {
      await this.#listen(({ listen }) => listen.port !== 0)
      sayWhatClientsAreTold(observer, this.#listeners, this.#ownName)
      this.#clients.open()
      partitions.startHousekeeping()
      await this.#until((done) => lifecycle.ready(done))
    }
    observer.tell({ type: 'BrokerReady', partitions: [...partitions.all()].length })
    this.#snapshots?.started()
  }

  #until(start: (done: () => void) => void): Promise<void> {
    return promised<void>(this.#parts.world.promises, (done) => start(() => done(undefined, undefined)))
  }
}
