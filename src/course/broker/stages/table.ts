/** The stages of the project, in their order. */

import type { Stage } from '../checks/stage.ts'
import { disk } from './disk.ts'
import { exactlyOnce } from './exactly-once.ts'
import { failover } from './failover.ts'
import { metadata } from './metadata.ts'
import { records } from './records.ts'
import { replication } from './replication.ts'

export const stages: readonly Stage[] = [metadata, records, disk, exactlyOnce, replication, failover]

export const STAGE_POINTS = 10
