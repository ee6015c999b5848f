/** The operations of a plan's workload and of its services, as one list. */

import type { PlannedOperation } from '../../workloads/workload.ts'
import type { Plan } from './plan.ts'

type Operations = readonly PlannedOperation[]

/** Those of the workload come first. */
export function allOperations({ operations, services = [] }: Plan): Operations {
  return [...operations, ...services.flatMap((service) => service.operations)]
}

/** The plan with `change` applied to each of its lists of operations. */
export function withOperations(plan: Plan, change: (operations: Operations) => Operations): Plan {
  const services = plan.services?.map((service) => ({ ...service, operations: change(service.operations) }))
  return { ...plan, operations: change(plan.operations), ...(services === undefined ? {} : { services }) }
}

/** The plan with half the count in one operation. */
export function withHalfCount(plan: Plan, id: number): Plan {
  return withOperations(plan, (all) => all.map((one) => (one.id === id ? { ...one, count: one.count >>> 1 } : one)))
}
