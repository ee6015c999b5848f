/** What AlterShareGroupOffsets and DeleteShareGroupOffsets have in common. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import type { Access } from '../authorization/access.ts'
import type { Denial } from './needs.ts'
import type { Services } from './services.ts'
import { errorFields } from './share-protocol.ts'

/** The response for an error of the group. */
export function refusedChange(error: ErrorCode, notFoundMessage?: string) {
  const message = error === errorCode.GROUP_ID_NOT_FOUND ? notFoundMessage : undefined
  return { throttleTimeMs: 0, responses: [], ...errorFields(error, message) }
}

export function deniedChange(denial: Denial) {
  return { throttleTimeMs: 0, responses: [], ...denial }
}

/** Looks up a topic. If it is denied or unknown, it has a problem, and neither an id nor partitions. */
export function readableTopic({ image }: Services, access: Access<'Topic:Read'>, name: string) {
  const isAllowed = access.allows('Topic:Read', name)
  const topic = isAllowed ? image.topic(name) : undefined
  if (topic !== undefined) return { topicId: topic.id, partitionCount: topic.partitions.length, problem: undefined }
  const problem = isAllowed ? errorCode.UNKNOWN_TOPIC_OR_PARTITION : errorCode.TOPIC_AUTHORIZATION_FAILED
  return { topicId: ZERO_UUID, partitionCount: 0, problem }
}
