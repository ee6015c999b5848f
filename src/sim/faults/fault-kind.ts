/**
 * What the simulator adds to an entry of the fault catalogue: how the fault is drawn, whether the loss budget allows it, how it
 * is injected, whom it disturbs, and how a timeline describes it.
 */

import type { InterceptedRequest, Interception } from '../../broker/handlers/interceptor.ts'
import type { FaultIn, Kind, KindIn } from '../../faults/catalogue.ts'
import type { DiskOperation, DiskOperationKind, DiskVerdict } from '../devices/sim-disk/disk-faults.ts'
import type { SegmentVerdict } from '../devices/sim-network/network-faults.ts'
import type { Chooser } from '../draws/chooser.ts'
import type { LossBudget } from './loss-budget.ts'
import type { CallVerdict, Step } from './step.ts'
import type { Target } from './target.ts'

export type StrikeOf<K extends Kind> = FaultIn<'plan' | 'application', K>

/** An injector for each of these entries that has a simulated mode. */
export type Injectors<Entries> = {
  readonly [K in keyof Entries & KindIn<'plan' | 'application'>]: Injector<StrikeOf<K>>
}

export interface Injector<S> {
  /** What a plan must have for this kind to be drawn. Default: nothing. */
  readonly needs?: 'several-nodes' | 'replicas' | 'second-cluster' | 'beyond-the-promise' | 'application'
  /** Whether the broker's process ends and starts again. Default: false. */
  readonly restarts?: boolean
  /** For a kind that is meant for a disk operation: those on which it is drawn. Repeat one to make it more likely. */
  readonly operations?: readonly DiskOperationKind[]
  /** Draws its fields, if it has any. Without that, only written plans have the fault. */
  draw?(choose: Chooser, scope: DrawScope): Omit<S, 'kind'>
  /** Whether it stays within the durability contract. If not, it is declined. Default: it always does. */
  isAllowed?(strike: S, budget: LossBudget, node: number, operation?: DiskOperationKind): boolean
  /** Injects it between two events. Without this method, a kind needs a trigger for `onDisk`, `onMessage`, `onRequest` or `onCall`. */
  inject?(strike: S, target: Target): void
  /** Injects it into the disk operation that triggered it. */
  onDisk?(strike: S, target: Target, operation: DiskOperation): DiskVerdict
  /** Injects it into the message that triggered it. `earlier` is what other faults do to the same `send`. */
  onMessage?(strike: S, earlier: SegmentVerdict | undefined): SegmentVerdict
  /** Injects it at the broker, when the request that triggered it arrives. */
  onRequest?(strike: S, request: InterceptedRequest, target: Target): Interception
  /** Whether `onRequest` can act on this request. If not, the fault waits for the client's next one. Default: it can. */
  fits?(strike: S, request: InterceptedRequest): boolean
  /** Injects it into the effect of an application that triggered it. */
  onCall?(strike: S, step: Step, target: Target): CallVerdict
  /** Whom it disturbs and for how long, if its target is `node`. Default: its target, for its `forMs` or `downMs`. */
  disturbs?(strike: S, node: number): Disturbance
  /** What it did, as a clause for a timeline. */
  describe(strike: S, victim: VictimName): string
}

/** What the fields of a fault can refer to. */
export interface DrawScope {
  readonly nodes: readonly number[]
  readonly brokers: readonly number[]
  readonly topics: readonly { readonly name: string; readonly partitions: number }[]
  readonly replicationFactor: number
  /** How long the fault lasts or its target stays down, in milliseconds. Default: the kind chooses. */
  readonly durationMs?: number
}

export interface Disturbance {
  readonly nodes: readonly number[]
  readonly forMs: number
  /** The state of their processes meanwhile. */
  readonly process: 'running' | 'frozen' | 'down'
}

export interface VictimName {
  /** `node-2`, or `the broker` if there is only one. */
  readonly name: string
  /** ` of node-2`, or the empty string if there is only one broker. */
  readonly of: string
}
