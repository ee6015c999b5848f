/**
 * One cluster of a run: its servers, and the invariants that watch them. A run has one site, or two where a mirror copies
 * between clusters. Sites share the loop and the network, and know nothing of each other.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import { apis } from '../../protocol/apis.ts'
import type { MetadataResponse } from '../../protocol/messages/03-metadata.ts'
import type { CreateTopicsRequest, CreateTopicsResponse } from '../../protocol/messages/19-create-topics.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { Excuses } from '../../workloads/judge-history.ts'
import type { SimulatedMachines } from '../devices/simulated-machines.ts'
import type { SeenRequest, SeenResponse } from '../facts/wire-tap.ts'
import { ClusterWatch } from '../invariants/cluster/cluster-watch.ts'
import { GroupWatch } from '../invariants/groups/group-watch.ts'
import { LOSS_IS_NOTICED } from '../invariants/loss-is-noticed.ts'
import { PartitionWatch } from '../invariants/partitions/partition-watch.ts'
import { TimestampTypes } from '../invariants/timestamp-types.ts'
import { indexOfPartition } from '../invariants/topic-names.ts'
import { CopiesOnWire } from '../model/copies-on-wire.ts'
import type { Rules } from '../mutants/rules.ts'
import type { Plan } from '../plan/plan.ts'
import { isFlushedBeforeAnswer, type LogConfigs, logConfigsOf } from '../plan/topic-durability.ts'
import { isCluster, nodesIn } from '../plan/topology.ts'
import { changedPartitions, metadataWords } from '../story/metadata-words.ts'
import type { Timeline } from '../story/timeline.ts'
import { Disturbances } from './disturbances.ts'
import { stateCounter } from './features.ts'
import type { Moment, Onlooker } from './onlooker.ts'
import { Server } from './server.ts'
import type { Violation, ViolationKind } from './verdict.ts'

/** Which partition a broken promise concerns, and where in it. */
export type Where = Pick<Violation, 'partition' | 'offset' | 'about'>

/** What the parts of a run share. */
export interface RunContext {
  readonly machines: SimulatedMachines
  readonly timeline: Timeline | undefined
  readonly moment: Moment
  violated(kind: ViolationKind, invariant: string, message: string, where?: Where): void
  /** Counts that the run reached something. */
  covered(what: string): void
  /** The name of a machine that is no server. */
  clientNameOf(node: number): string | undefined
}

export class Site {
  /** The plan with the nodes, settings and topics of this cluster. */
  readonly plan: Plan
  /** In the plan's order. */
  readonly servers: readonly Server[]
  /** Judges what concerns the cluster, be it of one node. */
  readonly cluster: ClusterWatch
  /** Judges what concerns the replicas of a partition, be it one. */
  readonly partitions: PartitionWatch
  readonly disturbances = new Disturbances()
  readonly #run: RunContext
  readonly #onlooker: Onlooker | undefined
  readonly #byNode: ReadonlyMap<number, Server>
  readonly #configOf: LogConfigs
  readonly #timestampTypes: TimestampTypes
  readonly #copies: CopiesOnWire
  /** Judges what coordinators tell the members of groups. */
  readonly #groups: GroupWatch

  constructor(run: RunContext, plan: Plan, rules: Rules, onlooker?: Onlooker) {
    const { loop } = run.machines
    this.plan = plan
    this.#run = run
    this.#onlooker = onlooker
    this.#copies = new CopiesOnWire((node) => nodesIn(plan, 'controller').includes(node))
    this.#configOf = logConfigsOf(plan)
    this.#timestampTypes = new TimestampTypes(this.#configOf, isCluster(plan))
    this.servers = plan.nodes.map((planned) => this.#newServer(planned, rules))
    this.#byNode = new Map(this.servers.map((server): [number, Server] => [server.id, server]))
    this.cluster = this.#newClusterWatch()
    this.partitions = new PartitionWatch({
      state: this.cluster.state,
      minInSync: (topic) => this.#configOf(`${topic}-0`).minInsyncReplicas,
      isFlushedBeforeAnswer: (topic) => isFlushedBeforeAnswer(this.#configOf(`${topic}-0`), topic),
      nowUs: () => loop.nowUs,
      ghostOf: (node) => this.#byNode.get(node)!.ghost,
      nameOf: (node) => (isCluster(plan) ? `node ${node}` : 'the broker'),
      broken: (name) => (message, where) => this.#brokenTogether(name, message, where),
    })
    this.#groups = new GroupWatch({
      state: this.cluster.state,
      ghostOf: (node) => this.#byNode.get(node)!.ghost,
      nameOf: (node) => (isCluster(plan) ? `node ${node}` : 'the broker'),
      logOf: (topic, index) => this.partitions.logOf(topic, index),
      obliged: (node) => this.#byNode.get(node)!.obliged,
      broken: (name) => (message, where) => this.#brokenTogether(name, message, where),
      late: (name) => (message) => this.#late(name, message),
    })
  }

  /** Something beyond the promise has struck a node. */
  get isDamaged(): boolean {
    return this.servers.some(({ ghost }) => ghost.damage.hasStruck)
  }

  /** Every broker found its disk damaged and said so: beyond the promise that is an end as good as any. */
  get hasRefused(): boolean {
    return this.servers.every((server) => server.hasRefused)
  }

  /** What the judges of the history are told from outside: what partitions lost, as they may, and what was sent. */
  excuses(): Required<Excuses> {
    const ghosts = this.servers.map(({ ghost }) => ghost)
    return {
      lost: this.partitions.lost,
      forsaken: this.partitions.forsaken(),
      restored: [...ghosts.flatMap(({ restored }) => restored), ...this.partitions.restored],
      copies: this.#copies.copies,
      repeated: this.partitions.repeated(),
      missedDeletions: this.partitions.missedDeletions(),
    }
  }

  /** A request was sent to one of its nodes. */
  onRequest(request: SeenRequest): void {
    this.#onlooker?.onRequest(this.#run.moment, request)
    this.#copies.onRequest(request)
    this.#timestampTypes.onRequest(request)
    if (request.api === apis.createTopics) {
      const { topics, validateOnly } = request.body as CreateTopicsRequest
      // Clients that miss a topic try whether it could be created, without its settings.
      if (!validateOnly) this.#configOf.learn(topics)
    }
    this.partitions.onRequest(request)
    // What nodes ask one another is judged by what comes of it.
    if (this.#byNode.has(request.client)) return
    this.#byNode.get(request.server)?.onRequest(request)
    for (const { obligations } of this.servers) obligations.onRequest(request)
    this.#groups.onRequest(request)
  }

  onResponse(response: SeenResponse): void {
    const { request, body } = response
    this.#onlooker?.onResponse(this.#run.moment, response)
    this.#copies.onResponse(request, this.#run.machines.loop.nowUs)
    this.#timestampTypes.onResponse(response)
    if (request.api === apis.createTopics) this.#learn((body as CreateTopicsResponse).topics)
    if (request.api === apis.metadata) this.#learn((body as MetadataResponse).topics)
    this.cluster.onResponse(response)
    this.partitions.onAnswered(request)
    const server = this.#byNode.get(request.server)
    server?.obligations.onResponse(response)
    if (server === undefined || this.#byNode.has(request.client)) return
    const client = this.#run.clientNameOf(request.client) ?? 'a client'
    this.#run.timeline?.onResponse(server.name, client, response, server.ghost.topicNames)
    server.onResponse(response)
    this.partitions.onResponse(response)
    this.#groups.onResponse(response)
  }

  onEvent(node: number, told: BrokerEvent): void {
    const server = this.#byNode.get(node)!
    this.#run.covered(told.type)
    if (told.type === 'StateEntered') this.#run.covered(stateCounter(told.state))
    this.#onlooker?.onBroker(this.#run.moment, node, told)
    this.#run.timeline?.onBroker(server.name, told)
    server.onEvent(told)
    this.cluster.onEvent(node, told)
    this.partitions.onEvent(node, told)
  }

  /** Between two events, after the faults. */
  afterEvent(): void {
    for (const { watch, obligations } of this.servers) {
      watch.afterEvent()
      obligations.afterEvent()
    }
    this.cluster.afterEvent()
    this.partitions.afterEvent()
  }

  #newServer(planned: Plan['nodes'][number], rules: Rules): Server {
    const { plan } = this
    const { machines } = this.#run
    const { id } = planned
    const who = isCluster(plan) ? `node ${id}: ` : ''
    const server: Server = new Server({
      machines,
      plan,
      planned,
      rules,
      configOf: this.#configOf,
      timestampTypes: this.#timestampTypes,
      broken: (name, message, where) => this.#broken(name, `${who}${message}`, where),
      late: (name, message, where) => this.#late(name, `${who}${message}`, where),
      quietSinceUs: () => this.disturbances.quietSinceUs(id),
      quietButForRoomSinceUs: () => this.disturbances.quietButForRoomSinceUs(id),
      onServing: () => this.disturbances.began(id, machines.loop.nowUs),
      excused: (name) => this.#excused(name),
      onRefused: (message) => this.#run.timeline?.add(server.name, message),
      onLogLine: (message) => this.#run.timeline?.add(server.name, `says: ${message}`),
      onLifeEnded: (how) => {
        this.#onlooker?.onLifeEnded(this.#run.moment, id, how)
        this.#copies.onLifeEnded(id, machines.loop.nowUs)
        if (how !== 'clean') {
          this.partitions.loses(id, how === 'power-loss' || how === 'failed-sync' ? 'power' : 'process')
        }
      },
      onWiped: () => {
        this.cluster.onDiskWiped(id)
        this.partitions.loses(id, 'disk')
      },
      onLoss: (loss) => this.partitions.onLoss(id, loss),
      mayEnd: () => this.partitions.mayLose([id], 'process'),
      deletedBelow: (partition) => this.partitions.deletedBelow(id, partition),
      hasReplica: (partition, topicId) => this.cluster.state.hasReplica(topicId, indexOfPartition(partition), id),
    })
    return server
  }

  #newClusterWatch(): ClusterWatch {
    return new ClusterWatch({
      voters: nodesIn(this.plan, 'controller'),
      nowUs: () => this.#run.machines.loop.nowUs,
      ghostOf: (node) => this.#byNode.get(node)!.ghost,
      disk: (node) => this.#byNode.get(node)!.disk(),
      onRecords: (records) => {
        if (this.#run.timeline !== undefined) {
          for (const what of metadataWords(this.cluster.state, records)) this.#run.timeline.add('metadata', what)
        }
        this.#onlooker?.onPartitions(this.#run.moment, changedPartitions(this.cluster.state, records))
        for (const record of records) if (record.type === 'TopicRecord') this.#created(record)
        this.partitions.onMetadata(records)
      },
      broken: (name) => (message, where) => this.#brokenTogether(name, message, where),
    })
  }

  /** Everything hangs on what the quorum agreed on: where a node may have forgotten its part, little can be told. */
  #broken(name: string, message: string, where?: Where): void {
    const isHarmed = isCluster(this.plan) && this.servers.some(({ ghost }) => ghost.damage.harmsQuorum)
    if (isHarmed && name !== LOSS_IS_NOTICED) this.#excused(name)
    else this.#run.violated('safety', name, message, where)
  }

  /** What nodes hold in common: any of them that was damaged may have spoiled it. */
  #brokenTogether(name: string, message: string, where?: Where): void {
    const isHarmed = this.servers.some(
      ({ ghost: { damage } }) => damage.harmsQuorum || damage.excuses(where?.partition),
    )
    if (isHarmed) this.#excused(name)
    else this.#run.violated('safety', name, message, where)
  }

  /** Where anything was damaged nobody can say what is still possible. */
  #late(name: string, message: string, where?: Where): void {
    if (this.isDamaged) this.#excused(name)
    else this.#run.violated('liveness', name, message, where)
  }

  #excused(name: string): void {
    this.#run.covered(`excused ${name}`)
  }

  /** Nobody may have asked for it on the wire: a node that is a controller too asks itself. */
  #created({ name, topicId }: { readonly name: string; readonly topicId: Uuid }): void {
    const configs = this.cluster.state.createdAs(topicId)?.configs ?? new Map<string, string>()
    this.#configOf.learn([{ name, configs: [...configs].map(([setting, value]) => ({ name: setting, value })) }])
    this.#learn([{ name, topicId }])
  }

  #learn(topics: readonly { readonly name: string | null; readonly topicId: Uuid }[]): void {
    for (const { name, topicId } of topics) {
      if (name !== null) for (const { ghost } of this.servers) ghost.topicNames.set(topicId, name)
    }
  }
}
