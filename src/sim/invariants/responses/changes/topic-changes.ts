import { apis } from '../../../../protocol/apis.ts'
import { errorCode } from '../../../../protocol/errors.ts'
import { ZERO_UUID } from '../../../../protocol/uuid.ts'
import { exchangeOf } from '../../../model/controller/controllers.ts'
import { codesIf } from '../../../model/error-codes.ts'
import type { FactOf } from '../../../model/facts.ts'
import type { PastState } from '../../../model/metadata/metadata-history.ts'
import type { Model } from '../../../model/model.ts'
import { checkEach, protocolRule } from '../../invariant.ts'
import { isValidTopicName } from '../codes.ts'
import { type Change, checkChange, haveSameEntries, type Responded } from './decisions.ts'
import { areLagsContradictory, isValidTopicValue } from './setting-values.ts'

type NewTopic = FactOf<'CreateTopicsRequest'>['body']['topics'][number]
type NewPartitions = FactOf<'CreatePartitionsRequest'>['body']['topics'][number]
type Deletion = FactOf<'DeleteTopicsRequest'>['body']['topics'][number]

/** A request for more partitions may fail as a whole. */
const PARTITIONS_MAX = 10_000

export const topicChanges = protocolRule('S32 topic changes', {
  statement: 'A topic is created, grown or deleted exactly if the request is valid, and exactly as it says.',
  source: 'KIP-4; KIP-195; KIP-516',
  on: {
    ControllerResponded: (_, fact, model) =>
      checkEach([...creations(fact, model), ...additions(fact), ...deletions(fact, model)], (change) =>
        checkChange(fact, change),
      ),
  },
})

function creations(fact: Responded, model: Model): readonly Change[] {
  const exchange = exchangeOf(fact, apis.createTopics)
  if (exchange === undefined) return []
  const { topics, validateOnly } = exchange.asked
  const isLarge = topics.some(({ numPartitions }) => numPartitions > PARTITIONS_MAX)
  return topics.flatMap((topic) => {
    const code = exchange.answer.topics.find(({ name }) => name === topic.name)?.errorCode
    if (isLarge && code === errorCode.POLICY_VIOLATION) return []
    const isRepeated = topics.some((other) => other !== topic && other.name === topic.name)
    const refusals = (state: PastState) =>
      isRepeated ? [errorCode.INVALID_REQUEST] : creationErrors(model, fact.node, state, topic)
    const isDone = (after: PastState) => isCreated(model, fact.node, after, topic)
    return { what: `the creation of topic "${topic.name}"`, code, validateOnly, refusals, isDone }
  })
}

function creationErrors(model: Model, node: number, state: PastState, topic: NewTopic): readonly number[] {
  const { name, numPartitions, replicationFactor, assignments, configs } = topic
  const isManual = assignments.length > 0
  const settings = new Map(configs.map((config) => [config.name, config.value]))
  const sharesDirectories = (other: string) =>
    model.node(node).disk().ignoresCase && other.toLowerCase() === name.toLowerCase()
  const collides = (other: string) =>
    other !== name && (other.replaceAll('.', '_') === name.replaceAll('.', '_') || sharesDirectories(other))
  const isNumbered = haveSameEntries(
    assignments.map(({ partitionIndex }) => partitionIndex),
    assignments.keys(),
  )
  const factor = replicationFactor === -1 ? model.node(node).setting('default.replication.factor') : replicationFactor
  return codesIf({
    INVALID_TOPIC_EXCEPTION: !isValidTopicName(name) || [...state.topics.values()].some(collides),
    INVALID_REQUEST: name === '__cluster_metadata' || (isManual && (numPartitions !== -1 || replicationFactor !== -1)),
    TOPIC_ALREADY_EXISTS: state.topicId(name) !== undefined,
    INVALID_CONFIG:
      configs.some(({ value }) => value === null) ||
      [...settings].some(([key, value]) => !isValidTopicValue(key, value)) ||
      areLagsContradictory(model, node, settings),
    INVALID_PARTITIONS: !isManual && (numPartitions === 0 || numPartitions < -1),
    POLICY_VIOLATION: numPartitions > PARTITIONS_MAX,
    INVALID_REPLICATION_FACTOR: !isManual && !canPlace(state, factor),
    INVALID_REPLICA_ASSIGNMENT:
      isManual && !(isNumbered && areAssignable(state, assignments, assignments[0]!.brokerIds.length)),
  })
}

/** Fenced brokers may get replicas, but live ones that are shutting down may not, and one replica must be able to lead. */
function canPlace(state: PastState, factor: number): boolean {
  const usable = [...state.brokers.values()].filter(({ isFenced, isShuttingDown }) => isFenced || !isShuttingDown)
  return factor > 0 && factor <= usable.length && usable.some(({ isFenced }) => !isFenced)
}

function areAssignable(
  state: PastState,
  assignments: readonly { readonly brokerIds: readonly number[] }[],
  factor: number,
): boolean {
  return assignments.every(
    ({ brokerIds }) =>
      brokerIds.length === factor &&
      new Set(brokerIds).size === factor &&
      brokerIds.every((id) => state.brokers.has(id)) &&
      brokerIds.some((id) => state.isActive(id)),
  )
}

function isCreated(model: Model, node: number, state: PastState, topic: NewTopic): boolean {
  const { name, numPartitions, replicationFactor, assignments, configs } = topic
  const partitions = state.partitionsOf(state.topicId(name))
  const count = assignments.length || (numPartitions > 0 ? numPartitions : model.node(node).setting('num.partitions'))
  const factor = replicationFactor > 0 ? replicationFactor : model.node(node).setting('default.replication.factor')
  const isPlaced = partitions.every(({ index, replicas }) => {
    const manual = assignments.find(({ partitionIndex }) => partitionIndex === index)?.brokerIds
    return manual === undefined ? replicas.length === factor : manual.join() === replicas.join()
  })
  const settings = new Map(configs.map((config) => [config.name, config.value]))
  return partitions.length === count && isPlaced && haveSameEntries(state.configsOf(name), settings)
}

function additions(fact: Responded): readonly Change[] {
  const exchange = exchangeOf(fact, apis.createPartitions)
  if (exchange === undefined) return []
  const { topics, validateOnly } = exchange.asked
  return topics.map((topic) => {
    const { name, count, assignments } = topic
    const isRepeated = topics.some((other) => other !== topic && other.name === name)
    return {
      what: `the growth of topic "${name}" to ${count} partitions`,
      code: exchange.answer.results.find((result) => result.name === name)?.errorCode,
      validateOnly,
      refusals: (state) => (isRepeated ? [errorCode.INVALID_REQUEST] : additionErrors(state, topic)),
      isDone: (after, before) => {
        const topicId = before.topicId(name)
        const added = after.partitionsOf(topicId).slice(before.partitionsOf(topicId).length)
        const isPlaced =
          assignments?.every(({ brokerIds }, at) => brokerIds.join() === added[at]?.replicas.join()) ?? true
        return after.partitionsOf(topicId).length === count && isPlaced
      },
    }
  })
}

/** New partitions get as many replicas as partition 0 has. */
function additionErrors(state: PastState, { name, count, assignments }: NewPartitions): readonly number[] {
  const partitions = state.partitionsOf(state.topicId(name))
  if (partitions.length === 0) return [errorCode.UNKNOWN_TOPIC_OR_PARTITION]
  const [added, factor] = [count - partitions.length, partitions[0]!.replicas.length]
  return codesIf({
    INVALID_PARTITIONS: added <= 0,
    POLICY_VIOLATION: added > PARTITIONS_MAX,
    INVALID_REPLICATION_FACTOR: assignments === null && !canPlace(state, factor),
    INVALID_REPLICA_ASSIGNMENT:
      assignments !== null && (assignments.length !== added || !areAssignable(state, assignments, factor)),
  })
}

/** The entries of a DeleteTopics request of any version. */
export function deletionsIn({ topics, topicNames }: FactOf<'DeleteTopicsRequest'>['body']): readonly Deletion[] {
  return [...topics, ...topicNames.map((name) => ({ name, topicId: ZERO_UUID }))]
}

function deletions(fact: Responded, { settings }: Model): readonly Change[] {
  const exchange = exchangeOf(fact, apis.deleteTopics)
  if (exchange === undefined) return []
  const entries = deletionsIn(exchange.asked)
  if (settings.brokerValue(fact.node, 'delete.topic.enable', 0).trim().toLowerCase() === 'false') {
    const refusal = fact.request.version < 3 ? errorCode.INVALID_REQUEST : errorCode.TOPIC_DELETION_DISABLED
    return entries.map(({ name, topicId }, at) => ({
      what: `the deletion of topic ${name ?? topicId}`,
      code: exchange.answer.responses[at]?.errorCode,
      validateOnly: false,
      refusals: () => [refusal],
      isDone: () => false,
    }))
  }
  const isMalformed = ({ name, topicId }: Deletion) => (name === null) === (topicId === ZERO_UUID)
  // The results of a malformed entry and of a well-formed one for the same topic cannot be distinguished.
  const checked = entries.some(isMalformed) ? entries.filter(() => entries.every(isMalformed)) : entries
  return checked.map((entry) => {
    const idIn = (state: PastState, { name, topicId }: Deletion) =>
      name === null ? topicId : (state.topicId(name) ?? name)
    const isOf = (result: Deletion) =>
      entry.name === null ? result.topicId === entry.topicId : result.name === entry.name
    return {
      what: `the deletion of topic ${entry.name ?? entry.topicId}`,
      code: exchange.answer.responses.find(isOf)?.errorCode,
      validateOnly: false,
      refusals: (state) =>
        codesIf({
          INVALID_REQUEST:
            isMalformed(entry) || entries.some((other) => other !== entry && idIn(state, other) === idIn(state, entry)),
          UNKNOWN_TOPIC_OR_PARTITION: entry.name !== null && state.topicId(entry.name) === undefined,
          UNKNOWN_TOPIC_ID: entry.name === null && !state.topics.has(entry.topicId),
        }),
      isDone: (after, before) => !after.topics.has(entry.name === null ? entry.topicId : before.topicId(entry.name)!),
    }
  })
}
