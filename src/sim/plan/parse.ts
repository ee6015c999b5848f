/**
 * Reads a plan that somebody kept as JSON or wrote: checks its version, its shape and what it names, so that a run starts
 * with a clear error or with a plan that means what it says.
 */

import { settingsRefusal } from '../../broker/config/broker-settings.ts'
import { workloads } from '../../workloads/table.ts'
import { mutantNamed } from '../mutants/table.ts'
import type { Json, JsonPath, Problem } from './checks.ts'
import { first, integer, isObject, listOf, must, object, oneOf, optional, text, wrong } from './checks.ts'
import { clock, disk, network } from './parse-devices.ts'
import { faultsProblem } from './parse-faults.ts'
import { operationsProblem, topicsProblem } from './parse-operations.ts'
import { servicesProblem } from './parse-services.ts'
import { PLAN_VERSION, type Plan, SERVICES_PLAN_VERSION } from './plan.ts'
import { NODE_ID_MAX, SECOND_CLUSTER_BASE } from './topology.ts'

/** The plan; or what is wrong, in a sentence, with the place in the JSON value. */
export type ParsedPlan = { readonly plan: Plan } | Problem

const INT_MAX = 2 ** 31 - 1

const nodeId = integer(1, NODE_ID_MAX)
const machine = {
  roles: must('a list of controller, broker or both', (roles) => {
    return Array.isArray(roles) && roles.length > 0 && roles.every((role) => role === 'controller' || role === 'broker')
  }),
  rack: optional(text),
  clock: optional(clock),
  disk: optional(disk),
}
const node = object({ id: nodeId, ...machine })
const secondNode = object({ id: integer(SECOND_CLUSTER_BASE + 1, SECOND_CLUSTER_BASE + NODE_ID_MAX), ...machine })

const plan = object({
  seed: integer(0),
  profile: oneOf('default', 'beyond-the-promise'),
  mutant: must('null or the name of a mutant', (name) => {
    return name === null || (typeof name === 'string' && mutantNamed(name) !== undefined)
  }),
  workload: oneOf(...workloads.map(({ name }) => name)),
  producers: optional(
    object({
      firstSequence: optional(integer(0, INT_MAX)),
      deliveryTimeoutMs: optional(integer(1, INT_MAX, 'a whole number of milliseconds')),
      batchBytes: optional(integer(1, INT_MAX, 'a whole number of bytes')),
    }),
  ),
  nodes: listOf(node),
  settings: must('an object', isObject),
  network,
  disk,
  clock,
  eligibleLeaders: optional(must('true or false', (value) => typeof value === 'boolean')),
  secondCluster: optional(object({ nodes: listOf(secondNode), settings: must('an object', isObject) })),
  leftBroken: optional(listOf(object({ node: nodeId, how: oneOf('down', 'deaf', 'mute', 'cut-off') }))),
})

/** The plan in a JSON value, or what is wrong with it. */
export function parsePlan(json: unknown): ParsedPlan {
  if (!isObject(json)) return { at: [], problem: 'a plan is a JSON object' }
  const { version } = json
  if (version === undefined) return { at: [], problem: `it has no version; the plans that samsa writes have one` }
  if (version !== PLAN_VERSION && version !== SERVICES_PLAN_VERSION) {
    const problem = `it has version ${JSON.stringify(version)}, and this samsa reads versions ${PLAN_VERSION} and ${SERVICES_PLAN_VERSION}`
    return { at: ['version'], problem }
  }
  return plan(json, []) ?? namesProblem(json) ?? { plan: json as unknown as Plan }
}

/** What parts of a plan say of one another. */
function namesProblem(json: Json): Problem | undefined {
  const { nodes, settings, leftBroken = [], services, secondCluster } = json as unknown as Plan
  const ids = nodes.map(({ id }) => id)
  return (
    clusterProblem({ nodes, settings }, []) ??
    (secondCluster && clusterProblem(secondCluster, ['secondCluster'])) ??
    first(leftBroken, ({ node: id }, index) => strangerProblem(id, ids, ['leftBroken', index, 'node'])) ??
    topicsProblem(json['topics']) ??
    operationsProblem(json) ??
    servicesProblem(json as unknown as Plan) ??
    faultsProblem(json['faults'], [...ids, ...(secondCluster?.nodes ?? []).map(({ id }) => id)], services !== undefined)
  )
}

function clusterProblem({ nodes, settings }: Pick<Plan, 'nodes' | 'settings'>, at: JsonPath): Problem | undefined {
  const ids = nodes.map(({ id }) => id)
  const twice = ids.findIndex((id, index) => ids.indexOf(id) !== index)
  if (twice >= 0) return wrong(ids[twice], [...at, 'nodes', twice, 'id'], 'a number that no other node has')
  if (nodes.some(({ roles }) => roles.includes('controller'))) return settingsProblem(settings, [...at, 'settings'])
  return { at: [...at, 'nodes'], problem: 'nodes must have a controller among them' }
}

/** A node that a plan names and does not have. */
function strangerProblem(id: number, ids: readonly number[], at: JsonPath): Problem | undefined {
  return ids.includes(id) ? undefined : wrong(id, at, `a node of the plan (${ids.join(', ')})`)
}

/** Names the setting where a single one is at fault. */
function settingsProblem(settings: Json, path: JsonPath): Problem | undefined {
  const notText = first(Object.entries(settings), ([name, value]) => text(value, [...path, name]))
  if (notText !== undefined) return notText
  const texts = settings as Readonly<Record<string, string>>
  const problem = settingsRefusal(texts)
  if (problem === undefined) return undefined
  const alone = Object.entries(texts).find(([name, value]) => settingsRefusal({ [name]: value }) === problem)
  return { at: alone === undefined ? path : [...path, alone[0]], problem }
}
