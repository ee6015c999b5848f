/** All metrics, by the sections of the manual. */

import type { Family } from '../family.ts'
import type { Reading } from '../reading.ts'
import { clientFamilies } from './clients.ts'
import { controllerFamilies } from './controller.ts'
import { groupFamilies } from './groups.ts'
import { partitionFamilies, replicationFamilies } from './partitions.ts'
import { processFamilies } from './process.ts'
import { requestFamilies } from './requests.ts'
import { trafficFamilies } from './traffic.ts'

export const sections: Readonly<Record<string, readonly Family<Reading>[]>> = {
  traffic: trafficFamilies,
  requests: requestFamilies,
  replication: replicationFamilies,
  partitions: partitionFamilies,
  controller: controllerFamilies,
  groups: groupFamilies,
  clients: clientFamilies,
  process: processFamilies,
}

export const families: readonly Family<Reading>[] = Object.values(sections).flat()
