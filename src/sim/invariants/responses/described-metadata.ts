import {
  ENDPOINT_TYPE,
  METADATA_TOPIC,
  OFFSETS_TOPIC,
  SHARE_STATE_TOPIC,
  TRANSACTIONS_TOPIC,
} from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import { codesIf, firstCode } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import { distinct, indexFor } from '../../model/groups/catalog.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { type Finding, findProblem } from '../findings.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { checkBetween, checkCode, checkEquals, firstViolation, topicErrors } from './codes.ts'
import { Intervals, ofImages } from './intervals.ts'

type Metadata = FactOf<'MetadataResponse'>

/** Earlier versions of Metadata must not name a topic by its id. */
const BY_ID_SINCE = 12
const SEVERAL_KEYS_SINCE = 4
const SHARE_KEYS_SINCE = 6
/** A group, a topic id and a partition (KIP-932). */
const SHARE_KEY = /^.+:[\w-]{22}:\d+$/
const FEATURES_SINCE = 3
/** Earlier clients cannot parse a feature whose lowest level is 0. */
const LEVEL_ZERO_SINCE = 4

/** `S7 shown as committed` checks the partitions in a Metadata response. */
export const describedMetadata = protocolRule<Intervals>('S31 described metadata', {
  statement:
    'A node describes exactly the live brokers, topics, partitions, coordinators and feature levels of its image. It hides no leader without cause, and a page has a cursor exactly if more partitions follow.',
  source: 'KIP-516; KIP-584; KIP-699; KIP-700; KIP-966; KIP-1073; KAFKA-17492',
  scope: 'node',
  initial: () => new Intervals(),
  ...ofImages('Metadata', checkMetadata),
  ...ofImages('DescribeCluster', checkCluster),
  ...ofImages('DescribeTopicPartitions', checkPage),
  ...ofImages('FindCoordinator', checkCoordinators),
  ...ofImages('ApiVersions', checkFeatures),
})

function checkCluster({ request, body }: FactOf<'DescribeClusterResponse'>, states: readonly PastState[]): Outcome {
  const { endpointType: type, includeFencedBrokers } = request.body
  const refusal = firstCode({
    MISMATCHED_ENDPOINT_TYPE: type === ENDPOINT_TYPE.controllers,
    UNSUPPORTED_ENDPOINT_TYPE: type !== ENDPOINT_TYPE.brokers,
  })
  if (type !== ENDPOINT_TYPE.brokers || body.errorCode !== refusal)
    return checkCode('DescribeCluster', body.errorCode, [refusal])
  const listed = body.brokers.map(({ brokerId, rack, isFenced }) => [brokerId, rack, isFenced]).sort()
  const expected = states.map((state) => brokersOf(state, includeFencedBrokers))
  return checkEquals('DescribeCluster, as id, rack and fencing,', listed, expected)
}

function brokersOf({ brokers }: PastState, includesFenced: boolean) {
  const shown = [...brokers].filter(([, { isFenced }]) => includesFenced || !isFenced)
  return shown.map(([id, { rack, isFenced }]) => [id, rack, isFenced]).sort()
}

function isLive({ brokers }: PastState, id: number): boolean {
  return brokers.get(id)?.isFenced === false
}

function checkMetadata(fact: Metadata, states: readonly PastState[]): Outcome {
  const { request, body } = fact
  const codes = body.topics.map(({ errorCode: code }) => code)
  const isMalformed = request.version < BY_ID_SINCE && request.body.topics?.some(({ name }) => name === null)
  if (isMalformed) return checkCode('Metadata by topic id', codes[0] ?? -1, [errorCode.INVALID_REQUEST])
  const brokers = states.map((state) => brokersOf(state, false).map(([id]) => id))
  const expectedCodes = states.map((state) => topicCodes(state, fact))
  return firstViolation(
    checkEquals('Metadata, as brokers,', body.brokers.map(({ nodeId }) => nodeId).sort(), brokers),
    checkEquals('Metadata, as error codes of topics,', codes, expectedCodes),
    states.some((state) => !hiddenLeader(state, fact)) || String(hiddenLeader(states.at(-1)!, fact)),
  )
}

function topicCodes(state: PastState, { request: { version, body } }: Metadata): readonly number[] {
  if (body.topics === null || (version === 0 && body.topics.length === 0)) return Array.from(state.topics, () => 0)
  const topics = new Map(body.topics.map((topic) => [topic.name ?? topic.topicId, topic]))
  return [...topics.values()].map(({ name, topicId }) => {
    if (topicId !== ZERO_UUID && !state.topics.has(topicId)) return errorCode.UNKNOWN_TOPIC_ID
    return name === null ? errorCode.NONE : (topicErrors(state, name)[0] ?? errorCode.NONE)
  })
}

/** A broker may hide itself as a leader, because it may not have created the log yet. */
function hiddenLeader(state: PastState, { node, body }: Metadata): Finding {
  return findProblem(body.topics, ({ name, partitions }) => {
    const hidden = partitions.filter(({ leaderId }) => leaderId < 0)
    const known = hidden.flatMap((one) => state.partition(state.topicId(name ?? ''), one.partitionIndex) ?? [])
    const led = known.find(({ leader }) => leader !== node && isLive(state, leader))
    return led && `Metadata returned no leader for ${name}-${led.index}, although broker ${led.leader} leads it`
  })
}

/** A page as a flat list: a partition or an error per entry, and at the end the position of the next page. */
function checkPage({ request, body }: FactOf<'DescribeTopicPartitionsResponse'>, states: readonly PastState[]) {
  const entries = body.topics.flatMap(({ name, errorCode: code, partitions }): unknown[] => {
    if (code !== errorCode.NONE) return [[name, code]]
    return partitions.map((one) => {
      const lists = [one.replicaNodes, one.isrNodes, one.eligibleLeaderReplicas, one.lastKnownElr, one.offlineReplicas]
      return [name, one.partitionIndex, one.leaderId, one.leaderEpoch, ...lists]
    })
  })
  const next = body.nextCursor && [body.nextCursor.topicName, body.nextCursor.partitionIndex]
  const pages = states.map((state) => expectedPage(state, request.body))
  return checkEquals('DescribeTopicPartitions', [...entries, next], pages)
}

function expectedPage(state: PastState, request: FactOf<'DescribeTopicPartitionsRequest'>['body']): readonly unknown[] {
  const named = request.topics.map(({ name }) => name)
  const { topicName: firstName = '', partitionIndex: firstIndex = 0 } = request.cursor ?? {}
  const isCursorForeign = request.cursor !== null && named.length > 0 && !named.includes(firstName)
  if (isCursorForeign || firstIndex < 0) return [...named.map((name) => [name, errorCode.INVALID_REQUEST]), null]
  const entries: unknown[] = []
  let left = request.responsePartitionLimit
  for (const name of distinct(named.length > 0 ? named : state.topics.values()).filter((one) => one >= firstName)) {
    if (left === 0) return [...entries, [name, 0]]
    if (state.topicId(name) === undefined) entries.push([name, topicErrors(state, name)[0]])
    const partitions = state.partitionsOf(state.topicId(name)).slice(name === firstName ? firstIndex : 0)
    for (const { index, leader, leaderEpoch, replicas, isr, elr, lastKnownElr } of partitions) {
      if (left-- === 0) return [...entries, [name, index]]
      const lists = [replicas, isr, elr, lastKnownElr, replicas.filter((id) => !isLive(state, id))]
      entries.push([name, index, isLive(state, leader) ? leader : -1, leaderEpoch, ...lists])
    }
  }
  return [...entries, null]
}

function checkCoordinators({ request, body }: FactOf<'FindCoordinatorResponse'>, states: readonly PastState[]) {
  const found = request.version < SEVERAL_KEYS_SINCE ? [{ ...body, key: request.body.key }] : body.coordinators
  return checkEach(found, ({ key, errorCode: code, nodeId }) => {
    const isShareKey = request.version >= SHARE_KEYS_SINCE && SHARE_KEY.test(key)
    const topic = [OFFSETS_TOPIC, TRANSACTIONS_TOPIC, isShareKey ? SHARE_STATE_TOPIC : undefined][request.body.keyType]
    if (topic === undefined) return checkCode(`FindCoordinator for ${key}`, code, [errorCode.INVALID_REQUEST])
    const expected = states.map((state) => {
      const topicId = state.topicId(topic)
      const { leader = -1 } = state.partition(topicId, indexFor(key, state.partitionsOf(topicId).length)) ?? {}
      return isLive(state, leader) ? [errorCode.NONE, leader] : [errorCode.COORDINATOR_NOT_AVAILABLE, -1]
    })
    return checkEquals(`FindCoordinator for ${key}, as error code and node,`, [code, nodeId], expected)
  })
}

function checkFeatures({ request: { version }, body }: FactOf<'ApiVersionsResponse'>, states: readonly PastState[]) {
  if (version < FEATURES_SINCE || body.errorCode !== errorCode.NONE) return undefined
  const unparsable = version < LEVEL_ZERO_SINCE && body.supportedFeatures.find(({ minVersion }) => minVersion === 0)
  if (unparsable) return `ApiVersions v${version} lists level 0 of ${unparsable.name}`
  const unsupported = body.finalizedFeatures.find(({ name, maxVersionLevel: level }) => {
    const range = body.supportedFeatures.find((supported) => supported.name === name)
    if (range === undefined) return version >= LEVEL_ZERO_SINCE || name === 'metadata.version'
    return level < range.minVersion || level > range.maxVersion
  })
  if (unsupported !== undefined) return `ApiVersions does not support its own level of ${unsupported.name}`
  // No metadata record finalizes kraft.version.
  const levels = body.finalizedFeatures
    .filter(({ name }) => name !== 'kraft.version')
    .map(({ name, maxVersionLevel }) => [name, maxVersionLevel])
    .sort()
  const expected = states.map(({ features }) => [...features].filter(([, level]) => level > 0).sort())
  return checkEquals('ApiVersions, as feature levels,', levels, expected)
}

export const describedQuorum = protocolRule('S31 described quorum', {
  statement: 'DescribeQuorum names the leader of its epoch, all voters, and a high watermark that is committed.',
  source: 'KIP-595; KIP-836',
  DescribeQuorumResponse(_, { request, body, isFromClient }, { quorum, voterSets }) {
    const partition = body.topics[0]?.partitions[0]
    if (!isFromClient || partition === undefined || partition.errorCode === errorCode.NOT_LEADER_OR_FOLLOWER) return
    const { errorCode: code, leaderId, leaderEpoch: epoch, highWatermark, currentVoters, observers } = partition
    const isOther = request.body.topics[0]?.topicName !== METADATA_TOPIC
    if (isOther || code !== errorCode.NONE)
      return checkCode('DescribeQuorum', code, codesIf({ UNKNOWN_TOPIC_OR_PARTITION: isOther }))
    const replicas = [...currentVoters, ...observers]
    const leaderEnd = replicas.find(({ replicaId }) => replicaId === leaderId)?.logEndOffset ?? -1
    const furthest = Math.max(...replicas.map(({ logEndOffset }) => logEndOffset))
    const committedEnd = Math.min(leaderEnd, quorum.highWatermark)
    const ids = currentVoters.map(({ replicaId }) => replicaId)
    return firstViolation(
      checkEquals(`DescribeQuorum, as the leader of epoch ${epoch},`, leaderId, [quorum.leaderOf(epoch)]),
      checkEquals(
        'DescribeQuorum, as voters,',
        ids.sort(),
        voterSets.around(highWatermark).map((set) => set.ids.toSorted()),
      ),
      checkBetween('DescribeQuorum returned the high watermark', highWatermark, -1, committedEnd),
      checkBetween('DescribeQuorum returned a replica with the log end', furthest, 0, leaderEnd),
    )
  },
})
