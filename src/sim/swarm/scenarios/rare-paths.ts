/**
 * Faults for code that a cluster of correct nodes on working disks never runs. They are added to the other faults of a plan,
 * because they cost few events: most disturb no node, and the others wait for a disk operation that may never come.
 */

import type { StateName } from '../../../broker/observe/states.ts'
import { cleanupOf } from '../../../workloads/cleanup/topic-cleanup.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Trigger } from '../../faults/fault.ts'
import { DOWNLOAD } from '../../faults/kinds/disk.ts'
import type { StrikeKind } from '../../faults/kinds/table.ts'
import { afterMs, type Chain, delayedBy } from '../faults/chain.ts'
import { drawStrike, type FaultScope } from '../faults/scope.ts'
import { drawStartMs } from '../faults/times.ts'
import { failedCoordinatorLoad } from './groups.ts'

type Place = Pick<Extract<Trigger, { on: 'disk' }>, 'operation' | 'path' | 'afterState'>

interface Failure {
  readonly places: readonly Place[]
  readonly kinds: readonly StrikeKind[]
  /** How many operations in a row it hits. Default: one. */
  readonly repeats?: readonly number[]
  /** In one of how many plans it is drawn, or 0 for none. */
  oneIn(scope: FaultScope): number
}

const on = (path: string, ...operations: readonly string[]): Place[] =>
  operations.map((operation) => ({ operation, path }))
const inCluster = (oneIn: number) => (scope: FaultScope) => (scope.nodes.length > 1 ? oneIn : 0)
const withBrokers = (oneIn: number) => (scope: FaultScope) => (scope.brokers.length > 0 ? oneIn : 0)
const withCleaner = (oneIn: number) => (scope: FaultScope) => (scope.compacts ? oneIn : 0)

const failures: readonly Failure[] = [
  { places: on(DOWNLOAD, 'read'), kinds: ['damaged-download'], oneIn: inCluster(2) },
  { places: on(DOWNLOAD, 'create', 'append', 'rename'), kinds: ['disk-error', 'no-space'], oneIn: inCluster(3) },
  {
    places: on('.checkpoint.part', 'append', 'sync', 'rename'),
    kinds: ['disk-error', 'no-space'],
    oneIn: inCluster(8),
  },
  // The first failure releases the reserve, and the second takes that space too.
  {
    places: [...on('quorum-state', 'append'), ...on('__cluster_metadata-0/0', 'append')],
    kinds: ['no-space'],
    repeats: [1, 2, 2],
    oneIn: inCluster(8),
  },
  {
    places: [...on('.snapshot', 'append'), ...on('leader-epoch', 'append'), ...on('offset-checkpoint', 'append')],
    kinds: ['no-space'],
    repeats: [1, 2, 2],
    oneIn: withBrokers(6),
  },
  { places: on('.cleaned', 'append', 'append', 'rename'), kinds: ['no-space'], repeats: [1, 2], oneIn: withCleaner(4) },
  {
    places: [{ operation: 'read', path: '.log', afterState: 'cleaning' }],
    kinds: ['disk-error'],
    oneIn: withCleaner(4),
  },
  {
    places: [
      { operation: 'rename', afterState: 'removing-log' },
      { operation: 'remove', afterState: 'deleting-segments' },
      { operation: 'truncate', afterState: 'truncating-log' },
      ...on('index', 'read'),
    ],
    kinds: ['disk-error'],
    oneIn: withBrokers(6),
  },
]

export function rarePaths(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const { nodes, controllers } = scope
  const backups = choose.several('backups', 1, 4, (each): Chain => {
    const trigger = afterMs(drawStartMs(each, scope, 1000))
    return [{ trigger, node: each.pick('node', nodes), strike: drawStrike(each, scope, ['restored-backup']) }]
  })
  const logCount = scope.brokers.length > 0 ? 2 : 0
  const logs = choose.several('logs', logCount, logCount, (each): Chain => {
    const trigger = afterMs(drawStartMs(each, scope, 2000))
    return [{ trigger, node: each.pick('node', scope.brokers), strike: drawStrike(each, scope, ['restored-log']) }]
  })
  const strangers = choose.several('strangers', 0, nodes.length > 1 ? 2 : 0, (each): Chain => {
    const node = each.oneIn('any-controller', 5) ? each.pick('node', controllers) : 'leader'
    const trigger = afterMs(drawStartMs(each, scope))
    return [{ trigger, node, strike: drawStrike(each, scope, ['invalid-requests']) }]
  })
  const diskFailures = failures.flatMap((failure, index) => {
    const each = choose.within('failures').within(index)
    const oneIn = failure.oneIn(scope)
    return oneIn > 0 && each.oneIn('is-drawn', oneIn) ? [drawFailure(each, scope, failure)] : []
  })
  const stops = stopsDuringWork(choose.within('stops'), scope)
  const shortages = shortagesDuringWork(choose.within('shortages'), scope)
  return [
    ...backups,
    ...strangers,
    ...diskFailures,
    ...coordinatorFailures(choose, scope),
    ...failedApplies(choose.within('applies'), scope),
    ...stops,
    ...shortages,
    ...logs,
  ]
}

/** In one of four clusters, a node cannot apply a metadata record. */
function failedApplies(choose: Chooser, scope: FaultScope): readonly Chain[] {
  if (scope.nodes.length === 1 || !choose.oneIn('is-drawn', 4)) return []
  const trigger = afterMs(drawStartMs(choose, scope) >> 1)
  return [[{ trigger, node: choose.pick('node', scope.nodes), strike: drawStrike(choose, scope, ['failed-apply']) }]]
}

/** The work that waits for the disk, and whether a plan can reach it. */
const diskWork: readonly (readonly [StateName, (scope: FaultScope) => boolean])[] = [
  ...(['persisting-vote', 'truncating-metadata', 'fetching-snapshot', 'installing-snapshot'] as const).map(
    (state) => [state, ({ nodes }: FaultScope) => nodes.length > 1] as const,
  ),
  ['writing-snapshot', ({ nodes }) => nodes.length > 1],
  ['truncating', ({ replicationFactor }) => replicationFactor > 1],
  ['removing-log', ({ brokers }) => brokers.length > 0],
  ['deleting-segments', ({ draft }) => cleanupOf(draft).deletes],
  ['cleaning', ({ compacts }) => compacts],
  ['swapping-segments', ({ compacts }) => compacts],
]

function reachableWork(scope: FaultScope): readonly StateName[] {
  return diskWork.filter(([, reaches]) => reaches(scope)).map(([state]) => state)
}

/** A node is asked to stop during work that normally ends long before a shutdown reaches it. A slow sync prolongs that work. */
function stopsDuringWork(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const states = reachableWork(scope)
  // Most plans with one node have clean restarts already, and some must have none.
  if (states.length === 0 || (scope.nodes.length === 1 && choose.oneIn('none', 2))) return []
  return choose.several('count', 0, 2, (each) => {
    const operation = each.pick('operation', ['sync', 'syncDirectory'])
    return delayedBy(drawStartMs(each, scope, 1), [
      {
        trigger: { on: 'disk', operation, nth: 1, afterState: each.pick('state', states) },
        strike: { kind: 'slow-operation', byMs: each.pick('by', [300, 1000]) },
      },
      { node: 'same', trigger: afterMs(0), strike: drawStrike(each, scope, ['clean-restart'], 50) },
    ])
  })
}

/** The work that frees space or cannot be given up, and that writes a checkpoint first. */
const checkpointedWork: readonly StateName[] = ['removing-log', 'deleting-segments', 'truncating', 'cleaning']

/** The disk fills up during such work, and the space that the reserve releases is taken too. The work must wait and go on. */
function shortagesDuringWork(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const states = reachableWork(scope).filter((state) => checkpointedWork.includes(state))
  if (states.length === 0 || !choose.oneIn('is-drawn', scope.nodes.length > 1 ? 4 : 2)) return []
  const forMs = choose.pick('for', [300, 1500])
  const atCheckpoint = {
    trigger: { on: 'disk', operation: 'append', path: 'checkpoint', nth: 1, node: 'same' },
    strike: { kind: 'no-space', forMs },
  } as const
  const trigger = { on: 'state', state: choose.pick('state', states), nth: 1 } as const
  const chain = [{ trigger, strike: { kind: 'full-disk', leftBytes: 0, forMs } } as const, atCheckpoint, atCheckpoint]
  return [delayedBy(drawStartMs(choose, scope, 1000), chain)]
}

/** A broker shuts down just when `__consumer_offsets` is to be created, or a coordinator cannot load its partition. */
function coordinatorFailures(choose: Chooser, scope: FaultScope): readonly Chain[] {
  const { members, brokers } = scope
  if (members.length === 0) return []
  if (brokers.length > 1 && choose.oneIn('blocks-creation', 4)) {
    const strike = drawStrike(choose, scope, ['clean-restart'], 300)
    return [[{ trigger: afterMs(0), node: choose.pick('broker', brokers), strike }]]
  }
  if (!choose.oneIn('fails-load', 3)) return []
  return [delayedBy(drawStartMs(choose, scope, 1000), failedCoordinatorLoad.draw(choose.within('load'), scope))]
}

function drawFailure(choose: Chooser, scope: FaultScope, { places, kinds, repeats = [1] }: Failure): Chain {
  const trigger = { on: 'disk', ...choose.pick('place', places), nth: 1 } as const
  const strike = drawStrike(choose, scope, kinds, choose.pick('for', [50, 300, 1500]))
  const again = Array.from({ length: choose.pick('repeats', repeats) - 1 }, () => ({
    trigger: { ...trigger, node: 'same' } as const,
    strike,
  }))
  return delayedBy(drawStartMs(choose, scope) >> 1, [{ trigger, strike }, ...again])
}
