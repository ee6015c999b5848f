/** What ConsumerGroupHeartbeat and ShareGroupHeartbeat have in common: their permissions and their responses. */

import type { ErrorCode } from '../../protocol/errors.ts'
import { listed } from '../groups/consumer/assignment.ts'
import type { HeartbeatAnswer } from '../groups/consumer/group-step.ts'
import { shortened } from '../groups/members/shortened.ts'
import type { Denial } from './needs.ts'

export const heartbeatNeeds = {
  required: ['Group:Read'],
  perResource: ['Topic:Describe'],
  denied: ({ errorCode }: Denial) => heartbeatRefusal(errorCode),
} as const

export function heartbeatRefusal(errorCode: ErrorCode, errorMessage: string | null = null) {
  return { throttleTimeMs: 0, errorCode, errorMessage, memberEpoch: 0, heartbeatIntervalMs: 0 }
}

export function heartbeatResponse({ error, message, assignment, ...member }: HeartbeatAnswer) {
  return {
    throttleTimeMs: 0,
    ...member,
    errorCode: error,
    errorMessage: message === null ? null : shortened(message),
    assignment: assignment === undefined ? null : { topicPartitions: listed(assignment) },
  }
}

export function isBlank(text: string | null): boolean {
  return text?.trim() === ''
}
