/** Validates a real-time fault against the catalogue. Messages use the name that the fault was given. */

import {
  catalogue,
  checksIn,
  type FaultIn,
  fieldsIn,
  isKind,
  type Kind,
  kindsIn,
  refusalIn,
  withDefaults,
} from '../../faults/catalogue.ts'
import type { Ranges } from '../../faults/field.ts'
import { aliasesIn, type GivenFault, nameOf, translated } from '../../faults/spellings.ts'
import { checkedElsewhere, isObject, type Json, object, problemOf } from '../../world/checks.ts'
import { didYouMean, similar } from '../../world/nearest-name.ts'
import { shown, shownName } from '../../world/problem.ts'
import { ClusterError } from '../cluster-error.ts'
import { DELAY_MS_MAX, scriptableApi, scriptableApiOrAll, scriptableError } from '../requests/check-script.ts'

type RealTimeMode = 'cluster' | 'command' | 'benchmark'

const defaultRanges: Ranges = {
  duration: { maximum: DELAY_MS_MAX },
  node: { minimum: 0 },
  api: scriptableApi,
  'api-or-all': scriptableApiOrAll,
  error: scriptableError,
}

/** The catalogue's name for a fault. @throws {ClusterError} if it has none */
export function kindNamed(name: string, mode: RealTimeMode = 'cluster'): Kind {
  const { kind } = translated({ kind: name } as GivenFault, mode)
  if (isKind(kind)) return kind
  const problem =
    typeof name === 'string' ? `no fault is called ${shownName(name)}` : 'a fault needs the field kind, with its name'
  const kinds = mode === 'benchmark' ? kindsIn(mode) : kindsIn('cluster', 'command')
  const hint = didYouMean(similar(name, [...kinds, ...aliasesIn(mode).keys()])) || `; there are: ${kinds.join(', ')}`
  throw new ClusterError(problem + hint)
}

/** @throws {ClusterError} if the fault works only in other modes */
export function checkMode(mode: RealTimeMode, kind: Kind): void {
  const refusal = refusalIn(mode, kind)
  if (refusal !== undefined) throw new ClusterError(refusal)
}

/** Returns the fault as its injector takes it. @throws {ClusterError} if it is invalid in this mode */
export function checkedFault<M extends RealTimeMode>(mode: M, given: GivenFault, ranges: Ranges = {}): FaultIn<M> {
  if (!isObject(given as unknown))
    throw new ClusterError(`a fault is an object with the field kind, not ${shown(given)}`)
  const name = nameOf(given)
  checkMode(mode, kindNamed(name, mode))
  const fault = translated(given, mode)
  const what = `the fault ${name}`
  if (aliasesIn(mode).get(name)?.direction !== undefined && 'direction' in given)
    throw new ClusterError(`${what} has no field direction; use ${fault.kind}`)
  const check = object({ kind: checkedElsewhere, ...checksIn(mode, fault.kind, { ...defaultRanges, ...ranges }) })
  const problem = problemOf(check, fault, [], what)?.problem ?? realTimeProblem(fault, what)
  if (problem !== undefined) throw new ClusterError(problem)
  return withDefaults(fault) as unknown as FaultIn<M>
}

/** The ids of the brokers that the fields of a valid fault name. */
export function brokersNamedBy(given: GivenFault): readonly number[] {
  const fault = translated(given)
  return Object.entries(fieldsIn('cluster', fault.kind))
    .filter(([, field]) => (field.items ?? field).role === 'node')
    .flatMap(([name]) => ((fault as Record<string, unknown>)[name] ?? []) as number | number[])
}

function realTimeProblem(fault: Json & { kind: Kind }, what: string): string | undefined {
  for (const [name, { simulatedOnly }] of Object.entries(catalogue[fault.kind].fields)) {
    const value = fault[name]
    if (simulatedOnly?.includes(value as string))
      return `${what} works with ${name}: ${shown(value)} only in plans and simulated applications`
    // It would count as injected, although it did nothing.
    if (Array.isArray(value) && value.length === 0) return `${what} needs at least one item in ${name}`
  }
  return undefined
}
