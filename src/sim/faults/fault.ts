/** A fault as a plan holds it: when it fires, on whom, and what it does. */

import type { StateName } from '../../broker/observe/states.ts'
import type { Strike } from './kinds/table.ts'
import type { Step } from './step.ts'

/** One fault of a plan: what happens, and when. */
export interface Fault {
  readonly id: number
  /**
   * The id of a fault that must fire first. Time and occurrences are counted from that moment, or from the start if that
   * fault is not in the plan.
   */
  readonly after?: number
  /** How much later the counting of time and occurrences begins, in milliseconds. Default: 0. */
  readonly waitMs?: number
  readonly trigger: Trigger
  /** The target. Default: the node where the trigger occurred, or the plan's first node for a time. */
  readonly node?: NodeTarget
  /**
   * A client as the target instead of a node: an actor, the machine of a service, or `asker` for the client whose request
   * or step triggered the fault. The fault is declined if there is no such client. Only some kinds can target clients.
   */
  readonly client?: string
  readonly strike: Strike
}

/**
 * A node id; the current leader of the quorum; or the node that was the target of the fault in `after`. If that fault is
 * not in the plan, `same` is ignored.
 */
export type NodeTarget = number | 'leader' | 'same'

/** When a fault fires: at a time, or at the n-th occurrence of something. */
export type Trigger = { readonly on: 'time'; readonly atMs: number } | CountingTrigger

type CountingTrigger =
  /** A trace event of a broker, such as `SegmentRolled`. The optional fields restrict which events count. */
  | (Counting & {
      readonly on: 'event'
      readonly type: string
      readonly partition?: string
      readonly api?: number
      readonly client?: string
    })
  /** A node enters a named state, for `partition` if that is given. */
  | (Counting & { readonly on: 'state'; readonly state: StateName; readonly partition?: string })
  /** A disk operation of a broker, such as `sync`, on a path that contains `path` if that is given. */
  | (Counting & {
      readonly on: 'disk'
      readonly operation: string
      readonly path?: string
      /** Counts only on nodes that have entered this state, and only in the directory of its partition if it has one. */
      readonly afterState?: StateName
    })
  /** A request or response is sent. It occurs at the node that sends it, or at the receiver if a client sends it. */
  | (Counting & {
      readonly on: 'request' | 'response'
      readonly api: number
      /** Counts only the requests with this client id, or their responses. */
      readonly client?: string
    })
  /** A step of an application. The optional fields restrict which steps count. */
  | (Pick<Counting, 'nth'> & Pick<Step, 'step' | 'when' | 'name'> & { readonly on: 'step'; readonly process?: string })

interface Counting {
  /** Counted from 1. */
  readonly nth: number
  /** The node whose occurrences count. Default: every node. */
  readonly node?: NodeTarget
}
