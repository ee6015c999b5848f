/**
 * Gives a plan a period in which the workload rests, while the janitor and the faults go on. Under constant traffic, the next batch
 * repairs whatever a replica has missed. Idle partitions show whether brokers also agree without it.
 */

import type { PlannedOperation } from '../../workloads/workload.ts'
import type { Chooser } from '../draws/chooser.ts'
import { membersOf } from './draft.ts'

export interface IdlePeriod {
  readonly fromMs: number
  readonly forMs: number
}

/** It begins early, so that short runs reach it. Plans with members of groups have none, because their times match their timeouts. */
export function drawIdlePeriod(choose: Chooser, operations: readonly PlannedOperation[]): IdlePeriod | undefined {
  if (operations.length === 0 || membersOf({ operations }).length > 0) return undefined
  const times = operations.map(({ atMs }) => atMs).sort((one, other) => one - other)
  const fromMs = times[choose.between('after', times.length >> 4, times.length >> 2)]!
  return { fromMs, forMs: choose.pick('for', [2000, 4000, 6000]) }
}

export function postponedBy(
  idle: IdlePeriod | undefined,
  operations: readonly PlannedOperation[],
): readonly PlannedOperation[] {
  if (idle === undefined) return operations
  return operations.map((one) => (one.atMs > idle.fromMs ? { ...one, atMs: one.atMs + idle.forMs } : one))
}
