/**
 * Chooses the timestamp type of a plan's topics (`message.timestamp.type`, KIP-32): the producer's time, which is the
 * default, or the broker's append time. Some topics switch back and forth while they are written, so that one log has
 * batches of both kinds.
 */

import type { TimestampType } from '../../protocol/record-batch.ts'
import type { Choose, PlannedTopic } from '../workload.ts'
import type { Draft } from './operation-order.ts'

/** The name of the setting. */
export const timestampTypeSetting = 'message.timestamp.type'

/** Operations that change the type of a topic while it is used. */
export const timestampChanges: ReadonlyMap<string, TimestampType> = new Map([
  ['keep-create-time', 'CreateTime'],
  ['keep-append-time', 'LogAppendTime'],
])

/** The most changes of a plan's topics. */
const changesMax = 3

/** The setting of the topic with this ordinal. It is empty for two topics in three, whose records keep their own time. */
export function chooseTimestampType(choose: Choose, ordinal: number): Readonly<Record<string, string>> {
  return choose('timestamp-type', ordinal, 3) === 0 ? { [timestampTypeSetting]: 'LogAppendTime' } : {}
}

/** In one plan of three, an actor changes the type of topics while they are in use. */
export function chooseTimestampChanges(
  choose: Choose,
  topics: readonly PlannedTopic[],
  spanMs: number,
): readonly Draft[] {
  if (choose('timestamp-changes', 0, 3) !== 0) return []
  const kinds = [...timestampChanges.keys()]
  return Array.from({ length: 1 + choose('timestamp-changes', 1, changesMax) }, (_, ordinal) => ({
    atMs: choose('timestamp-change-when', ordinal, spanMs),
    actor: 'keeper',
    kind: kinds[choose('timestamp-change-kind', ordinal, kinds.length)]!,
    topic: topics[choose('timestamp-change-topic', ordinal, topics.length)]!.name,
    partition: 0,
    count: 1,
  }))
}
