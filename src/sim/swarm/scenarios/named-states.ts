/**
 * Faults that fire when a node enters a named state. Many states occur only after a restart or a failover, so most rounds
 * begin with one. The states come from the broker's table, so a new state needs no change here.
 */

import { namedStates, type StateArea, type StateName } from '../../../broker/observe/states.ts'
import type { GroupProtocol } from '../../../client/group/group-options.ts'
import type { Chooser } from '../../draws/chooser.ts'
import { shareOperationsOf } from '../draft.ts'
import { afterMs, type Link } from '../faults/chain.ts'
import type { Scenario } from '../faults/scenario.ts'
import { crashes, drawStrike, type FaultScope, restarts, separations } from '../faults/scope.ts'
import { drawAbsence } from './groups.ts'

export const faultsInStates: Scenario = {
  weight: (scope) => (statesOf(scope).length > 0 ? 20 : 0),
  roundMs: 4000,
  draw: (choose, scope) => {
    const inState = (each: Chooser): Link => {
      const state = each.weighted('state', statesOf(scope), (name) =>
        rareAreas.includes(namedStates[name].area) ? 4 : 1,
      )
      if (each.oneIn('at-disk', 3)) return atDiskOperation(each, scope, state)
      return {
        trigger: { on: 'state', state, nth: each.upTo('nth', 3) },
        ...drawEffect(each, scope, namedStates[state].area),
      }
    }
    if (choose.oneIn('unprovoked', 4)) return [inState(choose)]
    // Only some of these states will follow, so several faults wait for one each.
    return [provocation(choose, scope), ...choose.several('states', 2, 5, (each) => ({ ...inState(each), follows: 0 }))]
  },
}

const hasProtocol = (protocol: GroupProtocol) => (scope: FaultScope) =>
  scope.members.some(({ profile }) => (profile.protocol ?? 'classic') === protocol)

/** Whether a plan can reach the states of an area. */
const reaches: Readonly<Record<StateArea, (scope: FaultScope) => boolean>> = {
  log: ({ brokers }) => brokers.length > 0,
  cleaner: ({ compacts }) => compacts,
  replication: ({ replicationFactor }) => replicationFactor > 1,
  quorum: ({ controllers }) => controllers.length > 1,
  controller: () => true,
  membership: ({ nodes, brokers }) => nodes.length > 1 && brokers.length > 0,
  coordinator: ({ members, transactions, draft }) =>
    members.length + transactions.length + shareOperationsOf(draft).length > 0,
  'classic-group': hasProtocol('classic'),
  'consumer-group': hasProtocol('consumer'),
  transaction: ({ transactions }) => transactions.length > 0,
}

/** Only some workloads reach these areas, so their plans prefer them. */
const rareAreas: readonly StateArea[] = ['cleaner', 'coordinator', 'classic-group', 'consumer-group', 'transaction']

function statesOf(scope: FaultScope): readonly StateName[] {
  return (Object.keys(namedStates) as StateName[]).filter((state) => reaches[namedStates[state].area](scope))
}

function provocation(choose: Chooser, scope: FaultScope): Link {
  const strike =
    choose.oneIn('separates', 3) && scope.nodes.length > 1
      ? drawStrike(choose, scope, separations, Math.max(scope.electionMs, Math.min(scope.sessionMs, 4000)) + 500)
      : drawStrike(choose, scope, restarts)
  return { trigger: afterMs(0), node: choose.oneIn('leader', 3) ? 'leader' : choose.pick('node', scope.nodes), strike }
}

/** One of the first disk operations in the state is slow, fails, or is interrupted by a crash. */
function atDiskOperation(choose: Chooser, scope: FaultScope, afterState: StateName): Link {
  const strike = drawStrike(choose, scope, ['slow-operation', 'slow-operation', 'disk-error', ...crashes])
  const operations =
    strike.kind === 'slow-operation' ? ['read', 'sync'] : ['append', 'sync', 'syncDirectory', 'rename', 'read']
  return {
    trigger: { on: 'disk', operation: choose.pick('operation', operations), nth: choose.upTo('nth', 3), afterState },
    strike,
  }
}

/** The fault ends the state abruptly, prolongs it so that requests meet it, or changes what the state is waiting for. */
function drawEffect(choose: Chooser, scope: FaultScope, area: StateArea): Omit<Link, 'trigger'> {
  if ((area === 'classic-group' || area === 'consumer-group') && choose.oneIn('at-member', 2)) {
    const { actor, profile } = choose.pick('member', scope.members)
    return { client: actor, strike: drawAbsence(choose, scope, profile) }
  }
  if (scope.nodes.length > 1 && choose.oneIn('elsewhere', 4)) {
    return {
      node: choose.pick('node', scope.nodes),
      strike: drawStrike(choose, scope, [...restarts, 'pause', 'reassignment']),
    }
  }
  const prolonging = ['slow-disk', 'stall', 'deaf', 'mute', 'pause'] as const
  return { strike: drawStrike(choose, scope, [...crashes, 'clean-restart', 'reset-connections', ...prolonging]) }
}
