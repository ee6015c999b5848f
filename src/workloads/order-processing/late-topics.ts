/**
 * Topics that are created while group members subscribe by pattern. Orders are placed there too, and the members must
 * process them like all others.
 */

import { settingsOfCreated } from '../activity-tracking/plan.ts'
import type { Actor } from '../actor/actor.ts'
import type { Draft } from '../choices/operation-order.ts'
import { topicKinds } from '../choices/topic-choices.ts'
import type { Operation } from '../history/operation.ts'
import type { Choose, PlannedOperation, PlannedTopic } from '../workload.ts'

/** Matches all topics of the workload, and no others. */
export const ordersPattern = '(orders|returns)(-late-.*)?'

/** The most orders in one operation. */
const burstMax = 10

/** Creates one or two topics in the first half of the run, and places orders there afterwards. */
export function chooseLateTopics(choose: Choose, spanMs: number): readonly Draft[] {
  return Array.from({ length: 1 + choose('late', 0, 2) }, (_, ordinal) => {
    const atMs = choose('late-when', ordinal, spanMs >> 1)
    const topic = `orders-late-${ordinal}-${choose('late-kind', ordinal, topicKinds.length)}`
    const partitions = 1 + choose('late-partitions', ordinal, 3)
    // The topic's creator places the orders, so none is placed before the topic exists.
    const owner = { actor: `owner-${ordinal}`, topic }
    const orders = Array.from({ length: 1 + choose('late-orders', ordinal, 3) }, (_, order): Draft => {
      const drawn = ordinal * 10 + order
      const when = atMs + 1 + choose('late-order-when', drawn, spanMs - atMs)
      const partition = choose('late-where', drawn, partitions)
      return { ...owner, atMs: when, kind: 'send', partition, count: 1 + choose('late-count', drawn, burstMax) }
    })
    return [{ ...owner, atMs, kind: 'create-topic', partition: 0, count: partitions }, ...orders]
  }).flat()
}

export function openTopic(actor: Actor, operation: PlannedOperation): Promise<void> {
  return actor.createTopic({ topic: operation.topic, partitions: operation.count }, settingsOfCreated(operation))
}

/** The topics that were certainly created. */
export function openedTopics(operations: readonly Operation[]): readonly Pick<PlannedTopic, 'name' | 'partitions'>[] {
  return operations.flatMap((operation) => {
    if (operation.f !== 'create-topic' || operation.type !== 'ok') return []
    const { topic, partitions } = operation.value
    return [{ name: topic, partitions }]
  })
}
