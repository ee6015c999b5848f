/** All metrics, by the sections of the manual. */

import type { Family } from '../family.ts'
import type { Reading } from '../reading.ts'
import { clientFamilies } from './clients.ts'
import { controllerFamilies } from './controller.ts'
import { groupFamilies } from './groups.ts'
import { partitionFamilies, replicationFamilies } from './partitions.ts'
import { processFamilies } from './process.ts'
import { queueFamilies } from './queues.ts'
import { quorumFamilies } from './quorum.ts'
import { requestFamilies } from './requests.ts'
import { trafficFamilies } from './traffic.ts'
import { transactionFamilies } from './transactions.ts'

export const sections: Readonly<Record<string, readonly Family<Reading>[]>> = {
  traffic: trafficFamilies,
  requests: requestFamilies,
  replication: replicationFamilies,
  partitions: partitionFamilies,
  controller: controllerFamilies,
  quorum: quorumFamilies,
  groups: groupFamilies,
  queues: queueFamilies,
  transactions: transactionFamilies,
  clients: clientFamilies,
  process: processFamilies,
}

export const families: readonly Family<Reading>[] = Object.values(sections).flat()
