/**
 * What the broker executes of a request in a share session that gets a scripted error. The session must stay as the client
 * believes it to be, and no record may be locked for a response that the client never sees.
 */

import { isTopicOf, type NamedPartition } from '../../protocol/error-answer.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import { SHARE_SESSION_EPOCH, type ShareAcknowledgeRequest } from '../../protocol/messages/79-share-acknowledge.ts'
import type { Decoded, Message } from '../../protocol/schema.ts'

interface ShareError {
  readonly code: ErrorCode
  /** Whether the acknowledgements that get the error are stored anyway. */
  readonly carriedOut: boolean
  /** Default: the whole request fails. */
  readonly target?: NamedPartition
}

/** The result acquires no records. It closes the session if the error says that there is none. */
export function failedShareRequest(body: Decoded<Message>, { code, carriedOut, target }: ShareError): Decoded<Message> {
  const request = body as ShareAcknowledgeRequest
  const topics = request.topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((each) => {
      const isHit = target === undefined || (isTopicOf(target, topic) && each.partitionIndex === target.partition)
      return isHit && !carriedOut ? { ...each, acknowledgementBatches: [] } : each
    }),
  }))
  const closes = target === undefined && code === errorCode.SHARE_SESSION_NOT_FOUND
  const shareSessionEpoch = closes ? SHARE_SESSION_EPOCH.close : request.shareSessionEpoch
  return { ...body, topics, shareSessionEpoch, maxRecords: 0 } as Decoded<Message>
}
