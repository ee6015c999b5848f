/**
 * Scenarios about the metadata quorum. Most bugs between nodes need two faults: one that changes the leader, and one that
 * hits a node before it has dealt with the change. Sources: Raft, figure 8 and §5.1; KIP-595; KIP-631.
 */

import { apis } from '../../../protocol/apis.ts'
import { METADATA_PARTITION, METADATA_TOPIC } from '../../../protocol/constants.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Trigger } from '../../faults/fault.ts'
import type { StrikeKind } from '../../faults/kinds/table.ts'
import { afterMs, aroundRequest } from '../faults/chain.ts'
import type { Scenario } from '../faults/scenario.ts'
import { crashes, drawQuickRestart, drawStrike, type FaultScope, restarts, separations } from '../faults/scope.ts'

const withVoters = (weight: number) => (scope: FaultScope) => (scope.controllers.length > 1 ? weight : 0)

/** The leader has appended a record that no follower has yet. */
export const leaderAppends: Trigger = {
  on: 'event',
  type: 'BatchAppended',
  nth: 1,
  partition: METADATA_PARTITION,
  node: 'leader',
}

/** The first steps of a new leader: it takes the role, opens its epoch in the log, syncs, and commits. */
const firstSteps: readonly Trigger[] = [
  { on: 'event', type: 'QuorumRoleChanged', nth: 1, node: 'leader' },
  leaderAppends,
  { on: 'disk', operation: 'sync', nth: 1, path: METADATA_TOPIC, node: 'leader' },
  { on: 'event', type: 'MetadataCommitted', nth: 1, node: 'leader' },
]

export const failures: readonly StrikeKind[] = ['power-loss', 'process-kill', 'mute', 'deaf', 'pause', 'network-split']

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

/**
 * The leader is separated until another is elected, while clients still reach it. It may return before it has resigned. Then
 * its disk is slow once, usually while it persists the new epoch.
 */
export const deposedLeader: Scenario = {
  weight: withVoters(5),
  roundMs: 5000,
  draw: (choose, scope) => {
    // A leader resigns after 1.5 fetch timeouts without a majority.
    const forMs = Math.floor((scope.electionMs * choose.pick('tenths', [12, 13, 13, 13, 14, 40])) / 10)
    const operation: Trigger = choose.oneIn('any-operation', 4)
      ? { on: 'disk', operation: choose.pick('operation', ['sync', 'read']), nth: choose.upTo('nth', 3), node: 'same' }
      : { on: 'disk', operation: 'sync', nth: 1, node: 'same', afterState: 'persisting-vote' }
    return [
      {
        trigger: choose.oneIn('at-once', 4) ? afterMs(0) : leaderAppends,
        node: 'leader',
        strike: drawStrike(choose, scope, choose.oneIn('is-paused', 2) ? ['pause'] : separations, forMs),
      },
      {
        trigger: operation,
        strike: { kind: 'slow-operation', byMs: choose.pick('slow', [300, 1500, 2500, 2500, 4000]) },
      },
    ]
  },
}

/** The active controller fails in the middle of a change that takes several steps, and its successor may too. */
export const interruptedDecisions: Scenario = {
  weight: ({ draft }) => ('internal.metadata.batch.records' in draft.settings ? 5 : 0),
  roundMs: 4000,
  draw: (choose, scope) =>
    choose.several('links', 2, 3, (each, index) => ({
      trigger: {
        on: 'state',
        state: index === 0 ? 'metadata-transaction' : each.pick('state', unfinishedChanges),
        nth: 1,
      },
      strike: drawQuickRestart(each, scope, ['process-kill', 'process-kill', 'process-kill', 'power-loss']),
    })),
}

const unfinishedChanges = ['metadata-transaction', 'metadata-transaction', 'change-in-slices', 'fencing'] as const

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
    choose.several('links', 2, 3, (each, index) => ({
      trigger: index === 0 ? leaderAppends : { on: 'state', state: 'epoch-uncommitted', nth: 1 },
      node: 'leader',
      strike: {
        kind: 'stall',
        direction: 'responses',
        forMs: scope.electionMs + each.pick('by', [300, 600, 900, 1200]),
      },
    })),
}

function whileLeading(choose: Chooser): Trigger {
  return choose.oneIn('at-once', 2) ? afterMs(0) : leaderAppends
}

/** A voter returns with an empty disk, usually while the others need a new leader. It may crash again while it catches up. */
export const wipedVoter: Scenario = {
  weight: ({ controllers }) => (controllers.length > 2 ? 3 : 0),
  roundMs: 5000,
  draw: (choose, scope) => {
    // A broker may have the only replica of a partition, and the fault would then be declined.
    const dedicated = scope.controllers.filter((id) => !scope.brokers.includes(id))
    const node = choose.pick('node', dedicated.length > 0 ? dedicated : scope.controllers)
    return [
      { node, trigger: afterMs(0), strike: { kind: 'replaced-disk', downMs: choose.pick('down', [1, 50, 500]) } },
      {
        node: 'leader',
        trigger: afterMs(choose.upTo('failure', 256)),
        strike: drawStrike(choose, scope, failures, 2 * scope.electionMs),
      },
      ...choose.several('crashes', 0, 1, (each) => ({
        trigger: { on: 'disk', operation: 'sync', nth: each.upTo('nth', 16), node } as const,
        strike: drawQuickRestart(each, scope, crashes),
      })),
    ]
  },
}
