/**
 * The reference model of one cluster: everything that is known about it, derived from facts alone. It is the only writer of that
 * knowledge, and shares no decision code with the broker. Invariants read it through the type `Model`.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import type { ClientTraced } from '../../client/trace.ts'
import { type Api, apis } from '../../protocol/apis.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { Release } from '../../workloads/checker/releases.ts'
import type { Sizes } from '../../world/sizes.ts'
import { type Batch, firstBatchFrom } from '../facts/batch.ts'
import type { MachineFact, OnWire, TraceFact } from '../facts/facts.ts'
import {
  fetched,
  offsetsListed,
  type PartitionResponse,
  produced,
  recordsDeleted,
} from '../facts/partition-responses.ts'
import { isTenant } from '../facts/tenants.ts'
import type { SeenRequest, SeenResponse } from '../facts/wire-tap.ts'
import { NEVER } from '../loop/event-loop.ts'
import { Calm } from './calm.ts'
import { Clients } from './clients/clients.ts'
import type { UndisturbedClock } from './clock.ts'
import type { Cluster } from './cluster.ts'
import { Controllers } from './controller/controllers.ts'
import { CopiesOnWire } from './copies-on-wire.ts'
import type { Excuse, IsExcused } from './excuses.ts'
import { FactBus } from './fact-bus.ts'
import {
  type Fact,
  type FactOf,
  type Listeners,
  type OutsideFact,
  type RecoveryFact,
  type ReplicaEvent,
  replicaEvents,
} from './facts.ts'
import type { Catalogs } from './groups/catalog.ts'
import { Coordinators } from './groups/coordinators.ts'
import type { ClusterState } from './metadata/cluster-state.ts'
import { MetadataHistory } from './metadata/metadata-history.ts'
import { Settings } from './metadata/settings.ts'
import { type Extent, extentOfDamage } from './nodes/damage.ts'
import { Inspections } from './nodes/inspections.ts'
import { type Node, type NodeOptions, NodeState, type PartitionLog, type Replica } from './nodes/node.ts'
import { ReplicaTracker } from './nodes/replica-tracker.ts'
import { DeletionReasons } from './partitions/deletion-reason.ts'
import { IsrProposals } from './partitions/isr-proposals.ts'
import { Leaderships } from './partitions/leaderships.ts'
import { LossWindows } from './partitions/loss-windows.ts'
import { Partitions } from './partitions/partitions.ts'
import { Releases } from './partitions/releases.ts'
import { Queues } from './queues/queues.ts'
import { QuorumFetchers } from './quorum/quorum-fetchers.ts'
import { QuorumRoles } from './quorum/quorum-roles.ts'
import { VoterSets } from './quorum/voter-sets.ts'
import { Sessions } from './security/sessions.ts'
import { TransactionCoordinators } from './transactions/coordinators.ts'
import { LateRequests } from './transactions/late-requests.ts'
import { Transactions } from './transactions/transactions.ts'
import type { View } from './view.ts'

export interface ModelOptions {
  readonly nodes: readonly NodeOptions[]
  /** False for a single node that runs without a quorum of its own on the network. */
  readonly isCluster: boolean
  /** Whether faults may exceed the loss budget. If not, a loss beyond it is a violation. Default: no. */
  readonly isBeyondContract?: boolean
  /** See `Basis.isOfDesign`. Default: no. */
  readonly isOfDesign?: boolean | undefined
  /** Whether it is a violation if a late request of the old protocol tears a transaction. Default: no. */
  readonly isStrictAboutTransactions?: boolean
  /** Whether all listeners use SASL, or anonymous clients have quotas. Default: neither. */
  readonly security?: 'sasl' | 'quotas' | undefined
  /** The directories of the first voters. Default: the quorum is static. */
  readonly initialVoters?: ReadonlyMap<number, Uuid> | undefined
  /** Whether a static quorum may become dynamic. Default: no. */
  readonly upgradesQuorum?: boolean | undefined
  /** Whether to follow groups, controllers, leaders and files, which only the broker's invariants and stories need. Default: yes. */
  readonly isDetailed?: boolean
  readonly nowUs: () => number
  readonly clock: UndisturbedClock
  /** The average latency of the network in one direction. */
  readonly latencyUs: number
  /** The limits that the plan has lowered. Default: none. */
  readonly sizes?: Sizes | undefined
  /** Called whenever an excuse has applied. */
  readonly onExcused: (excuse: Excuse) => void
}

/** What invariants see of the model and of its parts. */
export type Model = View<Omit<ModelState, Part>> & { readonly [Name in Part]: View<ModelState[Name]> }
type Part = 'metadataHistory' | 'leaderships' | 'quorum'

const TICK_US = 250_000
const isReplicaEvent: ReadonlySet<string> = new Set(replicaEvents)
const factTypesOf: ReadonlyMap<Api, { readonly request: string; readonly response: string }> = new Map(
  Object.entries(apis).map(([key, api]) => {
    const name = key.charAt(0).toUpperCase() + key.slice(1)
    return [api, { request: `${name}Request`, response: `${name}Response` }]
  }),
)

export class ModelState implements Cluster {
  readonly isCluster: boolean
  readonly isOfDesign: boolean
  readonly latencyUs: number
  readonly sizes: Sizes
  readonly clock: View<UndisturbedClock>
  readonly calm: Calm = new Calm(this)
  readonly nodes: readonly Node[]
  /** All controllers. In a dynamic quorum, `voterSets` says which of them vote. */
  readonly voters: readonly number[]
  readonly voterSets: VoterSets
  /** The names of all topics that ever existed, by id. */
  readonly topicNames = new Map<Uuid, string>()
  readonly quorum: QuorumRoles
  readonly controllers: Controllers
  readonly quorumFetchers: QuorumFetchers
  readonly deletionReasons: DeletionReasons
  readonly lossWindows: LossWindows
  readonly isrProposals: IsrProposals
  readonly leaderships: Leaderships
  readonly requestCopies: CopiesOnWire
  readonly groups: View<Coordinators>
  readonly queues: Queues
  readonly transactions: Transactions
  readonly transactionCoordinators: TransactionCoordinators
  readonly lateRequests: LateRequests
  settings: Settings
  metadataHistory = new MetadataHistory()
  /** The batches that any node has reported as committed. Invariants check that they really are. */
  metadataBatches: Batch[] = []
  /** Identifies the event in progress. The time does not: after a pause, many events share one microsecond. */
  eventNumber = 1
  readonly #clients: Clients
  readonly #groups: Coordinators
  readonly #options: ModelOptions
  readonly #bus = new FactBus()
  readonly #nodes: ReadonlyMap<number, NodeState>
  readonly #replicas: ReplicaTracker
  readonly #partitions: Partitions
  readonly #releases: Releases
  readonly #inspections: Inspections
  readonly #sessions: Sessions | undefined
  #nextTickUs = 0

  constructor(options: ModelOptions) {
    const bus = this.#bus
    const details = options.isDetailed === false ? new FactBus() : bus
    this.#options = options
    this.isCluster = options.isCluster
    this.isOfDesign = options.isOfDesign ?? false
    this.latencyUs = options.latencyUs
    this.sizes = options.sizes ?? {}
    this.clock = options.clock
    this.settings = new Settings(options.nodes)
    this.#nodes = new Map(options.nodes.map((node) => [node.id, new NodeState(this, node)]))
    this.nodes = [...this.#nodes.values()]
    this.voters = options.nodes.filter(({ roles }) => roles.includes('controller')).map(({ id }) => id)
    // The parts apply each fact in this order.
    bus.addPart(this.#nodePart())
    this.#releases = new Releases(this, bus)
    this.#releases.addBeforeReplicas()
    this.transactions = new Transactions(this, bus)
    this.transactionCoordinators = new TransactionCoordinators(this, bus)
    this.lateRequests = new LateRequests(this, bus, options.isStrictAboutTransactions ?? false)
    this.#replicas = new ReplicaTracker(this, bus, (topicId, name) => this.#partitions.logOf(topicId, name))
    this.#partitions = new Partitions(this, bus)
    this.#releases.addAfterReplicas()
    this.#inspections = new Inspections(details)
    this.deletionReasons = new DeletionReasons(bus)
    this.lossWindows = new LossWindows(this, bus, options.isBeyondContract ?? false)
    this.isrProposals = new IsrProposals(this, details)
    this.requestCopies = new CopiesOnWire(this, bus)
    this.groups = this.#groups = new Coordinators(this, details)
    // Transactions read the catalogs of the groups' part.
    if (details !== bus) bus.addPart({ MetadataBatchCommitted: (fact) => details.emit(fact) })
    bus.addPart(this.#wirePart())
    this.voterSets = new VoterSets(this, bus, options)
    this.queues = new Queues(this, details)
    this.quorum = new QuorumRoles(this, bus)
    this.controllers = new Controllers(this, details)
    this.quorumFetchers = new QuorumFetchers(this, details)
    this.leaderships = new Leaderships(this, details)
    this.#sessions = options.security && new Sessions(this, bus, options.clock, options.security === 'sasl')
    this.#clients = new Clients(this, bus)
    bus.addPart({ MetadataCommitted: (fact) => this.#commitMetadata(fact) })
  }

  readonly isExcused: IsExcused = (excuse, hasEvidence) => {
    if (hasEvidence) this.#options.onExcused(excuse)
    return hasEvidence
  }

  get nowUs(): number {
    return this.#options.nowUs()
  }

  /** The state that the committed metadata describes. */
  get metadata(): ClusterState {
    return this.metadataHistory.current
  }

  get catalogs(): View<Catalogs> {
    return this.#groups.catalogs
  }

  /** The logs of all partitions that ever had a replica, by `PartitionLog.key`. */
  get logs(): ReadonlyMap<string, PartitionLog> {
    return this.#partitions.logs
  }

  /** Whether anything was damaged beyond the durability contract. */
  get isDamaged(): boolean {
    return this.nodes.some(({ damage }) => damage.hasOccurred)
  }

  /** See `extentOfDamage`. */
  damageTo(isOf: (partition: string) => boolean): Extent | undefined {
    return this.isDamaged ? extentOfDamage(this.nodes, isOf) : undefined
  }

  node(id: number): Node {
    return this.#nodes.get(id)!
  }

  /** The log of a partition of the topic that has this name now. */
  logOf(topic: string, index: number): PartitionLog | undefined {
    return this.logs.get(`${this.metadata.topicId(topic)}/${index}`)
  }

  /** Everything that the cluster was allowed to give up so far. */
  releases(): readonly Release[] {
    return this.#releases.all()
  }

  /** See `Releases.mayRemoveDeletions`. */
  mayRemoveDeletions(replica: Replica): boolean {
    return this.#releases.mayRemoveDeletions(replica)
  }

  listen(listeners: Listeners): void {
    this.#bus.listen(listeners)
  }

  apply(fact: MachineFact | OutsideFact | RecoveryFact | FactOf<'ProtocolViolated'>): void {
    this.#bus.emit(fact)
  }

  applyTrace(node: number, event: BrokerEvent): void {
    if (this.#sessions !== undefined && 'clientId' in event && isTenant(event.clientId)) {
      if (event.type === 'ControllerRequestStarted') this.controllers.termAt(node)?.noteWork(event.request)
      if ('api' in event && event.api === apis.shareFetch.key) this.queues.leaderAt(node).applyTenantEvent(event)
      if (event.type !== 'SessionExpired') return
    }
    const fact: TraceFact = { node, ...event }
    if (isReplicaEvent.has(fact.type)) this.#replicas.trace(this.#nodes.get(node)!, fact as ReplicaEvent)
    else this.#bus.emit(fact as Fact)
  }

  applyClientTrace(machine: number, traced: ClientTraced): void {
    this.#clients.apply(machine, traced)
  }

  applyRequest(request: SeenRequest): void {
    this.#sessions?.applyRequest(request)
    this.#emitMessage('Request', factTypesOf.get(request.api)!.request, request, request.body)
  }

  applyResponse({ request, body }: SeenResponse): void {
    this.#sessions?.applyResponse({ request, body }, !this.#nodes.has(request.client))
    this.#emitMessage('Response', factTypesOf.get(request.api)!.response, request, body)
  }

  /** Compares everything on a node's disk with the model. */
  applyInspection(node: number): void {
    this.#inspections.inspectAll(this.node(node))
  }

  /** Must be called after each event of the simulation. */
  applyEventEnd(): void {
    this.#inspections.afterEvent(this.eventNumber)
    this.#partitions.afterEvent()
    this.leaderships.applyEventEnd()
    this.#groups.applyEventEnd()
    this.eventNumber++
    if (this.nowUs < this.#nextTickUs) return
    this.#nextTickUs = this.nowUs + TICK_US
    this.#bus.emit({ type: 'Tick' })
    for (const { id, isServing } of this.nodes) if (isServing) this.#bus.emit({ type: 'NodeTick', node: id })
  }

  #emitMessage(general: string, specific: string, request: SeenRequest, body: unknown): void {
    if (this.#sessions !== undefined && isTenant(request.clientId)) return
    const node = request.server
    const isFromClient = !this.#nodes.has(request.client)
    this.#bus.emit({ type: general, node, request, isFromClient, body } as Fact)
    this.#bus.emit({ type: specific, node, request, isFromClient, body } as Fact)
  }

  #nodePart(): Listeners {
    const { clock } = this.#options
    const at = ({ node }: { readonly node: number }): NodeState => this.#nodes.get(node)!
    return {
      BrokerStarting: (fact) => {
        at(fact).applyStart()
        at(fact).rot.applyStart()
      },
      BrokerStopping: (fact) => Object.assign(at(fact), { isServing: false }),
      ProcessReady: (fact) => {
        this.#replicas.ready(at(fact))
        this.applyInspection(fact.node)
        at(fact).damage.applyReady()
        at(fact).rot.applyReady()
        Object.assign(at(fact), { isServing: true, lastEnd: 'none', repairedUs: at(fact).previousEndUs })
        at(fact).firstReadyUs = Math.min(at(fact).firstReadyUs, this.nowUs)
        clock.apply({ node: fact.node, resource: 'process', untilUs: this.nowUs, isLifted: true })
      },
      ProcessEnded: (fact) => {
        at(fact).applyEnd(fact.how)
        clock.apply({ node: fact.node, resource: 'process', untilUs: NEVER })
      },
      DiskReplaced: (fact) => {
        at(fact).lastEnd = 'none'
        at(fact).rot.applyWipe()
        if (!fact.isCovered) at(fact).damage.applyWipe(this.quorum.voteOf(fact.node) !== undefined)
        if (this.nodes.length === 1) this.#forgetMetadata()
      },
      FileCorrupted: (fact) => {
        // A broker derives its offset checkpoints again under every profile.
        if (fact.isCovered || fact.path.endsWith('offset-checkpoint')) at(fact).rot.applyFlip(fact.path, fact.position)
        if (!fact.isCovered) at(fact).damage.applyCorruption(fact.path, fact.position)
      },
      ReplicaRoleChanged: (fact) => fact.role === 'leader' && at(fact).damage.applyLeadership(fact.partition),
      MetadataCommitted: (fact) => Object.assign(at(fact), { deliveredEnd: fact.endOffset }),
      SnapshotLoaded: (fact) => Object.assign(at(fact), { deliveredEnd: fact.endOffset }),
      ImageApplied: (fact) => at(fact).applyImage(fact.endOffset),
      NodeTick: (fact) => at(fact).applyTick(),
    }
  }

  #wirePart(): Listeners {
    const split =
      <Response extends OnWire>(partitionsOf: (fact: Response) => readonly PartitionResponse[]) =>
      (fact: Response): void => {
        if (!fact.isFromClient) return
        for (const response of partitionsOf(fact)) this.#replicas.respond(this.#nodes.get(fact.node)!, fact, response)
      }
    return {
      ProduceResponse: split(produced),
      FetchResponse: split(fetched),
      ListOffsetsResponse: split(offsetsListed),
      DeleteRecordsResponse: split(recordsDeleted),
    }
  }

  /** The only node founds a new cluster on an empty disk, whose metadata starts at offset 0 again. */
  #forgetMetadata(): void {
    this.metadataBatches = []
    this.metadataHistory = new MetadataHistory()
    this.settings = new Settings(this.#options.nodes)
  }

  #commitMetadata({ node, endOffset }: FactOf<'MetadataCommitted'>): void {
    const { batches } = this.node(node).metadataLog
    const from = firstBatchFrom(batches, this.metadata.endOffset)
    const to = firstBatchFrom(batches, endOffset)
    for (const batch of batches.slice(from, to)) {
      this.metadataBatches.push(batch)
      const records = this.metadataHistory.apply(batch)
      this.settings.apply(records, batch.header.lastOffset + 1)
      for (const record of records) if (record.type === 'TopicRecord') this.topicNames.set(record.topicId, record.name)
      this.#bus.emit({ type: 'MetadataBatchCommitted', node, batch, records })
    }
  }
}
