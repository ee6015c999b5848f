/**
 * Scenarios about single messages and links. A late message belongs to an incarnation or a state that has ended by the time
 * it arrives. Sources: KIP-380, KIP-497, KIP-903.
 */

import { apis } from '../../../protocol/apis.ts'
import type { Chooser } from '../../draws/chooser.ts'
import { afterMs, aroundRequest, type Link } from '../faults/chain.ts'
import type { Scenario } from '../faults/scenario.ts'
import { drawQuickRestart, drawStrike, restarts } from '../faults/scope.ts'
import { withReplicas } from './replicas.ts'

/** Requests from brokers to the controller are the most frequent here, because a late one can change the metadata. */
const lateApis = [
  ...[apis.alterPartition, apis.alterPartition, apis.alterPartition, apis.brokerHeartbeat, apis.brokerHeartbeat],
  ...[apis.brokerRegistration, apis.envelope, apis.fetch, apis.produce, apis.vote],
]

/** A node restarts, a message is delayed, and that node or the sender restarts before the message arrives. */
export const messageOutlivesRestart: Scenario = {
  weight: ({ nodes }) => (nodes.length > 1 ? 4 : 0),
  roundMs: 4000,
  draw: (choose, scope) => {
    const node = choose.pick('node', scope.brokers.length > 0 ? scope.brokers : scope.nodes)
    const api = choose.pick('api', choose.oneIn('of-client', 4) ? scope.clientApis : lateApis).key
    const restart = (each: Chooser) => drawQuickRestart(each, scope, [...restarts, 'clean-restart'])
    return [
      { node, trigger: afterMs(0), strike: restart(choose.within('first')) },
      {
        trigger: { on: choose.oneIn('response', 4) ? 'response' : 'request', api, nth: choose.upTo('nth', 3) },
        strike: drawStrike(choose, scope, ['late-message'], choose.pick('by', [300, 1500, 1500, 4000, 4000, 10_000])),
      },
      {
        node: choose.pick('victim', [node, 'same']),
        trigger: afterMs(choose.upTo('soon', 256)),
        strike: restart(choose.within('second')),
      },
    ]
  },
}

/** What a broker sends to the controller. */
const brokerApis = [
  apis.brokerHeartbeat,
  apis.brokerHeartbeat,
  apis.brokerHeartbeat,
  apis.alterPartition,
  apis.envelope,
]

/** A request is delayed until its sender has restarted and registered again. */
export const requestOutlivesSender: Scenario = {
  weight: ({ nodes, brokers }) => (nodes.length > 1 && brokers.length > 0 ? 5 : 0),
  roundMs: 4000,
  draw: (choose, scope) => {
    // After a crash, a broker can register only when its old session has expired.
    const crashes = choose.oneIn('crashes', 4)
    const byMs = (crashes ? scope.sessionMs : 1000) + choose.pick('by', [500, 1000, 2000])
    return [
      {
        trigger: { on: 'request', api: choose.pick('api', brokerApis).key, nth: choose.upTo('nth', 2) },
        // The reset keeps the request in the network, and lets the later ones of its sender pass.
        strike: { kind: 'late-message', byMs, resetsSender: true },
      },
      {
        node: 'same',
        trigger: afterMs(0),
        strike: drawQuickRestart(choose, scope, [crashes ? 'process-kill' : 'clean-restart']),
      },
    ]
  },
}

/** The requests that a node sends to the controller when it starts, and those that follow from its return. */
const startApis = [apis.brokerRegistration, apis.controllerRegistration, apis.allocateProducerIds, apis.alterPartition]

/** A broker restarts, and the controller executes some of the following requests twice, because their responses are lost. */
export const lostResponses: Scenario = {
  weight: ({ nodes, brokers }) => (nodes.length > 1 && brokers.length > 0 ? 4 : 0),
  roundMs: 3000,
  draw: (choose, scope) => [
    {
      trigger: afterMs(0),
      node: choose.pick('node', scope.brokers),
      strike: drawQuickRestart(choose, scope, ['clean-restart']),
    },
    ...[...startApis, apis.envelope, apis.brokerHeartbeat]
      .filter(({ name }) => !choose.oneIn(`spares-${name}`, 5))
      .map(
        ({ key }): Link => ({
          follows: 0,
          // The other controllers execute nothing.
          trigger: { on: 'response', api: key, nth: 1, node: 'leader' },
          strike: { kind: 'lost-message' },
        }),
      ),
  ],
}

/** Some responses of the quorum's leader are delayed, and it steps down at once. They arrive while another voter leads. */
export const responsesOutliveLeader: Scenario = {
  weight: ({ controllers }) => (controllers.length > 1 ? 6 : 0),
  roundMs: 2500,
  draw: (choose, scope) => [
    ...choose.several('responses', 1, 3, (each) => ({
      trigger: { on: 'response', api: apis.fetch.key, nth: 1, node: 'leader' } as const,
      strike: { kind: 'late-message', byMs: each.pick('by', [300, 600, 900, 1400]) } as const,
    })),
    {
      node: 'leader',
      trigger: afterMs(0),
      strike: drawQuickRestart(choose, scope, ['clean-restart', 'clean-restart', 'process-kill']),
    },
  ],
}

/**
 * A broker restarts, and stops again when its leader asks to add it to an ISR. That request arrives after the broker's return.
 * The leader either waits for it, or sends a retry that overtakes it.
 */
export const flappingFollower: Scenario = {
  weight: withReplicas(5),
  roundMs: 5000,
  draw: (choose, scope) => {
    const node = choose.pick('node', scope.brokers)
    const resetsSender = choose.oneIn('retries', 3)
    const awayMs = resetsSender ? choose.pick('away', [1, 500, 3000]) : 1
    const kinds = resetsSender ? (['clean-restart', 'power-loss', 'replaced-disk'] as const) : []
    // The heartbeats of a leader that waits are late too, so its session limits the delay.
    const byMs = resetsSender ? awayMs + choose.pick('late', [500, 2000]) : (scope.sessionMs * 5) >> 3
    const late = { kind: 'late-message', byMs, resetsSender } as const
    const request = { on: 'request', api: apis.alterPartition.key, nth: 1 } as const
    const others = scope.brokers.filter((id) => id !== node)
    return [
      { node, trigger: afterMs(0), strike: { kind: 'clean-restart', downMs: choose.pick('down', [1, 50]) } },
      {
        trigger: { on: 'state', state: 'registered-but-fenced', nth: 1, node },
        strike: { kind: 'preferred-election' },
      },
      ...others.map((leader) => ({ follows: 1, trigger: { ...request, node: leader }, strike: late })),
      {
        follows: 1,
        node,
        trigger: request,
        strike: drawStrike(choose, scope, ['clean-restart', ...kinds], awayMs),
      },
    ]
  },
}

/**
 * A node stays partly cut off until all faults are healed: from one other node, from the controllers, or from the brokers.
 * Later, nodes restart and must rejoin a cluster whose members disagree about who is reachable.
 */
export const partlyCutOff: Scenario = {
  weight: ({ nodes }) => (nodes.length > 2 ? 5 : 0),
  roundMs: 20_000,
  draw: (choose, scope) => {
    const [node, other] = choose.shuffled('nodes', scope.nodes) as readonly [number, number]
    const sets = [[other], scope.controllers, scope.brokers].map((set) => set.filter((id) => id !== node))
    const unreachable = choose.pick(
      'from',
      sets.filter(({ length }) => length > 0),
    )
    const [a, b] = choose.shuffled('sides', [[node], unreachable]) as readonly [number[], number[]]
    const direction = choose.pick('direction', ['both', 'aToB'])
    return [
      { trigger: afterMs(0), strike: { kind: 'network-split', a, b, direction, forMs: scope.draft.lastMs + 20_000 } },
      ...choose.several('restarts', 0, 2, (each) => ({
        node: each.pick('node', scope.nodes),
        trigger: afterMs(each.between('wait', 0, 5000)),
        strike: drawQuickRestart(each, scope),
      })),
    ]
  },
}

/** The requests or responses of clients are held for longer than an impatient client waits, so retries overtake them. */
export const stalledClients: Scenario = {
  weight: ({ brokers }) => (brokers.length === 0 ? 0 : brokers.length === 1 ? 5 : 1),
  roundMs: 1500,
  draw: (choose, scope) => [
    {
      trigger: aroundRequest(choose, choose.pick('api', scope.clientApis), choose.upTo('nth', 4)),
      strike: drawStrike(choose, scope, ['stall', 'stall', 'reset-connections'], choose.pick('for', [300, 1200, 2500])),
    },
  ],
}
