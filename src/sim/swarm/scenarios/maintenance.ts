/** What operators do to a cluster under load. Sources: KIP-455, KIP-460, KIP-903. */

import { afterMs, type Chain, type Link } from '../faults/chain.ts'
import type { Scenario } from '../faults/scenario.ts'
import { drawQuickRestart, drawStrike, type FaultScope } from '../faults/scope.ts'
import { withReplicas } from './replicas.ts'

/** A topic is throttled, and a broker then has to catch up. */
export const throttledReplica: Scenario = {
  weight: withReplicas(4),
  roundMs: 8000,
  draw: (choose, scope) => [
    { trigger: afterMs(0), strike: drawStrike(choose, scope, ['throttle']) },
    {
      node: choose.pick('node', scope.brokers),
      trigger: afterMs(choose.between('soon', 100, 2000)),
      strike: { kind: 'clean-restart', downMs: choose.pick('down', [500, 3000]) },
    },
  ],
}

/** Each node stops as soon as the one before is ready, whether or not that one has caught up. */
export const rollingRestart: Scenario = {
  weight: ({ nodes }) => (nodes.length > 1 ? 2 : 0),
  roundMs: 8000,
  draw: (choose, scope) => {
    const strike = drawQuickRestart(choose, scope, ['clean-restart'])
    const whenReady = { on: 'event', type: 'BrokerReady', nth: 1, node: 'same' } as const
    return scope.nodes
      .toReversed()
      .map((node, index) => ({ node, trigger: index === 0 ? afterMs(0) : whenReady, strike }))
  },
}

/** The disk of a broker that is not a controller is replaced. */
export const diskReplacement: Scenario = {
  weight: (scope) => withReplicas(dedicatedBrokers(scope).length > 0 ? 2 : 0)(scope),
  roundMs: 5000,
  draw: (choose, scope) => [
    {
      node: choose.pick('node', dedicatedBrokers(scope)),
      trigger: afterMs(0),
      strike: drawStrike(choose, scope, ['replaced-disk']),
    },
  ],
}

/** The pause between two requests of the operator, which would otherwise overtake each other. */
const OPERATOR_MS = 100

/**
 * Leadership moves away and back while the leader receives no metadata, so it sees itself as the leader before and after
 * (KIP-101, KIP-841). An operator gives the first partitions of a topic to one leader. While that broker reaches only one
 * of its followers, the other one is elected and then stops. A last election returns the leadership.
 */
export const leadershipRoundTrip: Scenario = {
  weight: (scope) => withReplicas(scope.replicationFactor > 2 ? 6 : 0)(scope),
  roundMs: 8000,
  draw: (choose, { nodes, brokers, controllers, topics }) => {
    const [successor, leader, reached] = choose.shuffled('replicas', brokers) as readonly [number, number, number]
    const { name: topic, partitions } = choose.pick('topic', topics)
    const indexes = partitions > 1 ? [0, 1] : [0]
    const apart = nodes.filter((id) => id !== leader && (id !== reached || controllers.includes(id)))
    const moves = (to: readonly number[]): Chain =>
      indexes.map((partition) => ({
        trigger: afterMs(OPERATOR_MS),
        strike: { kind: 'reassignment', topic, partition, nodes: to },
      }))
    const election = (ms: number): Link => ({ trigger: afterMs(ms), strike: { kind: 'preferred-election' } })
    return [
      ...moves([leader, successor, reached]),
      election(OPERATOR_MS),
      ...moves([successor, leader, reached]),
      {
        trigger: { on: 'event', type: 'BatchAppended', nth: 1, partition: `${topic}-${indexes.at(-1)}`, node: leader },
        strike: {
          kind: 'network-split',
          a: apart,
          b: [leader],
          direction: 'both',
          forMs: choose.pick('apart', [900, 1400]),
        },
      },
      election(choose.pick('elect', [20, 100])),
      {
        node: successor,
        trigger: afterMs(choose.pick('stop', [200, 500])),
        strike: { kind: 'clean-restart', downMs: 3000 },
      },
      election(1500),
    ]
  },
}

function dedicatedBrokers({ brokers, controllers }: FaultScope): readonly number[] {
  return brokers.filter((id) => !controllers.includes(id))
}
