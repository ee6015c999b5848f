/** All workloads, by name. */

import { activityTracking } from './activity-tracking/activity-tracking.ts'
import { changingTables } from './changing-tables/changing-tables.ts'
import { changingTopics } from './changing-topics/changing-topics.ts'
import { expiringEvents } from './expiring-events/expiring-events.ts'
import { groupMembership } from './group-membership/group-membership.ts'
import { jobQueue } from './job-queue/job-queue.ts'
import { messaging } from './messaging/messaging.ts'
import { metricsAndLogs } from './metrics-and-logs/metrics-and-logs.ts'
import { orderProcessing } from './order-processing/order-processing.ts'
import { streamProcessing } from './stream-processing/stream-processing.ts'
import { topicAdministration } from './topic-administration/topic-administration.ts'
import { bankTransfers } from './transactions/bank-transfers/bank-transfers.ts'
import { consumeTransformProduce } from './transactions/consume-transform-produce/consume-transform-produce.ts'
import { producerFencing } from './transactions/producer-fencing/producer-fencing.ts'
import { transactionProtocol } from './transactions/transaction-protocol/transaction-protocol.ts'
import type { Workload } from './workload.ts'

/** All that `--workload` and plan files can name. */
export const workloads: readonly Workload[] = [
  activityTracking,
  messaging,
  orderProcessing,
  groupMembership,
  expiringEvents,
  topicAdministration,
  changingTables,
  changingTopics,
  metricsAndLogs,
  streamProcessing,
  consumeTransformProduce,
  bankTransfers,
  producerFencing,
  transactionProtocol,
  jobQueue,
]

/** Returns undefined if no workload has this name. */
export function workloadNamed(name: string): Workload | undefined {
  return workloads.find((workload) => workload.name === name)
}
