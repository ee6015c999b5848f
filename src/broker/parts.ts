/** Creates the components of a node and connects them, without starting any. `broker.ts` starts them in order. */

import { apis } from '../protocol/apis.ts'
import { errorCode } from '../protocol/errors.ts'
import type { PoolSettings } from '../wire/connection-pool.ts'
import { Peers } from '../wire/peers.ts'
import { BufferPool } from '../world/buffer-pool.ts'
import type { World } from '../world/world.ts'
import { Authenticator, type KeysByUrl } from './authentication/authenticator.ts'
import { Authorizer } from './authorization/authorizer.ts'
import type { BrokerSettings } from './config/broker-settings.ts'
import { type ClusterPlace, isOnlyController, ownControllerAddress } from './config/cluster-settings.ts'
import type { CurrentListeners } from './config/current-listeners.ts'
import { controllerListenerNames } from './config/node-listeners.ts'
import type { NodeSecurity } from './config/node-security.ts'
import { Controller } from './controller/controller.ts'
import { ProducerIds } from './controller/producer-ids.ts'
import { Refusal } from './controller/refusal.ts'
import { ShareStateClient } from './coordinator/share-state-client.ts'
import { Counters } from './counters/counters.ts'
import { ByteBudget } from './delayed/byte-budget.ts'
import { FetchSessions } from './fetch/fetch-sessions.ts'
import { Groups } from './groups/groups.ts'
import type { Interceptor, OnRefusal } from './handlers/interceptor.ts'
import { localCalls } from './handlers/local-call.ts'
import type { Services } from './handlers/services.ts'
import { controllerHandlers, handlersOf } from './handlers/table.ts'
import type { LogDirectory } from './log/directory/log-directory.ts'
import { BrokerChannel } from './membership/broker-channel.ts'
import { ControllerChannel, type ControllerChannelOptions } from './membership/controller-channel.ts'
import { ControllerRegistration } from './membership/controller-registration.ts'
import { cordonOf } from './membership/cordon.ts'
import { BrokerLifecycle } from './membership/lifecycle.ts'
import type { BeforeApply } from './metadata/before-apply.ts'
import { MetadataImage } from './metadata/image.ts'
import { Complaints } from './observe/complaints.ts'
import type { Observer } from './observe/observer.ts'
import { Unserved } from './observe/unserved.ts'
import { Queues } from './queues/queues.ts'
import { QuorumNode } from './quorum/quorum-node.ts'
import { quorumTimeouts } from './quorum/timeouts.ts'
import { VoterLinks } from './quorum/voters/voter-links.ts'
import { AddressQuotas } from './quotas/address-quotas.ts'
import { ClientQuotas } from './quotas/client-quotas.ts'
import { Partitions, type PartitionsOptions } from './replication/partitions.ts'
import type { Rules } from './rules.ts'
import { ShareCoordinator } from './share-state/share-coordinator.ts'
import { ShareProgress } from './share-state/share-progress.ts'
import { ClientMetrics } from './telemetry/client-metrics.ts'
import { Transactions } from './transactions/transactions.ts'
import { TransactionVerifier } from './transactions/verification/verifier.ts'

export interface PartsOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly place: ClusterPlace
  readonly listeners: CurrentListeners
  readonly tokenKeys: KeysByUrl
  readonly rules: Rules
  readonly directory: LogDirectory
  readonly logDirectoryPath: string
  readonly beforeApply: BeforeApply
  readonly intercept: Interceptor | undefined
  readonly onRefusal: OnRefusal | undefined
  readonly isMonitored: boolean
}

export interface Parts extends Services {
  readonly rules: Rules
  readonly beforeApply: BeforeApply
  /** The quorum's connections. Requests to the active controller use the channel's. */
  readonly quorumPeers: Peers
  /** Set if this node is a controller with a listener. */
  readonly registration: ControllerRegistration | undefined
  /** The connections of the replica fetchers. */
  readonly replicaPeers: readonly Peers[]
}

/** The size limit of the buffer pool: enough for a few clients with large batches. */
const IDLE_BUFFER_BYTES_MAX = 32 * 1024 * 1024

export function makeParts(options: PartsOptions): Parts {
  const { world, observer, settings, place, rules, directory, logDirectoryPath, beforeApply, intercept } = options
  const { nodeId } = place
  const image = new MetadataImage()
  const counters = options.isMonitored
    ? new Counters({ clock: world.clock, image, nodeId, isActiveController: (): boolean => controller.isActive })
    : undefined
  // The quorum needs separate connections. Responses are ordered, so a registration that waits for its commit would
  // otherwise block the fetch that commits it. Kafka separates them too.
  const quorumPeers = new Peers({ traffic: counters?.quorum.channel, ...poolSettings(options, 'toControllers') })
  const about = poolSettings(options, 'toBrokers')
  // When the broker is traced, overwrite returned buffers to expose use-after-release bugs.
  const idleBytesMax = world.sizes?.idleBufferBytes ?? IDLE_BUFFER_BYTES_MAX
  const buffers = new BufferPool({ idleBytesMax, poisons: () => observer.watching })
  const replicaPeers = { peers: new Peers({ buffers, ...about }), peersBeside: new Peers({ buffers, ...about }) }
  const { quorum, voters } = quorumOf(options, quorumPeers, counters)
  const controller = controllerOf(options, quorum, counters)
  const sessionsMax = settings.value('max.incremental.fetch.session.cache.slots')
  const first: Omit<Parts, 'lifecycle' | 'registration' | keyof Coordinators> = {
    world,
    observer,
    settings,
    place,
    rules,
    clusterId: directory.meta.clusterId,
    nodeId,
    voters,
    directory,
    quorum,
    image,
    controller,
    quorumPeers,
    logDirectoryPath,
    beforeApply,
    intercept,
    onRefusal: options.onRefusal,
    listeners: options.listeners,
    authenticator: new Authenticator({ image, ...options, rules: rules.authentication }),
    replicaPeers: Object.values(replicaPeers),
    buffers,
    counters,
    partitions: new Partitions({
      world,
      observer: observer.named('replication'),
      settings,
      rules: rules.replication,
      directory,
      image,
      buffers,
      ...replicaPeers,
      ...linksOf(() => parts),
      traffic: counters?.traffic,
      interBrokerListener: place.listeners.interBroker,
    }),
    channel: controllerChannelOf(
      options,
      { quorum, voters },
      () => new Peers(poolSettings(options, 'toControllers')),
      () => parts,
    ),
    authorizer: authorizerOf(options, image),
    producerIds: new ProducerIds((done) => allocate(parts, done)),
    unserved: new Unserved(new Complaints(world.clock, observer.named('handlers'), 'clients')),
    ...clientPartsOf(options, image),
    fetchBytes: new ByteBudget(world.sizes?.fetchMemoryBytes ?? FETCH_BYTES_MAX),
    fetchSessions: new FetchSessions(world.clock, world.random, sessionsMax, world.sizes),
  }
  // The other components refer to `parts`. They are added to it, because getters would slow down every access to it.
  const parts: Parts = first as Parts
  Object.assign(parts, { lifecycle: lifecycleOf(parts), registration: registrationOf(parts) })
  return Object.assign(parts, coordinatorsOf(parts))
}

type Coordinators = Pick<
  Parts,
  'groups' | 'transactions' | 'verifier' | 'shareState' | 'shareCoordinator' | 'shareProgress' | 'queues'
>

/** The parts that measure clients. */
function clientPartsOf({ world, settings, rules }: PartsOptions, image: MetadataImage) {
  const ofQuotas = { clock: world.clock, settings, image, rules: rules.quotas }
  return {
    quotas: new ClientQuotas(ofQuotas),
    addressQuotas: new AddressQuotas(ofQuotas),
    clientMetrics: new ClientMetrics({ world, settings, image, rules: rules.telemetry }),
  }
}

export function controllerOf(
  { world, observer, settings, place, rules, directory, beforeApply }: PartsOptions,
  quorum: QuorumNode,
  counters: Counters | undefined,
): Controller {
  const { nodeId } = place
  const { clusterId } = directory.meta
  return new Controller({
    world,
    observer: observer.named('controller'),
    settings,
    rules: rules.controller,
    quorum,
    clusterId,
    nodeId,
    counters,
    otherVoters: () => quorum.voterSet.voters.filter((id) => id !== nodeId),
    // A single node has no followers, so it needs no no-op records.
    idleIntervalMs: ownControllerAddress(place) === undefined ? 0 : settings.value('metadata.max.idle.interval.ms'),
    isDiskFull: () => directory.isFull,
    ignoresCase: directory.ignoresCase,
    beforeApply: (type) => beforeApply('controller', type),
  })
}

export function controllerChannelOf(
  { world, settings, place }: PartsOptions,
  { quorum, voters }: Pick<Parts, 'quorum' | 'voters'>,
  createPool: ControllerChannelOptions['createPool'],
  parts: () => Parts,
): ControllerChannel {
  return new ControllerChannel({
    world,
    nodeId: place.nodeId,
    quorum,
    createPool,
    attemptMs: settings.value('internal.controller.attempt.timeout.ms'),
    addressOf: (id) => voters.addressOf(id),
    callLocally: localCalls(parts, controllerHandlers, controllerListenerNames(settings)[0]!),
  })
}

function queuesOf(
  { world, observer, settings, rules, image, partitions, buffers }: Parts,
  client: ShareStateClient,
): Queues {
  return new Queues({ clock: world.clock, rules: rules.queues, observer, settings, image, partitions, buffers, client })
}

export function lifecycleOf(parts: Parts): BrokerLifecycle {
  const { world, observer, settings, place, directory, nodeId, channel, image } = parts
  const { clusterId, directoryId } = directory.meta
  return new BrokerLifecycle({
    world,
    observer,
    settings,
    clusterId,
    nodeId,
    directoryId,
    channel,
    listeners: place.listeners.broker,
    previousEpoch: directory.previousBrokerEpoch,
    cordon: cordonOf(parts),
    appliedEnd: () => image.endOffset,
  })
}

export function quorumOf(
  { world, observer, settings, place, rules, directory }: PartsOptions,
  quorumPeers: Peers,
  counters: Counters | undefined,
): Pick<Parts, 'quorum' | 'voters'> {
  const { clusterId } = directory.meta
  const { clock } = world
  const voters = new VoterLinks({
    clock,
    observer: observer.named('quorum'),
    settings,
    rules: rules.quorum,
    place,
    clusterId,
    peers: quorumPeers,
    quorum: () => quorum,
  })
  const quorum: QuorumNode = new QuorumNode({
    world,
    observer: observer.named('quorum'),
    settings,
    rules: rules.quorum,
    directory,
    voters: [...place.voters.keys()],
    bootstrapIds: voters.bootstrapIds,
    isController: place.isController,
    timeouts: quorumTimeouts(settings),
    sliceRecords: settings.value('internal.metadata.slice.records'),
    snapshotRules: rules.snapshots,
    meter: counters?.quorum,
    askForPiece: (to, asked, done) => voters.askForPiece(to, asked, done),
    send: (to, request, done) => voters.send(to, request, done),
  })
  return { quorum, voters }
}

function authorizerOf(
  { world, observer, settings, rules }: PartsOptions,
  image: MetadataImage,
): Authorizer | undefined {
  if (settings.value('authorizer.class.name') === '') return undefined
  return new Authorizer({
    clock: world.clock,
    shell: world.shell,
    observer: observer.named('authorizer'),
    settings,
    image,
    rules: rules.authorization,
  })
}

function coordinatorsOf(parts: Parts): Coordinators {
  const { world, observer, settings, place, rules, image, partitions, producerIds } = parts
  const shared = {
    world,
    observer,
    settings,
    rules,
    image,
    partitions,
    counters: parts.counters,
    hasFellowVoters: place.isController && !isOnlyController(place),
    askController: linksOf(() => parts).askController,
  }
  const shareCoordinator = new ShareCoordinator({ ...shared, observer: observer.named('shareState') })
  const shareState = new ShareStateClient({
    clock: world.clock,
    nodeId: parts.nodeId,
    requestTimeoutMs: settings.value('internal.share.state.request.timeout.ms'),
    retryMs: settings.value('internal.share.state.retry.ms'),
    topic: shareCoordinator.topic,
    channel: brokerChannelOf(parts),
  })
  const shareProgress = new ShareProgress(image, settings, shareState, brokerChannelOf(parts))
  const groups = new Groups({ shareState, ...shared, observer: observer.named('groups') })
  const transactions = new Transactions({
    producerIds,
    ...shared,
    observer: observer.named('transactions'),
    channel: brokerChannelOf(parts),
  })
  const verifier = new TransactionVerifier({
    clock: world.clock,
    observer,
    settings,
    rules: rules.verification,
    nodeId: parts.nodeId,
    channel: brokerChannelOf(parts),
    sizes: world.sizes,
    coordinators: transactions.topic,
  })
  return {
    groups,
    transactions,
    verifier,
    shareCoordinator,
    shareProgress,
    shareState,
    queues: queuesOf(parts, shareState),
  }
}

/** Creates a channel with connections of its own to the other brokers. */
export function brokerChannelOf(parts: Parts): BrokerChannel {
  const { world, nodeId, image, place } = parts
  const listener = place.listeners.interBroker
  const callLocally = localCalls(() => parts, handlersOf('broker'), listener)
  return new BrokerChannel({ world, nodeId, image, listener, pool: poolSettings(parts, 'toBrokers'), callLocally })
}

/** The settings of this node's connections to other nodes. Their users retry, so a refused handshake is logged here. */
function poolSettings(
  {
    world,
    observer,
    settings,
    place,
    listeners,
  }: Pick<PartsOptions, 'world' | 'observer' | 'settings' | 'place' | 'listeners'>,
  direction: keyof NodeSecurity,
): PoolSettings {
  const complaints = new Complaints(world.clock, observer.named('network'), 'connections to other nodes')
  return {
    world,
    clientId: `node-${place.nodeId}`,
    setupTimeoutMs: settings.value('controller.quorum.request.timeout.ms'),
    security: () => listeners.securityOf(direction),
    onAuthenticationFailure: ({ message }) => complaints.warn(message),
  }
}

/** Creates the controller's registration, if this node has a controller listener. */
export function registrationOf(parts: Parts): ControllerRegistration | undefined {
  const { world, observer, settings, nodeId, channel, image, place } = parts
  if (!place.isController || ownControllerAddress(place) === undefined) return undefined
  const listeners = place.listeners.controller
  return new ControllerRegistration({ world, observer, settings, nodeId, listeners, channel, image })
}

/** The partitions' links to other components, resolved lazily because those are created later. */
function linksOf(parts: () => Parts): Pick<PartitionsOptions, 'brokerEpoch' | 'askController'> {
  return {
    brokerEpoch: () => parts().lifecycle.epoch,
    askController: (api, body, done) =>
      parts().channel.request(api, body, parts().settings.value('internal.request.timeout.ms'), done),
  }
}

/** The limit on the bytes that all fetches together have read but not yet handed to their connections. */
const FETCH_BYTES_MAX = 67_108_864

function allocate(
  { channel, settings, nodeId, lifecycle }: Parts,
  done: Parameters<ConstructorParameters<typeof ProducerIds>[0]>[0],
): void {
  const body = { brokerId: nodeId, brokerEpoch: lifecycle.epoch }
  channel.request(apis.allocateProducerIds, body, settings.value('internal.request.timeout.ms'), (response) => {
    if (response?.errorCode === errorCode.NONE) {
      const { producerIdStart: first, producerIdLen } = response
      return done({ first, end: first + producerIdLen })
    }
    done(new Refusal(errorCode.COORDINATOR_NOT_AVAILABLE, 'The controller did not allocate producer ids.'))
  })
}
