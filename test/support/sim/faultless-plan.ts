/** A plan without faults, in which retention and the cleaner run often enough for a short run. */

import type { Plan } from '../../../src/sim/plan/plan.ts'
import { type Draft, numbered } from '../../../src/workloads/choices/operation-order.ts'

/** One node that runs these operations of the workload *changing topics*. */
export function faultlessPlan(drafts: readonly Draft[], more: Partial<Plan> = {}): Plan {
  return {
    version: 2,
    profile: 'default',
    seed: 1,
    mutant: null,
    nodes: [{ id: 1, roles: ['controller', 'broker'] }],
    settings: { 'log.retention.check.interval.ms': '200', 'log.cleaner.backoff.ms': '200' },
    network: {},
    disk: {},
    clock: {},
    workload: 'changing-topics',
    topics: [],
    operations: numbered(drafts),
    faults: [],
    ...more,
  }
}
