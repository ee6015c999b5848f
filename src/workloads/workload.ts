/**
 * The interface of a workload. It uses a cluster through the client, records a history, and has its own oracle.
 *
 * Operations are data, so that a plan can hold them and leave any of them out. A workload does not know which world it
 * runs in: the same code runs in the simulation and against a real broker.
 */

import type { Client } from '../client/client.ts'
import type { ClientOptions, ProducerOptions } from '../client/options.ts'
import type { TopicPartition } from '../client/topic-partition.ts'
import type { Compression } from '../protocol/record-batch.ts'
import type { World } from '../world/world.ts'
import type { Removals } from './checker/removals.ts'
import type { SettledHistory } from './checker/transactions/transaction-outcomes.ts'
import type { History } from './history/history.ts'
import type { MemberProfile, Operation } from './history/operation.ts'
import type { RequestCopies } from './history/request-copies.ts'
import type { OracleFinding } from './oracles/oracle-anomalies.ts'

/** A topic that exists, or is to be created, before the operations begin. */
export interface PlannedTopic {
  readonly name: string
  readonly partitions: number
  /** Default: the brokers' `default.replication.factor`. */
  readonly replicas?: number
  /** Topic settings by Kafka's names. */
  readonly settings: Readonly<Record<string, string>>
}

/** One operation, as JSON. The workload defines the meaning of `kind` and the other fields. */
export interface PlannedOperation {
  /** Unique in its plan, and part of every value the operation writes. */
  readonly id: number
  /** Its start time in milliseconds since the start of the workload. It starts later if its actor is still busy. */
  readonly atMs: number
  /** The actor that performs it. Actors are independent clients. */
  readonly actor: string
  readonly kind: string
  readonly topic: string
  readonly partition: number
  /** The number of records or polls. */
  readonly count: number
  /** The codec of its actor's producer, which is the same in all of the actor's operations. Absent: no compression. */
  readonly compression?: Compression
  /**
   * Its actor's group membership, which may differ between operations only in the protocol. Absent: the actor is in no
   * group.
   */
  readonly member?: MemberProfile
  /** Its transactions. Absent: it has none. */
  readonly transaction?: PlannedTransaction
  /** The settings that it creates a topic with or alters, by Kafka's names. Null restores a default. */
  readonly settings?: Readonly<Record<string, string | null>>
  /** For the kind `request`: the name of the API, and the seed of the version and the arguments (`inspector/`). */
  readonly request?: { readonly api: string; readonly variant: number }
  /** For the kind `reader`: what the member or administrator of the group does (`readers/`). */
  readonly step?: string
}

/** The randomness of a workload: a uniform integer in `[0, below)` that is a function of purpose and ordinal. */
export type Choose = (purpose: string, ordinal: number, below: number) => number

/** How an operation runs a transaction. The first three fields apply if its actor has to start a producer. */
export interface PlannedTransaction {
  readonly transactionalId: string
  /** `old`: the protocol from before KIP-890. Absent: version 2, if the cluster has it. */
  readonly protocol?: 'old'
  readonly timeoutMs: number
  /** The pause in the middle of the transaction, in milliseconds. It may exceed the timeout. */
  readonly pauseMs: number
  /** `abandon`: the producer crashes before it ends the transaction. */
  readonly end: 'commit' | 'abort' | 'abandon'
}

/** What may remove records from the topics of a plan. */
export interface Cleanup {
  /** Whether retention or DeleteRecords may move a log start offset. */
  readonly deletes: boolean
  /** Whether a topic is compacted, from the start or after a change. All records are then row changes (`cleanup/row-changes.ts`). */
  readonly compacts: boolean
}

/** What an actor works with. */
export interface ActorSession {
  readonly world: World
  /** The actor's own client; a new one after each restart of the actor. */
  readonly client: Client
  /** Opens another client on the actor's machine. The caller closes it. */
  readonly connect: (options?: Partial<ClientOptions>, network?: World['network']) => Client
  readonly history: History
  /** The actor's first process in the history. No other actor, and no earlier incarnation of this one, has used it. */
  readonly process: number
  readonly topics: readonly PlannedTopic[]
  /** What may remove records from the topics. */
  readonly cleanup: Cleanup
  /** Options that are added to, or override, those of every producer of the actor. */
  readonly producerOptions?: Pick<ProducerOptions, 'firstSequence' | 'deliveryTimeoutMs' | 'maxBlockMs' | 'batchBytes'>
  /** Whether a transaction may stay open forever at or before this offset. Only a simulator knows that. Default: never. */
  readonly mayHangAt?: (partition: TopicPartition, offset: number) => boolean
  /** Monotonic time at which the workload began, by this world's clock. */
  readonly startUs: number
}

export interface WorkloadPlan {
  readonly topics: readonly PlannedTopic[]
  readonly operations: readonly PlannedOperation[]
}

export interface Workload {
  readonly name: string
  /** A one-sentence description for users. */
  readonly summary: string
  /** The values of `kind` that its operations may have in a plan. */
  readonly operationKinds: readonly string[]
  /** Whether its operations may name topics and partitions that the plan does not have. Default false. */
  readonly usesAnyTopic?: boolean
  /** Validates an operation of a plan beyond its shape. Returns the invalid field and what it must be. */
  operationProblem?(operation: PlannedOperation): { field: keyof PlannedOperation; expected: string } | undefined
  /** How long one actor may idle on purpose during these operations, which extends their deadline. Default 0. */
  idleMs?(operations: readonly PlannedOperation[]): number
  /** Whether it relies on records in partitions, so that a partition's only replica must not be lost. */
  readonly writesRecords: boolean
  /** Whether its oracle holds only if the cluster keeps everything that it acknowledged with acks=all. Default false. */
  readonly needsDurableCluster?: boolean
  /** Generates the topics and about `size` operations. */
  generate(choose: Choose, size: number): WorkloadPlan
  /** Performs the operations of one actor in order. Resolves when all have ended, whatever their outcome. */
  act(session: ActorSession, operations: readonly PlannedOperation[]): Promise<void>
  /**
   * The final read, after all faults have ended. It reads every partition from start to end, looks up the log starts if
   * anything may have been deleted, and lists the topics. @throws {WorkloadStuck} if that takes longer than
   * `readAllMsMax`.
   */
  readAll(session: ActorSession): Promise<void>
  /**
   * Finds the anomalies that only this workload can recognise (order, keys, counts). `removals` says what may be gone, and
   * `copies` has the requests sent on behalf of administrators.
   */
  judge(operations: readonly Operation[], removals: Removals, copies?: RequestCopies): readonly OracleFinding[]
  /** Like `judge`, for an oracle that needs the outcomes of transactions. */
  judgeTransactions?(history: SettledHistory, removals: Removals): readonly OracleFinding[]
}
