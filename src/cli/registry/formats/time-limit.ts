/** Bounds synchronous work on users' schemas: a backtracking pattern would otherwise block the registry for ever. */

import { createContext, Script } from 'node:vm'
import { SchemaError } from '../../../registry/json.ts'

/** Below the default session timeout, so that the writer stays in its group. */
const LIMIT_MS = 5000

const script = new Script('work()')
const context = createContext({})

/** @throws {SchemaError} if the work takes too long. It is aborted at any point, so it must not change shared state. */
export function withTimeLimit<T>(work: () => T, limitMs = LIMIT_MS): T {
  try {
    return script.runInContext(Object.assign(context, { work }), { timeout: limitMs }) as T
  } catch (error) {
    if ((error as { code?: unknown }).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
    throw new SchemaError(`the check took longer than ${limitMs} ms; simplify the schema or its patterns`)
  }
}
