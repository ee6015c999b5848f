/** Finds the items of a plan that had no effect on its run, so that one further run can remove them all. */

import { withOperations } from '../plan/all-operations.ts'
import type { Plan } from '../plan/plan.ts'

/** How far a run got in its plan. */
export interface Reached {
  /** The ids of the faults that were injected. Declined faults are not included. */
  readonly faults: readonly number[]
  /** The time of the plan at which the run ended, in milliseconds. */
  readonly atMs: number
}

/** Keeps the injected faults and the faults that they followed. */
export function withoutUnreachedFaults(plan: Plan, reached: Reached): Plan {
  const kept = new Set(reached.faults)
  // The loop also visits the ids that it adds.
  for (const id of kept) {
    const after = plan.faults.find((fault) => fault.id === id)?.after
    if (after !== undefined) kept.add(after)
  }
  return { ...plan, faults: plan.faults.filter(({ id }) => kept.has(id)) }
}

/** Keeps the operations that were due, and each actor's first one: removing an actor would renumber the machines. */
export function withoutUnreachedOperations(plan: Plan, reached: Reached): Plan {
  return withOperations(plan, (all) =>
    all.filter((operation) => {
      return operation.atMs <= reached.atMs || operation === all.find(({ actor }) => actor === operation.actor)
    }),
  )
}
