/** Topics that a broker creates because a Metadata request names them. */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Responded } from '../../model/controller/controllers.ts'
import { DefaultMap } from '../../model/default-map.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import { checkEach, guarantee, protocolRule } from '../invariant.ts'
import { isDisabled } from './topics.ts'

/** The state holds the names that clients have asked to create, directly or by a Metadata request that may create them. */
export const automaticTopics = protocolRule<Set<string>>('S32 topics are created automatically only if allowed', {
  statement:
    'A topic that no client has asked to create is internal, or was named in a Metadata request that allows its creation while auto.create.topics.enable is true.',
  source: 'KIP-361; Kafka documentation, auto.create.topics.enable',
  initial: () => new Set(),
  CreateTopicsRequest(allowed, { isFromClient, body }) {
    if (isFromClient) for (const { name } of body.topics) allowed.add(name)
  },
  MetadataRequest(allowed, fact, model) {
    for (const name of creatableNames(fact, model)) allowed.add(name)
  },
  MetadataBatchCommitted: (allowed, { records }) =>
    checkEach(records, (record) => {
      if (record.type !== 'TopicRecord' || record.name.startsWith('__')) return undefined
      return allowed.has(record.name) || `topic "${record.name}" is created, although no request allows that`
    }),
})

/** The state has, for each name, the brokers that were asked about it, and whether a client has asked to create it. */
export const automaticDefaults = guarantee<DefaultMap<string, { brokers: Set<number>; isRequested: boolean }>>(
  'S32 automatic topics have the defaults of their broker',
  {
    statement:
      'An automatic topic gets the num.partitions and default.replication.factor of a broker that was asked about it, whichever controller creates it. Only a value that is not set on that broker comes from the controller.',
    source: 'Kafka 4.4, DefaultAutoTopicCreationManager',
    initial: () => new DefaultMap(() => ({ brokers: new Set(), isRequested: false })),
    CreateTopicsRequest(names, { isFromClient, body }) {
      if (isFromClient) for (const { name } of body.topics) names.of(name).isRequested = true
    },
    MetadataRequest(names, fact, model) {
      for (const name of creatableNames(fact, model)) names.of(name).brokers.add(fact.node)
    },
    ControllerResponded(names, fact, model) {
      if (fact.request.api !== apis.createTopics.key) return undefined
      const { response, term } = fact as Responded<'CreateTopics'>
      return checkEach(response.topics, ({ name, errorCode: code, numPartitions, replicationFactor }) => {
        const { brokers, isRequested } = names.of(name)
        if (code !== errorCode.NONE || isRequested || brokers.size === 0 || name.startsWith('__')) return undefined
        const actual = shapeOf(numPartitions, replicationFactor)
        const expected = [...brokers].map((id) => expectedShape(model.node(id), term.node))
        return (
          expected.includes(actual) || `topic "${name}" is created with ${actual}; expected ${expected.join(', or ')}`
        )
      })
    },
  },
)

function creatableNames({ node, request, body }: FactOf<'MetadataRequest'>, model: Model): readonly string[] {
  const isAllowed = request.version < 4 || body.allowAutoTopicCreation
  if (!isAllowed || isDisabled(model, node, 'auto.create.topics.enable')) return []
  return (body.topics ?? []).map(({ name }) => name ?? '')
}

function expectedShape(broker: Node, controller: Node): string {
  const countOf = (name: 'num.partitions' | 'default.replication.factor') =>
    (broker.isSet(name) ? broker : controller).setting(name)
  return shapeOf(countOf('num.partitions'), countOf('default.replication.factor'))
}

function shapeOf(partitions: number, replicas: number): string {
  return `partition count ${partitions} and replication factor ${replicas}`
}
