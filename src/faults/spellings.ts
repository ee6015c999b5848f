/**
 * The second spelling of real-time faults, with `fault` for `kind` and a few names of its own. Every mode passes it to `translated`,
 * and so does everything that prints a fault. The results of `samsa/fast-check` keep it, because users' programs read them. A new
 * fault needs nothing here.
 */

import type { ApiName } from '../protocol/apis.ts'
import type { Kind, WrittenIn } from './catalogue.ts'
import type { Mode } from './entry.ts'

/** A fault of a real-time cluster or of a child process, with the names of the catalogue. */
export type LiveFault = WrittenIn<'cluster' | 'command'>

type Respelt<F> = F extends { kind: infer K } ? { readonly fault: K } & Omit<F, 'kind'> : never

type LostMessage = Omit<WrittenIn<'cluster', 'lost-message'>, 'kind' | 'direction'>

/** A fault of a cluster. A fault of a message affects the next request of its `api` from a client, or with `rate` or `forMs` many. */
export type ClusterFault =
  | Respelt<Exclude<WrittenIn<'cluster'>, { kind: 'late-message' }>>
  | ({ readonly fault: 'lost-answer' } & LostMessage)
  | ({ readonly fault: 'lost-request' } & LostMessage)
  | { readonly fault: 'late-answer' | 'late-message'; readonly api: ApiName; readonly delayMs: number }
  | { readonly fault: 'restart'; readonly broker: number; readonly afterMs?: number; readonly downMs?: number }

/** The name of a fault of a running cluster. */
export type ClusterFaultKind = ClusterFault['fault']

/** A fault of the processes that `command` starts. */
export type ProcessFault =
  | Respelt<Exclude<WrittenIn<'command'>, { kind: 'broker-cut' }>>
  // As one member, because the compiler cannot match a union of both names against two members with a union of APIs.
  | ({ readonly fault: 'process-kill' | 'clean-restart' } & Omit<WrittenIn<'command', 'clean-restart'>, 'kind'>)
  | { readonly fault: 'broker-cut'; readonly process?: number; readonly broker: number; readonly forMs: number }

/** A real-time fault in either spelling. */
export type GivenFault = LiveFault | ClusterFault | ProcessFault

export type FaultName = (ClusterFault | ProcessFault)['fault']

/** Other names of faults, with the fields that they imply. */
export const aliases: ReadonlyMap<string, { readonly kind: Kind; readonly direction?: string }> = new Map([
  ['lost-answer', { kind: 'lost-message', direction: 'response' }],
  ['lost-request', { kind: 'lost-message', direction: 'request' }],
  ['late-answer', { kind: 'late-message' }],
  ['restart', { kind: 'process-kill' }],
])

const benchmarkAliases: typeof aliases = new Map([
  ['pause-broker', { kind: 'pause' }],
  ['kill-broker', { kind: 'process-kill' }],
])

export function aliasesIn(mode: Mode): typeof aliases {
  return mode === 'benchmark' ? benchmarkAliases : aliases
}

/** The name as it was given. */
export function nameOf(given: GivenFault): FaultName {
  return 'kind' in given ? given.kind : given.fault
}

/** Does not validate. A field that is given in both spellings keeps both, so that validation refuses it. */
export function translated(given: GivenFault, mode: Mode = 'cluster'): LiveFault {
  // The kind comes first when the fault is printed.
  const fault: Record<string, unknown> = { kind: undefined, ...(given as object) }
  const rename = (from: string, to: string, value = fault[from]): void => {
    if (fault[from] === undefined || fault[to] !== undefined) return
    fault[to] = value
    delete fault[from]
  }
  rename('fault', 'kind')
  Object.assign(fault, aliasesIn(mode).get(nameOf(given)))
  if (fault['kind'] === 'late-message') rename('delayMs', 'byMs')
  if (fault['kind'] === 'broker-cut') rename('broker', 'nodes', [fault['broker']])
  // This spelling allows fractions of a millisecond.
  for (const name of 'fault' in given ? ['afterMs', 'downMs', 'forMs'] : []) {
    if (typeof fault[name] === 'number') fault[name] = Math.ceil(fault[name])
  }
  return fault as LiveFault
}

/** A fault of a cluster as results have it. */
export function asResult(given: ClusterFault | WrittenIn<'cluster'>): ClusterFault {
  if ('fault' in given) return given
  const { kind, ...fields } = given
  const fault = translated(given)
  if (fault.kind === 'late-message') return { fault: fault.kind, api: fault.api, delayMs: fault.byMs }
  return { fault: kind, ...fields } as ClusterFault
}
