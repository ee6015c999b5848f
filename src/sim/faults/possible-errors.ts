/**
 * The errors that a well-configured cluster can give to a correct request, and what has then happened in the cluster.
 * `protocol/client-reactions.ts` says which API has which error. This table adds the conditions on the request.
 *
 * The other errors of that table are left out, because they
 * - mean that a permission, a setting or the request is wrong, as TOPIC_AUTHORIZATION_FAILED and MESSAGE_TOO_LARGE do;
 * - mean that data is gone, as OFFSET_OUT_OF_RANGE, INCONSISTENT_TOPIC_ID and GROUP_ID_NOT_FOUND do;
 * - follow from earlier requests, so that the broker gives them by itself, as with MEMBER_ID_REQUIRED, INVALID_TXN_STATE,
 *   INVALID_FETCH_SESSION_EPOCH and OUT_OF_ORDER_SEQUENCE_NUMBER;
 * - or no longer come from brokers, as NETWORK_EXCEPTION, DUPLICATE_SEQUENCE_NUMBER and UNKNOWN_PRODUCER_ID.
 */

import { type Api, apis } from '../../protocol/apis.ts'
import { isExpected } from '../../protocol/client-reactions.ts'
import { type ErrorName, errorCode } from '../../protocol/errors.ts'

export type InjectedError = Exclude<ErrorName, 'NONE'>

type Values = Readonly<Record<string, unknown>>

export interface AnyRequest {
  readonly api: Api
  readonly version: number
  readonly body: Values
}

export interface Cause {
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

/** The likeliest come first. */
const causes: { readonly [Name in InjectedError]?: Cause } = {
  NOT_LEADER_OR_FOLLOWER: { change: 'leader-moved' },
  REBALANCE_IN_PROGRESS: {
    if: (request) => request.api === apis.joinGroup || isOfMember(request),
    protocol: 'classic',
    change: 'rebalance-began',
  },
  NOT_COORDINATOR: { if: hasCoordinator, change: 'coordinator-moved' },
  COORDINATOR_LOAD_IN_PROGRESS: {},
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
  FENCED_MEMBER_EPOCH: {
    if: (request) => request.api === apis.consumerGroupHeartbeat && isOfMember(request),
    change: 'generation-changed',
  },
  FETCH_SESSION_ID_NOT_FOUND: { if: ({ body }) => Number(body['sessionEpoch']) > 0, change: 'session-evicted' },
  UNKNOWN_TOPIC_OR_PARTITION: {},
  UNKNOWN_TOPIC_ID: { if: ({ version }) => version >= 13 },
  UNKNOWN_LEADER_EPOCH: { if: hasLeaderEpoch },
  OFFSET_NOT_AVAILABLE: { if: ({ api, version }) => api === apis.listOffsets && version >= 5 },
  PRODUCER_FENCED: { if: (request) => canBeFenced(request) && knowsFencing(request), change: 'producer-fenced' },
  INVALID_PRODUCER_EPOCH: {
    if: (request) => canBeFenced(request) && !knowsFencing(request),
    change: 'producer-fenced',
  },
  // An id expires only between two transactions.
  INVALID_PRODUCER_ID_MAPPING: { if: ({ api }) => api === apis.addPartitionsToTxn, change: 'producer-expired' },
  KAFKA_STORAGE_ERROR: {},
  // Brokers before 2.6 give it while a partition moves, and later ones while their tiered storage starts.
  REPLICA_NOT_AVAILABLE: {},
  // A batch that is damaged on its way is refused. For a fetch it would mean a damaged log.
  CORRUPT_MESSAGE: { if: ({ api }) => api === apis.produce },
  UNKNOWN_SERVER_ERROR: {},
}

/** The likeliest come first. */
export const possibleErrors = Object.keys(causes) as readonly InjectedError[]

/** Returns undefined if the error is not one of the `possibleErrors` of the API. */
export function causeOf(error: InjectedError, api: Api): Cause | undefined {
  return error === 'UNKNOWN_SERVER_ERROR' || isExpected(api.name, errorCode[error]) ? causes[error] : undefined
}

/** Whether a well-configured cluster can give this request the error. */
export function canGet(request: AnyRequest, error: InjectedError): boolean {
  const cause = causeOf(error, request.api)
  return cause !== undefined && hasPlaceForError(request) && (cause.if?.(request) ?? true)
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
