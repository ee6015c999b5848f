/**
 * One simulated run. It creates the machines, clusters, programs and faults, and connects them. `phases/director.ts` orders the phases.
 *
 * After each event, the faults that it triggered are injected first, and then the invariants are checked.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import type { ClientTraced } from '../../client/trace.ts'
import { AssertionFailed } from '../../world/assert.ts'
import type { TraceEvent } from '../../world/trace.ts'
import type { SegmentVerdict } from '../devices/sim-network/network-faults.ts'
import { createSimulatedMachines, type SimulatedMachines } from '../devices/simulated-machines.ts'
import { hashText } from '../draws/mixing.ts'
import { type SeenRequest, type SeenResponse, WireTap } from '../facts/wire-tap.ts'
import { SPARE } from '../faults/backup/spare-machine.ts'
import { FaultEngine } from '../faults/fault-engine.ts'
import { STRANGER } from '../faults/stranger/stranger.ts'
import { UndisturbedClock } from '../model/clock.ts'
import type { Excuse } from '../model/excuses.ts'
import type { Rules } from '../mutants/rules.ts'
import { leavesUnjudged } from '../plan/given.ts'
import { checksBroker, type Fault, type LeftBroken, type Plan } from '../plan/plan.ts'
import { isCluster } from '../plan/topology.ts'
import type { CheckFailed } from '../programs/check-failed.ts'
import { anyNeeds, clusterPlansOf } from '../programs/cluster-plans.ts'
import { RunningPrograms } from '../programs/running-programs.ts'
import type { PlannedProgram } from '../programs/table.ts'
import type { Effects } from '../programs/what-if/effects.ts'
import type { Reached } from '../shrink/unreached.ts'
import { MemberNames } from '../story/member-names.ts'
import { Timeline } from '../story/timeline.ts'
import { Arrivals } from './arrivals.ts'
import { categoryOf } from './category-of.ts'
import { Counters, requestCounter } from './counters.ts'
import { mayExplain } from './failures-of-damage.ts'
import type { Moment, Onlooker } from './onlooker.ts'
import { OPERATOR, Operator } from './operator.ts'
import { outsidersOf } from './outsiders.ts'
import { QUORUM_OPERATOR, QuorumOperator } from './quorum-operator.ts'
import { replaceableBatches } from './replaceable-batches.ts'
import type { Server } from './server.ts'
import { type RunContext, Site, type Where } from './site.ts'
import { Spins } from './spins.ts'
import { countMetPairs } from './used-features.ts'
import type { Violation, ViolationKind } from './verdict.ts'

/** More events than any plan needs. A run that exceeds this is stuck. */
const EVENTS_MAX = 5_000_000
/** An application may wait for hours, and is never quite idle. */
const EVENTS_PER_WAITED_MS = 10

export class Run implements RunContext {
  readonly plan: Plan
  readonly machines: SimulatedMachines
  /** The workload uses the first. */
  readonly sites: readonly [Site, ...Site[]]
  /** The servers of all sites, in the order of the plan. */
  readonly servers: readonly Server[]
  readonly programs: RunningPrograms
  /** Whether a program relies on the records in partitions, so that no broker may be lost permanently. */
  readonly reliesOnRecords: boolean
  readonly operator: Operator
  readonly quorumOperator: QuorumOperator
  readonly clock = new UndisturbedClock(() => this.machines.loop.nowUs)
  readonly faults: FaultEngine
  readonly struck = new Map<string, number>()
  readonly coverage = new Counters()
  readonly violations: Violation[] = []
  readonly members = new MemberNames()
  readonly timeline: Timeline | undefined
  /** When a fault was last injected. */
  lastFaultUs = 0
  /** Set at the end of a `what-if` run. */
  effects: Effects | undefined
  /** See `giveUp`. */
  hasGivenUp = false
  readonly #countRequest = this.coverage.by(requestCounter)
  readonly #injectedFaults: number[] = []
  /** When the times of the plan started. */
  #beginUs = 0
  #hasBegun = false
  /** The limit of events counts from the end of the boot, so a cluster that never starts does not pass. */
  #lastEvent = Number.POSITIVE_INFINITY
  readonly #onlooker: Onlooker | undefined
  readonly #arrivals: Arrivals | undefined
  readonly #spins: Spins | undefined
  readonly #byNode = new Map<number, { readonly site: Site; readonly server: Server }>()
  /** What faults do to the messages that are being sent. */
  #verdict: SegmentVerdict | undefined

  constructor(plan: Plan, programs: readonly PlannedProgram[], rules: Rules, record: boolean, onlooker?: Onlooker) {
    this.plan = plan
    this.#onlooker = onlooker
    if (onlooker !== undefined) {
      this.#arrivals = new Arrivals((message) => onlooker.onArrived(this.moment, message))
    }
    this.machines = createSimulatedMachines({
      seed: plan.seed,
      network: plan.network,
      sizes: plan.sizes,
      eventsMax: EVENTS_MAX + EVENTS_PER_WAITED_MS * waitsMsOf(plan),
      onNodeError: (node, error) => this.#nodeFailed(node, error),
      onHalt: (node, reason) => this.#halted(node, reason),
      onTrace: (node, _incarnation, event) => this.#onTrace(node, event),
    })
    const { loop, network } = this.machines
    if (checksBroker(plan) && !plan.guaranteesOnly && !leavesUnjudged(plan, 'progress')) this.#spins = new Spins(loop)
    loop.onDisturbance = (disturbance) => this.clock.apply(disturbance)
    this.timeline = record
      ? new Timeline({
          moment: () => this.moment,
          nameOf: (node) => this.machines.node(node).hostName,
          members: this.members,
        })
      : undefined
    const [first, ...others] = clusterPlansOf(plan, programs)
    // A design may need more brokers than Kafka does to make progress, which does not make it unsafe.
    this.reliesOnRecords = anyNeeds(programs, 'records') || plan.extension?.isOfDesign === true
    this.programs = this.#newPrograms(programs, [first, ...others], rules)
    const site = new Site(this, first, rules, onlooker)
    this.sites = [site, ...others.map((other) => new Site(this, other, rules))]
    this.servers = this.sites.flatMap(({ servers }) => servers)
    for (const each of this.sites) {
      each.watch(this.programs.invariants)
      for (const server of each.servers) this.#byNode.set(server.id, { site: each, server })
    }
    this.programs.observe(site.model)
    this.operator = new Operator(this.machines, plan)
    this.quorumOperator = new QuorumOperator(this.machines, plan, site.model)
    this.faults = new FaultEngine({
      plan,
      machines: this.machines,
      services: this.programs,
      reliesOnRecords: this.reliesOnRecords,
      operator: this.operator,
      quorumOperator: this.quorumOperator,
      ...outsidersOf(this.machines, plan, rules, (node) => this.#byNode.get(node)!.site),
      victims: new Map(this.servers.map((server) => [server.id, server.process])),
      leader: () => site.model.quorum.lastLeader ?? plan.nodes[0]!.id,
      replaceableBatches: (node) => replaceableBatches(this.machines, [...this.#byNode.keys()], node),
      hasOnlyRot: (partition) => site.model.lossWindows.hasOnlyRot(partition),
      mayLose: (nodes, cause, partition) =>
        this.sites.every(({ model }) => model.lossWindows.allows(nodes, cause, partition)),
      nonVoters: () => this.quorumOperator.nonVoters,
      onStruck: (fault, isDeclined, node) => this.#onFault(fault, isDeclined, node),
    })
    const tap = this.#newTap()
    for (const { node } of this.servers) node.disk.injector = (operation) => this.faults.onDisk(operation)
    if (plan.application !== undefined)
      for (const { id, process } of this.servers) process.intercept = (request) => this.faults.onRequest(id, request)
    network.injector = {
      onConnect: ({ to }) => (this.#byNode.has(to) ? this.faults.onConnect(to) : undefined),
      onSend: (flow, parts) => {
        // Traffic between programs does not use Kafka's protocol.
        if (!this.#byNode.has(flow.byOpener ? flow.to : flow.from)) return undefined
        // The stranger reports its own responses.
        if (flow.from === STRANGER.id || flow.to === STRANGER.id) return undefined
        this.#verdict = undefined
        tap.onSend(flow, parts)
        this.#arrivals?.onSend(flow, parts)
        return this.#verdict
      },
      onDelivered: (flow) => this.#arrivals?.onDelivered(flow),
    }
    loop.afterEvent = () => this.#afterEvent()
  }

  get reached(): Reached {
    return { faults: this.#injectedFaults, atMs: Math.ceil((this.machines.loop.nowUs - this.#beginUs) / 1000) }
  }

  get moment(): Moment {
    const { nowUs, events } = this.machines.loop
    return { atUs: nowUs, event: events }
  }

  /** Whether the run has had all the events that its plan allows. */
  get isAtLimit(): boolean {
    return this.machines.loop.events >= this.#lastEvent && !this.#spins?.isSuspected
  }

  /** Starts the plan's time, and arms the faults. */
  begin(): void {
    this.#hasBegun = true
    this.#beginUs = this.machines.loop.nowUs
    this.#lastEvent = this.machines.loop.events + (this.plan.eventsMax ?? Number.POSITIVE_INFINITY)
    this.#onlooker?.onBegun(this.moment)
    if (checksBroker(this.plan)) countMetPairs(this.plan, this.sites[0].model, (counter) => this.covered(counter))
    this.faults.arm()
  }

  /** Whether a fault outside the durability contract has been injected. */
  get isDamaged(): boolean {
    return this.sites.some((site) => site.model.isDamaged)
  }

  /** Whether every broker of a cluster has found its disk damaged and refuses to start. */
  get hasRefused(): boolean {
    return this.sites.some((site) => site.hasRefused)
  }

  /** Records that a node stays broken after healing, or that this was declined because the cluster needs it. */
  leftBroken({ node, how }: LeftBroken, isDeclined: boolean): void {
    this.machines.hash.note(node * 2 + (isDeclined ? 1 : 0))
    count(this.struck, `${isDeclined ? 'declined ' : ''}left ${how}`)
    const who = this.#byNode.get(node)?.server.name ?? `node ${node}`
    const what = `${who} stays ${how} permanently`
    this.timeline?.add('fault', isDeclined ? `declined: ${what}` : { what, fault: `left ${how}`, victim: who })
  }

  /** Records a violation. The run ends after the current event. */
  violated(kind: ViolationKind, invariant: string, problem: string, where: Where = {}): void {
    if (this.hasGivenUp) return
    const { loop } = this.machines
    const message = this.members.replaceIn(problem)
    if (kind === 'liveness' && this.violations.length === 0) this.timeline?.addWaits((node) => this.#isActive(node))
    const isOfBroker = kind !== 'simulator' && checksBroker(this.plan) && !where.isOfOwnCheck
    const category = isOfBroker && { category: categoryOf(invariant) }
    this.violations.push({ kind, ...category, invariant, message, atUs: loop.nowUs, event: loop.events, ...where })
    this.timeline?.add('verdict', `${invariant}: ${message}`)
  }

  giveUp(cause: string): void {
    if (this.hasGivenUp || this.violations.length > 0) return
    this.hasGivenUp = true
    this.covered(`ended by ${cause}`)
    this.timeline?.add('verdict', `the run ends here, because its settings allow ${cause}`)
  }

  /** Records the violation of a failed check. */
  failed({ invariant, message, details: { kind = 'safety', ...where } }: CheckFailed): void {
    if (kind === 'liveness' && this.#hasBegun && leavesUnjudged(this.plan, 'progress')) this.giveUp('overdue work')
    else if (kind !== 'safety' || !this.plan.extension?.isAlone) this.violated(kind, invariant, message, where)
  }

  /** The same for a check that cannot say which partitions it depends on. */
  failedUnlessDamaged(failure: CheckFailed, excuse: Excuse): void {
    const hasCause = this.sites.some(({ model }) => model.nodes.some(({ damage }) => mayExplain(damage, failure)))
    if (this.sites[0].model.isExcused(excuse, hasCause)) this.covered(`excused ${failure.invariant}`)
    else this.failed(failure)
  }

  covered(what: string): void {
    this.coverage.named(what).count++
  }

  clientNameOf(node: number): string | undefined {
    if (node === OPERATOR.id) return OPERATOR.hostName
    if (node === QUORUM_OPERATOR.id) return QUORUM_OPERATOR.hostName
    return this.programs.nameOf(node)
  }

  #isActive(node: number): boolean {
    const server = this.#byNode.get(node)?.server
    return server === undefined ? this.programs.isWorking(node) : server.process.state !== 'down'
  }

  #newPrograms(programs: readonly PlannedProgram[], clusters: readonly Plan[], rules: Rules): RunningPrograms {
    const { plan, machines, timeline } = this
    return new RunningPrograms({
      machines,
      programs,
      clusters,
      timeline,
      context: {
        plan,
        rules,
        timeline,
        nameOf: (node) => this.programs.nameOf(node),
        onStep: (step) => this.faults.onStep(step),
        refusesConnection: (instance, database) => this.faults.outages.refuses(instance, database),
        fail: (failure) => this.failed(failure),
        nowUs: () => machines.loop.nowUs,
        covered: (what) => this.covered(what),
        hash: (text) => machines.hash.note(hashText(text)),
        isDamaged: () => this.isDamaged,
        damageTo: (isOf) => this.sites[0].model.damageTo(isOf),
        mayHangAt: ({ topic, partition }, offset) => {
          const { model } = this.sites[0]
          return model.transactions.mayHangAt(model.logOf(topic, partition), offset)
        },
        isExcused: (excuse, hasEvidence) => this.sites[0].model.isExcused(excuse, hasEvidence),
        excuses: () => {
          const { model } = this.sites[0]
          return { releases: model.releases(), copies: model.requestCopies.copies, torn: model.lateRequests.torn }
        },
      },
      onCheckFailed: (failure) => this.failedUnlessDamaged(failure, 'a failed check of a program'),
      onThrown: (failure, error) => {
        this.failed(failure)
        if (error instanceof Error && error.stack !== undefined) timeline?.add('verdict', error.stack)
      },
    })
  }

  #newTap(): WireTap {
    return new WireTap(
      {
        onRequest: (request) => this.#onRequest(request),
        onResponse: (response) => this.#onResponse(response),
        onBreach: (message) => this.sites[0].model.apply({ type: 'ProtocolViolated', message }),
      },
      () => this.machines.loop.nowUs,
    )
  }

  #onRequest(request: SeenRequest): void {
    this.#countRequest(request.api)
    this.#spins?.onRequest(request.api)
    this.#arrivals?.announce(request)
    this.#byNode.get(request.server)!.site.onRequest(request)
    const node = this.#byNode.has(request.client) ? request.client : request.server
    this.#verdict = this.faults.onMessage(
      { kind: 'request', api: request.api.key, node, clientId: request.clientId },
      this.#verdict,
    )
  }

  #onResponse(response: SeenResponse): void {
    this.#arrivals?.announce(response)
    const { api, server, clientId } = response.request
    const violationsBefore = this.violations.length
    this.#byNode.get(server)!.site.onResponse(response)
    const [violation] = this.violations
    if (violationsBefore === 0 && violation !== undefined) this.timeline?.addJudgedResponse(response, violation)
    this.#verdict = this.faults.onMessage({ kind: 'response', api: api.key, node: server, clientId }, this.#verdict)
  }

  #onTrace(node: number, event: TraceEvent): void {
    // A client is checked against its own requests and responses, so it does not matter which cluster it uses.
    if (event.type === 'ClientTraced') return this.sites[0].model.applyClientTrace(node, event as ClientTraced)
    const site = this.#byNode.get(node)?.site
    if (site === undefined) return
    this.#spins?.onTrace(event as BrokerEvent)
    site.onEvent(node, event as BrokerEvent)
    this.faults.onEvent(node, event as BrokerEvent)
  }

  #onFault(fault: Fault, isDeclined: boolean, node: number): void {
    if (!isDeclined) {
      this.#injectedFaults.push(fault.id)
      this.lastFaultUs = this.machines.loop.nowUs
    }
    count(this.struck, isDeclined ? `declined ${fault.strike.kind}` : fault.strike.kind)
    const name = this.#byNode.get(node)?.server.name ?? this.clientNameOf(node)
    this.#onlooker?.onFault(this.moment, fault, isDeclined, node)
    this.timeline?.addFault(fault, isDeclined, name ?? fault.client ?? `node ${node}`)
  }

  #afterEvent(): void {
    for (const { process } of this.servers) process.afterEvent()
    this.faults.afterEvent()
    for (const site of this.sites) site.afterEvent()
    const { node } = this.machines.loop.current!.owner
    const spin = this.#spins?.afterEvent(this.#byNode.get(node)?.site.model.node(node))
    if (spin !== undefined) this.violated('liveness', 'time goes on', spin)
  }

  #halted(node: number, reason: Error): void {
    const server = this.#byNode.get(node)?.server
    if (server !== undefined) server.onHalted(reason)
    else this.violated('simulator', 'clients do not halt', reason.message)
  }

  #nodeFailed(node: number, error: unknown): void {
    const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
    const who = isCluster(this.plan) ? `node ${node}: ` : ''
    this.timeline?.addFailedRequest(node)
    if (!this.#byNode.has(node) && node !== SPARE.id) this.violated('simulator', 'clients do not throw', message)
    else if (error instanceof AssertionFailed) this.violated('safety', 'assertions of the broker hold', who + message)
    else this.violated('safety', 'the broker does not throw', who + message)
    // A stack differs between platforms, so it is not part of the violation.
    if (error instanceof Error && error.stack !== undefined) this.timeline?.add('verdict', error.stack)
  }
}

function count(map: Map<string, number>, key: string): void {
  map.set(key, (map.get(key) ?? 0) + 1)
}

function waitsMsOf({ application, faults }: Plan): number {
  return faults.reduce(
    (sum, { strike }) => sum + (strike.kind === 'outage' ? strike.forMs : 0),
    application?.timerMs ?? 0,
  )
}
