/** Derives the plan of each cluster from a run's plan and from what its programs need. */

import type { PlannedTopic } from '../../workloads/workload.ts'
import type { Plan } from '../plan/plan.ts'
import type { ProgramNeeds } from './program.ts'
import type { PlannedProgram } from './table.ts'

/** Whether any of the programs has this need. */
export function anyNeeds(programs: readonly PlannedProgram[], need: keyof ProgramNeeds): boolean {
  return programs.some(({ program }) => program.needs?.[need] === true)
}

/** One plan per cluster, with its own nodes, settings and topics. */
export function clusterPlansOf(plan: Plan, programs: readonly PlannedProgram[]): readonly [Plan, ...Plan[]] {
  const { secondCluster: second } = plan
  const topics = programs.flatMap(({ planned }) => planned.topics)
  const settings = withSmallTransactionLog(plan.settings)
  if (!anyNeeds(programs, 'durableCluster') && second === undefined) return [{ ...plan, topics, settings }]
  const first = { ...plan, topics: topics.map(withoutOwnFlushCount), settings: durable(settings) }
  if (second === undefined) return [first]
  return [first, { ...plan, nodes: second.nodes, settings: durable(second.settings), topics: [], operations: [] }]
}

/** Unless the plan says otherwise, `__transaction_state` has one partition, and is replicated like the other topics. */
function withSmallTransactionLog(settings: Plan['settings']): Plan['settings'] {
  return {
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.replication.factor': settings['default.replication.factor'] ?? '1',
    'transaction.state.log.min.isr': settings['min.insync.replicas'] ?? '1',
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
    ...settings,
  }
}

/** The settings of a durable cluster. They are not part of the plan, so that shrinking cannot remove them. */
function durable(settings: Plan['settings']): Plan['settings'] {
  return {
    'group.min.session.timeout.ms': '100',
    'group.initial.rebalance.delay.ms': '0',
    'offsets.topic.num.partitions': '1',
    'offsets.topic.replication.factor': settings['default.replication.factor'] ?? '1',
    'log.message.timestamp.after.max.ms': '9000000000',
    ...settings,
    // Otherwise a single replica may lose acknowledged records in a power loss.
    'log.flush.interval.messages': '1',
  }
}

/** A topic's `flush.messages` would override the durable cluster's. */
function withoutOwnFlushCount(topic: PlannedTopic): PlannedTopic {
  const { 'flush.messages': _, ...settings } = topic.settings
  return { ...topic, settings }
}
