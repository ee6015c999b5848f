/**
 * The part of a plan that `samsa what-if` writes: a user's producer and consumers, and their load. Such a run checks no
 * invariant, because the user's settings may promise nothing. It measures what the faults do to the records.
 */

import type { AssignorName } from '../../client/group/assignors.ts'
import type { GroupProtocol } from '../../client/group/group-options.ts'
import type { IsolationLevel } from '../../client/options.ts'

/** The `workload` of such a plan. */
export const WHAT_IF = 'what-if'

/** The names of its clients, for faults. */
export const PRODUCER = 'producer'
export const CONSUMERS = ['consumer-a', 'consumer-b'] as const
/** The group of the consumers. */
export const GROUP = 'app'
/** The client that reads the topic at the end, for the verdict. */
export const FINAL_READER = 'final-reader'

/** The questions about progress. */
export const stops = ['writesStop', 'readsStop'] as const
export const questions = ['lost', 'storedTwice', 'reordered', 'skipped', 'handledTwice', ...stops] as const

/** A kind of harm that `whatIf` searches for. */
export type Question = (typeof questions)[number]

export function isStop(question: Question): question is (typeof stops)[number] {
  return stops.some((stop) => stop === question)
}

/** The load goes to the first topic of the plan. Times count from the moment at which the clients have started to work. */
export interface PlannedWhatIf {
  /** A client with a model of its own. Default: samsa's client, with the timeouts and commits that the plan gives it. */
  readonly client?: 'kafkajs'
  readonly producer: PlannedProducer
  readonly consumer: PlannedConsumer
  /** The replicas of all partitions of each topic, with the leader first. */
  readonly placement: Readonly<Record<string, readonly number[]>>
  /** Records in addition to the steady load. */
  readonly bursts: readonly Burst[]
  /** The faults are healed at this time. */
  readonly endMs: number
  /** From this time until `endMs`, all faults last. A stall counts as a stop only then. Default: they are brief. */
  readonly outageFromMs?: number
  /** How long the clients may take to catch up after the healing. */
  readonly patienceMs: number
  /** The harm that is a violation. Default: none. */
  readonly question?: Question
  /** What the plan was made from, so that the lab can make it again with other settings. The run does not depend on it. */
  readonly origin?: {
    readonly setup: object
    /** The id of the incident. A plan may lack it. */
    readonly id?: string
    readonly level: string
    readonly incident: string
    readonly isProlonged: boolean
  }
}

/** A backlog arrives at once in one partition, by default the first. Other bursts have a record for each partition every `everyMs`. */
export type Burst =
  | {
      readonly kind: 'backlog'
      readonly atMs: number
      readonly count: number
      readonly workMs: number
      readonly partition?: number
    }
  | { readonly kind: 'stream'; readonly atMs: number; readonly count: number; readonly everyMs: number }

export interface PlannedProducer {
  readonly acks: 0 | 1 | 'all'
  readonly idempotent: boolean
  readonly maxInFlight: number
  readonly retries: number
  readonly deliveryTimeoutMs: number
  /** Makes it transactional. It sends the records of an aborted transaction again. */
  readonly transactionTimeoutMs?: number
  /** Whether each start of the process has another transactional id, so that it cannot end an earlier transaction. Default false. */
  readonly changesId?: boolean
}

/**
 * What starts a commit:
 *
 * - `in-poll`: a poll, once the interval has passed (Java).
 * - `in-background`: a timer (librdkafka).
 * - `after-batch`: the end of the fetched records (kafkajs).
 * - `after-poll`: the application, when it has handled the records of a poll.
 */
export const commitStyles = ['in-poll', 'in-background', 'after-batch', 'after-poll'] as const

export interface PlannedConsumer {
  readonly commits: (typeof commitStyles)[number]
  readonly commitIntervalMs: number
  /** Whether an offset may be committed as soon as its record is handed to the application. */
  readonly storesEarly: boolean
  /** Only for kafkajs: how often it repeats a call. Default 5. */
  readonly retries?: number
  /** Only for kafkajs: whether every broker has records for it, so that no idle fetch loop sends heartbeats. Default false. */
  readonly isFedByAllBrokers?: boolean
  readonly maxPollRecords: number
  readonly maxPollIntervalMs: number
  readonly reset: 'earliest' | 'latest' | 'error'
  readonly isolationLevel: IsolationLevel
  readonly isStatic: boolean
  readonly protocol: GroupProtocol
  /** These three apply only to the classic protocol. */
  readonly sessionTimeoutMs: number
  readonly heartbeatIntervalMs: number
  readonly assignors: readonly AssignorName[]
}
