/**
 * DeleteTopics (key 20), versions 1 to 6: responds for each topic once the deletions are committed.
 *
 * With `delete.topic.enable=false` nothing is deleted; that has its own error code from version 3 (KIP-322). Version 5
 * adds error messages, and version 6 topic ids (KIP-516). The timeout limits the time until processing begins. From
 * version 5, topics over the sender's quota are refused (KIP-599).
 */

import { CLUSTER_NAME } from '../../protocol/acls.ts'
import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import { deadlineIn } from '../controller/deadline.ts'
import { deleteTopics } from '../controller/topic-deletion.ts'
import { mutationAccount } from './mutation-account.ts'
import { handler } from './services.ts'

const needs = { perResource: ['Cluster:Delete', 'Topic:Delete', 'Topic:Describe'] } as const

export const handleDeleteTopics = handler(apis.deleteTopics, needs, (services, context, request, answer) => {
  const { apiVersion, access } = context
  const { charge, throttleMs } = mutationAccount(services, context, apis.deleteTopics)
  const { controller, settings } = services
  const named = request.topicNames.map((name) => ({ name, topicId: ZERO_UUID }))
  const topics = apiVersion >= 6 ? request.topics : named
  if (!settings.value('delete.topic.enable')) {
    const code = apiVersion < 3 ? errorCode.INVALID_REQUEST : errorCode.TOPIC_DELETION_DISABLED
    const responses = topics.map((topic) => ({ ...topic, errorCode: code, errorMessage: null }))
    return answer({ throttleTimeMs: 0, responses })
  }
  const permissions = access.allowsQuietly('Cluster:Delete', CLUSTER_NAME)
    ? undefined
    : {
        mayDelete: (name: string) => access.allows('Topic:Delete', name),
        mayDescribe: (name: string) => access.allowsQuietly('Topic:Describe', name),
      }
  deleteTopics(
    controller,
    { topics, permissions, charge, deadline: deadlineIn(controller, request.timeoutMs) },
    (responses) => answer({ throttleTimeMs: throttleMs(), responses }),
  )
})
