/** The names of the counters in a run's `coverage`. A campaign adds them up, and reports what was never counted. */

import type { StateName } from '../../broker/observe/states.ts'
import type { Plan } from '../plan/plan.ts'

const CHECKED = 'checked '

/** Returns the counters to which a finished run adds one: for each of its services, and each invariant that it checked. */
export function runCounters({ services = [] }: Plan, coverage: ReadonlyMap<string, number>): readonly string[] {
  const checked = [...coverage.keys()].filter((counter) => counter.startsWith(CHECKED))
  return [
    ...(services.length > 0 ? [serviceCounter('services')] : []),
    ...services.map(({ kind }) => serviceCounter(kind)),
    ...checked.map(runsCounter),
  ]
}

/** The name under which `coverage` counts the runs that have `counter`. */
export function runsCounter(counter: string): string {
  return `runs that ${counter}`
}

/** The name under which `coverage` counts the runs with a kind of service, or with any `services`. */
export function serviceCounter(kind: string): string {
  return `runs with ${kind}`
}

/** The name under which `coverage` counts how often an invariant's condition arose. */
export function checkedCounter({ name }: { readonly name: string }): string {
  return CHECKED + name
}

/** The name under which `coverage` counts the requests of an API. */
export function requestCounter({ name }: { readonly name: string }): string {
  return `${name} requests`
}

/** The name under which `coverage` counts how often a named state was entered. */
export function stateCounter(state: StateName): string {
  return `state ${state}`
}
