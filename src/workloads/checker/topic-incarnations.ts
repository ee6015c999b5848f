/**
 * Splits a history in which topics were deleted and created again. Offsets start over in a new topic, so each
 * *incarnation* of a name, identified by its topic id (KIP-516), is checked as a history of its own.
 *
 * A send that was retried may be stored in several incarnations. It counts as acknowledged only in the one that acknowledged
 * it, and has an unknown outcome in the others. A consumer keeps its position when its topic is replaced, as Java's does, so
 * nothing is known about its position in one incarnation after it has read from another.
 */

import { getOrInsert } from '../../world/maps.ts'
import type { Key, Operation, OperationOf } from '../history/operation.ts'

/** One topic id of one name. */
export interface Incarnation {
  readonly topic: string
  readonly topicId: string
  /** Whether the last listing of the history lacks it. */
  readonly isDeleted: boolean
}

/** The incarnations that acknowledged or returned a record, in the order of their first appearance. */
export function incarnationsIn(operations: readonly Operation[]): readonly Incarnation[] {
  const listing = operations.findLast((operation) => operation.f === 'list-topics' && operation.type === 'ok')
  const listed = new Set(listing?.f === 'list-topics' ? listing.value.map(({ topicId }) => topicId) : [])
  const found = new Map<string, Incarnation>()
  for (const operation of operations) {
    if (operation.f !== 'send' && operation.f !== 'poll') continue
    for (const { key, topicId } of operation.value) {
      if (topicId === undefined || found.has(topicId)) continue
      found.set(topicId, { topic: topicOf(key), topicId, isDeleted: !listed.has(topicId) })
    }
  }
  return [...found.values()]
}

/** The history without the records of other topics and incarnations. Every operation keeps its index. */
export function historyOf(operations: readonly Operation[], incarnation: Incarnation): readonly Operation[] {
  /** By process, the partitions in which it has read from another incarnation since it last read from this one. */
  const strayed = new Map<number, Set<Key>>()
  return operations.map((operation) => {
    if (operation.f === 'send') return sendIn(operation, incarnation)
    // A look-up names the topic, and only the one after the final read certainly means the incarnation that exists.
    if (operation.f === 'earliest-offsets' && incarnation.isDeleted) return { ...operation, value: [] }
    if (operation.f !== 'poll') return operation
    const keys = getOrInsert(strayed, operation.process, () => new Set())
    const value = operation.value.filter(({ topicId }) => topicId === incarnation.topicId)
    const rebalancedKeys = value.flatMap(({ key }) => (keys.delete(key) ? [key] : []))
    for (const { key, topicId } of operation.value) if (topicId !== incarnation.topicId) keys.add(key)
    return { ...operation, value, rebalancedKeys }
  })
}

function sendIn(operation: OperationOf<'send'>, { topic, topicId }: Incarnation): Operation {
  const sends = operation.value.filter(({ key }) => topicOf(key) === topic)
  const value = sends.map((send) => (send.topicId === topicId ? send : { key: send.key, value: send.value }))
  const isAcknowledged = value.every(({ offset }) => offset !== undefined)
  if (operation.type !== 'ok' || isAcknowledged) return { ...operation, value }
  return { ...operation, value, type: 'info', error: 'acknowledged by another incarnation of the topic' }
}

function topicOf(key: Key): string {
  return key.slice(0, key.lastIndexOf('-'))
}
