/**
 * CreateTopics (key 19), versions 2 to 7: responds for each topic once the changes are committed.
 *
 * From version 5, the response includes partitions, replication factor and configs (KIP-525); from 7, the topic id. As
 * in Kafka, the timeout limits the time until processing begins, so 0 ms always times out. Not supported: quotas
 * (KIP-599), policies.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { CreateTopicsResponseInput } from '../../protocol/messages/19-create-topics.ts'
import { describeTopic } from '../config/describe-settings.ts'
import { deadlineIn } from '../controller/deadline.ts'
import { createTopics, type TopicOutcome } from '../controller/topic-creation.ts'
import { handler, type Services } from './services.ts'

const needs = { perResource: ['Cluster:Create', 'Topic:Create', 'Topic:DescribeConfigs'] } as const

export const handleCreateTopics = handler(apis.createTopics, needs, (services, _context, request, answer) => {
  const { controller } = services
  const { topics, validateOnly, timeoutMs } = request
  createTopics(controller, { topics, validateOnly, deadline: deadlineIn(controller, timeoutMs) }, (outcomes) =>
    answer({ topics: outcomes.map((outcome) => respond(services, outcome)) }),
  )
})

function respond({ settings }: Services, outcome: TopicOutcome): CreateTopicsResponseInput['topics'][number] {
  const { name, topicId, errorCode: code, errorMessage, numPartitions, replicationFactor, configs } = outcome
  return {
    name,
    topicId,
    errorCode: code,
    errorMessage,
    numPartitions,
    replicationFactor,
    configs:
      code !== errorCode.NONE
        ? []
        : describeTopic(settings, configs).map((setting) => ({
            // Values are echoed as written, such as ` 7` or `+7`. Only DescribeConfigs normalizes them.

            name: setting.name,
            value: configs.get(setting.name) ?? setting.value,
            readOnly: false,
            isSensitive: false,
            configSource: setting.source,
          })),
  }
}
