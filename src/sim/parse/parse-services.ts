/** Validates the services of a plan: their kinds, machines, settings, topics and operations. */

import { checkedElsewhere, listOf, object, oneOf, problemOf } from '../../world/checks.ts'
import { first, type JsonPath, type Problem, wrong } from '../../world/problem.ts'
import { planLimits } from '../checks/limits.ts'
import { type Plan, type PlannedService, SERVICES_PLAN_VERSION } from '../plan/plan.ts'
import type { Program } from '../programs/program.ts'
import { nonEmptyName, operationsOf, topicsShape } from './parse-operations.ts'

/** Returns the first problem of the services in a plan whose other parts are valid. */
export function servicesProblem(plan: Plan, programs: readonly Program[]): Problem | undefined {
  const { version, services = [], secondCluster } = plan
  if (plan.services === undefined && secondCluster === undefined) return undefined
  if (version !== SERVICES_PLAN_VERSION) {
    return wrong(version, ['version'], `${SERVICES_PLAN_VERSION} in a plan with services or a second cluster`)
  }
  if (plan.services !== undefined && plan.operations.length > 0) {
    return wrong(plan.operations, ['operations'], 'empty in a plan with services, which have their own')
  }
  const shape = object({
    kind: oneOf(...programs.map(({ name }) => name)),
    nodes: checkedElsewhere,
    settings: checkedElsewhere,
    topics: checkedElsewhere,
    operations: checkedElsewhere,
  })
  const clusters = [plan, ...(secondCluster === undefined ? [] : [secondCluster])]
  if (!clusters.every(({ nodes }) => nodes.some(({ roles }) => roles.includes('broker')))) {
    return { at: ['services'], problem: 'services need a broker in every cluster' }
  }
  return (
    problemOf(listOf(shape, planLimits.clients), services, ['services']) ??
    first(services, (service, index) => serviceProblem(plan, programs, service, ['services', index])) ??
    clashProblem(plan, services)
  )
}

function serviceProblem(
  plan: Plan,
  programs: readonly Program[],
  service: PlannedService,
  at: JsonPath,
): Problem | undefined {
  const kind = programs.find(({ name }) => name === service.kind)!
  if (kind.needs?.secondCluster === true && plan.secondCluster === undefined) {
    return wrong(undefined, ['secondCluster'], `an object, because the service ${kind.name} needs two clusters`)
  }
  const operations = operationsOf(kind.operationKinds ?? [])
  const nodes = listOf(nonEmptyName, planLimits.clients)
  const settings = object(kind.settings ?? {})
  const shape = object({ kind: checkedElsewhere, nodes, operations, settings, topics: topicsShape })
  return (
    problemOf(shape, service, at) ??
    (service.nodes.length === 0 ? wrong([], [...at, 'nodes'], 'a list of one or more machine names') : undefined) ??
    kind.problem?.(service, at)
  )
}

/** No two parts of a plan may share a kind, a topic, a machine or an operation id. */
function clashProblem(plan: Plan, services: readonly PlannedService[]): Problem | undefined {
  const namesOf = ({ topics, operations }: Plan | PlannedService): readonly string[] => [
    ...topics.map(({ name }) => `the topic ${name}`),
    ...operations.map(({ id }) => `the operation id ${id}`),
    ...new Set(operations.map(({ actor }) => `the machine ${actor}`)),
  ]
  const taken = new Set(namesOf(plan))
  return first(services, (service, index) => {
    const machines = service.nodes.map((name) => `the machine ${name}`)
    return first([`the service ${service.kind}`, ...machines, ...namesOf(service)], (name) => {
      if (taken.has(name)) return { at: ['services', index], problem: `the plan has ${name} twice` }
      taken.add(name)
      return undefined
    })
  })
}
