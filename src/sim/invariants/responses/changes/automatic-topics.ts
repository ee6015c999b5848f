import { checkEach, protocolRule } from '../../invariant.ts'

/** The state holds the names that clients have asked to create, directly or by a Metadata request that may create them. */
export const automaticTopics = protocolRule<Set<string>>('S32 topics are created automatically only if allowed', {
  statement:
    'A topic that no client has asked to create is internal, or was named in a Metadata request that allows its creation while auto.create.topics.enable is true.',
  source: 'KIP-361; Kafka documentation, auto.create.topics.enable',
  initial: () => new Set(),
  on: {
    CreateTopicsRequest(allowed, { isFromClient, body }) {
      if (isFromClient) for (const { name } of body.topics) allowed.add(name)
    },
    MetadataRequest(allowed, { node, request, body }, { settings }) {
      if (request.version >= 4 && !body.allowAutoTopicCreation) return
      if (settings.brokerValue(node, 'auto.create.topics.enable', 0).trim().toLowerCase() === 'false') return
      for (const { name } of body.topics ?? []) allowed.add(name ?? '')
    },
    MetadataBatchCommitted: (allowed, { records }) =>
      checkEach(records, (record) => {
        if (record.type !== 'TopicRecord' || record.name.startsWith('__')) return undefined
        return allowed.has(record.name) || `topic "${record.name}" is created, although no request allows that`
      }),
  },
})
