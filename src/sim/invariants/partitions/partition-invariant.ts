/** What an invariant over the replicas of a partition is, and what it is shown. */

import type { BrokerEvent } from '../../../broker/observe/events.ts'
import type { SeenResponse } from '../../facts/wire-tap.ts'
import type { ClusterState, CommittedPartition } from '../../model/metadata/cluster-state.ts'
import type { Ghost, GhostPartition } from '../ghost.ts'
import type { ReplicatedLog } from './replicated-log.ts'

/** What a broker tells of its replica of a partition. */
export type ReplicaEvent = Extract<
  BrokerEvent,
  {
    readonly type:
      | 'ReplicaRoleChanged'
      | 'BatchAppended'
      | 'HighWatermarkMoved'
      | 'LogTruncated'
      | 'LogLoaded'
      | 'IsrChangeAsked'
      | 'CleaningBegun'
  }
>

/** One replica of a partition: the log that all of them keep, and what this one has of it. */
export interface Replica {
  readonly log: ReplicatedLog
  readonly node: number
  readonly ghost: GhostPartition
}

/** What an invariant may look at, and whom it tells. */
export interface PartitionJudged {
  /** What the committed metadata amounts to. */
  readonly state: ClusterState
  /** What really happened at a node. */
  ghostOf(node: number): Ghost
  /** Virtual time in microseconds. */
  nowUs(): number
  /** What people call a node: `the broker` where it is the only one. */
  nameOf(node: number): string
  /** `min.insync.replicas` of a topic. */
  minInSync(topic: string): number
  /** The log of a partition by its directory's name, as a node has it; undefined where it never told of one. */
  logAt(node: number, partition: string): ReplicatedLog | undefined
  /**
   * Who may lack what is committed in a partition, for its power failed or its disk was lost, and the controller cannot
   * know it yet: it has registered no new life of that broker.
   */
  isExcused(log: ReplicatedLog, node: number): boolean
  /** How many replicas may lack it in all, whether the controller knows or not. */
  victims(log: ReplicatedLog): number
  /** The replicas that a request in flight would add to the ISR if it reached the controller while their brokers are active. */
  proposedFor(log: ReplicatedLog): readonly number[]
  /** Says that the promise is broken. The first ends the run. */
  broken(message: string, where?: { readonly partition?: string; readonly offset?: number }): void
}

/** One promise. A node's own ghost state has taken note of an event when `onEvent` is called, the common log has not. */
export interface PartitionInvariant {
  /** `S2 replicas match`: the code of the catalogue and a name. */
  readonly name: string
  /** Where the promise comes from. */
  readonly source: string
  onEvent?(judged: PartitionJudged, replica: Replica, event: ReplicaEvent): void
  /**
   * An event is over in which more was committed, a replica took another part or was loaded, or the metadata changed: what
   * brokers do about a decision and that it is committed may be told in either order within one.
   */
  onSettled?(judged: PartitionJudged, log: ReplicatedLog, partition: CommittedPartition): void
  /** A client was answered about records. */
  onResponse?(judged: PartitionJudged, response: SeenResponse): void
}
