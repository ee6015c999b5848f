/** What the generator must know about a user's application. */

import { catalogue, type KindAt, type KindIn, kindsIn } from '../../../faults/catalogue.ts'
import type { Step } from '../../../sim/faults/step.ts'
import type { Plan, PlannedApplication } from '../../../sim/plan/plan.ts'
import type { Chain } from '../../../sim/swarm/faults/chain.ts'
import type { PlannedTopic } from '../../../workloads/workload.ts'
import type { ComparedScope } from '../../judge/comparison/expectation.ts'
import type { Bounds } from '../../judge/report/bounds.ts'
import type { Cell } from '../../judge/sites/site-table.ts'

/** The kinds of faults that can target a process of an application. */
export type ProcessFault = KindIn<'application'> & KindAt<'process' | 'call'>

export const processFaults = kindsIn('application').filter((kind): kind is ProcessFault =>
  catalogue[kind].targets.some((target) => target === 'process' || target === 'call'),
)

/** The application as it is defined, and as it behaved in a run without faults. */
export interface ApplicationProfile extends PlannedApplication {
  /** Default: drawn. */
  readonly brokers: number | undefined
  readonly topics: readonly ProfiledTopic[]
  readonly settings: Plan['settings']
  readonly hasClusterFaults: boolean
  readonly processes: readonly ProfiledProcess[]
  readonly workloads: readonly ProfiledWorkload[]
  readonly steps: readonly CountedStep[]
  /** The longest session of its consumers, in milliseconds; 0 without a group. */
  readonly sessionMs: number
  /** The processes with a client whose callbacks race. Default: none. */
  readonly withThreads?: readonly string[]
  /** The tables whose rows are inputs, such as `db.outbox`. Default: none. */
  readonly fedTables?: readonly string[]
  /** Set if its runs are compared with healthy ones. */
  readonly search?: SiteSearch
}

export interface SiteSearch {
  readonly scope: ComparedScope
  /** How far its cells go. */
  readonly bounds: Bounds
  /** The sites, in the order in which an input reaches them. */
  readonly sites: readonly string[]
  /** Seed 1 tries the first of these, and so on. Later seeds draw their faults. */
  readonly cells: readonly PlannedCell[]
  /** The cells whose faults the simulation rules out, each with the reason. */
  readonly excluded: readonly (Cell & { readonly reason: string })[]
  /** Set if the seeds end before the first outage. The sites that appear only in one are missing then, with their cells. */
  readonly endsBeforeOutages?: true
}

export interface PlannedCell extends Cell {
  readonly chain: Chain
  /** How the input or the order of callbacks differs, if that is a part of the fault. */
  readonly input?: Pick<
    PlannedApplication,
    | 'isFirstDeployment'
    | 'oddInput'
    | 'slowTable'
    | 'callbackOrder'
    | 'racing'
    | 'isBetweenEvents'
    | 'burst'
    | 'backlog'
    | 'timerMs'
  >
  /** The cells whose faults come first in the chain, because only they show its site. Default: none. */
  readonly after?: readonly Cell[]
}

/** A cell as results name it. */
export function bareCell({ chain: _, input: __, after: ___, ...cell }: PlannedCell): Cell {
  return cell
}

export interface ProfiledTopic extends Omit<PlannedTopic, 'partitions'> {
  /** Default: drawn. */
  readonly partitions: number | undefined
}

export interface ProfiledProcess {
  readonly name: string
  /** The names of its machines. */
  readonly instances: readonly string[]
  readonly faults: readonly ProcessFault[]
}

export interface ProfiledWorkload {
  /** The names of its machines. */
  readonly actors: readonly string[]
  readonly operations: number
}

/** How often the instances of a process took one kind of step. */
export interface CountedStep extends Pick<Step, 'step' | 'name' | 'process'> {
  readonly count: number
  /** Whether it travels on a connection, as HTTP calls and statements do. */
  readonly canBeLost: boolean
  /** Set if it is a request to a database. */
  readonly access?: Access
  /** Set if the database's driver repeats it by itself after a lost response. */
  readonly isRetried?: boolean
  /** Set if it gives a key a lifetime, as a lock has. */
  readonly lifetimeMs?: number | undefined
  /** How often it has committed its own changes, as a statement outside a transaction does. */
  readonly autocommits?: number | undefined
}

/** A `read` has changed nothing, whatever its verb. A `commit` has ended a transaction of several requests with a `write`. */
export type Access = 'read' | 'write' | 'commit'
