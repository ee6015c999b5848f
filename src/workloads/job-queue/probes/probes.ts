/** The operations of probes, and when a plan has them. */

import type { Draft } from '../../choices/operation-order.ts'
import type { ActorSession, Choose, PlannedOperation } from '../../workload.ts'
import { FetchProbe } from './fetch-probe.ts'
import { MemberProbe } from './member-probe.ts'
import type { Probe } from './probe.ts'
import { StateProbe } from './state-probe.ts'

/** `steps` is the `count` of one operation in a generated plan. */
const probes = {
  'probe-fetches': { type: FetchProbe, steps: 40 },
  'probe-members': { type: MemberProbe, steps: 24 },
  'probe-states': { type: StateProbe, steps: 20 },
} as const

export const probeKinds = Object.keys(probes)

/** Long enough for locks to expire and for a coordinator to restart, in milliseconds. */
const PAUSE_MS = 1200
const ROUNDS = 3

/** Returns the performer of each kind of operation, and a function that disconnects them. Each probe has a group of its own. */
export function openProbes(session: ActorSession, group: string) {
  const all = Object.entries(probes).map(([kind, { type }]): [string, Probe] => [
    kind,
    new type(session, `${group}-${kind}`),
  ])
  return {
    performers: Object.fromEntries(
      all.map(([kind, probe]) => [kind, (operation: PlannedOperation) => probe.perform(operation)]),
    ),
    close(): void {
      for (const [, probe] of all) probe.close()
    },
  }
}

/** Each probe takes part in two plans of three. `recordsMs` is when there are first records to fetch. */
export function planProbes(choose: Choose, group: string, recordsMs: number): readonly Draft[] {
  return Object.entries(probes).flatMap(([kind, { steps: count }], index) => {
    const fromMs = (kind === 'probe-fetches' ? recordsMs : 0) + choose('probe-start', index, 300)
    const length = choose('probes', index, 3) === 0 ? 0 : ROUNDS
    return Array.from({ length }, (_, round) => ({
      atMs: fromMs + round * PAUSE_MS,
      actor: `${group}-${kind}`,
      kind,
      topic: '',
      partition: 0,
      count,
    }))
  })
}
