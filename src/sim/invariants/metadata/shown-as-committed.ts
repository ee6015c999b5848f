/** A response may wait behind others on its connection, so it matches any image that its node had since the request was sent. */

import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { MetadataResponse } from '../../../protocol/messages/03-metadata.ts'
import type { OnWire } from '../../facts/facts.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import type { FactOf } from '../../model/facts.ts'
import { type CommittedPartition, RESOURCE_TOPIC } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { sameOrder } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import { protocolRule } from '../invariant.ts'

/** Kafka's `ConfigSource` of a topic's own setting. */
const DYNAMIC_TOPIC = 1
/** Earlier versions of Metadata have no topic ids. */
const TOPIC_IDS_SINCE = 10

/** The state holds the end of the node's image when each request was sent. */
export const shownAsCommitted = protocolRule<
  WeakMap<SeenRequest, { readonly incarnation: number; readonly imageEnd: number }>
>('S7 shown as committed', {
  statement:
    'A broker shows exactly the topics, partitions and settings that were committed at the offset of its image.',
  source: 'KIP-500; KIP-631',
  initial: () => new WeakMap(),
  on: {
    Request: (images, { node, request }, model) => {
      if (request.api !== apis.metadata && request.api !== apis.describeConfigs) return undefined
      const { incarnation, imageEnd } = model.node(node)
      return void images.set(request, { incarnation, imageEnd })
    },
    MetadataResponse: (images, fact, model) =>
      compare(model, fact, images.get(fact.request), (state) => wrongTopics(state, fact)),
    DescribeConfigsResponse: (images, fact, model) =>
      compare(model, fact, images.get(fact.request), (state) => wrongSettings(state, fact)),
  },
})

function compare(
  model: Model,
  { node }: OnWire,
  first: Pick<Node, 'incarnation' | 'imageEnd'> | undefined,
  difference: (state: PastState) => string | undefined,
) {
  const { incarnation, imageEnd } = model.node(node)
  if (first?.incarnation !== incarnation) return undefined
  const states = model.metadataHistory.since(first.imageEnd).filter(({ endOffset }) => endOffset <= imageEnd)
  if (states.some((state) => difference(state) === undefined)) return true
  return `node ${node} has applied the metadata up to offset ${imageEnd}, but reports ${difference(states.at(-1)!)}`
}

function wrongTopics(state: PastState, { request, body: { topics } }: FactOf<'MetadataResponse'>): string | undefined {
  if (request.body.topics === null) {
    const missing = [...state.topics.values()].find((name) => !topics.some((topic) => topic.name === name))
    if (missing !== undefined) return `no topic ${missing}`
    if (topics.length !== state.topics.size) return `${topics.length} topics of ${state.topics.size}`
  }
  for (const { errorCode: code, name, topicId, partitions } of topics) {
    if (code !== errorCode.NONE || request.version < TOPIC_IDS_SINCE) continue
    if (state.topics.get(topicId) !== name) return `topic ${name} with the id ${topicId}`
    const odd = partitions.find((shown) => !matches(shown, state.partition(topicId, shown.partitionIndex)))
    if (odd !== undefined) return `partition ${name}-${odd.partitionIndex} as ${JSON.stringify(odd)}`
    if (state.hasPartition(topicId, partitions.length)) return `${partitions.length} partitions of topic ${name}`
  }
  return undefined
}

/** A leader that has not loaded the partition yet is not shown. */
function matches(
  shown: MetadataResponse['topics'][number]['partitions'][number],
  partition: CommittedPartition | undefined,
): boolean {
  if (partition === undefined || (shown.leaderId !== partition.leader && shown.leaderId !== -1)) return false
  const { leaderEpoch, replicas, isr } = partition
  return shown.leaderEpoch === leaderEpoch && sameOrder(shown.replicaNodes, replicas) && sameOrder(shown.isrNodes, isr)
}

function wrongSettings(state: PastState, { request, body }: FactOf<'DescribeConfigsResponse'>): string | undefined {
  for (const [at, { errorCode: code, resourceType, resourceName: topic, configs }] of body.results.entries()) {
    if (code !== errorCode.NONE || resourceType !== RESOURCE_TOPIC) continue
    const keys = request.body.resources[at]?.configurationKeys
    const committed = state.configsOf(topic)
    const own = configs.filter(({ configSource }) => configSource === DYNAMIC_TOPIC)
    // Kafka shows a ratio of 0 or 1 as Java prints it: `0.0`.
    const odd = own.find(({ name, value }) => value !== committed.get(name) && value !== `${committed.get(name)}.0`)
    if (odd !== undefined) return `${odd.name} of topic ${topic} as ${odd.value}, not ${committed.get(odd.name)}`
    const expected = [...committed.keys()].filter((name) => !keys?.length || keys.includes(name))
    if (own.length !== expected.length) return `${own.length} settings of topic ${topic}, not ${expected.join(', ')}`
  }
  return undefined
}
