/** Checks that span the workload and all services of a plan: total sizes, and the names of machines. */

import { first, type JsonPath, type Problem, placeOf, wrong } from '../../world/problem.ts'
import { planLimits } from '../checks/limits.ts'
import { isOwnName } from '../devices/sim-network/host.ts'
import type { Plan } from '../plan/plan.ts'

/** Host names that the simulator gives to its own machines. */
const RESERVED = /^(broker|node-\d+|operator|first-topics|final-reader|asker|(registry|mirror|processors)-judge)$/

/** Returns the first problem of a plan whose parts are each valid by themselves, or undefined. */
export function totalsProblem(plan: Plan): Problem | undefined {
  const { services = [] } = plan
  const parts = [plan, ...services]
  const operations = parts.flatMap((part) => part.operations)
  const partitions = parts.flatMap((part) => part.topics.map((topic) => topic.partitions))
  const machines = machinesOf(plan)
  const at = (field: string): JsonPath => [services.length > 0 ? 'services' : field]
  return (
    overLimit(operations.length, planLimits.operations, 'operations', at('operations')) ??
    overLimit(
      sum(operations.map(({ count }) => count)),
      planLimits.countTotal,
      'as its total count',
      at('operations'),
    ) ??
    overLimit(sum(partitions), planLimits.partitions, 'partitions in total', at('topics')) ??
    overLimit(new Set(machines.map(([name]) => name)).size, planLimits.clients, 'clients', at('operations')) ??
    first(machines, ([name, place]) => {
      const isTaken = RESERVED.test(name) || isOwnName(name)
      return isTaken ? wrong(name, place, 'a name that the simulator does not use itself') : undefined
    })
  )
}

/** Every mention of a client or a service's machine, with its path. */
function machinesOf(plan: Plan): readonly (readonly [string, JsonPath])[] {
  const actors = ({ operations }: Pick<Plan, 'operations'>, at: JsonPath) =>
    operations.map(({ actor }, index) => [actor, [...at, 'operations', index, 'actor']] as const)
  const ofServices = (plan.services ?? []).flatMap((service, index) => [
    ...service.nodes.map((name, node) => [name, ['services', index, 'nodes', node]] as const),
    ...actors(service, ['services', index]),
  ])
  return [...actors(plan, []), ...ofServices]
}

/** The problem of a part of the plan that has more than `max` of something; undefined if it is within the limit. */
function overLimit(count: number, max: number, things: string, at: JsonPath): Problem | undefined {
  return count <= max ? undefined : { at, problem: `${placeOf(at)} has ${count} ${things}; the limit is ${max}` }
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}
