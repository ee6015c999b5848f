/**
 * Scenarios about the replicas of partitions. A disagreement between replicas shows when another one becomes leader, so most
 * of these change the leader several times. Sources: KIP-101, KIP-279, KIP-966; Jepsen's analysis of Kafka, 2013.
 */

import { apis } from '../../../protocol/apis.ts'
import { cleanupOf } from '../../../workloads/cleanup/topic-cleanup.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Trigger } from '../../faults/fault.ts'
import { drawSides } from '../../faults/kinds/node-sets.ts'
import type { Strike } from '../../faults/kinds/table.ts'
import { afterMs, aroundRequest, atRequest, type Link } from '../faults/chain.ts'
import type { Scenario } from '../faults/scenario.ts'
import {
  drawBusyPartition,
  drawPartition,
  drawQuickRestart,
  drawStrike,
  type FaultScope,
  restarts,
  separations,
} from '../faults/scope.ts'

/** The weight of a scenario in plans with replicated topics. */
export function withReplicas(weight: number): Scenario['weight'] {
  return ({ replicationFactor, topics }) => (replicationFactor > 1 && topics.length > 0 ? weight : 0)
}

/** Brokers cannot reach each other, while clients and controllers reach all of them. With `node`, it may be the only one that is cut off. */
export function blockedBrokers(choose: Chooser, { brokers }: FaultScope, forMs: number, node?: number): Strike {
  const a = node === undefined || choose.oneIn('blocks-all', 2) ? brokers : [node]
  return { kind: 'blocked-port', a, b: brokers, listener: 'broker', forMs }
}

/** One partition leader after the other fails while it accepts records that its followers do not have yet. */
export const failingPartitionLeaders: Scenario = {
  weight: withReplicas(10),
  roundMs: 7000,
  draw: (choose, scope) =>
    choose.several('links', 2, 6, (each) => ({ trigger: whileProducing(each), strike: drawFailure(each, scope) })),
}

const replicaEvents = [
  ...['BatchAppended', 'HighWatermarkMoved', 'HighWatermarkMoved', 'ReplicaRoleChanged', 'ReplicaRoleChanged'],
  ...['IsrChangeAsked', 'LogFlushed', 'LogTruncated'],
]

/** A leader fails, and then further nodes fail at the steps with which the replicas of one partition react. */
export const failingReplicas: Scenario = {
  weight: withReplicas(7),
  roundMs: 7000,
  draw: (choose, scope) => {
    const busy = drawBusyPartition(choose, scope, 0)
    const partition = choose.oneIn('any-partition', 3)
      ? drawPartition(choose, scope)
      : `${busy.topic}-${busy.partition}`
    const next = (each: Chooser): Link => {
      const nth = each.upTo('nth', 8)
      const event = { on: 'event', type: each.pick('event', replicaEvents), nth, partition } as const
      const request = aroundRequest(each, each.pick('api', [apis.alterPartition, apis.produce]), nth)
      const trigger = each.pick('trigger', [event, event, request, afterMs(each.upTo('soon', 4000))])
      const isElsewhere = trigger.on === 'time' || each.oneIn('elsewhere', 4)
      return {
        trigger,
        ...(isElsewhere ? { node: each.pick('node', scope.nodes) } : {}),
        strike: drawFailure(each, scope),
      }
    }
    return [
      { trigger: whileProducing(choose), strike: drawFailure(choose, scope) },
      ...choose.several('links', 1, 5, next),
    ]
  },
}

/**
 * Some brokers cannot reach the others, while controllers and clients reach all. Then one leader after the other hands over
 * while it accepts records, so that each has records that its successor lacks.
 */
export const handoversDuringSplit: Scenario = {
  weight: withReplicas(14),
  roundMs: 5000,
  draw: (choose, scope) => {
    const forMs = choose.pick('for', [1500, 4000, 10_000])
    return [
      {
        trigger: whileProducing(choose),
        strike: { kind: 'network-split', ...drawSides(choose, scope.brokers), direction: 'both', forMs },
      },
      ...choose.several('handovers', 2, 4, (each) => ({
        trigger: atRequest(apis.produce, each.upTo('nth', 3)),
        strike: drawQuickRestart(each, scope, ['clean-restart']),
      })),
    ]
  },
}

/** A broker is away for so long that the others compact or delete what it has missed. Afterwards it may have to lead. */
export const longAbsence: Scenario = {
  weight: (scope) => {
    const { draft, replicationFactor } = scope
    const acceptsWrites = Number(draft.settings['min.insync.replicas']) < replicationFactor
    const { compacts, deletes } = cleanupOf(draft)
    const weight = compacts ? 80 : deletes ? 20 : 2
    return withReplicas(acceptsWrites ? weight : 1)(scope)
  },
  roundMs: 10_000,
  draw: (choose, scope) => {
    const forMs = Math.max(scope.sessionMs, (scope.draft.lastMs >> 2) * choose.between('quarters', 1, 3))
    const strike = drawStrike(choose, scope, ['clean-restart', 'clean-restart', 'process-kill', 'partition'], forMs)
    return [
      { trigger: afterMs(scope.draft.lastMs >> 3), node: choose.pick('node', scope.brokers), strike },
      { trigger: afterMs(forMs + choose.upTo('election', 3000)), strike: { kind: 'preferred-election' } },
    ]
  },
}

function whileProducing(choose: Chooser): Trigger {
  return atRequest(apis.produce, choose.upTo('produce', 4))
}

/** A restart, or a separation from the other nodes that lasts until they notice it. */
function drawFailure(choose: Chooser, scope: FaultScope): Strike {
  if (choose.oneIn('restarts', 2)) return drawStrike(choose, scope, [...restarts, 'power-loss'])
  const forMs = choose.pick('noticed', [scope.sessionMs, scope.lagMs]) + choose.pick('for', [50, 300, 1000, 3000])
  return drawStrike(choose, scope, [...separations, 'network-split'], forMs)
}
