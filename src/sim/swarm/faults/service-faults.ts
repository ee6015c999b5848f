/**
 * Faults on the machines of services and on a second cluster. Most fire on a request, because a program that keeps its state
 * in topics goes wrong between a request, its effect and its response.
 */

import { type Api, apis } from '../../../protocol/apis.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Trigger } from '../../faults/fault.ts'
import type { StrikeKind } from '../../faults/kinds/table.ts'
import type { PlannedNode, PlannedService } from '../../plan/plan.ts'
import { serviceNamed } from '../../programs/table.ts'
import { afterMs, aroundRequest, atRequest, type Chain, delayedBy } from './chain.ts'
import { drawStrike, type FaultScope } from './scope.ts'

const durationsMs = [1, 50, 300, 1000, 2000, 4000]
/** The first writes of a process only take over from its predecessor, so faults wait for up to this many. */
const WRITES_MAX = 7
const machineKinds: readonly StrikeKind[] = [
  'process-kill',
  'process-kill',
  'process-kill',
  'pause',
  'partition',
  'stall',
  'reset-connections',
]

export function drawServiceFaults(choose: Chooser, scope: FaultScope, service: PlannedService): readonly Chain[] {
  const kind = serviceNamed(service.kind)!
  const lastMs = Math.max(1000, ...service.operations.map(({ atMs }) => atMs))
  const random = choose.several('faults', 0, 4, (each): Chain => {
    const client = each.pick('node', service.nodes)
    const trigger = each.oneIn('by-time', 4)
      ? afterMs(each.between('time', 0, lastMs))
      : { ...aroundRequest(each, each.pick('api', kind.apis), each.upTo('nth', 16)), client }
    return [{ trigger, client, strike: drawStrike(each, scope, machineKinds, each.pick('for', durationsMs)) }]
  })
  const sessionMs = service.nodes.length > 1 ? kind.sessionMsOf?.(service) : undefined
  // Which machine does the work is not known in advance, so each gets its own faults.
  const aimed = service.nodes.flatMap((client) => {
    const own = choose.within(client)
    const crashes = drawCrashes(own, client, kind.apis, kind.commitApisOf?.(service) ?? [])
    const delay = sessionMs === undefined ? drawLag(own, client) : drawZombie(own, client, sessionMs)
    const isDelayedFirst = sessionMs === undefined || own.oneIn('is-delayed-first', 2)
    // A service needs some time to start its work.
    const startMs = own.between('start', lastMs >> 3, (3 * lastMs) >> 3)
    const nextMs = startMs + own.between('next', lastMs >> 2, (3 * lastMs) >> 3)
    return [delayedBy(isDelayedFirst ? startMs : nextMs, delay), delayedBy(isDelayedFirst ? nextMs : startMs, crashes)]
  })
  return [...random, ...aimed]
}

/** Kills a machine several times in the middle of its writes. Each time, its last write has either arrived or is lost. */
function drawCrashes(choose: Chooser, client: string, calls: readonly Api[], commits: readonly Api[]): Chain {
  const writes = [apis.produce, apis.offsetCommit, apis.offsetCommit].filter((api) => calls.includes(api))
  const crashes = choose.several('crashes', 2, 3, (each): Chain => {
    const kill = { client, strike: { kind: 'process-kill', downMs: each.pick('down', [1, 50, 300]) } } as const
    const nth = each.between('nth', 1, WRITES_MAX)
    if (commits.length > 0 && each.oneIn('at-commit', 2)) {
      return [{ trigger: { ...aroundRequest(each, each.pick('api', commits), nth), client }, ...kill }]
    }
    if (each.oneIn('has-arrived', 3)) return [{ trigger: { ...atRequest(apis.produce, nth), client }, ...kill }]
    const api = each.pick('api', writes)
    return [
      {
        trigger: { on: 'request', api: api.key, nth: api === apis.produce ? nth : 1, client },
        strike: { kind: 'lost-message' },
      },
      { trigger: afterMs(0), ...kill },
    ]
  })
  return crashes.flat()
}

/** Delays what a machine reads, so that it falls behind while its other requests succeed. */
function drawLag(choose: Chooser, client: string): Chain {
  return choose.several('delays', 3, 4, (each) => ({
    trigger: { on: 'response', api: apis.fetch.key, nth: each.upTo('nth', 4), client },
    strike: { kind: 'late-message', byMs: each.pick('by', [700, 1500]) },
  }))
}

/**
 * Pauses a machine for longer than its session, so that it resumes after another has taken over. Its last write is either
 * stored already, or still in the network until then.
 */
function drawZombie(choose: Chooser, client: string, sessionMs: number): Chain {
  const forMs = sessionMs + choose.between('for', 600, 1800)
  const pause = { client, strike: { kind: 'pause', forMs } } as const
  const nth = choose.between('nth', 1, WRITES_MAX)
  if (choose.oneIn('is-stored', 4)) return [{ trigger: { ...atRequest(apis.produce, nth), client }, ...pause }]
  return [
    { trigger: { on: 'request', api: apis.produce.key, nth, client }, strike: { kind: 'late-message', byMs: forMs } },
    { trigger: afterMs(0), ...pause },
  ]
}

/** Cuts between the two clusters, and faults on the nodes of the second one. */
export function drawSecondClusterFaults(
  choose: Chooser,
  scope: FaultScope,
  nodes: readonly PlannedNode[],
): readonly Chain[] {
  const kinds: readonly StrikeKind[] = [
    'cluster-cut',
    'cluster-cut',
    'power-loss',
    'full-disk',
    choose.pick('kind', machineKinds),
  ]
  return choose.several('faults', 0, 4, (each): Chain => {
    const node = each.pick('node', nodes).id
    const trigger: Trigger = each.oneIn('by-time', 2)
      ? afterMs(each.between('time', 0, scope.draft.lastMs))
      : { on: 'event', type: 'BatchAppended', node, nth: each.between('nth', 1, 40) }
    return [{ trigger, node, strike: drawStrike(each, scope, kinds, each.pick('for', durationsMs)) }]
  })
}
