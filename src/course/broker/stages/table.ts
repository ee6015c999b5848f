/** The stages of the project, in their order. Each has its own checks, then its part of the table of disturbances, and then a round. */

import type { Stage } from '../checks/stage.ts'
import { disturbedExchanges } from '../disturbances/table.ts'
import { seededRound } from '../round/round.ts'
import { disk } from './disk.ts'
import { exactlyOnce } from './exactly-once.ts'
import { failover } from './failover.ts'
import { metadata } from './metadata.ts'
import { records } from './records.ts'
import { replication } from './replication.ts'

export const stages: readonly Stage[] = [metadata, records, disk, exactlyOnce, replication, failover].map((stage) => ({
  ...stage,
  checks: [
    ...stage.checks,
    ...disturbedExchanges(stage.number),
    ...(stage.number > 1 ? [seededRound(stage.number)] : []),
  ],
}))

export const STAGE_POINTS = 10
