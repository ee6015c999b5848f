import { errorCode } from '../../../../protocol/errors.ts'
import { ZERO_UUID } from '../../../../protocol/uuid.ts'
import { codesIf } from '../../../model/error-codes.ts'
import type { FactOf } from '../../../model/facts.ts'
import type { PastState } from '../../../model/metadata/metadata-history.ts'
import { type Outcome, protocolRule } from '../../invariant.ts'
import { checkCode, checkEquals, firstViolation, isValidTopicName } from '../codes.ts'
import { Intervals } from '../intervals.ts'

type Metadata = FactOf<'MetadataResponse'>

const [BROKERS, CONTROLLERS] = [1, 2]
/** Earlier versions of Metadata must not name a topic by its id. */
const BY_ID_SINCE = 12

/** `S7 shown as committed` checks the partitions in a Metadata response. */
export const describedBrokers = protocolRule<Intervals>('S31 described brokers', {
  statement:
    "Metadata and DescribeCluster list exactly the live brokers of the node's image. Metadata has a result for each requested topic, and hides no leader without cause.",
  source: 'KIP-516; KIP-700; KIP-1073',
  scope: 'node',
  initial: () => new Intervals(),
  on: {
    MetadataRequest: (intervals, fact, model) => intervals.begin(model, fact),
    MetadataResponse(intervals, fact, model) {
      const states = intervals.states(model, fact)
      return states && checkMetadata(states, fact)
    },
    DescribeClusterRequest: (intervals, fact, model) => intervals.begin(model, fact),
    DescribeClusterResponse(intervals, fact, model) {
      const { endpointType, includeFencedBrokers } = fact.request.body
      const refusal =
        endpointType === CONTROLLERS ? errorCode.MISMATCHED_ENDPOINT_TYPE : errorCode.UNSUPPORTED_ENDPOINT_TYPE
      const code = checkCode('DescribeCluster', fact.body.errorCode, endpointType === BROKERS ? [] : [refusal])
      const states = intervals.states(model, fact)
      if (code !== true || endpointType !== BROKERS || states === undefined) return code
      const listed = fact.body.brokers.map(({ brokerId: id, rack, isFenced }) => ({ id, rack, isFenced })).sort(byId)
      return checkEquals(
        'DescribeCluster',
        listed,
        states.map((state) => brokersOf(state, includeFencedBrokers)),
      )
    },
  },
})

function byId(one: { readonly id: number }, other: { readonly id: number }): number {
  return one.id - other.id
}

function brokersOf({ brokers }: PastState, includesFenced: boolean) {
  const all = [...brokers].map(([id, { rack, isFenced }]) => ({ id, rack, isFenced })).sort(byId)
  return all.filter(({ isFenced }) => includesFenced || !isFenced)
}

function checkMetadata(states: readonly PastState[], fact: Metadata): Outcome {
  const { request, body } = fact
  const isMalformed = request.version < BY_ID_SINCE && request.body.topics?.some(({ name }) => name === null) === true
  if (isMalformed)
    return checkCode('Metadata by topic id', body.topics[0]?.errorCode ?? -1, [errorCode.INVALID_REQUEST])
  const listed = body.brokers.map(({ nodeId }) => nodeId).sort((a, b) => a - b)
  const codes = body.topics.map(({ errorCode: code }) => code)
  const isOfAll = request.body.topics === null || (request.version === 0 && request.body.topics.length === 0)
  return firstViolation(
    checkEquals(
      'Metadata, as brokers,',
      listed,
      states.map((state) => brokersOf(state, false).map(({ id }) => id)),
    ),
    checkEquals(
      'Metadata, as error codes of topics,',
      codes,
      states.map((state) => (isOfAll ? [...state.topics].map(() => 0) : topicCodes(state, fact))),
    ),
    states.some((state) => hiddenLeader(state, fact) === undefined) || hiddenLeader(states.at(-1)!, fact),
  )
}

function topicCodes(state: PastState, { request }: Metadata): readonly number[] {
  const distinct = new Map(request.body.topics!.map((topic) => [topic.name ?? topic.topicId, topic]))
  return [...distinct.values()].map(({ name, topicId }) => {
    const refusals = codesIf({
      UNKNOWN_TOPIC_ID: topicId !== ZERO_UUID && !state.topics.has(topicId),
      INVALID_TOPIC_EXCEPTION: name !== null && !isValidTopicName(name),
      UNKNOWN_TOPIC_OR_PARTITION: name !== null && state.topicId(name) === undefined,
    })
    return refusals[0] ?? errorCode.NONE
  })
}

/** A broker may hide itself as a leader, because it may not have created the log yet. */
function hiddenLeader(state: PastState, { node, body }: Metadata): string | undefined {
  for (const { name, partitions } of body.topics) {
    const hidden = partitions.filter(({ leaderId }) => leaderId < 0)
    for (const { partitionIndex: index } of hidden) {
      const leader = state.partition(state.topicId(name ?? ''), index)?.leader ?? -1
      const isLive = leader !== node && state.brokers.get(leader)?.isFenced === false
      if (isLive) return `Metadata returned no leader for ${name}-${index}, although broker ${leader} leads it`
    }
  }
  return undefined
}
