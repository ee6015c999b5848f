/** Validates a real-time fault against the catalogue. Messages use the name that the fault was given. */

import { inspect } from 'node:util'
import { type FaultIn, fieldsIn, isKind, type Kind, kindsIn, refusalIn, withDefaults } from '../../faults/catalogue.ts'
import { expectedOf, type Field, mismatchOf, type Ranges } from '../../faults/field.ts'
import { aliases, type GivenFault, nameOf, translated } from '../../faults/spellings.ts'
import { ClusterError } from '../cluster-error.ts'
import { checkScript, DELAY_MS_MAX } from '../requests/scripted-answers.ts'

const defaultRanges: Ranges = { duration: { maximum: DELAY_MS_MAX }, node: { minimum: 0 } }

/** The catalogue's name for a fault. @throws {ClusterError} if it has none */
export function kindNamed(name: string): Kind {
  const kind = aliases.get(name)?.kind ?? name
  if (isKind(kind)) return kind
  const problem = name === undefined ? 'a fault needs the field kind' : `no fault is called ${name}`
  throw new ClusterError(`${problem}; there are: ${kindsIn('cluster', 'command').join(', ')}`)
}

/** @throws {ClusterError} if the fault works only in other modes */
export function checkMode(mode: 'cluster' | 'command', kind: Kind): void {
  const refusal = refusalIn(mode, kind)
  if (refusal !== undefined) throw new ClusterError(refusal)
}

/** Returns the fault as its injector takes it. @throws {ClusterError} if it is invalid in this mode */
export function checkedFault<M extends 'cluster' | 'command'>(
  mode: M,
  given: GivenFault,
  ranges: Ranges = {},
): FaultIn<M> {
  if (typeof given !== 'object' || given === null)
    throw new ClusterError(`a fault is an object with the field kind, not ${inspect(given)}`)
  const name = nameOf(given)
  checkMode(mode, kindNamed(name))
  const fault = translated(given)
  const fields = Object.entries(fieldsIn(mode, fault.kind))
  const implied = Object.keys(aliases.get(name) ?? {}).filter((field) => field !== 'kind')
  const known = ['kind', ...fields.map(([field]) => field).filter((field) => !implied.includes(field))]
  const unknown = Object.keys(given).find((field) => field in fault && !known.includes(field))
  if (unknown !== undefined)
    throw new ClusterError(`the fault ${name} has no field ${unknown}; it may have: ${known.join(', ')}`)
  for (const [field, declared] of fields) {
    const value = fault[field as keyof typeof fault]
    const problem = problemOf(field, declared, value, { ...defaultRanges, ...ranges })
    if (problem !== undefined) throw new ClusterError(`the fault ${name} ${problem}`)
    if (declared.role === 'api' && value !== undefined) checkScript(value, { closeConnection: true })
  }
  if ('error' in fault) checkScript(fault.api, { error: fault.error })
  return withDefaults(fault) as unknown as FaultIn<M>
}

/** The ids of the brokers that the fields of a valid fault name. */
export function brokersNamedBy(given: GivenFault): readonly number[] {
  const fault = translated(given)
  return Object.entries(fieldsIn('cluster', fault.kind))
    .filter(([, field]) => (field.items ?? field).role === 'node')
    .flatMap(([name]) => ((fault as Record<string, unknown>)[name] ?? []) as number | number[])
}

function problemOf(name: string, field: Field, value: unknown, ranges: Ranges): string | undefined {
  if (field.simulatedOnly?.includes(value as string))
    return `works with ${name}: ${inspect(value)} only in plans and simulated applications`
  // It would count as injected, although it did nothing.
  if (field.type === 'array' && Array.isArray(value) && value.length === 0) return `needs at least one item in ${name}`
  const mismatch = mismatchOf(field, value, ranges)
  if (mismatch === undefined) return undefined
  if (value === undefined) return `needs the field ${name}`
  return `needs ${expectedOf(mismatch.field)} ${mismatch.at.length === 0 ? 'as' : 'in'} ${name}, not ${inspect(mismatch.value)}`
}
