/** Validates the workloads and invariants of a simulation. */

import { brokerEventTypes } from '../../sim/parse/parse-faults.ts'
import { type FieldKinds, fieldProblem } from '../../world/field-problem.ts'
import { nearestName } from '../../world/nearest-name.ts'
import type { AnyInvariant, Workload } from './extensions.ts'

const factTypes = ['RecordCommitted', ...brokerEventTypes.filter((type) => type !== 'BatchAppended')]

const workloadFields: FieldKinds<Workload> = {
  name: 'text',
  topics: 'a list or an object',
  operation: 'an object',
  operations: 'a number',
  actors: 'a number',
  producer: 'an object',
  run: 'a function',
}
const invariantFields: FieldKinds<AnyInvariant> = {
  name: 'text',
  statement: 'text',
  source: 'text',
  initial: 'a function',
  on: 'an object',
}

export function workloadProblem(workload: Workload): string | undefined {
  const problem = fieldProblem(workload, 'a workload', workloadFields)
  if (problem !== undefined) return problem
  const { name, operation, run } = workload
  if (name === undefined || run === undefined) return 'a workload needs a name, an operation and the function run'
  if (typeof operation?.generate === 'function') return undefined
  return `operation of the workload ${name} must be an arbitrary of fast-check, such as fc.record({ … })`
}

/** A misspelt fact would never be delivered, and the invariant would always pass. */
export function invariantProblem(invariant: AnyInvariant): string | undefined {
  const problem = fieldProblem(invariant, 'an invariant', invariantFields)
  if (problem !== undefined) return problem
  const { name, on = {} } = invariant
  if (name === undefined || Object.keys(on).length === 0) return 'an invariant needs a name, and a listener in `on`'
  const [type] =
    Object.entries(on).find(([each, listener]) => !factTypes.includes(each) || typeof listener !== 'function') ?? []
  if (type === undefined) return undefined
  if (factTypes.includes(type)) return `${type} in the invariant "${name}" must be a function`
  return `the invariant "${name}" listens to ${type}, which is no fact; try ${nearestName(type, factTypes) ?? factTypes[0]}`
}
