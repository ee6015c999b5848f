/**
 * Faults on the machines of services and on a second cluster. Most fire on a request, because a program that keeps its state
 * in topics goes wrong between a request, its effect and its response.
 */

import { apis } from '../../../protocol/apis.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Trigger } from '../../faults/fault.ts'
import type { Strike, StrikeKind } from '../../faults/kinds/table.ts'
import type { PlannedNode, PlannedService } from '../../plan/plan.ts'
import { serviceNamed } from '../../programs/table.ts'
import { afterMs, aroundRequest, atRequest, type Chain } from './chain.ts'
import { drawStrike, type FaultScope } from './scope.ts'

const durationsMs = [1, 50, 300, 1000, 2000, 4000]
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
  const faults = choose.several('faults', 2, 9, (each): Chain => {
    const client = each.pick('node', service.nodes)
    const trigger = each.oneIn('by-time', 4)
      ? afterMs(each.between('time', 0, scope.draft.lastMs))
      : { ...aroundRequest(each, each.pick('api', kind.apis), each.upTo('nth', 16)), client }
    return [{ trigger, client, strike: drawStrike(each, scope, machineKinds, each.pick('for', durationsMs)) }]
  })
  const sessionMs = service.nodes.length > 1 ? kind.sessionMsOf?.(service) : undefined
  if (sessionMs === undefined) return faults
  return [...faults, ...choose.several('zombies', 1, 4, (each) => drawZombie(each, service, sessionMs))]
}

/** Holds a machine between two writes for longer than its session, so that it resumes after another has taken over. */
function drawZombie(choose: Chooser, { nodes }: PlannedService, sessionMs: number): Chain {
  const client = choose.pick('node', nodes)
  const forMs = choose.between('for', sessionMs, 3 * sessionMs)
  const strike: Strike = choose.oneIn('pause', 2)
    ? { kind: 'pause', forMs }
    : { kind: 'stall', direction: 'requests', forMs }
  return [{ trigger: { ...atRequest(apis.produce, choose.upTo('nth', 16)), client }, client, strike }]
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
