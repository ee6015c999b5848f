/**
 * The errors that Kafka returns for each API that samsa's client sends, and what a correct client does after each.
 *
 * The client must not read this table, because the simulator checks the client against it (`sim/invariants/clients`). If a row has
 * several reactions, each is correct, and the first is that of Apache Kafka's Java client.
 *
 * Source: the response handlers of the Java producer, consumers and admin client; the errors listed in Kafka's message schemas;
 * KIP-98, KIP-227, KIP-345, KIP-360, KIP-394, KIP-580, KIP-848, KIP-890, KIP-932.
 */

import type { ApiName } from './apis.ts'
import { type ErrorName, errorName, isRetriable } from './errors.ts'

/**
 * A client repeats the request after a backoff, until its timeout, and does not report the error:
 * - `retry`: without another step.
 * - `refresh`: after it has refreshed its metadata. It needs no backoff if the response names a new leader (KIP-951).
 * - `find-coordinator`: after it has looked up its coordinator.
 * - `new-session`: as the first request of a new fetch session or share session.
 *
 * A client changes the request:
 * - `bump-epoch`: an idempotent producer numbers the batch again in a new epoch, once older batches have their outcomes. It fails the
 *   batch instead if an earlier attempt may have appended it, or if the batch is part of a transaction.
 * - `split`: a producer divides the batch. It fails a single record.
 * - `reset-position`: a consumer looks up the offset that its `auto.offset.reset` names, or reports the error if there is none.
 *
 * A member joins its group again. If the request was a commit, the commit fails:
 * - `rejoin`: with its member id and its partitions.
 * - `rejoin-with-given-id`: with the member id in the response.
 * - `rejoin-lost`: with its member id, after it has reported its partitions as lost.
 * - `rejoin-as-new`: without its member id, after it has reported its partitions as lost.
 *
 * A client reports the error, and does not repeat the request:
 * - `fail`: the call, the send or the poll fails. If that is part of a transaction, the transaction must be aborted.
 * - `abort`: the transaction must be aborted, and its producer can then continue.
 * - `stop`: a transactional producer or a member starts no further request, and all its calls fail. Another client only fails the call.
 *
 * `ignore`: the client continues as it would after a success.
 */
export type Reaction = (typeof RETRIES | typeof CHANGES | typeof REJOINS | typeof FAILURES)[number] | 'ignore'

const RETRIES = ['retry', 'refresh', 'find-coordinator', 'new-session'] as const
const CHANGES = ['bump-epoch', 'split', 'reset-position'] as const
const REJOINS = ['rejoin', 'rejoin-with-given-id', 'rejoin-lost', 'rejoin-as-new'] as const
const FAILURES = ['fail', 'abort', 'stop'] as const

type Row = Reaction | readonly Reaction[]
type Rows = { readonly [Name in ErrorName]?: Row }

interface Entry {
  readonly errors: Rows
  /** The errors that concern one topic or partition, while the rest of the response is valid. */
  readonly partialErrors?: Rows
  /** For UNKNOWN_SERVER_ERROR and every unexpected code. A client may also retry an unexpected code that is retriable. Default: `fail`. */
  readonly otherwise?: Row
  /**
   * After these errors and after UNKNOWN_SERVER_ERROR, the request may have taken effect, so a failure is indefinite. The other listed
   * errors are definite. Absent if the request only reads, or if no application learns its outcome.
   */
  readonly inDoubt?: readonly ErrorName[]
}

const ofCoordinator = {
  NOT_COORDINATOR: 'find-coordinator',
  COORDINATOR_NOT_AVAILABLE: 'find-coordinator',
  COORDINATOR_LOAD_IN_PROGRESS: 'retry',
} as const satisfies Rows
const ofGroup = { ...ofCoordinator, GROUP_AUTHORIZATION_FAILED: 'fail' } as const satisfies Rows
const ofClassicMember = {
  REBALANCE_IN_PROGRESS: 'rejoin',
  ILLEGAL_GENERATION: 'rejoin-lost',
  UNKNOWN_MEMBER_ID: 'rejoin-as-new',
  FENCED_INSTANCE_ID: 'stop',
} as const satisfies Rows
/** A coordinator also returns these if it has appended a change, but does not know whether the change is committed. */
const atCoordinator = ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'REQUEST_TIMED_OUT'] as const

/** It is safe to abort where Java stops, because the coordinator checks the producer's epoch again. */
const stopOrAbort = ['stop', 'abort'] as const
const ofTransaction = {
  ...ofCoordinator,
  CONCURRENT_TRANSACTIONS: 'retry',
  TRANSACTION_ABORTABLE: 'abort',
  PRODUCER_FENCED: 'stop',
  INVALID_PRODUCER_ID_MAPPING: 'stop',
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: 'stop',
  INVALID_PRODUCER_EPOCH: stopOrAbort,
  INVALID_TXN_STATE: stopOrAbort,
} as const satisfies Rows

const ofLeader = {
  NOT_LEADER_OR_FOLLOWER: 'refresh',
  UNKNOWN_TOPIC_OR_PARTITION: 'refresh',
  KAFKA_STORAGE_ERROR: 'refresh',
  TOPIC_AUTHORIZATION_FAILED: 'fail',
} as const satisfies Rows
/** A leader also returns these after it has changed its log (KAFKA-13574). */
const atLeader = ['NOT_LEADER_OR_FOLLOWER', 'KAFKA_STORAGE_ERROR', 'REQUEST_TIMED_OUT'] as const

const ofShareSession = {
  SHARE_SESSION_NOT_FOUND: 'new-session',
  INVALID_SHARE_SESSION_EPOCH: 'new-session',
} as const satisfies Rows

/** A change that a broker forwards to the controller. A controller that loses its leadership may have appended the change. */
function ofController(errors: Rows): Entry {
  const common = { NOT_CONTROLLER: 'retry', REQUEST_TIMED_OUT: 'fail', INVALID_REQUEST: 'fail' } as const
  return { errors: { ...common, ...errors }, inDoubt: ['NOT_CONTROLLER', 'REQUEST_TIMED_OUT'] }
}

/** Whether to wait for a quota is an option of the Java client (KIP-599). */
const ofTopicChange = { THROTTLING_QUOTA_EXCEEDED: ['retry', 'fail'], TOPIC_AUTHORIZATION_FAILED: 'fail' } as const
const ofAcls = { CLUSTER_AUTHORIZATION_FAILED: 'fail', SECURITY_DISABLED: 'fail' } as const
/** A client that finds no group of one type, or finds that type disabled, may look for another type. */
const ofDescription = { ...ofGroup, GROUP_ID_NOT_FOUND: ['fail', 'ignore'] } as const
const ofNewerDescription = {
  ...ofDescription,
  UNSUPPORTED_VERSION: ['fail', 'ignore'],
  TOPIC_AUTHORIZATION_FAILED: 'fail',
} as const

const table = {
  ApiVersions: { errors: { UNSUPPORTED_VERSION: 'retry', INVALID_REQUEST: 'fail' } },
  SaslHandshake: { errors: { UNSUPPORTED_SASL_MECHANISM: 'fail', ILLEGAL_SASL_STATE: 'fail' } },
  SaslAuthenticate: { errors: { SASL_AUTHENTICATION_FAILED: 'fail', ILLEGAL_SASL_STATE: 'fail' } },
  Metadata: {
    errors: {},
    partialErrors: {
      // Producers and consumers wait for the topic, and the description of a topic fails.
      UNKNOWN_TOPIC_OR_PARTITION: ['retry', 'fail'],
      LEADER_NOT_AVAILABLE: ['retry', 'fail'],
      INVALID_TOPIC_EXCEPTION: 'fail',
      TOPIC_AUTHORIZATION_FAILED: 'fail',
    },
    otherwise: ['retry', 'fail'],
  },
  FindCoordinator: {
    errors: {
      COORDINATOR_NOT_AVAILABLE: 'retry',
      GROUP_AUTHORIZATION_FAILED: 'fail',
      TRANSACTIONAL_ID_AUTHORIZATION_FAILED: ['stop', 'fail'],
      INVALID_REQUEST: 'fail',
    },
  },

  Produce: {
    errors: {
      ...ofLeader,
      UNKNOWN_TOPIC_ID: 'refresh',
      NETWORK_EXCEPTION: 'refresh',
      REQUEST_TIMED_OUT: 'retry',
      NOT_ENOUGH_REPLICAS: 'retry',
      NOT_ENOUGH_REPLICAS_AFTER_APPEND: 'retry',
      CORRUPT_MESSAGE: 'retry',
      CONCURRENT_TRANSACTIONS: 'retry',
      DUPLICATE_SEQUENCE_NUMBER: 'ignore',
      MESSAGE_TOO_LARGE: 'split',
      OUT_OF_ORDER_SEQUENCE_NUMBER: 'bump-epoch',
      UNKNOWN_PRODUCER_ID: 'bump-epoch',
      // A leader also returns this after a transaction has timed out, which does not fence its producer (KIP-588).
      INVALID_PRODUCER_EPOCH: ['abort', 'bump-epoch'],
      PRODUCER_FENCED: ['stop', 'bump-epoch'],
      INVALID_TXN_STATE: 'abort',
      TRANSACTION_ABORTABLE: 'abort',
      INVALID_PRODUCER_ID_MAPPING: 'stop',
      TRANSACTIONAL_ID_AUTHORIZATION_FAILED: 'stop',
      CLUSTER_AUTHORIZATION_FAILED: 'stop',
      RECORD_LIST_TOO_LARGE: 'fail',
      INVALID_RECORD: 'fail',
      INVALID_TIMESTAMP: 'fail',
      INVALID_TOPIC_EXCEPTION: 'fail',
    },
    inDoubt: [...atLeader, 'NOT_ENOUGH_REPLICAS_AFTER_APPEND', 'NETWORK_EXCEPTION'],
  },
  Fetch: {
    errors: {
      FETCH_SESSION_ID_NOT_FOUND: 'new-session',
      INVALID_FETCH_SESSION_EPOCH: 'new-session',
      FETCH_SESSION_TOPIC_ID_ERROR: 'new-session',
    },
    partialErrors: {
      ...ofLeader,
      FENCED_LEADER_EPOCH: 'refresh',
      REPLICA_NOT_AVAILABLE: 'refresh',
      OFFSET_NOT_AVAILABLE: 'refresh',
      UNKNOWN_TOPIC_ID: 'refresh',
      INCONSISTENT_TOPIC_ID: 'refresh',
      UNKNOWN_LEADER_EPOCH: 'retry',
      UNKNOWN_SERVER_ERROR: 'retry',
      OFFSET_OUT_OF_RANGE: 'reset-position',
      CORRUPT_MESSAGE: 'fail',
    },
  },
  ListOffsets: {
    errors: {
      ...ofLeader,
      LEADER_NOT_AVAILABLE: 'refresh',
      FENCED_LEADER_EPOCH: 'refresh',
      UNKNOWN_LEADER_EPOCH: 'retry',
      OFFSET_NOT_AVAILABLE: 'retry',
    },
    // Java's consumer retries, and its admin client fails.
    otherwise: ['retry', 'fail'],
  },
  DeleteRecords: {
    errors: { ...ofLeader, REQUEST_TIMED_OUT: 'retry', OFFSET_OUT_OF_RANGE: 'fail', POLICY_VIOLATION: 'fail' },
    inDoubt: atLeader,
  },

  JoinGroup: {
    errors: {
      ...ofGroup,
      MEMBER_ID_REQUIRED: 'rejoin-with-given-id',
      REBALANCE_IN_PROGRESS: 'rejoin',
      UNKNOWN_MEMBER_ID: 'rejoin-as-new',
      FENCED_INSTANCE_ID: 'stop',
      INCONSISTENT_GROUP_PROTOCOL: 'fail',
      INVALID_SESSION_TIMEOUT: 'fail',
      INVALID_GROUP_ID: 'fail',
      GROUP_MAX_SIZE_REACHED: 'fail',
    },
  },
  SyncGroup: { errors: { ...ofGroup, ...ofClassicMember, INCONSISTENT_GROUP_PROTOCOL: 'fail' } },
  Heartbeat: {
    // The JoinGroup reports the denial if it lasts.
    errors: { ...ofCoordinator, ...ofClassicMember, GROUP_AUTHORIZATION_FAILED: ['fail', 'rejoin'] },
    otherwise: 'ignore',
  },
  // This entry also applies to the last heartbeat of the newer protocols. If it fails, the member's session expires.
  LeaveGroup: {
    errors: {
      NOT_COORDINATOR: ['ignore', 'find-coordinator'],
      COORDINATOR_NOT_AVAILABLE: ['ignore', 'find-coordinator'],
      COORDINATOR_LOAD_IN_PROGRESS: ['ignore', 'retry'],
      UNKNOWN_MEMBER_ID: 'ignore',
      GROUP_AUTHORIZATION_FAILED: 'ignore',
    },
    otherwise: 'ignore',
  },
  // After any error, the next heartbeat has all fields. If the member is joining, an error that is not retried fails its poll.
  ConsumerGroupHeartbeat: {
    errors: {
      ...ofGroup,
      UNKNOWN_MEMBER_ID: 'rejoin-lost',
      FENCED_MEMBER_EPOCH: 'rejoin-lost',
      GROUP_ID_NOT_FOUND: ['fail', 'rejoin-lost'],
      FENCED_INSTANCE_ID: 'stop',
      TOPIC_AUTHORIZATION_FAILED: 'fail',
      UNRELEASED_INSTANCE_ID: 'fail',
      UNSUPPORTED_ASSIGNOR: 'fail',
      GROUP_MAX_SIZE_REACHED: 'fail',
      INVALID_REGULAR_EXPRESSION: 'fail',
      INVALID_REQUEST: 'fail',
    },
  },
  // A member rejoins or stops only after an error that the heartbeats of its protocol can get too.
  OffsetCommit: {
    errors: {
      ...ofGroup,
      ...ofClassicMember,
      REQUEST_TIMED_OUT: 'find-coordinator',
      FENCED_MEMBER_EPOCH: 'rejoin-lost',
      GROUP_ID_NOT_FOUND: ['fail', 'rejoin-lost'],
      // The member may commit again when it has its new epoch.
      STALE_MEMBER_EPOCH: 'fail',
      INVALID_COMMIT_OFFSET_SIZE: 'fail',
    },
    partialErrors: {
      // Java's consumer retries, and its admin client fails.
      UNKNOWN_TOPIC_OR_PARTITION: ['retry', 'fail'],
      TOPIC_AUTHORIZATION_FAILED: 'fail',
      OFFSET_METADATA_TOO_LARGE: 'fail',
    },
    inDoubt: atCoordinator,
  },
  OffsetFetch: {
    errors: { ...ofGroup, GROUP_ID_NOT_FOUND: 'fail', UNKNOWN_MEMBER_ID: 'fail', STALE_MEMBER_EPOCH: 'fail' },
    partialErrors: { UNSTABLE_OFFSET_COMMIT: 'retry', TOPIC_AUTHORIZATION_FAILED: 'fail' },
  },

  ShareGroupHeartbeat: {
    errors: {
      ...ofGroup,
      // A member of a share group owns no partitions, so it loses none.
      UNKNOWN_MEMBER_ID: 'rejoin',
      FENCED_MEMBER_EPOCH: 'rejoin',
      TOPIC_AUTHORIZATION_FAILED: 'fail',
      GROUP_MAX_SIZE_REACHED: 'fail',
      INVALID_REQUEST: 'fail',
    },
  },
  // The acknowledgements in a fetch have the errors of ShareAcknowledge.
  ShareFetch: {
    errors: {
      ...ofShareSession,
      SHARE_SESSION_LIMIT_REACHED: 'new-session',
      GROUP_AUTHORIZATION_FAILED: ['retry', 'fail'],
    },
    partialErrors: { ...ofLeader, UNKNOWN_TOPIC_ID: 'refresh', CORRUPT_MESSAGE: 'fail' },
    otherwise: ['retry', 'fail'],
  },
  // An acknowledgement fails after each of these, because only the session that acquired its record could repeat it.
  ShareAcknowledge: {
    errors: { ...ofShareSession, GROUP_AUTHORIZATION_FAILED: 'fail', INVALID_REQUEST: 'fail' },
    partialErrors: {
      INVALID_RECORD_STATE: 'fail',
      TOPIC_AUTHORIZATION_FAILED: 'fail',
      NOT_LEADER_OR_FOLLOWER: 'fail',
      UNKNOWN_TOPIC_OR_PARTITION: 'fail',
      UNKNOWN_TOPIC_ID: 'fail',
      KAFKA_STORAGE_ERROR: ['retry', 'fail'],
    },
    // The leader also passes on the errors of its write to the share coordinator.
    inDoubt: [...atLeader, 'UNKNOWN_TOPIC_OR_PARTITION', 'UNKNOWN_TOPIC_ID'],
  },

  InitProducerId: {
    errors: {
      ...ofCoordinator,
      CONCURRENT_TRANSACTIONS: 'retry',
      PRODUCER_FENCED: 'stop',
      INVALID_PRODUCER_EPOCH: 'stop',
      INVALID_TRANSACTION_TIMEOUT: 'stop',
      TRANSACTIONAL_ID_AUTHORIZATION_FAILED: ['fail', 'stop'],
      CLUSTER_AUTHORIZATION_FAILED: ['fail', 'stop'],
    },
    otherwise: 'stop',
    // The coordinator has begun to abort the open transaction when it returns CONCURRENT_TRANSACTIONS.
    inDoubt: [...atCoordinator, 'CONCURRENT_TRANSACTIONS'],
  },
  AddPartitionsToTxn: {
    errors: {
      ...ofTransaction,
      UNKNOWN_TOPIC_OR_PARTITION: 'retry',
      TOPIC_AUTHORIZATION_FAILED: 'abort',
      OPERATION_NOT_ATTEMPTED: 'abort',
    },
    otherwise: 'abort',
  },
  AddOffsetsToTxn: { errors: { ...ofTransaction, GROUP_AUTHORIZATION_FAILED: 'abort' }, otherwise: stopOrAbort },
  TxnOffsetCommit: {
    errors: {
      ...ofTransaction,
      REQUEST_TIMED_OUT: 'find-coordinator',
      UNKNOWN_TOPIC_OR_PARTITION: 'retry',
      GROUP_AUTHORIZATION_FAILED: 'abort',
      UNKNOWN_MEMBER_ID: 'abort',
      ILLEGAL_GENERATION: 'abort',
      FENCED_INSTANCE_ID: 'abort',
      TOPIC_AUTHORIZATION_FAILED: stopOrAbort,
    },
    otherwise: stopOrAbort,
  },
  EndTxn: { errors: ofTransaction, otherwise: stopOrAbort, inDoubt: atCoordinator },

  CreateTopics: ofController({
    ...ofTopicChange,
    TOPIC_ALREADY_EXISTS: 'fail',
    INVALID_TOPIC_EXCEPTION: 'fail',
    INVALID_PARTITIONS: 'fail',
    INVALID_REPLICATION_FACTOR: 'fail',
    INVALID_REPLICA_ASSIGNMENT: 'fail',
    INVALID_CONFIG: 'fail',
    POLICY_VIOLATION: 'fail',
  }),
  DeleteTopics: ofController({ ...ofTopicChange, UNKNOWN_TOPIC_OR_PARTITION: 'fail', TOPIC_DELETION_DISABLED: 'fail' }),
  ElectLeaders: ofController({
    CLUSTER_AUTHORIZATION_FAILED: 'fail',
    UNKNOWN_TOPIC_OR_PARTITION: 'fail',
    ELECTION_NOT_NEEDED: 'fail',
    PREFERRED_LEADER_NOT_AVAILABLE: 'fail',
    ELIGIBLE_LEADERS_NOT_AVAILABLE: 'fail',
  }),
  CreatePartitions: ofController({
    ...ofTopicChange,
    UNKNOWN_TOPIC_OR_PARTITION: 'fail',
    INVALID_PARTITIONS: 'fail',
    INVALID_REPLICATION_FACTOR: 'fail',
  }),
  IncrementalAlterConfigs: ofController({
    UNKNOWN_TOPIC_OR_PARTITION: 'fail',
    INVALID_CONFIG: 'fail',
    POLICY_VIOLATION: 'fail',
    TOPIC_AUTHORIZATION_FAILED: 'fail',
    GROUP_AUTHORIZATION_FAILED: 'fail',
  }),
  AlterClientQuotas: ofController({ CLUSTER_AUTHORIZATION_FAILED: 'fail' }),
  CreateAcls: ofController(ofAcls),
  DeleteAcls: ofController(ofAcls),
  DescribeAcls: { errors: ofAcls },
  DescribeClientQuotas: { errors: { CLUSTER_AUTHORIZATION_FAILED: 'fail', INVALID_REQUEST: 'fail' } },
  DescribeConfigs: {
    errors: {
      UNKNOWN_TOPIC_OR_PARTITION: 'fail',
      TOPIC_AUTHORIZATION_FAILED: 'fail',
      CLUSTER_AUTHORIZATION_FAILED: 'fail',
    },
  },

  ListGroups: { errors: { COORDINATOR_LOAD_IN_PROGRESS: 'retry', COORDINATOR_NOT_AVAILABLE: 'retry' } },
  DescribeGroups: { errors: ofDescription },
  ConsumerGroupDescribe: { errors: ofNewerDescription },
  ShareGroupDescribe: { errors: ofNewerDescription },
  DeleteGroups: {
    errors: { ...ofGroup, GROUP_ID_NOT_FOUND: 'fail', NON_EMPTY_GROUP: 'fail', INVALID_GROUP_ID: 'fail' },
    inDoubt: atCoordinator,
  },
  DescribeShareGroupOffsets: { errors: { ...ofGroup, GROUP_ID_NOT_FOUND: 'fail', INVALID_REQUEST: 'fail' } },
  AlterShareGroupOffsets: {
    errors: { ...ofGroup, GROUP_ID_NOT_FOUND: 'fail', NON_EMPTY_GROUP: 'fail', INVALID_REQUEST: 'fail' },
    inDoubt: atCoordinator,
  },

  ListTransactions: { errors: { COORDINATOR_LOAD_IN_PROGRESS: 'retry', COORDINATOR_NOT_AVAILABLE: 'fail' } },
  DescribeTransactions: {
    errors: { ...ofCoordinator, TRANSACTIONAL_ID_NOT_FOUND: 'fail', TRANSACTIONAL_ID_AUTHORIZATION_FAILED: 'fail' },
  },
  DescribeProducers: {
    errors: {
      NOT_LEADER_OR_FOLLOWER: 'refresh',
      UNKNOWN_TOPIC_OR_PARTITION: 'retry',
      TOPIC_AUTHORIZATION_FAILED: 'fail',
      INVALID_TOPIC_EXCEPTION: 'fail',
    },
  },
  WriteTxnMarkers: {
    errors: {
      NOT_LEADER_OR_FOLLOWER: 'refresh',
      UNKNOWN_TOPIC_OR_PARTITION: 'refresh',
      CLUSTER_AUTHORIZATION_FAILED: 'fail',
      INVALID_PRODUCER_EPOCH: 'fail',
      TRANSACTION_COORDINATOR_FENCED: 'fail',
    },
    inDoubt: atLeader,
  },
} as const satisfies { readonly [Name in ApiName]?: Entry }

export type ClientApiName = keyof typeof table

/** The APIs that samsa's client sends. */
export const clientApis = Object.keys(table) as readonly ClientApiName[]

const entries: { readonly [api: string]: Entry | undefined } = table

/** The errors that Kafka returns for the API. Every API can return UNKNOWN_SERVER_ERROR. */
export function errorsOf(api: ClientApiName): readonly ErrorName[] {
  const { errors, partialErrors }: Entry = table[api]
  return Object.keys({ ...errors, ...partialErrors, UNKNOWN_SERVER_ERROR: 'fail' }) as ErrorName[]
}

/** Whether the error concerns one topic or partition, while the rest of the response is valid. */
export function isPartialError(api: string, error: ErrorName): boolean {
  return entries[api]?.partialErrors?.[error] !== undefined
}

/** Whether the table has a row for this code, so that the API's default does not apply. */
export function isExpected(api: string, code: number): boolean {
  return rowOf(api, code) !== undefined
}

/** The correct reactions to an error code. */
export function reactionsTo(api: string, code: number): readonly Reaction[] {
  const row = rowOf(api, code)
  if (row !== undefined) return [row].flat()
  return [entries[api]?.otherwise ?? 'fail', isRetriable(code) ? ('retry' as const) : []].flat()
}

/** Whether a request that got this error code may have taken effect. Undefined if the table does not say. */
export function leavesInDoubt(api: string, code: number): boolean | undefined {
  const inDoubt: readonly string[] | undefined = entries[api]?.inDoubt
  if (inDoubt === undefined) return undefined
  const error = errorName(code)
  if (error === 'UNKNOWN_SERVER_ERROR' || inDoubt.includes(error)) return true
  return isExpected(api, code) ? false : undefined
}

export const isRetry = (reaction: Reaction): boolean => RETRIES.some((one) => one === reaction)
export const isRejoin = (reaction: Reaction): boolean => REJOINS.some((one) => one === reaction)
export const isFailure = (reaction: Reaction): boolean => FAILURES.some((one) => one === reaction)

function rowOf(api: string, code: number): Row | undefined {
  const error = errorName(code) as ErrorName
  return entries[api]?.errors[error] ?? entries[api]?.partialErrors?.[error]
}
