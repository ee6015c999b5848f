/** A plan as each of its clusters sees it. */

import { workloadNamed } from '../../workloads/table.ts'
import type { Plan } from '../plan/plan.ts'

/** One plan for each cluster, with its own nodes, settings and topics. */
export function clusterPlansOf(plan: Plan): readonly [Plan, ...Plan[]] {
  const { services = [], secondCluster: second } = plan
  const isDurable = services.length > 0 || workloadNamed(plan.workload)?.needsDurableCluster === true
  if (!isDurable && second === undefined) return [plan]
  const topics = [...plan.topics, ...services.flatMap((service) => service.topics)]
  const first = { ...plan, topics, settings: forServices(plan.settings) }
  if (second === undefined) return [first]
  return [first, { ...plan, nodes: second.nodes, settings: forServices(second.settings), topics: [], operations: [] }]
}

/** Whether anybody relies on what lies in partitions, so that no broker may be lost for good. */
export function reliesOnRecords({ workload, services = [] }: Plan): boolean {
  return services.length > 0 || (workloadNamed(workload)?.writesRecords ?? true)
}

/** What services need of a cluster, whatever settings the plan has lost to shrinking. */
function forServices(settings: Plan['settings']): Plan['settings'] {
  return {
    'group.min.session.timeout.ms': '100',
    'group.initial.rebalance.delay.ms': '0',
    'offsets.topic.num.partitions': '1',
    'offsets.topic.replication.factor': settings['default.replication.factor'] ?? '1',
    'log.message.timestamp.after.max.ms': '9000000000',
    ...settings,
    // A service promises nothing on a cluster that loses acknowledged records, as a single unflushed replica may.
    'log.flush.interval.messages': '1',
  }
}
