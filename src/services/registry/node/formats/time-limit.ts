/** Bounds the synchronous work of one request. A backtracking pattern, for example, would otherwise block the registry for ever. */

import { createContext, Script } from 'node:vm'
import { SchemaError } from '../../json.ts'

/** Below the default session timeout, so that the writer stays in its group. */
export const LIMIT_MS = 5000

const script = new Script('work()')
const context = createContext({})

/** @throws {SchemaError} if the work takes too long. It is aborted at any point, so it must not leave shared state half changed. */
export function withTimeLimit<T>(work: () => T, limitMs = LIMIT_MS): T {
  try {
    return script.runInContext(Object.assign(context, { work }), { timeout: limitMs }) as T
  } catch (error) {
    if ((error as { code?: unknown }).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw tookTooLong(limitMs)
    // The engine's limits on the stack and on the length of a string.
    if (error instanceof RangeError) throw new SchemaError(`the schema is too complex (${error.message}); simplify it`)
    throw error
  } finally {
    context['work'] = undefined
  }
}

export function tookTooLong(limitMs: number): SchemaError {
  return new SchemaError(`the check took longer than ${limitMs} ms; simplify the schema or its patterns`)
}
