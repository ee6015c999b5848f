/** A decision that was made on an outdated state violates this, for example if two controllers create the same topic. */

import type { Uuid } from '../../../protocol/uuid.ts'
import type { RecordOf } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { guarantee } from '../invariant.ts'

/** The state holds the ids of the deleted topics. */
export const topicsAreUnique = guarantee<Set<Uuid>>('S21 topics', {
  statement:
    "A name belongs to one topic at a time, an id is never reused, and a topic's partitions are numbered without gaps.",
  source: 'KIP-516; KIP-631',
  initial: () => new Set(),
  on: {
    MetadataBatchCommitted: (deleted, { batch, records }, { metadata }) => {
      let isChecked: true | undefined
      for (const record of records) {
        if (record.type === 'RemoveTopicRecord') deleted.add(record.topicId)
        if (record.type !== 'TopicRecord' && record.type !== 'PartitionRecord') continue
        const message =
          record.type === 'TopicRecord' ? topicProblem(metadata, deleted, record) : indexProblem(metadata, record)
        if (message !== undefined) return { message, offset: batch.header.baseOffset }
        isChecked = true
      }
      return isChecked
    },
  },
})

function topicProblem(state: PastState, deleted: ReadonlySet<Uuid>, { name, topicId }: RecordOf<'TopicRecord'>) {
  if (deleted.has(topicId)) return `topic ${name} has the id ${topicId}, which belonged to a deleted topic`
  const first = state.topicId(name) ?? topicId
  return first === topicId ? undefined : `topic ${name} exists twice, with the ids ${first} and ${topicId}`
}

function indexProblem(state: PastState, { topicId, partitionId }: RecordOf<'PartitionRecord'>) {
  const name = state.topics.get(topicId)
  if (name === undefined) return `there are partitions with the topic id ${topicId}, but no such topic`
  if (partitionId === 0 || state.hasPartition(topicId, partitionId - 1)) return undefined
  return `topic ${name} has ${state.partitionsOf(topicId).length} partitions, but the last is number ${partitionId}`
}
