/** The lists of topics and their partitions in messages, in one form. */

import { type Uuid, ZERO_UUID } from '../../protocol/uuid.ts'

interface Listed {
  readonly name?: string
  readonly topic?: string
  readonly topicId?: Uuid
  readonly partitions: readonly { readonly partition?: number; readonly partitionIndex?: number }[]
}

/** A partition's own fields, with its topic and index under the same names for all APIs. */
export type EntryOf<Topic extends Listed> = Topic['partitions'][number] & {
  topic: string
  topicId: Uuid
  index: number
}

export function entriesOf<Topic extends Listed>({ topics }: { readonly topics: readonly Topic[] }): EntryOf<Topic>[] {
  return topics.flatMap(({ name = '', topic = name, topicId = ZERO_UUID, partitions }) =>
    partitions.map((one) => ({ topic, topicId, index: one.partition ?? one.partitionIndex!, ...one })),
  )
}
