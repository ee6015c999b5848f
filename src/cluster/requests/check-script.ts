/** Validates scripted answers and slowdowns at run time, because tests in JavaScript have no types. */

import { handlersOf } from '../../broker/handlers/table.ts'
import { ALL_APIS, bytesPerSecond, rate, seed } from '../../faults/field.ts'
import type { ApiName } from '../../protocol/apis.ts'
import { type ErrorName, errorCode } from '../../protocol/errors.ts'
import { type Checks, integer, oneOf, problemOf } from '../../world/checks.ts'
import { checkFields, type FieldKinds } from '../checked-fields.ts'
import { ClusterError } from '../cluster-error.ts'
import { filterProblem } from './request-filter.ts'
import type { ApiChoice, Delay, ScriptedAnswer, Selection } from './script.ts'
import type { Slowdown } from './slowdown.ts'

/** The longest delay that a timer allows, in ms. */
export const DELAY_MS_MAX = 2 ** 31 - 1

const servedApis = [...handlersOf('broker').values()].map(({ api }) => api.name as ApiName)

export const scriptableApi = {
  ...oneOf(...servedApis),
  expected: `an API that brokers serve to clients (${servedApis.join(', ')})`,
}

export const scriptableApiOrAll = {
  ...oneOf(...servedApis, ALL_APIS),
  expected: `${scriptableApi.expected}, or ${ALL_APIS} for all`,
}

export const scriptableError = {
  ...oneOf(...(Object.keys(errorCode) as ErrorName[]).filter((name) => name !== 'NONE')),
  expected: 'the name of a Kafka error, such as NOT_LEADER_OR_FOLLOWER',
}

const commonFields: FieldKinds<Selection & Delay> = {
  delayMs: 'a number',
  jitterMs: 'a number',
  clientId: 'text',
  topic: 'text',
  partition: 'a number',
  broker: 'a number',
  group: 'text',
  transactionalId: 'text',
  times: 'a number',
  rate: 'a number',
  seed: 'a number',
  forMs: 'a number',
}

const answerFields: FieldKinds<ScriptedAnswer> = {
  error: 'text',
  closeConnection: 'true or false',
  resetConnection: 'true or false',
  hold: 'true or false',
  carriedOut: 'true or false',
  ...commonFields,
}

const slowdownFields: FieldKinds<Slowdown> = {
  bytesPerSecond: 'a number',
  direction: ['requests', 'responses', 'both'],
  ...commonFields,
}

const ranges: Checks = {
  error: scriptableError,
  jitterMs: integer(0, DELAY_MS_MAX),
  forMs: integer(1, DELAY_MS_MAX),
  rate,
  seed,
  bytesPerSecond,
}

/** @throws {ClusterError} if the script is empty or invalid */
export function checkScript(api: string, answer: ScriptedAnswer): void {
  checkFields(answer, 'a scripted answer', answerFields)
  const problem = commonProblem(api, answer) ?? answerProblem(answer)
  if (problem !== undefined) throw new ClusterError(`respond('${api}', …): ${problem}`)
}

/** @throws {ClusterError} if the slowdown is empty or invalid */
export function checkSlowdown(api: string, slowdown: Slowdown): void {
  checkFields(slowdown, 'a slowdown', slowdownFields)
  const problem = commonProblem(api, slowdown) ?? slowdownProblem(slowdown)
  if (problem !== undefined) throw new ClusterError(`slow('${api}', …): ${problem}`)
}

function commonProblem(api: string, given: Selection & Delay): string | undefined {
  const { delayMs, jitterMs, times = 1 } = given
  const ofApi = problemOf(scriptableApiOrAll, api, ['api'])
  if (ofApi !== undefined) return ofApi.problem
  const values: Readonly<Record<string, unknown>> = { ...given }
  for (const [name, check] of Object.entries(ranges)) {
    const found = values[name] === undefined ? undefined : problemOf(check, values[name], [name])
    if (found !== undefined) return found.problem
  }
  if (delayMs !== undefined && !(Number.isSafeInteger(delayMs) && delayMs >= 0 && delayMs <= DELAY_MS_MAX)) {
    return `delayMs must be a whole number from 0 to ${DELAY_MS_MAX}, not ${delayMs}`
  }
  if (jitterMs !== undefined && delayMs === undefined) return 'jitterMs needs delayMs, which it varies'
  if (times !== Number.POSITIVE_INFINITY && !(Number.isSafeInteger(times) && times >= 1)) {
    return `times must be a whole number of at least 1, or Infinity, not ${times}`
  }
  return filterProblem(api as ApiChoice, given)
}

function answerProblem(answer: ScriptedAnswer): string | undefined {
  const [first, second] = (['error', 'closeConnection', 'resetConnection'] as const).filter((name) => answer[name])
  if (second !== undefined) return `give either ${first} or ${second}, not both`
  if (first !== undefined || answer.hold) return undefined
  if (answer.delayMs === undefined)
    return 'give at least one of error, closeConnection, resetConnection, delayMs and hold'
  return answer.carriedOut === false ? 'carriedOut: false needs error or closeConnection, or hold' : undefined
}

function slowdownProblem({ delayMs, jitterMs, bytesPerSecond, direction }: Slowdown): string | undefined {
  if (bytesPerSecond !== undefined) return undefined
  if (direction !== undefined) return 'direction needs bytesPerSecond; delayMs always delays the response'
  return delayMs || jitterMs ? undefined : 'give bytesPerSecond, or a delayMs above 0'
}
