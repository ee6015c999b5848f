/**
 * What a kind of service is to the simulator: a program that runs beside the cluster on machines of its own, with users, and
 * with invariants. The simulator starts it, strikes it, starts it again, and asks at the end whether it kept its promises.
 */

import type { Client } from '../../client/client.ts'
import type { ClientOptions } from '../../client/options.ts'
import type { Api } from '../../protocol/apis.ts'
import type { PlannedOperation } from '../../workloads/workload.ts'
import type { Check, JsonPath, Problem } from '../checks/checks.ts'
import type { SimWorld } from '../devices/sim-node.ts'
import type { PlanDraw } from '../draws/plan-draw.ts'
import type { Rules } from '../mutants/rules.ts'
import type { PlannedService } from '../plan/plan.ts'
import type { Violation } from '../run/verdict.ts'

/** 0 for the plan's own cluster, 1 for its second. */
export type ClusterIndex = 0 | 1

export interface ServiceKind {
  /** As plans and `samsa chaos --with` name it. */
  readonly name: string
  /** From 1, of this kind alone, and never changed: the numbers of its machines, operations and faults follow from it. */
  readonly slot: number
  readonly needsSecondCluster?: boolean
  readonly operationKinds: readonly string[]
  /** Every setting that a plan gives it. */
  readonly settings: Readonly<Record<string, Check>>
  /** What its nodes ask of brokers; faults strike at these requests and their answers. */
  readonly asks: readonly Api[]
  /** What else is wrong with a service that has the right shape. Any operation may be missing, and any count halved. */
  problem?(service: PlannedService, at: JsonPath): Problem | undefined
  /** How long a silent node keeps its work before another takes over. With it, plans also get faults that make zombies. */
  sessionMsOf?(service: PlannedService): number
  /** Draws its part of a plan. Ids of operations are below 10 000; the plan adds a multiple of that. */
  generate(draw: PlanDraw): Omit<PlannedService, 'kind'>
  /** Once for each run. What it returns holds the ghost state, which outlives every crash. */
  start(stage: Stage): RunningService
}

export interface RunningService {
  /** Beside which cluster a machine stands when the two are cut apart. Default: the first. */
  homeOf?(machine: string): ClusterIndex
  /** One life of a node. The node starts again when this resolves or a fault kills it; a rejection is a broken promise. */
  run(node: Machine): Promise<void>
  /** Does the operations of one user, in order, each not before its time. Users are not killed. */
  act(user: Machine, operations: readonly PlannedOperation[]): Promise<void>
  /** A replica has appended a batch, which may never commit. `partition` is `topic-0`; the bytes are borrowed. */
  onAppended?(cluster: ClusterIndex, partition: string, batch: Uint8Array): void
  /** All is healed and the users have ended: waits until the service has caught up, and judges what it left. */
  finish(judge: Machine): Promise<void>
}

/** One life of a machine. Await only promises of its world (`promised`, clients, `sleep`): the loop drains no others. */
export interface Machine {
  /** Its host name, and the id of its clients. */
  readonly name: string
  readonly world: SimWorld
  /** A new client of a cluster; default: the first. */
  client(cluster?: ClusterIndex, options?: Partial<ClientOptions>): Client
  sleep(ms: number): Promise<void>
  /** Resolves at a time of the plan, or at once where that has passed. */
  sleepUntil(atMs: number): Promise<void>
  /** Adds a line to the timeline, from which stories are made: `commits offset 7 of orders-0`. */
  say(what: string): void
}

/** What a service gets of the run. */
export interface Stage {
  readonly planned: PlannedService
  /** With the plan's mutant in them. */
  readonly rules: Rules
  /** Virtual time. */
  nowUs(): number
  /** A safety invariant is broken; the run ends. Its name needs words in `reporters/promises.ts`. */
  broken(invariant: string, message: string, where?: Pick<Violation, 'partition' | 'offset'>): void
  /** The same for progress that did not come. */
  late(invariant: string, message: string): void
  /** Counts that the run reached something worth reaching, for the campaign's coverage. */
  covered(what: string): void
}
