/** The partitions that scenarios choose from: those of the workload, and those in which coordinators keep their state. */

import { partitionOfId } from '../../../broker/coordinator/partition-of-id.ts'
import type { TopicPartition } from '../../../client/topic-partition.ts'
import { isInternalTopic, OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from '../../../protocol/constants.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Trigger } from '../../faults/fault.ts'
import { drawBusyPartition, type FaultScope } from './scope.ts'

export interface BusyLog extends TopicPartition {
  /** The name of its directory, such as `orders-0`. */
  readonly name: string
  readonly replicationFactor: number
  /** Fires when a replica appends to it. The leader usually does that first. */
  readonly appends: Extract<Trigger, { on: 'event' }>
}

/** Kafka's default for the internal topics. */
const INTERNAL_REPLICAS = 3

/**
 * A partition that is likely to be written from `afterMs` into the round. Each kind of coordinator that the plan uses is as likely as
 * all topics of the workload together. The plan must have topics.
 */
export function drawBusyLog(choose: Chooser, scope: FaultScope, afterMs = 0): BusyLog {
  const internal = scope.topics.filter(({ name }) => isInternalTopic(name))
  const own = scope.topics.filter(({ name }) => !isInternalTopic(name))
  const isWritten = own.length > 0 && scope.draft.workload.writesRecords
  const chosen = choose.pick('log', [...internal, ...(isWritten || internal.length === 0 ? [undefined] : [])])
  const { topic, partition } =
    chosen === undefined
      ? drawBusyPartition(choose, { ...scope, topics: own }, afterMs)
      : { topic: chosen.name, partition: partitionOfId(drawId(choose, scope, chosen.name, afterMs), chosen.partitions) }
  const name = `${topic}-${partition}`
  const isDefault =
    topic === TRANSACTIONS_TOPIC && !('transaction.state.log.replication.factor' in scope.draft.settings)
  return {
    topic,
    partition,
    name,
    replicationFactor: isDefault ? Math.min(INTERNAL_REPLICAS, scope.brokers.length) : scope.replicationFactor,
    appends: { on: 'event', type: 'BatchAppended', nth: 1, partition: name },
  }
}

/** Whether the plan has a replicated partition that its workload or a coordinator writes. */
export function hasBusyReplicas({ replicationFactor, topics, draft }: FaultScope): boolean {
  return replicationFactor > 1 && topics.some(({ name }) => draft.workload.writesRecords || isInternalTopic(name))
}

/** The transactional id or the group that is used next. The keys of share states contain topic ids, which a plan does not know. */
function drawId(choose: Chooser, { draft, startMs }: FaultScope, topic: string, afterMs: number): string {
  const ids = draft.operations.flatMap(({ atMs, member, transaction }) => {
    const id = { [OFFSETS_TOPIC]: member?.group, [TRANSACTIONS_TOPIC]: transaction?.transactionalId }[topic]
    return id === undefined || atMs < startMs + afterMs ? [] : [id]
  })
  return ids[0] ?? String(choose.between('id', 0, 99))
}
