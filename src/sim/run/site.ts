/**
 * One cluster of a run: its servers, its model, and the invariants that watch it. A run with a mirror has two sites, which share
 * only the event loop and the network.
 */

import type { BrokerEvent } from '../../broker/observe/events.ts'
import type { StateName } from '../../broker/observe/states.ts'
import type { SimulatedMachines } from '../devices/simulated-machines.ts'
import type { SeenRequest, SeenResponse } from '../facts/wire-tap.ts'
import { EMPTY_TOPIC } from '../faults/target.ts'
import type { AnyInvariant } from '../invariants/invariant.ts'
import { invariants } from '../invariants/table.ts'
import { watch } from '../invariants/watch.ts'
import type { UndisturbedClock } from '../model/clock.ts'
import { ModelState } from '../model/model.ts'
import type { Rules } from '../mutants/rules.ts'
import { leavesUnjudged } from '../plan/given.ts'
import { checksBroker, type Plan } from '../plan/plan.ts'
import { hasSasl } from '../plan/security.ts'
import { initialVotersOf, isCluster } from '../plan/topology.ts'
import { changedPartitions } from '../story/changed-partitions.ts'
import { loggedLine } from '../story/logged-line.ts'
import type { MemberNames } from '../story/member-names.ts'
import type { Timeline } from '../story/timeline.ts'
import { countChangedSettings } from './changed-settings.ts'
import { CheckedConsequences } from './checked-consequences.ts'
import { type Counters, checkedCounter, excuseCounter, stateCounter } from './counters.ts'
import type { Moment, Onlooker } from './onlooker.ts'
import { addMachine, Server } from './server.ts'
import type { Violation, ViolationKind } from './verdict.ts'

/** What a violation concerns. */
export type Where = Pick<Violation, 'partition' | 'offset' | 'about' | 'isOfOwnCheck'>

/** What the parts of a run share. */
export interface RunContext {
  readonly machines: SimulatedMachines
  readonly clock: UndisturbedClock
  readonly timeline: Timeline | undefined
  readonly members: MemberNames
  readonly moment: Moment
  readonly coverage: Counters
  violated(kind: ViolationKind, invariant: string, message: string, where?: Where): void
  /** Ends the run without a verdict on anything later, because the plan's settings promise nothing after `cause`. */
  giveUp(cause: string): void
  /** Adds one to a coverage counter. */
  covered(what: string): void
}

export class Site {
  /** The plan with the nodes, settings and topics of this cluster. */
  readonly plan: Plan
  /** In the order of the plan. */
  readonly servers: readonly Server[]
  readonly model: ModelState
  readonly #run: RunContext
  readonly #onlooker: Onlooker | undefined
  readonly #consequences: CheckedConsequences
  readonly #countState: (state: StateName) => void

  constructor(run: RunContext, plan: Plan, rules: Rules, onlooker?: Onlooker) {
    const { machines, clock, timeline } = run
    const model = new ModelState({
      nodes: plan.nodes.map((planned) => addMachine(machines, plan, planned)),
      isCluster: isCluster(plan),
      initialVoters: initialVotersOf(plan),
      upgradesQuorum: plan.upgradesQuorum,
      sizes: plan.sizes,
      isBeyondContract: plan.profile !== 'default',
      isOfDesign: plan.extension?.isOfDesign,
      isStrictAboutTransactions: plan.strictTransactions ?? false,
      security: plan.security && (hasSasl(plan) ? 'sasl' : 'quotas'),
      isDetailed: checksBroker(plan) || timeline !== undefined,
      nowUs: () => machines.loop.nowUs,
      clock,
      latencyUs: machines.network.profile.latencyMeanUs,
      onExcused: run.coverage.by(excuseCounter),
    })
    this.plan = plan
    this.model = model
    this.#run = run
    this.#onlooker = onlooker
    this.#consequences = new CheckedConsequences(model, (counter) => run.covered(counter))
    this.#countState = run.coverage.by(stateCounter)
    this.servers = plan.nodes.map((planned) => {
      const onMessage = (message: string) =>
        timeline?.add(this.#nameOf(planned.id), { ...loggedLine(message), kind: 'routine' }, 'Logged')
      return new Server({ machines, plan, planned, rules, model, onMessage })
    })
    if (leavesUnjudged(plan, 'unclean-elections'))
      model.listen({ MetadataBatchCommitted: () => hasUncleanLeader(model) && run.giveUp('an unclean election') })
    model.listen(run.members.listeners)
    model.listen({ TransactionTorn: ({ cause }) => run.covered(`transaction torn by a late ${cause}`) })
    timeline?.follow(model)
    for (const { id } of plan.nodes) timeline?.followDisk(machines.node(id).disk, model)
    if (onlooker !== undefined) this.#notify(onlooker)
    countChangedSettings(plan, model, (counter) => run.covered(counter))
    if (checksBroker(plan)) this.watch(invariants)
  }

  /** Every broker has found its disk damaged and refuses to start, which is a correct end for such a run. */
  get hasRefused(): boolean {
    return this.servers.every((server) => server.hasRefused)
  }

  /** Checks these invariants from now on. */
  watch(watched: readonly AnyInvariant[]): void {
    const run = this.#run
    const { guaranteesOnly, extension } = this.plan
    const isJudge = ({ category = 'guarantee', isOwn }: AnyInvariant) =>
      extension?.isAlone ? isOwn : category === 'guarantee' || !guaranteesOnly
    const isPromised = ({ kind }: AnyInvariant) => kind !== 'liveness' || !leavesUnjudged(this.plan, 'progress')
    watch(this.model, watched.filter(isJudge).filter(isPromised), (invariant) => {
      const checks = run.coverage.named(checkedCounter(invariant))
      const noteConsequences = this.#consequences.of(invariant.name)
      return {
        checked: (fact) => {
          checks.count++
          noteConsequences?.(fact)
        },
        violated: ({ message, ...where }, fact) => {
          checks.count++
          run.timeline?.addJudgedFact(fact, this.model, { message, ...where })
          run.violated(invariant.kind ?? 'safety', invariant.name, message, {
            ...where,
            ...(invariant.isOwn && { isOfOwnCheck: true }),
          })
        },
        excused: () => run.covered(`excused ${invariant.name}`),
      }
    })
  }

  onRequest(request: SeenRequest): void {
    this.#onlooker?.onRequest(this.#run.moment, request)
    this.model.applyRequest(request)
  }

  onResponse(response: SeenResponse): void {
    this.#onlooker?.onResponse(this.#run.moment, response)
    this.model.applyResponse(response)
  }

  onEvent(node: number, event: BrokerEvent): void {
    this.#run.covered(event.type)
    if (event.type === 'StateEntered') this.#countState(event.state)
    this.#onlooker?.onBroker(this.#run.moment, node, event)
    this.model.applyTrace(node, event)
  }

  /** Runs between two events, after the faults. */
  afterEvent(): void {
    this.model.applyEventEnd()
  }

  #notify(onlooker: Onlooker): void {
    const { model } = this
    const run = this.#run
    model.listen({
      ProcessEnded: ({ node, how }) => onlooker.onLifeEnded(run.moment, node, how),
      LogMissing: ({ node, replica }) => onlooker.onLogMissing(run.moment, node, replica.name),
      MetadataBatchCommitted: ({ records }) =>
        onlooker.onPartitions(run.moment, changedPartitions(model.metadata, records)),
    })
  }

  #nameOf(node: number): string {
    return this.#run.machines.node(node).hostName
  }
}

/** The invariants of the controller have judged such an election when it was appended. */
function hasUncleanLeader({ metadata, topicNames }: ModelState): boolean {
  return [...metadata.partitions.values()].some(
    ({ isRecovering, topicId }) => isRecovering && topicNames.get(topicId) !== EMPTY_TOPIC,
  )
}
