/** What a user's invariant can listen to. These types are public, so fields may be added, but never renamed or removed. */

import type { BrokerEvent } from '../broker/observe/events.ts'
import type { ConsumedRecord } from '../client/fetched-records.ts'
import type { Uuid } from '../protocol/uuid.ts'

/** Node's `Buffer`. In a project without Node's types, it is a `Uint8Array`. */
type NodeBuffer = typeof globalThis extends { Buffer: { isBuffer(value: unknown): value is infer Bytes } }
  ? Bytes
  : Uint8Array

/** A record in a partition's log. */
export interface StoredRecord extends Omit<ConsumedRecord, 'key' | 'value'> {
  /** A topic that is deleted and created again has another id. */
  readonly topicId: Uuid
  readonly key: NodeBuffer | null
  readonly value: NodeBuffer | null
  /** −1 if the producer is not idempotent, as are the next two. */
  readonly producerId: number
  readonly producerEpoch: number
  readonly sequence: number
}

/** A record of a topic other than an internal one has come below its partition's high watermark, and its transaction, if any, has committed. */
export interface RecordCommitted extends StoredRecord {
  readonly type: 'RecordCommitted'
}

/** A broker has told a producer that its record is at `offset`. The response may still be lost, and a retry is acknowledged again. */
export interface RecordAcknowledged extends StoredRecord {
  readonly type: 'RecordAcknowledged'
  readonly node: number
  readonly acks: 1 | 'all'
  readonly replicationFactor: number
}

/** A coordinator has told a consumer that its offset is committed. Commits in transactions are not included. */
export interface CommitAcknowledged {
  readonly type: 'CommitAcknowledged'
  readonly node: number
  readonly group: string
  /** Empty for an administrator or a consumer outside the group. */
  readonly memberId: string
  /** The generation or member epoch in the request, or −1. */
  readonly generation: number
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** When the consumer sent the request, in virtual microseconds. */
  readonly sentAtUs: number
}

/** A partition, as the controller and its leader have it. */
export interface PartitionState {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** Undefined while it has none. Its offsets are then 0, and it has no records. */
  readonly leader: number | undefined
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** Retention or DeleteRecords has removed the records below this offset. */
  readonly startOffset: number
  readonly highWatermark: number
  readonly endOffset: number
  /** Whether compaction may have removed records. */
  readonly isCompacted: boolean
  /** The leader's records from `startOffset` on, including those of aborted and open transactions. */
  readonly records: readonly StoredRecord[]
  /** The log of each replica that has one, in the order of `replicas`. */
  readonly logs: readonly ReplicaLog[]
}

/** One broker's copy of a partition. That of a broker that is down is as the broker left it, including what was not flushed. */
export interface ReplicaLog {
  readonly node: number
  /** What the broker itself believes, which may be outdated. It is `none` while the broker is down or starting. */
  readonly role: 'leader' | 'follower' | 'none'
  /** The latest leader epoch that the broker knows of. */
  readonly leaderEpoch: number
  /** The leader epoch of its last record, or −1. */
  readonly lastEpoch: number
  readonly startOffset: number
  /** The broker takes the records below this offset to be committed. */
  readonly highWatermark: number
  readonly endOffset: number
  /** From `startOffset` on, each with the leader epoch in which it was written. They may include some that compaction has removed. */
  readonly records: readonly (StoredRecord & { readonly leaderEpoch: number })[]
}

/** What a listener can read beside its fact. */
export interface ClusterState {
  /** The present state of the partitions of all topics, except the internal ones. */
  partitions(): readonly PartitionState[]
}

/** The last fact of a run that has not failed. The faults are healed, and the clients have finished. */
export interface RunEnded {
  readonly type: 'RunEnded'
  /** Those of all topics that still exist, except the internal ones. */
  readonly partitions: readonly PartitionState[]
}

/** What an invariant can listen to: records, acknowledgements, the end of the run, and the events of brokers with the id of their node. */
export type Fact =
  | RecordCommitted
  | RecordAcknowledged
  | CommitAcknowledged
  | RunEnded
  | (Exclude<BrokerEvent, { readonly type: 'BatchAppended' }> & { readonly node: number })

/**
 * A listener returns false or a message if the invariant is violated, true if it has checked it, and nothing if the fact does
 * not concern it. The report counts the runs in which it was checked.
 */
export interface Invariant<State = undefined> {
  readonly name: string
  /** What must hold, and where that is promised. They document the invariant. */
  readonly statement?: string
  readonly source?: string
  /** Called once for each run. */
  readonly initial?: () => State
  /** A listener `(state, fact, cluster) => result` for each `type` of {@link Fact} that the invariant checks, such as `RecordCommitted`. */
  readonly on: Listeners<State>
}

/** Each fact also has its virtual time, in microseconds. */
type Listeners<State> = {
  readonly [Each in Fact as Each['type']]?: (
    state: State,
    fact: Each & { readonly atUs: number },
    cluster: ClusterState,
  ) => unknown
}

/** An invariant with any state. */
export type AnyInvariant = Omit<Invariant<never>, 'initial'> & { readonly initial?: () => unknown }
