/**
 * Scenarios about the metadata quorum. Most bugs between nodes need two faults: one that changes the leader, and one that
 * hits a node before it has dealt with the change. Sources: Raft, figure 8 and §5.1; KIP-595; KIP-631.
 */

import { apis } from '../../../protocol/apis.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Trigger } from '../../faults/fault.ts'
import type { StrikeKind } from '../../faults/kinds/table.ts'
import { afterMs, aroundRequest } from '../faults/chain.ts'
import type { Scenario } from '../faults/scenario.ts'
import { crashes, drawQuickRestart, drawStrike, type FaultScope, restarts, separations } from '../faults/scope.ts'

const withVoters = (weight: number) => (scope: FaultScope) => (scope.controllers.length > 1 ? weight : 0)

/** The first steps of a new leader: it takes the role, opens its epoch in the log, syncs, and commits. */
const firstSteps: readonly Trigger[] = [
  { on: 'event', type: 'QuorumRoleChanged', nth: 1, node: 'leader' },
  { on: 'event', type: 'BatchAppended', nth: 1, partition: '__cluster_metadata-0', node: 'leader' },
  { on: 'disk', operation: 'sync', nth: 1, path: '__cluster_metadata', node: 'leader' },
  { on: 'event', type: 'MetadataCommitted', nth: 1, node: 'leader' },
]

const failures: readonly StrikeKind[] = ['power-loss', 'process-kill', 'mute', 'deaf', 'pause', 'network-split']

/** Leaders fail one after the other during their first steps, so that different minorities hold their records. */
export const failingLeaders: Scenario = {
  weight: withVoters(5),
  roundMs: 8000,
  draw: (choose, scope) =>
    choose.several('links', 2, 5, (each, index) => ({
      ...(index > 0
        ? { trigger: each.pick('step', firstSteps) }
        : { trigger: whileLeading(each), node: 'leader' as const }),
      strike: drawStrike(each, scope, failures),
    })),
}

/** The leader is separated until another is elected, while clients still reach it. Then its disk is slow once. */
export const deposedLeader: Scenario = {
  weight: withVoters(5),
  roundMs: 5000,
  draw: (choose, scope) => {
    const forMs = scope.electionMs + choose.pick('for', [200, 500, 1000, 1500, 3000, 8000])
    const operation = choose.pick('operation', ['sync', 'sync', 'sync', 'read'])
    const path = choose.pick('path', ['quorum-state', '__cluster_metadata', ''])
    return [
      {
        trigger: whileLeading(choose),
        node: 'leader',
        strike: drawStrike(choose, scope, [...separations, 'pause'], forMs),
      },
      {
        trigger: { on: 'disk', operation, nth: choose.upTo('nth', 3), node: 'same', ...(path === '' ? {} : { path }) },
        strike: drawStrike(choose.within('slow'), scope, ['slow-operation']),
      },
    ]
  },
}

/** What nodes send to the active controller, for themselves or for clients, and what voters send to each other. */
const controllerApis = [
  ...[apis.brokerRegistration, apis.brokerRegistration, apis.brokerHeartbeat, apis.controllerRegistration],
  ...[apis.envelope, apis.envelope, apis.allocateProducerIds, apis.vote, apis.fetchSnapshot],
]

/** A node restarts, and one of the next requests between nodes gets no response, whether or not it was executed. */
export const unansweredRequest: Scenario = {
  weight: ({ nodes }) => (nodes.length > 1 ? 4 : 0),
  roundMs: 4000,
  draw: (choose, scope) => [
    { trigger: afterMs(0), node: choose.pick('node', scope.nodes), strike: drawStrike(choose, scope, restarts) },
    {
      trigger: aroundRequest(choose, choose.pick('api', controllerApis), choose.upTo('nth', 3)),
      strike: drawStrike(choose.within('loss'), scope, [
        'reset-connections',
        'reset-connections',
        'partition',
        'mute',
        ...crashes,
      ]),
    },
  ],
}

/**
 * Some nodes cannot apply a metadata record. A restart makes the controller write records, and then the leader fails, so
 * that one of those nodes may take over.
 */
export const failoverAfterFailedApply: Scenario = {
  weight: ({ nodes }) => (nodes.length > 1 ? 8 : 0),
  roundMs: 3000,
  draw: (choose, scope) => [
    ...choose
      .shuffled('nodes', scope.nodes)
      .slice(choose.between('spared', 0, 1))
      .map((node) => ({
        trigger: afterMs(0),
        node,
        strike: drawStrike(choose.within(node), scope, ['failed-apply']),
      })),
    {
      trigger: afterMs(0),
      node: choose.pick('restarted', scope.nodes),
      strike: drawQuickRestart(choose, scope, ['clean-restart']),
    },
    {
      trigger: afterMs(choose.between('failover', 200, 2500)),
      node: 'leader',
      strike: drawStrike(choose.within('failover'), scope, [...failures, 'clean-restart', 'clean-restart']),
    },
  ],
}

/** The responses of one leader after the other are held until its successor leads, and arrive in a later epoch. */
export const responsesOfOldLeaders: Scenario = {
  weight: withVoters(4),
  roundMs: 7000,
  draw: (choose, scope) =>
    choose.several('links', 2, 4, (each, index) => ({
      ...(index === 0 ? {} : { waitMs: scope.electionMs }),
      trigger: whileLeading(each),
      node: 'leader',
      strike: {
        kind: 'stall',
        direction: 'responses',
        forMs: scope.electionMs + each.pick('by', [100, 300, 600, 1500]),
      },
    })),
}

/** At once, or when the leader has appended a record that no follower has yet. */
function whileLeading(choose: Chooser): Trigger {
  if (choose.oneIn('at-once', 2)) return afterMs(0)
  return { on: 'event', type: 'BatchAppended', nth: 1, partition: '__cluster_metadata-0', node: 'leader' }
}
