/**
 * TxnOffsetCommit (key 28), versions 0 to 6: stores a group's offsets as part of a transaction. They take effect when the
 * transaction commits.
 *
 * Before the first append of a transaction, the broker verifies with the transaction coordinator that the group's partition
 * belongs to it (KIP-890). Version 5 adds the partition instead, and version 4 can return TRANSACTION_ABORTABLE. Since
 * version 3 the request names the consumer and its generation, so a producer whose consumer has lost its partitions is
 * fenced (KIP-447). Version 6 has topic ids, and the errors of the consumer protocol (KIP-1319).
 *
 * The records have the topic id, so an offset is never returned for a later topic with the same name.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { Decoded } from '../../protocol/schema.ts'
import { OffsetCommit, type RequestedTopic } from '../groups/offsets/offset-commit.ts'
import type { VerificationMode, Verified } from '../transactions/verification/verifier.ts'
import { handler, type Services } from './services.ts'

/** The first version whose clients retry after COORDINATOR_LOAD_IN_PROGRESS (KAFKA-7296). */
const LOADING_ERROR_SINCE = 2
const ABORTABLE_SINCE = 4
const ADDING_SINCE = 5
const TOPIC_IDS_SINCE = 6

type Request = Decoded<typeof apis.txnOffsetCommit.request>

const needs = { required: ['TransactionalId:Write', 'Group:Read'], perResource: ['Topic:Read'] } as const

export const handleTxnOffsetCommit = handler(
  apis.txnOffsetCommit,
  needs,
  (services, { apiVersion, access }, request, answer) => {
    const { image, observer } = services
    const nameOf = ({ name, topicId }: Request['topics'][number]) =>
      apiVersion < TOPIC_IDS_SINCE ? name : image.topicById(topicId)?.name
    const topics = request.topics.map((topic) => {
      const name = nameOf(topic)
      return { name, partitions: topic.partitions, isDenied: name !== undefined && !access.allows('Topic:Read', name) }
    })
    verify(services, { ...request, topics }, modeOf(apiVersion), ({ errorCode: error, guard }) => {
      if (observer.watching) observer.tell({ type: 'OffsetsVerified', group: request.groupId, error, request })
      // Topics, members and the coordinator may have changed during the verification, so they are checked after it.
      const current = topics.map((topic, at) =>
        nameOf(request.topics[at]!) === topic.name ? topic : { ...topic, name: undefined },
      )
      const commit = new OffsetCommit(image, request.groupId, current)
      const respond = (outcome: ErrorCode): void => {
        commit.complete(translated(outcome, apiVersion))
        answer({
          topics: request.topics.map(({ name, topicId }, at) => ({ name, topicId, partitions: commit.results[at]! })),
        })
      }
      if (error !== errorCode.NONE || commit.isEmpty) return respond(error)
      write(services, { request, commit, guard }, respond)
    })
  },
)

function modeOf(apiVersion: number): VerificationMode {
  if (apiVersion >= ADDING_SINCE) return 'add'
  return apiVersion >= ABORTABLE_SINCE ? 'verify-abortable' : 'verify'
}

/** Asks the transaction coordinator, unless the request fails anyway or has nothing to store. */
function verify(
  services: Services,
  request: Omit<Request, 'topics'> & { readonly topics: readonly RequestedTopic[] },
  mode: VerificationMode,
  done: (verified: Verified) => void,
): void {
  const { image, groups, verifier } = services
  const { transactionalId, groupId, producerId, producerEpoch } = request
  const skip = (error: ErrorCode): void => done({ errorCode: error, guard: undefined })
  if (new OffsetCommit(image, groupId, request.topics).isEmpty) return skip(errorCode.NONE)
  if (groupId === '') return skip(errorCode.INVALID_GROUP_ID)
  const shard = groups.shardOf(groupId)
  if (typeof shard === 'number') return skip(shard)
  // No coordinator issues such ids or epochs, and they must not reach the log if verification is disabled.
  if (producerId < 0) return skip(errorCode.INVALID_PRODUCER_ID_MAPPING)
  if (producerEpoch < 0) return skip(errorCode.INVALID_PRODUCER_EPOCH)
  const producer = { transactionalId, producerId, producerEpoch }
  const appends = [{ partition: groups.partitionOf(groupId)!, baseSequence: -1 }]
  verifier.verify({ producer, mode, appends }, ([verified]) => done(verified!))
}

function write(
  { groups, world, settings, observer }: Services,
  {
    request,
    commit,
    guard,
  }: { readonly request: Request; readonly commit: OffsetCommit; readonly guard: Verified['guard'] },
  done: (error: ErrorCode) => void,
): void {
  const {
    groupId,
    memberId,
    groupInstanceId: instanceId,
    generationIdOrMemberEpoch: generation,
    producerId,
    producerEpoch,
  } = request
  const shard = groups.shardOf(groupId)
  if (typeof shard === 'number') return done(shard)
  commit.limitMetadata(settings.value('offset.metadata.max.bytes'))
  const problem = shard.commitProblem(groupId, {
    memberId,
    instanceId,
    generation,
    knowsEpochs: true,
    isTransactional: true,
    partitions: commit.valid,
  })
  if (problem !== undefined) return done(problem)
  const times = { committedMs: world.clock.wallMs(), expiresMs: -1 }
  const records = commit.records(times)
  const isAppended = shard.log.write(records, done, { producerId, producerEpoch, guard })
  if (isAppended) observer.enter('offsets-pending', { group: groupId })
}

/** Replaces an error that producers do not expect from this API by one that makes them do the right thing. */
function translated(error: ErrorCode, apiVersion: number): ErrorCode {
  switch (error) {
    case errorCode.GROUP_ID_NOT_FOUND:
    case errorCode.STALE_MEMBER_EPOCH:
      return apiVersion < TOPIC_IDS_SINCE ? errorCode.ILLEGAL_GENERATION : error
    // The producer retries without looking up the coordinator again.
    case errorCode.NETWORK_EXCEPTION:
    case errorCode.COORDINATOR_LOAD_IN_PROGRESS:
      return apiVersion < LOADING_ERROR_SINCE
        ? errorCode.COORDINATOR_NOT_AVAILABLE
        : errorCode.COORDINATOR_LOAD_IN_PROGRESS
    case errorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case errorCode.NOT_ENOUGH_REPLICAS:
    case errorCode.REQUEST_TIMED_OUT:
      return errorCode.COORDINATOR_NOT_AVAILABLE
    case errorCode.NOT_LEADER_OR_FOLLOWER:
    case errorCode.KAFKA_STORAGE_ERROR:
      return errorCode.NOT_COORDINATOR
    default:
      return error
  }
}
