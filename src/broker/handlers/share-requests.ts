/** What ShareFetch and ShareAcknowledge have in common: their checks, their acknowledgements, and the form of their responses. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { ShareAcknowledgeRequest } from '../../protocol/messages/79-share-acknowledge.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { getOrInsert } from '../../world/maps.ts'
import { whenAll } from '../delayed/when-all.ts'
import { parseAcknowledgements } from '../queues/acknowledgements.ts'
import { type Outcome, outcomeOf, SUCCESS } from '../queues/outcome.ts'
import { type ShareSession, type ShareTarget, targetKey } from '../queues/share-sessions.ts'
import type { Partition } from '../replication/partition.ts'
import { type LeaderHint, LeaderHints } from './leader-hints.ts'
import { denialOf } from './needs.ts'
import type { AuthorizedContext, Services } from './services.ts'
import { isShareProtocolEnabled } from './share-protocol.ts'

/** The length of a UUID with hyphens. */
const MEMBER_ID_LENGTH_MAX = 36

/** The group is checked by the handlers, because its id may be null. */
export const shareNeeds = { perResource: ['Group:Read', 'Topic:Read'], denied: refusal } as const

export type ShareContext = AuthorizedContext<(typeof shareNeeds.perResource)[number]>

/** A request that has its session. */
export interface ShareCall {
  readonly services: Services
  readonly context: ShareContext
  readonly session: ShareSession
}

/** The response to a request that fails as a whole. */
export function refusal(outcome: Outcome) {
  return { throttleTimeMs: 0, ...outcome, acquisitionLockTimeoutMs: 0, responses: [], nodeEndpoints: [] }
}

/** Returns the sender's group and member id, or the error of the whole request. */
export function identify(
  services: Services,
  { access }: ShareContext,
  { groupId, memberId }: ShareAcknowledgeRequest,
): { readonly group: string; readonly member: string } | Outcome {
  if (groupId === null) return outcomeOf(errorCode.INVALID_REQUEST, 'The group id is missing.')
  if (!access.allows('Group:Read', groupId)) return denialOf('Group:Read')
  if (!isShareProtocolEnabled(services)) return outcomeOf(errorCode.UNSUPPORTED_VERSION)
  if (!memberId || memberId.length > MEMBER_ID_LENGTH_MAX)
    return outcomeOf(errorCode.INVALID_REQUEST, `The member id must have 1 to ${MEMBER_ID_LENGTH_MAX} characters.`)
  return { group: groupId, member: memberId }
}

/** Returns the partition if the sender may read it and this broker leads it. */
export function ledPartition({ services, context }: ShareCall, target: ShareTarget): Partition | ErrorCode {
  const topic = services.image.topicById(target.topicId)?.name
  if (topic === undefined) return errorCode.UNKNOWN_TOPIC_ID
  if (!context.access.allows('Topic:Read', topic)) return errorCode.TOPIC_AUTHORIZATION_FAILED
  return services.partitions.led(topic, target.partitionIndex)
}

/**
 * Applies the acknowledgements of a request. If it lists a partition twice, the last entry counts. A partition without
 * acknowledgements has a result only if that is an error.
 */
export function acknowledgeAll(
  call: ShareCall,
  { topics, isRenewAck }: ShareAcknowledgeRequest,
  done: (results: readonly (ShareTarget & Outcome)[]) => void,
): void {
  const listed = new Map(
    topics.flatMap(({ topicId, partitions }) =>
      partitions.map(({ partitionIndex, acknowledgementBatches: batches }) => {
        const result: ShareTarget & Outcome = { topicId, partitionIndex, errorCode: errorCode.NONE, errorMessage: null }
        return [targetKey(topicId, partitionIndex), { result, batches }] as const
      }),
    ),
  )
  const entries = [...listed.values()]
  whenAll(
    entries,
    ({ result, batches }, finished) => {
      const end = (outcome: Outcome): void => {
        Object.assign(result, outcome)
        finished()
      }
      const partition = ledPartition(call, result)
      if (partition === errorCode.UNKNOWN_TOPIC_ID) return end(outcomeOf(partition))
      const ranges = parseAcknowledgements(batches, isRenewAck)
      if (ranges === undefined)
        return end(
          outcomeOf(errorCode.INVALID_REQUEST, 'The acknowledgements must be ascending ranges with valid types.'),
        )
      if (typeof partition === 'number') return end(outcomeOf(partition))
      if (ranges.length === 0) return end(SUCCESS)
      call.services.queues.acknowledge(call.session, partition, ranges, end)
    },
    () =>
      done(
        entries.flatMap(({ result, batches }) =>
          batches.length > 0 || result.errorCode !== errorCode.NONE ? result : [],
        ),
      ),
  )
}

/** Groups the results by topic, and names the leaders of the partitions that are led elsewhere. */
export function shareResponse<Result extends ShareTarget & Outcome>(
  { services, context, session }: ShareCall,
  results: Iterable<Result>,
) {
  const hints = new LeaderHints(services, context)
  const topics = new Map<Uuid, (Result & { currentLeader: LeaderHint })[]>()
  for (const result of results) {
    const { topicId, partitionIndex } = result
    const moved = result.errorCode === errorCode.NOT_LEADER_OR_FOLLOWER ? services.image.topicById(topicId) : undefined
    const currentLeader = moved === undefined ? { leaderId: 0, leaderEpoch: 0 } : hints.of(moved.name, partitionIndex)
    getOrInsert(topics, topicId, () => []).push({ currentLeader, ...result })
  }
  return {
    throttleTimeMs: 0,
    errorCode: errorCode.NONE,
    acquisitionLockTimeoutMs: services.queues.settingsOf(session.group).lockMs,
    responses: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
    nodeEndpoints: hints.endpoints,
  }
}
