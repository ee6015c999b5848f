/** What the controller's decisions need from it: its options, the cluster state, and a way to append records. */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { Counters } from '../counters/counters.ts'
import type { Observer } from '../observe/observer.ts'
import type { Quorum } from '../quorum/quorum.ts'
import type { ClusterState } from './cluster-state.ts'
import type { Decided } from './refusal.ts'
import type { ControllerRules } from './rules.ts'

export interface ControllerOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly rules: ControllerRules
  readonly quorum: Quorum
  readonly clusterId: string
  readonly nodeId: number
  /** The quorum's other voters. Default: none. */
  readonly otherVoters?: () => readonly number[]
  /** The longest time without a record while active, in ms. Default: 0, which means no limit. */
  readonly idleIntervalMs?: number
  /** Whether the disk is full, in which case no NoOp records are written. Default: never. */
  readonly isDiskFull?: () => boolean
  /** Whether this node's disk ignores the case of names. The brokers are taken to have such disks too. Default: false. */
  readonly ignoresCase?: boolean
  /** Called before each record is applied. A simulation throws from it to inject a failed apply. */
  readonly beforeApply?: (type: MetadataRecord['type'], offset: number) => void
  readonly counters?: Counters | undefined
}

/** `Controller` implements this. The parts that it runs itself, such as fencing, see no more of it. */
export interface Decider {
  readonly options: ControllerOptions
  readonly state: ClusterState
  /** The epoch in which this node leads, or −1. */
  readonly epoch: number
  /** The most partitions that one slice of a large change may touch. */
  readonly slicePartitions: number
  /**
   * Lists the brokers of each departure that has slices left, except those that have registered again. They must not be elected
   * or added to an ISR meanwhile, or it might never end.
   */
  readonly departures: Set<() => readonly number[]>
  /** Tries again later to elect leaders, after an election could not be written. */
  retryElections(): void
  /** Runs an operation atomically, from reading the state to deciding. */
  perform(operation: () => void): void
  /** Like `perform`, for a step that may be part of the current operation. */
  proceed(operation: () => void): void
  /** Appends and applies records, and calls `done` when they are committed. Call it inside `perform`. */
  decide(records: readonly MetadataRecord[], done: Decided): void
}
