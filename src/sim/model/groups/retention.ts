/** Which committed offsets are in use, and when the others expire. Sources: KIP-211, KIP-496. */

import { ZERO_UUID } from '../../../protocol/uuid.ts'
import { type Catalog, subscriptionIn } from './catalog.ts'
import { isSamePartition, type StoredOffset } from './stored-group.ts'
import type { GroupState, Term } from './term.ts'

const MINUTE_MS = 60_000

/** A classic group of consumers may subscribe to any topic until its subscriptions are known. */
export function isSubscribed({ stored, classic }: GroupState, topic: string): boolean {
  if (stored.consumer !== undefined) return stored.consumer.subscribedNames().includes(topic)
  if (classic?.protocolType !== 'consumer') return false
  const protocols = classic.all.flatMap((member) => member.protocols)
  return protocols.some(
    ({ metadata }) => classic.protocol === null || (subscriptionIn(metadata)?.topics.includes(topic) ?? true),
  )
}

/** Whether an offset has expired at this wall time. The subscriptions are checked last, because they must be decoded. */
export function hasExpired({ node }: Term, group: GroupState, offset: StoredOffset, wallMs: number): boolean {
  const { phase = 'Empty', protocolType, emptySinceMs = -1 } = group.classic?.protocolType ? group.classic : {}
  if (phase !== 'Empty' && (phase !== 'Stable' || protocolType !== 'consumer')) return false
  const sinceMs = phase === 'Empty' && emptySinceMs >= 0 ? emptySinceMs : Number(offset.value.commitTimestamp)
  const shorterMs = node.setting('internal.offsets.retention.ms')
  const retentionMs = shorterMs >= 0 ? shorterMs : node.setting('offsets.retention.minutes') * MINUTE_MS
  const requestedMs = Number(offset.value.expireTimestamp ?? -1)
  if (wallMs < (requestedMs >= 0 ? requestedMs : sinceMs + retentionMs)) return false
  const isPending = group.stored.offsets.some((other) => other.producerId >= 0 && isSamePartition(other, offset))
  return !isPending && !isSubscribed(group, offset.topic)
}

/** Old records have no topic id, so the result is `maybe` if the topic with their name could have been replaced. */
export function isOfDeletedTopic(catalog: Catalog, { topic, value }: StoredOffset): 'no' | 'maybe' | 'yes' {
  const { topicId = ZERO_UUID } = value
  if (topicId !== ZERO_UUID) return catalog.deleted.some(({ id }) => id === topicId) ? 'yes' : 'no'
  if (catalog.topicNamed(topic) === undefined) return 'yes'
  return catalog.deleted.some(({ name }) => name === topic) ? 'maybe' : 'no'
}
