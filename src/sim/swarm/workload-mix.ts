/** How often default plans run each workload. A new workload takes one line here. */

import { activityTracking } from '../../workloads/activity-tracking/activity-tracking.ts'
import { changingTables } from '../../workloads/changing-tables/changing-tables.ts'
import { changingTopics } from '../../workloads/changing-topics/changing-topics.ts'
import { expiringEvents } from '../../workloads/expiring-events/expiring-events.ts'
import { groupMembership } from '../../workloads/group-membership/group-membership.ts'
import { jobQueue } from '../../workloads/job-queue/job-queue.ts'
import { messaging } from '../../workloads/messaging/messaging.ts'
import { orderProcessing } from '../../workloads/order-processing/order-processing.ts'
import { workloadNamed } from '../../workloads/table.ts'
import { topicAdministration } from '../../workloads/topic-administration/topic-administration.ts'
import { bankTransfers } from '../../workloads/transactions/bank-transfers/bank-transfers.ts'
import { consumeTransformProduce } from '../../workloads/transactions/consume-transform-produce/consume-transform-produce.ts'
import { producerFencing } from '../../workloads/transactions/producer-fencing/producer-fencing.ts'
import { transactionProtocol } from '../../workloads/transactions/transaction-protocol/transaction-protocol.ts'
import type { Workload } from '../../workloads/workload.ts'
import { rotatingChooserOf } from './draft.ts'

interface Share {
  readonly workload: Workload
  /** Its weight in plans with one broker. */
  readonly oneBroker: number
  /** Its weight in plans with several brokers. */
  readonly severalBrokers: number
}

/** Clusters mostly run groups, because the themes bring the other workloads. */
export const workloadMix: readonly Share[] = [
  { workload: activityTracking, oneBroker: 2, severalBrokers: 1 },
  { workload: messaging, oneBroker: 2, severalBrokers: 1 },
  { workload: expiringEvents, oneBroker: 3, severalBrokers: 2 },
  { workload: changingTables, oneBroker: 4, severalBrokers: 2 },
  { workload: changingTopics, oneBroker: 2, severalBrokers: 3 },
  { workload: orderProcessing, oneBroker: 3, severalBrokers: 6 },
  { workload: groupMembership, oneBroker: 10, severalBrokers: 12 },
  { workload: topicAdministration, oneBroker: 1, severalBrokers: 1 },
  { workload: consumeTransformProduce, oneBroker: 2, severalBrokers: 2 },
  { workload: bankTransfers, oneBroker: 2, severalBrokers: 1 },
  { workload: producerFencing, oneBroker: 2, severalBrokers: 1 },
  { workload: transactionProtocol, oneBroker: 8, severalBrokers: 6 },
  { workload: jobQueue, oneBroker: 4, severalBrokers: 4 },
]

/** Draws one of the `named` workloads, or one of the mix if no names are given. */
export function drawWorkload(seed: number, brokers: number, named?: readonly string[]): Workload {
  if (brokers === 0) return topicAdministration
  const choose = rotatingChooserOf(seed, 'workload')
  if (named !== undefined) return workloadNamed(choose.pick('workload', named))!
  return choose.weighted('workload', workloadMix, (share) => (brokers > 1 ? share.severalBrokers : share.oneBroker))
    .workload
}
