import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { decodeMetadataRecord } from '../../../protocol/metadata-records/table.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { OnWire } from '../../facts/facts.ts'
import type { FactOf } from '../../model/facts.ts'
import type { RecordOf } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import type { Model } from '../../model/model.ts'
import { checkEach, guarantee, protocolRule } from '../invariant.ts'

/** This looks at what clients receive, after any forwarding. `../controller/` checks the controller's own responses. */
export const answeredIsCommitted = guarantee('S7 answered is committed', {
  statement: 'A change of the metadata is acknowledged only after it is committed as it was requested.',
  source: 'KIP-500; KIP-631; KIP-730',
  CreateTopicsResponse: (_, fact, model) => acknowledged(fact, creationProblem(fact, model)),
  DeleteTopicsResponse: (_, fact, { metadata: { topics } }) => {
    const kept = fact.body.responses.find((one) => one.errorCode === errorCode.NONE && topics.has(one.topicId))
    return acknowledged(fact, kept && `topic ${kept.name ?? kept.topicId} exists`)
  },
  IncrementalAlterConfigsResponse: (_, fact, model) => acknowledged(fact, settingProblem(fact, model)),
  AllocateProducerIdsResponse: (_, fact, { metadata: { nextProducerId } }) => {
    const { errorCode: code, producerIdStart: first, producerIdLen: count } = fact.body
    if (code !== errorCode.NONE) return undefined
    const problem = `the log allocates producer ids below ${nextProducerId}, not the ${count} from ${first} on`
    return acknowledged(fact, first + count <= nextProducerId ? undefined : problem)
  },
})

function acknowledged({ node, request }: OnWire, problem: string | undefined): true | string {
  return problem === undefined || `node ${node} acknowledged ${request.api.name}, but ${problem}`
}

/** Versions before 7 have no topic id, so it is unknown which topic of that name they mean. */
function creationProblem({ request, body }: FactOf<'CreateTopicsResponse'>, model: Model): string | undefined {
  for (const { errorCode: code, name, topicId } of body.topics) {
    const asked = request.body.topics.find((topic) => topic.name === name)
    if (code !== errorCode.NONE || asked === undefined || request.body.validateOnly) continue
    const created = model.metadataHistory.since(0).find(({ topics }) => topics.has(topicId))
    if (created === undefined) continue
    const count = created.partitionsOf(topicId).length
    const wanted = asked.assignments.length || asked.numPartitions
    if (wanted > 0 && count !== wanted) return `topic ${name} was created with ${count} partitions, not ${wanted}`
    const settings = describeSettings(created.configsOf(name))
    const wantedSettings = describeSettings(new Map(asked.configs.map((config) => [config.name, config.value])))
    if (settings !== wantedSettings) return `topic ${name} was created with ${settings}, not ${wantedSettings}`
  }
  return undefined
}

function settingProblem({ request, body }: FactOf<'IncrementalAlterConfigsResponse'>, model: Model) {
  for (const { errorCode: code, resourceType, resourceName: topic } of body.responses) {
    if (code !== errorCode.NONE || resourceType !== CONFIG_RESOURCE.topic || request.body.validateOnly) continue
    const asked = request.body.resources.find((one) => one.resourceType === resourceType && one.resourceName === topic)
    for (const { name, configOperation, value } of asked?.configs ?? []) {
      const isSet = (state: PastState): boolean => state.configsOf(topic).get(name) === value
      if (configOperation !== CONFIG_OPERATION.set || model.metadataHistory.findLast(isSet) !== undefined) continue
      return `${name} of topic ${topic} was never set to ${value}`
    }
  }
  return undefined
}

function describeSettings(settings: ReadonlyMap<string, string | null>): string {
  const pairs = Array.from(settings, ([name, value]) => `${name}=${value}`)
  return pairs.sort().join(', ') || 'no settings'
}

/**
 * A decision that was made on an outdated state violates this, for example if two controllers create the same topic. The state holds the
 * ids of the deleted topics.
 */
export const topicsAreUnique = guarantee<Set<Uuid>>('S21 topics', {
  statement:
    "A name belongs to one topic at a time, an id is never reused, and a topic's partitions are numbered without gaps.",
  source: 'KIP-516; KIP-631',
  initial: () => new Set(),
  MetadataBatchCommitted: (deleted, { batch, records }, { metadata }) =>
    checkEach(records, (record) => {
      if (record.type === 'RemoveTopicRecord') deleted.add(record.topicId)
      if (record.type !== 'TopicRecord' && record.type !== 'PartitionRecord') return undefined
      const message =
        record.type === 'TopicRecord' ? topicProblem(metadata, deleted, record) : indexProblem(metadata, record)
      return message === undefined || { message, offset: batch.header.baseOffset }
    }),
})

function topicProblem(state: PastState, deleted: ReadonlySet<Uuid>, { name, topicId }: RecordOf<'TopicRecord'>) {
  if (deleted.has(topicId)) return `topic ${name} has the id ${topicId}, which belonged to a deleted topic`
  const first = state.topicId(name) ?? topicId
  return first === topicId ? undefined : `topic ${name} exists twice, with the ids ${first} and ${topicId}`
}

function indexProblem(state: PastState, { topicId, partitionId }: RecordOf<'PartitionRecord'>) {
  const name = state.topics.get(topicId)
  if (name === undefined) return `there are partitions with the topic id ${topicId}, but no such topic`
  if (partitionId === 0 || state.partition(topicId, partitionId - 1) !== undefined) return undefined
  return `topic ${name} has ${state.partitionsOf(topicId).length} partitions, but the last is number ${partitionId}`
}

/**
 * A transaction that stayed open would include every later decision, and ending it would apply only a part of it. The state holds the
 * epoch in which the open transaction began.
 */
export const openTransactions = protocolRule('S7 transactions end with their controller', {
  statement: 'A new controller aborts an open metadata transaction before it decides anything.',
  source: 'KIP-868',
  initial: (): { epoch: number | undefined } => ({ epoch: undefined }),
  MetadataBatchCommitted: (open, { batch: { header, bytes } }, { metadata }) => {
    if (header.isControl) return undefined
    const began = open.epoch
    const epoch = header.leaderEpoch
    open.epoch = metadata.isInTransaction ? (began ?? epoch) : undefined
    if (began === undefined || began === epoch) return undefined
    const { type } = decodeMetadataRecord(decodeRecords(bytes, 0)[0]!.value!)
    const message = `a transaction of epoch ${began} is still open, but the controller of epoch ${epoch} appends a ${type}`
    return type === 'AbortTransactionRecord' || { message, offset: header.baseOffset }
  },
})
