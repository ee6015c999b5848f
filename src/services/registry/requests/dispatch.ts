/** Finds the handler of a request and runs it. */

import { assert } from '../../../world/assert.ts'
import { SchemaError } from '../json.ts'
import type { RegistryState } from '../registry-state.ts'
import { type Answer, answer, type Change, type Handler, type Policy, Refusal, refusal } from './answers.ts'
import { changeHandlers, methods, table } from './table.ts'

/** An HTTP request after decoding. */
export interface RegistryRequest {
  readonly method: string
  /** The decoded segments of the path. A subject may itself contain slashes. */
  readonly path: readonly string[]
  readonly query: Iterable<readonly [name: string, value: string]>
  /** The parsed JSON, or undefined if the request has no body. */
  readonly body: unknown
  /** Set by an instance that forwards the request: the member id of the writer it is meant for. */
  readonly forwardedTo?: string
  /** The caller's credentials, which the HTTP server has checked. They are only passed on to the writer. */
  readonly authorization?: string
}

const routes = Object.entries(table).map(([pattern, handlers]) => ({ pattern: pattern.split('/').slice(1), handlers }))

/** Whether the request may write. */
export function isChange(request: RegistryRequest): boolean {
  if (request.method === 'GET') return false
  const found = find(request)
  return 'handler' in found && changeHandlers.has(found.handler)
}

/** Handles a request that is not a change. */
export function answerLookUp(state: RegistryState, request: RegistryRequest, policy: Policy): Answer {
  const decided = dispatch(state, request, policy)
  assert('status' in decided, 'a look-up writes nothing')
  return decided
}

/** Returns the response, or the records to write, for the current state. */
export function dispatch(state: RegistryState, request: RegistryRequest, policy: Policy): Answer | Change {
  const found = find(request)
  if ('status' in found) return found
  try {
    const { formats, rules, identity, group, timeLimit } = policy
    const queryPairs = [...request.query]
    const query = new Map(queryPairs)
    const { body } = request
    const handle = () =>
      found.handler(state, { path: found.path, query, queryPairs, body, formats, rules, identity, group, timeLimit })
    // The limit would slow down the other requests, which apply it themselves if they convert a schema.
    return request.method === 'POST' ? timeLimit(handle) : handle()
  } catch (error) {
    if (error instanceof Refusal) return error.answer
    if (error instanceof SchemaError) return refusal('invalidSchema', error.message)
    throw error
  }
}

interface Found {
  readonly handler: Handler
  readonly path: Readonly<Record<string, string>>
}

function find({ method, path }: RegistryRequest): Found | Answer {
  const shown = `/${path.join('/')}`
  for (const { pattern, handlers } of routes) {
    const named = match(pattern, path)
    if (named === undefined) continue
    const known = methods.find((each) => each === (method === 'HEAD' ? 'GET' : method))
    const handler = known && handlers[known]
    if (handler !== undefined) return { handler, path: named }
    const allow = [...Object.keys(handlers), ...('GET' in handlers ? ['HEAD'] : []), 'OPTIONS'].join(', ')
    if (method === 'OPTIONS') return { ...answer({}), allow }
    return {
      ...refusal('methodNotAllowed', `${shown} takes ${Object.keys(handlers).join(', ')}, not ${method}`),
      allow,
    }
  }
  return refusal('notFound', `there is nothing at ${shown}; docs/reference/registry.md lists the paths`)
}

/** Returns the named segments, or undefined if the path does not match. */
function match(pattern: readonly string[], path: readonly string[]): Record<string, string> | undefined {
  if (pattern.length !== path.length) return undefined
  const named: Record<string, string> = {}
  for (const [index, part] of pattern.entries()) {
    if (part.startsWith(':')) named[part.slice(1)] = path[index]!
    else if (part !== path[index]) return undefined
  }
  return named
}
