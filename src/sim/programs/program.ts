/**
 * The contract for code that runs beside a simulated cluster: a workload, a service, or an application under test.
 *
 * A program is a value. A plan refers to it by name, and `simulate` looks the name up among the programs that it was given
 * and then in `table.ts`. The simulator supervises the program's processes, injects faults, and runs its final check after
 * healing. A program reports a violation through its invariants, or by throwing `CheckFailed` from a process or the final check.
 */

import type { Client } from '../../client/client.ts'
import type { ClientOptions } from '../../client/options.ts'
import type { Api } from '../../protocol/apis.ts'
import type { History } from '../../workloads/history/history.ts'
import type { Excuses } from '../../workloads/judge-history.ts'
import type { ActorSession } from '../../workloads/workload.ts'
import type { Checks } from '../../world/checks.ts'
import type { Clock } from '../../world/clock.ts'
import type { Network } from '../../world/network.ts'
import type { JsonPath, Problem } from '../../world/problem.ts'
import type { PlanDraw } from '../draws/plan-draw.ts'
import type { CallVerdict, Step } from '../faults/step.ts'
import type { AnyInvariant } from '../invariants/invariant.ts'
import type { IsExcused } from '../model/excuses.ts'
import type { ModelState } from '../model/model.ts'
import type { Extent } from '../model/nodes/damage.ts'
import type { Rules } from '../mutants/rules.ts'
import type { Plan, PlannedService } from '../plan/plan.ts'
import type { Timeline } from '../story/timeline.ts'
import type { CheckFailed } from './check-failed.ts'
import type { Process, RestartPolicy } from './supervisor.ts'

/** 0 for the plan's own cluster, 1 for its second cluster. */
export type ClusterIndex = 0 | 1

export interface Program {
  /** The name that a plan uses as its `workload`, or as the `kind` of a service. */
  readonly name: string
  /** The values of `kind` that its operations may have. Default: none. */
  readonly operationKinds?: readonly string[]
  /** The settings that a plan must give it as a service. Default: none. */
  readonly settings?: Checks
  readonly needs?: ProgramNeeds
  /**
   * A number from 1 that fixes the ids of its machines as a service, so that removing another service does not change its
   * random draws. Default: derived from its position in the plan.
   */
  readonly slot?: number
  /** Validates its part of a plan beyond the shape. Shrinking may remove any operation and halve any count. */
  problem?(planned: PlannedService, at: JsonPath): Problem | undefined
  /** Called once per run, before the cluster starts. State in the result survives the crashes of processes. */
  start(context: ProgramContext): RunningProgram
}

/** What a program requires of the run. Each field is false by default. */
export interface ProgramNeeds {
  /** It stores records, so no fault may permanently remove a partition's only replica. */
  readonly records?: boolean
  /** The cluster must keep everything that it acknowledged with acks=all, even with one replica. */
  readonly durableCluster?: boolean
  readonly secondCluster?: boolean
}

/** A program for which `samsa chaos --with` can generate plans. */
export interface Service extends Program {
  readonly slot: number
  /** The APIs that its nodes call. Faults are triggered by these requests; a repeated entry is drawn more often. */
  readonly apis: readonly Api[]
  /** The APIs that make its work durable, if not only Produce and OffsetCommit. Plans kill its nodes around these requests. */
  commitApisOf?(planned: PlannedService): readonly Api[]
  /** How long a silent node keeps its work before another takes over. If present, plans also create zombies. */
  sessionMsOf?(planned: PlannedService): number
  /** Generates its part of a plan. Operation ids must be below 10 000. */
  generate(draw: PlanDraw): Omit<PlannedService, 'kind'>
}

export interface RunningProgram {
  /** Each runs on its own machine. They start in this order once the topics exist. */
  readonly processes: readonly ProgramProcess[]
  /** Checked in each cluster, in addition to the built-in invariants. Default: none. */
  readonly invariants?: readonly AnyInvariant[]
  /** Runs on a new machine after healing, when `main` has returned in every process that does not restart `always`. */
  readonly finalCheck?: Pick<ProgramProcess, 'name' | 'main'>
  /** How long its processes may idle on purpose, which extends their deadline. Default 0. */
  readonly idleMs?: number
  /** The operations that its clients recorded, for the result of the run. */
  readonly history?: History
  /** Closes its clients after the final check. Default: its processes are killed. */
  close?(): void
  /** The last step of the run. It also runs after damage, so it must check only what holds despite `isDamaged`. */
  checkHistory?(): void
  /** Called with the model of the first cluster before it starts. */
  observe?(model: ObservedModel): void
  /** Injects the fault `database-restart`. */
  restartDatabase?(name: string, downMs: number): void
  /** Set by an application, whose processes do not say when they have finished. It decides when the run ends. */
  readonly progress?: Progress
}

/** The model as a program may use it. */
export type ObservedModel = Pick<ModelState, 'listen' | 'apply' | 'logs' | 'metadata' | 'topicNames' | 'logOf' | 'node'>

/** How far an application has come. */
export interface Progress {
  /** The virtual time at which it counts as idle if nothing more happens. It is infinite while work is pending. */
  readonly idleAtUs: number
  /** Whether its input is still to come. That takes a limited time. */
  awaitsInput(): boolean
  /** How long it may take to meet its goals after healing, in milliseconds. */
  readonly settleMs: number
  readonly activity: {
    /** The longest session of its consumers so far, in milliseconds; 0 without a group. */
    readonly sessionMs: number
    /** The virtual time at which one of its groups last committed a higher offset than before. */
    readonly advancedUs: number
    /** The virtual time at which one of its processes last restarted, or 0. */
    readonly restartedUs: number
    /** The virtual time at which a retry last lost its response, or 0. That may be long after its fault. */
    readonly lostRetryUs: number
  }
  /** Called once the topics exist, before the processes start. */
  prepare(client: Client): Promise<void>
  /** Returns the first goal that it has not met, or undefined. The message says that it has had `waitedUs`. */
  unmetGoal(waitedUs: number): CheckFailed | undefined
  /** Whether its goals were last judged without some inputs that a living process may still send. */
  hasLateSender(): boolean
  /** Adds to the timeline where it has stopped. */
  recordState(): void
}

export interface ProgramProcess {
  /** The host name and client id. A fault names it as its `client`. */
  readonly name: string
  /** Faults kill only processes that restart. A rejection of `main` is a crash for `on-failure`, and otherwise fails the run. */
  readonly restart: RestartPolicy
  /** Its side of a cut between two clusters. Default 0. */
  readonly cluster?: ClusterIndex
  /** The name of the process that runs only while a `second-instance` fault doubles this one. Default: none. */
  readonly spare?: string
  main(machine: Machine): Promise<void>
  /** Called when an incarnation has ended, for whatever reason. */
  onExit?(): void
}

/** One incarnation of a process. It must await only promises of its world, because the event loop drains no others. */
export interface Machine extends Process {
  /** Its id in the simulated network. */
  readonly id: number
  readonly name: string
  /** Opens a client. Default: of the first cluster, on the machine's network. */
  client(cluster?: ClusterIndex, options?: Partial<ClientOptions>, network?: Network): Client
  sleep(ms: number): Promise<void>
  /** Resolves at a time of the plan, or at once if that time has passed. */
  sleepUntil(atMs: number): Promise<void>
  /** Adds a clause to the timeline, such as `commits offset 7 of orders-0`. */
  log(what: string): void
  /** Ends this incarnation. If its policy restarts it, that happens after `downMs`. */
  exit(code: number, downMs: number): void
  /** Spends time within the current event, as a busy process does. */
  block(ms: number): void
}

/** What a program can use of its run. */
export interface ProgramContext {
  readonly plan: Plan
  /** This program's part of the plan. A workload has no nodes or settings. */
  readonly planned: PlannedService
  /** The rules with the plan's mutant applied. */
  readonly rules: Rules
  /** Undefined unless the run is recorded. */
  readonly timeline: Timeline | undefined
  /** The name of the process on a machine, or undefined if it is a node of a cluster. */
  nameOf(node: number): string | undefined
  /** Reports a step of an application. Returns undefined if it triggers no fault; otherwise it must wait for a later event. */
  onStep(step: Step): CallVerdict | undefined
  /** Reports that an instance connects to a database. Returns true if an outage refuses that. */
  refusesConnection(instance: string, database: string): boolean
  /** Reports a violation, which ends the run after the current event. */
  fail(failure: CheckFailed): void
  /** Virtual time. */
  nowUs(): number
  /** Sets a timer that belongs to no process, so that no fault delays or cancels it. */
  readonly setTimer: Clock['setTimer']
  /** Mixes something that comes from outside the simulator into the hash of the run. */
  hash(text: string): void
  /** Counts an occurrence for the campaign's coverage. */
  covered(what: string): void
  /** Whether a fault outside the durability contract was injected. */
  isDamaged(): boolean
  /** How far such faults have damaged these partitions of the first cluster, or undefined if they have not. */
  damageTo(isOf: (partition: string) => boolean): Extent | undefined
  /** See `ActorSession`. */
  readonly mayHangAt: NonNullable<ActorSession['mayHangAt']>
  /** Counts an excuse of the simulator for the campaign's report. */
  readonly isExcused: IsExcused
  /** What the first cluster was allowed to lose or repeat, for the history checker. */
  excuses(): Excuses
}
