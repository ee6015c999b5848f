/**
 * The entries of a history: what a client process did, as the client itself saw it.
 *
 * An operation is an invocation and, unless the run ended first, one completion by the same process: `ok` (it
 * happened), `fail` (it certainly did not and never will), or `info` (unknown: it may have happened, or may happen
 * later). A process does one thing at a time, so concurrency needs several processes. The format is that of Jepsen's
 * Kafka workload (`jepsen.tests.kafka`), with topics added.
 *
 * A transaction is several operations: `begin-transaction`, the sends and offset commits that name it, and its end. A
 * send in a transaction completes `ok` when it is acknowledged, whatever happens to the transaction. Consumers of
 * transactions must read committed records only.
 *
 * A history says nothing about what happened inside a broker.
 */

/** A partition, named as Kafka names its log directory: `orders-0`. */
export type Key = string

/**
 * What a record carries: an id, sent at most once per partition. A record whose content cannot be decoded is given a
 * value that nobody sends, such as its bytes in hexadecimal.
 */
export type Value = number | string

/** A record to append to a partition, with its offset if a broker acknowledged it. */
export interface Send {
  readonly key: Key
  readonly value: Value
  readonly offset?: number
  /** The append time in the acknowledgement, in milliseconds. Absent if the record kept its own timestamp. */
  readonly appendTimeMs?: number
  /** The id of the topic that acknowledged it, in workloads that recreate topics. */
  readonly topicId?: string
}

/** A record as a poll returned it. */
export interface PolledRecord {
  readonly key: Key
  readonly offset: number
  readonly value: Value
  /** The record's timestamp in milliseconds, if it is the broker's append time (KIP-32). */
  readonly appendTimeMs?: number
  /** The id of the topic that it was read from, in workloads that recreate topics. */
  readonly topicId?: string
}

/** How a client takes part in a group. */
export interface MemberProfile {
  readonly group: string
  /** Whether it commits before or after it processes records. */
  readonly commits: 'before' | 'after'
  /** `consumer`: the coordinator assigns partitions (KIP-848). Absent: the classic protocol. */
  readonly protocol?: 'consumer'
  /** The assignor, which is the same for all members. The first two run in clients, the last two in coordinators. */
  readonly assignor: 'cooperative-sticky' | 'range' | 'uniform'
  /** It reads all topics whose names match, including later ones. Absent: the topics of the plan. */
  readonly pattern?: string
  /** Absent: it also reads the records of open and aborted transactions. */
  readonly isolation?: 'read_committed'
  /** Its `group.instance.id`, if it is a static member that keeps its partitions across restarts (KIP-345). */
  readonly instance?: string
  /** A member is removed if it sends no heartbeat, or does not poll, for this many milliseconds. */
  readonly sessionMs: number
  readonly pollMs: number
  /** The time to process the records of one poll, in milliseconds. Default 5. */
  readonly workMs?: number
}

/** A group event that a poll returns instead of records: partitions were assigned, are being revoked, or were lost. */
export interface GroupNews {
  readonly what: 'assigned' | 'revoking' | 'lost'
  readonly keys: readonly Key[]
  readonly group: string
  /** The member's generation, or −1 if it is no longer in the group. */
  readonly generation: number
}

/** The offset of the first record of a partition that a group has not consumed. */
export interface CommittedPosition {
  readonly key: Key
  readonly offset: number
}

/** The log start offset that a broker reported. It equals the log end if the partition is empty. */
export interface EarliestOffset {
  readonly key: Key
  readonly offset: number
}

/** A deletion of a partition's records. */
export interface RecordDeletion {
  readonly key: Key
  /** The first offset to keep. Absent if everything below the high watermark was to be deleted. */
  readonly below?: number
  /** The new log start offset in the leader's response, if the deletion completed `ok`. */
  readonly lowWatermark?: number
}

/** A topic with the number of its partitions (>= 1). */
export interface TopicShape {
  readonly topic: string
  readonly partitions: number
  /** Its id in a listing, in workloads that recreate topics. */
  readonly topicId?: string
}

/** One configuration of a topic. */
export interface TopicSetting {
  readonly topic: string
  readonly setting: string
  readonly text: string
}

/** One producer with a transactional id. A later instance with the same id fences it. */
export interface ProducerInstance {
  readonly transactionalId: string
  /** Unique in the history. */
  readonly instance: string
}

/** Identifies one transaction. It is unique in the history. */
export type TransactionName = string

/** A transaction and the producer that runs it. */
export interface BegunTransaction extends ProducerInstance {
  readonly name: TransactionName
}

/** How many acknowledgements a send waits for: none, the leader's, or those of all in-sync replicas. */
export type Acks = 0 | 1 | 'all'

/** What each kind of operation carries besides its occurrence. */
export interface Fields {
  /** Sends records, in this order. Completed `ok`, each has its offset. */
  readonly send: {
    readonly value: readonly Send[]
    readonly acks: Acks
    /** Sent by an idempotent producer: retries neither duplicate nor reorder within its session (KIP-98). */
    readonly idempotent: boolean
    /** The records count only if this transaction commits. */
    readonly transaction?: TransactionName
  }
  /** Takes the next records of the assigned partitions. Invoked with none. */
  readonly poll: {
    readonly value: readonly PolledRecord[]
    /** Partitions that a rebalance revoked or assigned during the poll. Their positions may have moved. */
    readonly rebalancedKeys?: readonly Key[]
    /** The group event, for a member that is notified between polls when it gains or loses a partition. */
    readonly news?: GroupNews
  }
  /** Assigns exactly these partitions. Those that were already assigned keep their positions, unless there is a seek. */
  readonly assign: {
    readonly value: readonly Key[]
    readonly seekTo?: 'beginning' | 'end'
  }
  /** Joins a group and reads those of these partitions that the group assigns. */
  readonly subscribe: { readonly value: readonly Key[]; readonly member?: MemberProfile }
  /** Processes records. If it completes `ok`, all are processed; without a completion, some may be. */
  readonly process: { readonly value: readonly PolledRecord[]; readonly group: string }
  /** Commits positions of a group, as a member of that generation. */
  readonly commit: {
    readonly value: readonly CommittedPosition[]
    readonly group: string
    readonly generation: number
    /** The index of the member's `subscribe`. It stays the same if the member continues as another process. */
    readonly subscription?: number
    /** The positions count only if this transaction commits. */
    readonly transaction?: TransactionName
  }
  /** Takes over a transactional id, which fences all earlier instances and ends their open transaction. */
  readonly 'init-producer': { readonly value: ProducerInstance }
  /** Starts a transaction. It is local to the producer and always completes `ok`. */
  readonly 'begin-transaction': { readonly value: BegunTransaction }
  /** Commits a transaction. A transaction is aborted if this is never invoked, or always ends in `fail`. */
  readonly 'commit-transaction': { readonly value: TransactionName }
  /** Aborts a transaction, so that readers need not wait for its time-out. */
  readonly 'abort-transaction': { readonly value: TransactionName }
  /** Leaves the group, so that the group need not wait for the session to expire. */
  readonly leave: { readonly value: null }
  /** Looks up log start offsets. The invocation has none; an `ok` completion has every requested partition. */
  readonly 'earliest-offsets': { readonly value: readonly EarliestOffset[] }
  /** Deletes records of a partition. */
  readonly 'delete-records': { readonly value: RecordDeletion }
  readonly 'create-topic': { readonly value: TopicShape }
  /** Deletes the topic of that name. */
  readonly 'delete-topic': { readonly value: string }
  /** Sets one configuration of a topic. */
  readonly 'set-config': { readonly value: TopicSetting }
  /**
   * Describes topic configurations. The invocation has none; an `ok` completion has the requested ones that were
   * returned.
   */
  readonly 'describe-configs': { readonly value: readonly TopicSetting[] }
  /** Lists topics. The invocation has none; an `ok` completion has every topic in the response. */
  readonly 'list-topics': { readonly value: readonly TopicShape[] }
  /** The client dies and is replaced; completed as `info`, so that the process ends. */
  readonly crash: { readonly value: null }
}

export type ActionName = keyof Fields

/** Whether the entry is an invocation, or which kind of completion. */
export type OperationType = 'invoke' | 'ok' | 'fail' | 'info'

/** The fields of every entry of a history. */
export interface Occurrence {
  /**
   * The position in the history, from 0 and without gaps. It gives the order in which operations were seen to begin and
   * end.
   */
  readonly index: number
  readonly process: number
  readonly type: OperationType
  /** Microseconds of the run's one clock, common to all processes; an integer that never decreases along the history. */
  readonly timeUs: number
  /** Why it ended in `fail` or `info`: a code of the protocol or a few words. */
  readonly error?: string
}

export type OperationOf<F extends ActionName> = {
  [Name in F]: Occurrence & { readonly f: Name } & Fields[Name]
}[F]

export type Operation = OperationOf<ActionName>

/** The error of a send with acks=0, which ends in `info` once it is sent, because no response will come. */
export const neverAcknowledged = 'acks=0'

/**
 * The error of a send in a transaction that the history does not describe. It ends in `info`, because the
 * transaction's outcome decides whether its records count.
 */
export const inTransaction = 'in a transaction'
