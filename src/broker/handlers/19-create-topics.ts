/**
 * CreateTopics (key 19), versions 2 to 7: responds for each topic once the changes are committed.
 *
 * From version 5, the response includes partitions, replication factor and configs (KIP-525); from 7, the topic id. As
 * in Kafka, the timeout limits the time until processing begins, so 0 ms always times out. From version 6, topics over
 * the sender's quota are refused (KIP-599). Not supported: policies.
 */

import { CLUSTER_NAME } from '../../protocol/acls.ts'
import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { CreateTopicsResponseInput } from '../../protocol/messages/19-create-topics.ts'
import { describeTopic } from '../config/describe-settings.ts'
import { deadlineIn } from '../controller/deadline.ts'
import { createTopics, type TopicOutcome } from '../controller/topic-creation.ts'
import { mutationAccount } from './mutation-account.ts'
import { handler, type Services } from './services.ts'

const CONFIGS_SINCE = 5

const needs = { perResource: ['Cluster:Create', 'Topic:Create', 'Topic:DescribeConfigs'] } as const

export const handleCreateTopics = handler(apis.createTopics, needs, (services, context, request, answer) => {
  const { apiVersion, access } = context
  const { charge, throttleMs } = mutationAccount(services, context, apis.createTopics)
  const { controller } = services
  const { topics, validateOnly, timeoutMs } = request
  const names = access.allowsQuietly('Cluster:Create', CLUSTER_NAME) ? [] : topics.map(({ name }) => name)
  const denied = new Set(names.filter((name) => !access.allows('Topic:Create', name)))
  const isHidden = ({ name, errorCode: code }: TopicOutcome): boolean =>
    apiVersion >= CONFIGS_SINCE && code === errorCode.NONE && !access.allowsQuietly('Topic:DescribeConfigs', name)
  createTopics(
    controller,
    { topics, validateOnly, denied, charge, deadline: deadlineIn(controller, timeoutMs) },
    (outcomes) =>
      answer({
        throttleTimeMs: throttleMs(),
        topics: outcomes.map((outcome) => (isHidden(outcome) ? withoutConfigs(outcome) : respond(services, outcome))),
      }),
  )
})

/** The result for a client that has created the topic but may not describe its configs. */
function withoutConfigs({ name, topicId }: TopicOutcome): CreateTopicsResponseInput['topics'][number] {
  const created = { name, topicId, errorCode: errorCode.NONE, errorMessage: null }
  return { ...created, topicConfigErrorCode: errorCode.TOPIC_AUTHORIZATION_FAILED, configs: [] }
}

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
