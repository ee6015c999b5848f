/**
 * The errors that a well-configured cluster can give to a correct request, and what has then happened in the cluster.
 * Simulations and real-time tests choose their errors here.
 *
 * A client must tolerate more (`protocol/client-reactions.ts`). Those errors are left out, because they
 * - mean that a permission, a setting or the request is wrong, as TOPIC_AUTHORIZATION_FAILED and MESSAGE_TOO_LARGE do;
 * - mean that data is gone, as OFFSET_OUT_OF_RANGE, INCONSISTENT_TOPIC_ID and GROUP_ID_NOT_FOUND do;
 * - follow from earlier requests, so that the broker gives them by itself, as with MEMBER_ID_REQUIRED, INVALID_TXN_STATE,
 *   INVALID_FETCH_SESSION_EPOCH and OUT_OF_ORDER_SEQUENCE_NUMBER;
 * - or do not come from brokers of Kafka 3 and 4, as NETWORK_EXCEPTION, DUPLICATE_SEQUENCE_NUMBER and UNKNOWN_PRODUCER_ID.
 */

import { type Api, type ApiName, apis } from '../protocol/apis.ts'
import { leavesInDoubt } from '../protocol/client-reactions.ts'
import { type ErrorName, errorCode } from '../protocol/errors.ts'

export type InjectedError = Exclude<ErrorName, 'NONE'>

type Values = Readonly<Record<string, unknown>>

export interface AnyRequest {
  readonly api: Api
  readonly version: number
  readonly body: Values
}

interface Cause {
  /** Default: any request of an API that has the error. */
  readonly if?: (request: AnyRequest) => boolean
  /** Set if only the members of one group protocol get it. An OffsetCommit request does not show its protocol. */
  readonly protocol?: 'classic' | 'consumer'
  /** What has changed in the cluster. Default: nothing that outlasts this request. */
  readonly change?:
    | 'leader-moved'
    | 'coordinator-moved'
    | 'rebalance-began'
    | 'generation-changed'
    | 'member-removed'
    | 'producer-fenced'
    | 'producer-expired'
    | 'session-evicted'
}

const ofLeader = ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_TOPIC_OR_PARTITION', 'KAFKA_STORAGE_ERROR'] as const
const ofEpoch = ['FENCED_LEADER_EPOCH', 'UNKNOWN_LEADER_EPOCH'] as const
const ofReplicas = ['REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'] as const
const withoutCoordinator = ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'] as const
const ofCoordinator = [...withoutCoordinator, 'COORDINATOR_LOAD_IN_PROGRESS'] as const
const ofGroups = [...ofCoordinator, 'UNKNOWN_MEMBER_ID'] as const
/** A coordinator that loads gives a Heartbeat no error, and a SyncGroup REBALANCE_IN_PROGRESS. */
const ofClassicMember = [
  ...withoutCoordinator,
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'REBALANCE_IN_PROGRESS',
] as const
/** Kafka 3 passes on the timeout of its write, which Kafka 4 turns into COORDINATOR_NOT_AVAILABLE. */
const ofCommit = [...ofGroups, 'ILLEGAL_GENERATION', 'UNKNOWN_TOPIC_OR_PARTITION', 'REQUEST_TIMED_OUT'] as const
const inTransaction = ['CONCURRENT_TRANSACTIONS', 'INVALID_PRODUCER_EPOCH'] as const
const ofTransaction = [...ofCoordinator, ...inTransaction, 'PRODUCER_FENCED'] as const
const ofShares = [...ofLeader, 'SHARE_SESSION_NOT_FOUND'] as const
const ofController = ['NOT_CONTROLLER', 'REQUEST_TIMED_OUT'] as const

/** Any API can also get UNKNOWN_SERVER_ERROR. */
const errorsByApi = {
  Produce: [...ofLeader, ...ofReplicas, ...inTransaction, 'UNKNOWN_TOPIC_ID', 'CORRUPT_MESSAGE'],
  Fetch: [...ofLeader, ...ofEpoch, 'UNKNOWN_TOPIC_ID', 'REPLICA_NOT_AVAILABLE', 'FETCH_SESSION_ID_NOT_FOUND'],
  ListOffsets: [...ofLeader, ...ofEpoch, 'LEADER_NOT_AVAILABLE', 'OFFSET_NOT_AVAILABLE'],
  DeleteRecords: [...ofLeader, 'REQUEST_TIMED_OUT'],
  Metadata: ['LEADER_NOT_AVAILABLE', 'UNKNOWN_TOPIC_OR_PARTITION'],
  FindCoordinator: ['COORDINATOR_NOT_AVAILABLE'],
  JoinGroup: [...ofGroups, 'REBALANCE_IN_PROGRESS'],
  SyncGroup: ofClassicMember,
  Heartbeat: ofClassicMember,
  LeaveGroup: ofGroups,
  ConsumerGroupHeartbeat: [...ofGroups, 'FENCED_MEMBER_EPOCH'],
  OffsetCommit: [...ofCommit, 'REBALANCE_IN_PROGRESS', 'STALE_MEMBER_EPOCH'],
  OffsetFetch: [...ofGroups, 'STALE_MEMBER_EPOCH', 'UNSTABLE_OFFSET_COMMIT'],
  ShareGroupHeartbeat: ofGroups,
  ShareFetch: ofShares,
  ShareAcknowledge: ofShares,
  InitProducerId: ofTransaction,
  // An id expires only between two transactions.
  AddPartitionsToTxn: [...ofTransaction, 'UNKNOWN_TOPIC_OR_PARTITION', 'INVALID_PRODUCER_ID_MAPPING'],
  AddOffsetsToTxn: ofTransaction,
  TxnOffsetCommit: [...ofCommit, ...inTransaction],
  EndTxn: ofTransaction,
  CreateTopics: ofController,
  DeleteTopics: ofController,
} as const satisfies ErrorLists

export type ErrorLists = { readonly [Name in ApiName]?: readonly InjectedError[] }

type ErrorOf<Name extends keyof typeof errorsByApi> = (typeof errorsByApi)[Name][number]

/** Some of the possible errors of some APIs. */
export type ErrorSelection = { readonly [Name in keyof typeof errorsByApi]?: readonly ErrorOf<Name>[] }

/** The likeliest come first. */
const causes: { readonly [Name in InjectedError]?: Cause } = {
  NOT_LEADER_OR_FOLLOWER: { change: 'leader-moved' },
  REBALANCE_IN_PROGRESS: {
    if: (request) => request.api === apis.joinGroup || isOfMember(request),
    protocol: 'classic',
    change: 'rebalance-began',
  },
  NOT_COORDINATOR: { if: hasCoordinator, change: 'coordinator-moved' },
  COORDINATOR_LOAD_IN_PROGRESS: { if: ({ api, version }) => api !== apis.txnOffsetCommit || version >= 2 },
  COORDINATOR_NOT_AVAILABLE: { if: (request) => request.api === apis.findCoordinator || hasCoordinator(request) },
  UNKNOWN_MEMBER_ID: { if: isOfMember, change: 'member-removed' },
  ILLEGAL_GENERATION: { if: isOfMember, protocol: 'classic', change: 'generation-changed' },
  FENCED_LEADER_EPOCH: { if: hasLeaderEpoch, change: 'leader-moved' },
  LEADER_NOT_AVAILABLE: { if: ({ api, version }) => api === apis.metadata || version < 5 },
  REQUEST_TIMED_OUT: { if: waitsForReplicas },
  NOT_ENOUGH_REPLICAS: { if: waitsForReplicas },
  NOT_ENOUGH_REPLICAS_AFTER_APPEND: { if: waitsForReplicas },
  CONCURRENT_TRANSACTIONS: { if: mayMeetEndingTransaction },
  UNSTABLE_OFFSET_COMMIT: { if: ({ body }) => body['requireStable'] === true && topicsOf(body).length > 0 },
  STALE_MEMBER_EPOCH: { if: isOfMember, protocol: 'consumer' },
  FENCED_MEMBER_EPOCH: { if: isOfMember, change: 'generation-changed' },
  FETCH_SESSION_ID_NOT_FOUND: { if: ({ body }) => Number(body['sessionEpoch']) > 0, change: 'session-evicted' },
  UNKNOWN_TOPIC_OR_PARTITION: {},
  UNKNOWN_TOPIC_ID: { if: ({ version }) => version >= 13 },
  UNKNOWN_LEADER_EPOCH: { if: hasLeaderEpoch },
  OFFSET_NOT_AVAILABLE: { if: ({ version }) => version >= 5 },
  PRODUCER_FENCED: { if: (request) => canBeFenced(request) && knowsFencing(request), change: 'producer-fenced' },
  INVALID_PRODUCER_EPOCH: {
    if: (request) => canBeFenced(request) && !knowsFencing(request),
    change: 'producer-fenced',
  },
  INVALID_PRODUCER_ID_MAPPING: { change: 'producer-expired' },
  // Older versions get NOT_LEADER_OR_FOLLOWER instead (KIP-112).
  KAFKA_STORAGE_ERROR: { if: ({ api, version }) => version >= (api === apis.produce ? 4 : api === apis.fetch ? 6 : 0) },
  // Brokers before 2.6 give it while a partition moves, and later ones while their tiered storage starts.
  REPLICA_NOT_AVAILABLE: {},
  // A batch that is damaged on its way is refused.
  CORRUPT_MESSAGE: {},
  SHARE_SESSION_NOT_FOUND: {},
  NOT_CONTROLLER: {},
  UNKNOWN_SERVER_ERROR: {},
} satisfies Record<ErrorOf<keyof typeof errorsByApi> | 'UNKNOWN_SERVER_ERROR', Cause>

/** The likeliest come first. */
export const possibleErrors = Object.keys(causes) as readonly InjectedError[]

/** Returns undefined if the error is not one of the `possibleErrors` of the API. */
export function causeOf(error: InjectedError, api: Api): Cause | undefined {
  const ofApi = (errorsByApi as ErrorLists)[api.name as ApiName] ?? []
  return error === 'UNKNOWN_SERVER_ERROR' || ofApi.includes(error) ? causes[error] : undefined
}

/** Whether a well-configured cluster can give this request the error. */
export function canGet(request: AnyRequest, error: InjectedError): boolean {
  const cause = causeOf(error, request.api)
  return cause !== undefined && hasPlaceForError(request) && (cause.if?.(request) ?? true)
}

/** Whether a member of this group protocol can get the error. */
export function fitsProtocol(error: InjectedError, api: Api, protocol: NonNullable<Cause['protocol']>): boolean {
  return (causeOf(error, api)?.protocol ?? protocol) === protocol
}

/** An error that leaves a write in doubt is tried both ways: one finds what a client loses, and the other what it doubles. */
export function waysToFail(
  api: Api,
  error: InjectedError,
): readonly { readonly error: InjectedError; readonly isExecuted?: true }[] {
  const executed = { error, isExecuted: true } as const
  if (error === 'NOT_ENOUGH_REPLICAS_AFTER_APPEND') return [executed]
  const isInDoubt = api !== apis.initProducerId && leavesInDoubt(api.name, errorCode[error])
  return isInDoubt ? [{ error }, executed] : [{ error }]
}

/** The group and the member that a request names. Either is empty if it names none. */
export function memberOf({ body }: AnyRequest): { readonly groupId: string; readonly memberId: string } {
  const { groupId, memberId } = ofGroup(body)
  return { groupId: String(groupId ?? ''), memberId: String(memberId ?? '') }
}

/** Empty if the request is not transactional. */
export function transactionalIdOf({ body }: AnyRequest): string {
  return String(body['transactionalId'] ?? body['v3AndBelowTransactionalId'] ?? '')
}

/** The group or transactional id whose coordinator must get the request, or an empty string. */
export function coordinatedBy(request: AnyRequest): string {
  const { groupId } = memberOf(request)
  return groupId === '' || request.api === apis.addOffsetsToTxn ? transactionalIdOf(request) : groupId
}

function hasPlaceForError({ api, body }: AnyRequest): boolean {
  if (api === apis.fetch) return topicsOf(body).length > 0 || Number(body['sessionEpoch']) > 0
  return api === apis.metadata ? topicsOf(body).length > 0 : body['acks'] !== 0
}

function hasCoordinator(request: AnyRequest): boolean {
  return coordinatedBy(request) !== ''
}

/** A member of the newer protocol has an id of its own before the coordinator knows it, and then its epoch is 0. */
function isOfMember(request: AnyRequest): boolean {
  return memberOf(request).memberId !== '' && Number(ofGroup(request.body)['memberEpoch'] ?? 1) > 0
}

function hasLeaderEpoch({ body }: AnyRequest): boolean {
  return topicsOf(body).some(({ partitions }) =>
    (partitions as readonly Values[]).some(({ currentLeaderEpoch }) => Number(currentLeaderEpoch) >= 0),
  )
}

function waitsForReplicas({ api, body }: AnyRequest): boolean {
  return api !== apis.produce || body['acks'] === -1
}

/** A write gets the error only in the versions that add its partition to the transaction (KIP-890). */
function mayMeetEndingTransaction(request: AnyRequest): boolean {
  const { api, version } = request
  const since = api === apis.produce ? 12 : api === apis.txnOffsetCommit ? 5 : 0
  return transactionalIdOf(request) !== '' && version >= since
}

function canBeFenced(request: AnyRequest): boolean {
  return transactionalIdOf(request) !== '' && request.body['producerId'] !== -1
}

/** Only the transaction coordinator returns PRODUCER_FENCED, and only in the versions of KIP-588. */
function knowsFencing({ api, version }: AnyRequest): boolean {
  return api !== apis.produce && api !== apis.txnOffsetCommit && version >= (api === apis.initProducerId ? 4 : 2)
}

function topicsOf(body: Values): readonly Values[] {
  return (ofGroup(body)['topics'] ?? []) as readonly Values[]
}

/** The newer versions of OffsetFetch have a list of groups. */
function ofGroup(body: Values): Values {
  return (body['groups'] as readonly Values[] | undefined)?.[0] ?? body
}
