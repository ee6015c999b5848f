/** What the records of a share group allow its coordinator to ask of the share coordinators. */

import { DELETED } from '../../../broker/coordinator/share-state-client.ts'
import { getOrInsert } from '../../../world/maps.ts'
import type { FactOf } from '../facts.ts'
import type { GroupState } from '../groups/term.ts'
import type { Queue } from './queue.ts'

/** The start offsets that the unanswered resets of a group ask for a partition. If a request names it twice, the last one counts. */
export function startOffsetsAsked({ resets }: Pick<GroupState, 'resets'>, key: string): readonly number[] {
  return [...resets].flatMap(({ api, body, catalog }) => {
    if (api !== 'AlterShareGroupOffsets') return []
    const asked = body.topics.flatMap(({ topicName, partitions }) =>
      partitions.filter(({ partitionIndex }) => catalog.topicNamed(topicName)?.keys[partitionIndex] === key),
    )
    return asked.slice(-1).map(({ startOffset }) => Math.max(startOffset, -1))
  })
}

export function applyIntents(fact: FactOf<'GroupWritten'>, queueAt: (group: string, key: string) => Queue): void {
  const {
    term,
    group,
    before,
    after: { share },
    records,
  } = fact
  if (share === undefined || share === before.share) return
  const endOffset = records.at(-1)!.recordOffset + 1
  const allow = (key: string, startOffsets: readonly number[]): void => {
    const intent = getOrInsert(queueAt(group.id, key).intents, share.epoch, () => ({
      log: term.replica.log,
      endOffset,
      startOffsets: new Set<number>(),
    }))
    // An earlier record with this epoch may have been truncated, or have belonged to an earlier group.
    if (endOffset < intent.endOffset) Object.assign(intent, { endOffset })
    for (const startOffset of startOffsets) intent.startOffsets.add(startOffset)
  }
  for (const key of share.initializing) {
    // A partition that is added to a topic which the group consumes starts at 0.
    const isConsumed = share.initialized.some((other) => other.startsWith(key.slice(0, key.indexOf('/'))))
    allow(key, [...startOffsetsAsked(group, key), ...(share.initialized.includes(key) ? [] : [isConsumed ? 0 : -1])])
  }
  for (const topicId of share.deleting) {
    for (const key of term.catalog.topicNamed('', topicId)?.keys ?? []) {
      allow(key, [DELETED])
      if (!before.share?.deleting.includes(topicId)) queueAt(group.id, key).recordedUs = term.nowUs
    }
  }
  for (const key of share.initializing)
    if (!before.share?.initializing.includes(key)) queueAt(group.id, key).recordedUs = term.nowUs
}
