/** One operation of the control API, and how a request finds its operation and is checked against it. */

import { type Checks, object, problemOf, type ValuesOf } from '../../world/checks.ts'
import type { ControlledCluster } from './controlled-cluster.ts'
import { Refusal } from './refusal.ts'
import type { Schema } from './schema.ts'
import type { Session } from './session.ts'

interface Operation<Path, Query, Body, Result> {
  /** The `operationId`. Most are named after the method of `Cluster`, `Script` or `Trouble` that they call. */
  readonly id: string
  readonly summary: string
  /** The variables in the path. */
  readonly path?: Path
  /** All are optional. */
  readonly query?: Query
  /** A missing body counts as `{}`. Default: no fields. */
  readonly body?: Schema<Body>
  /** Default: `{}`. */
  readonly result?: Schema<Result>
}

/** The variables of the path, the query and the fields of the body, in one object. */
type Input = Readonly<Record<string, unknown>>

export interface Route extends Operation<Checks, Checks, unknown, unknown> {
  /** Such as `GET /v1/scripts/{id}`. */
  readonly line: `${'GET' | 'POST' | 'DELETE'} /${string}`
  readonly call: (controlled: ControlledCluster, input: Input) => Promise<unknown>
}

type None = Record<never, Schema>

/** A route that acts on the current cluster, and fails if that is reset meanwhile. */
export function route<Path extends Checks = None, Query extends Checks = None, Body = unknown, Result = void>(
  line: Route['line'],
  operation: Operation<Path, Query, Body, Result>,
  handle: (
    session: Session,
    input: ValuesOf<Path> & Partial<ValuesOf<Query>> & Body,
  ) => NoInfer<Result | Promise<Result>>,
): Route {
  const call: Route['call'] = async (controlled, input) => {
    const session = await controlled.session
    const { withinMs } = input
    return session.call(async () => handle(session, input as never), typeof withinMs === 'number' ? withinMs : 0)
  }
  return { ...operation, line, call }
}

export function partsOf({ line }: Route): readonly [method: string, template: string] {
  return line.split(' ') as [string, string]
}

/** @throws {Refusal} */
export function findRoute(routes: readonly Route[], method: string, path: string): Route {
  const parts = path.split('/')
  const found = routes.filter((each) => {
    const wanted = partsOf(each)[1].split('/')
    return wanted.length === parts.length && wanted.every((part, at) => part.startsWith('{') || part === parts[at])
  })
  if (found.length === 0) throw new Refusal(404, `there is no path ${path}; GET /openapi.json lists the paths`)
  const methods = found.map((each) => partsOf(each)[0])
  if (methods.includes(method)) return found[methods.indexOf(method)]!
  throw new Refusal(405, `${path} takes ${methods.join(' or ')}, not ${method}`, { allow: methods.join(', ') })
}

/** @throws {Refusal} unless the request fits the schemas of its route */
export function inputOf(found: Route, path: string, search: string, body: unknown): Input {
  const template = partsOf(found)[1].split('/')
  const variables = Object.entries(found.path ?? {}).map(([name, { type }]) => {
    const part = decoded(path.split('/')[template.indexOf(`{${name}}`)]!)
    return [name, type === 'integer' && /^-?\d+$/.test(part) ? Number(part) : part]
  })
  const pairs = [...new URLSearchParams(search)]
  const named = Object.fromEntries(variables)
  const query = Object.fromEntries(pairs)
  const invalid =
    problemOf(object(found.path ?? {}), named, ['path']) ??
    problemOf(object({}, found.query), query, ['query']) ??
    problemOf(found.body ?? object({}), body, ['body'])
  if (invalid !== undefined) throw new Refusal(400, invalid.problem)
  if (pairs.length > Object.keys(query).length) throw new Refusal(400, 'the query repeats a name; give each once')
  return { ...named, ...query, ...(body as object) }
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    throw new Refusal(400, `${part} in the path is not percent-encoded UTF-8`)
  }
}
