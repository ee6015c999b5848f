/**
 * Scenarios about what a broker recovers from its own disk. A single broker restarts in few events, so most of its plans repeat
 * them between their other faults. Sources: KIP-98; Pillai et al., "All File Systems Are Not Created Equal", OSDI 2014.
 */

import { apis } from '../../../protocol/apis.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Trigger } from '../../faults/fault.ts'
import { afterMs, type Chain, delayedBy, type Link } from '../faults/chain.ts'
import type { Scenario } from '../faults/scenario.ts'
import { drawStrike, type FaultScope, restarts } from '../faults/scope.ts'

/** Parts of the names of the files that are written rarely, and synced soon afterwards. */
const smallFiles = ['.snapshot', '.snapshot', 'index', 'checkpoint']
const downsMs = [1, 1, 50]
const ROUNDS_MAX = 6
/** How far into its round `retriesMeetRecovery` looks for a burst, in milliseconds. */
const BURST_MS = 900

const withRecords = (weight: number) => (scope: FaultScope) =>
  scope.topics.length > 0 && scope.draft.workload.writesRecords ? weight : 0

/**
 * The power fails a few times after many appends, so that segments have much to lose. It also fails once while another file of
 * a partition is being synced.
 */
export const unsyncedFiles: Scenario = {
  weight: withRecords(3),
  roundMs: 2500,
  draw: (choose, scope) => {
    const losePower = (each: Chooser, trigger: Trigger): Link => ({
      trigger,
      strike: drawStrike(each, scope, ['power-loss'], each.pick('down', downsMs)),
    })
    const ofSegments = choose.several('segments', 2, 3, (each) =>
      losePower(each, { on: 'disk', operation: 'append', nth: each.between('nth', 6, 20), path: '.log' }),
    )
    const sync = { on: 'disk', operation: 'sync', nth: 1, path: choose.pick('file', smallFiles) } as const
    return [...ofSegments, { ...losePower(choose, sync), follows: 0 }]
  },
}

/** The responses to a burst of writes are lost, and the broker restarts. The retries meet the state that it has recovered. */
export const retriesMeetRecovery: Scenario = {
  weight: withRecords(3),
  roundMs: BURST_MS,
  draw: (choose, scope) => [
    {
      waitMs: untilLargestSend(scope),
      trigger: { on: 'response', api: apis.produce.key, nth: 1 },
      strike: { kind: 'late-message', byMs: 300 },
    },
    // The broker handles the requests that follow, but their responses wait behind the late one.
    { node: 'same', trigger: afterMs(choose.pick('soon', [20, 100])), strike: { kind: 'reset-connections' } },
    {
      node: 'same',
      trigger: afterMs(0),
      // After a clean shutdown the state comes from snapshots, and after a crash from the log.
      strike: drawStrike(choose, scope, [...restarts, 'clean-restart', 'clean-restart'], choose.pick('down', downsMs)),
    },
  ],
}

/**
 * The chains for seven of eight plans with one node. Each scenario gets one half of the run, because a restart leaves nothing
 * unsynced. Workloads with groups or transactions get none, because their coordinators need undisturbed time.
 */
export function repeatedRecoveries(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const { nodes, members, draft } = scope
  const hasCoordinators = members.some(({ isReader }) => !isReader) || draft.workload.needsDurableCluster === true
  if (nodes.length > 1 || hasCoordinators || unsyncedFiles.weight(scope) === 0 || choose.oneIn('none', 8)) return []
  const halfMs = draft.lastMs >> 1
  return choose.shuffled('order', [unsyncedFiles, retriesMeetRecovery]).flatMap(({ roundMs, draw }, half) => {
    const rounds = Math.min(ROUNDS_MAX, Math.ceil(halfMs / roundMs))
    return Array.from({ length: rounds }, (_, round) => {
      const startMs = half * halfMs + Math.floor((round * halfMs) / rounds)
      return delayedBy(startMs, draw(choose.within(half).within(round), { ...scope, startMs }))
    })
  })
}

/** The time from the start of the round to its send with the most records, which has the most batches in flight. */
function untilLargestSend({ draft, startMs }: FaultScope): number {
  const [largest] = draft.operations
    .filter(({ kind, atMs }) => kind.startsWith('send') && atMs >= startMs && atMs < startMs + BURST_MS)
    .toSorted((a, b) => b.count - a.count)
  return largest === undefined ? 0 : largest.atMs - startMs
}
