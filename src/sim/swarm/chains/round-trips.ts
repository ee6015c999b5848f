/**
 * Something leaves and returns while a message about it is delayed, so that a leader sees the same state before and after: a
 * follower that flaps, or a leadership that moves away and back. Sources: KIP-101, KIP-497, KIP-841.
 */

import { apis } from '../../../protocol/apis.ts'
import { oneOf, type PlanDraw } from '../../draws/plan-draw.ts'
import type { Fault } from '../../plan/plan.ts'
import { nodesIn } from '../../plan/topology.ts'
import type { MaintenanceScope } from '../faults/maintenance.ts'

/** Id of the first fault; at most ten follow it. */
const FIRST_OF_ROUND_TRIPS = 490
/** The pause between two requests of the operator, which would otherwise overtake one another. */
const OPERATOR_MS = 100

/**
 * Adds a round trip to the faults of one in four plans with replicas. The trip of a leadership has too many steps to complete
 * among other faults, so these are counted from its end.
 */
export function withRoundTrip(draw: PlanDraw, scope: MaintenanceScope, faults: readonly Fault[]): readonly Fault[] {
  if (scope.factor < 2 || scope.topics.length === 0 || draw('round-trip', 0, 4) !== 0) return faults
  const left = [...nodesIn(scope, 'broker')]
  const replicas = Array.from({ length: scope.factor }, (_, at) => {
    return left.splice(draw('round-trip.replica', at, left.length), 1)[0]!
  })
  const atMs = draw('round-trip.time', 0, (scope.lastMs >> 2) + 1)
  if (scope.factor === 2 || draw('round-trip.kind', 0, 4) === 0) {
    return [...faults, ...chained(flappingFollower(draw, replicas[0]!, atMs))]
  }
  const trip = chained(leadershipTrip(draw, scope, replicas, atMs))
  return [...trip, ...faults.map((fault) => ({ after: trip.at(-1)!.id, ...fault }))]
}

function chained(links: readonly Link[]): readonly Fault[] {
  return links.map((link, index) => {
    const id = FIRST_OF_ROUND_TRIPS + index
    return { ...link, id, ...(index === 0 ? {} : { after: id - 1 }) }
  })
}

type Link = Omit<Fault, 'id' | 'after'>

const after = (atMs: number) => ({ on: 'time', atMs }) as const

/** A broker restarts, and stops again when its leader asks to add it to an ISR. The leader's retry overtakes that request. */
function flappingFollower(draw: PlanDraw, node: number, atMs: number): readonly Link[] {
  const restart = (downMs: number) => ({ kind: 'clean-restart', downMs }) as const
  const awayMs = oneOf(draw, 'round-trip.away', [500, 3000])
  return [
    { node, trigger: after(atMs), strike: restart(oneOf(draw, 'round-trip.down', [1, 50])) },
    {
      trigger: { on: 'request', api: apis.alterPartition.key, nth: 1 },
      strike: { kind: 'late-message', byMs: awayMs + oneOf(draw, 'round-trip.late', [500, 2000]), resetsSender: true },
    },
    { node, trigger: after(0), strike: restart(awayMs) },
  ]
}

/**
 * An operator gives the first partitions of a topic to one leader. While that broker reaches only one of its followers, the
 * other one is elected, and then stops. A last election ends the trip.
 */
function leadershipTrip(
  draw: PlanDraw,
  { nodes, topics }: MaintenanceScope,
  replicas: readonly number[],
  atMs: number,
): readonly Link[] {
  const [successor, leader, heard] = replicas as readonly [number, number, number]
  const { name: topic, partitions } = oneOf(draw, 'round-trip.topic', topics)
  const indexes = partitions > 1 ? [0, 1] : [0]
  const controllers = nodesIn({ nodes }, 'controller')
  const apart = nodes.map(({ id }) => id).filter((id) => id !== leader && (id !== heard || controllers.includes(id)))
  const moves = (to: readonly number[], firstMs: number): readonly Link[] =>
    indexes.map((partition) => ({
      trigger: after(partition === 0 ? firstMs : OPERATOR_MS),
      strike: { kind: 'reassignment', topic, partition, nodes: to },
    }))
  const elect = (atMs: number): Link => ({ trigger: after(atMs), strike: { kind: 'preferred-election' } })
  return [
    ...moves([leader, successor, heard], atMs),
    elect(OPERATOR_MS),
    ...moves(replicas, OPERATOR_MS),
    {
      trigger: { on: 'event', type: 'BatchAppended', nth: 1, partition: `${topic}-${indexes.at(-1)}`, node: leader },
      strike: {
        kind: 'network-split',
        a: apart,
        b: [leader],
        direction: 'both',
        forMs: oneOf(draw, 'round-trip.apart', [900, 1400]),
      },
    },
    elect(oneOf(draw, 'round-trip.elect', [20, 100])),
    {
      node: successor,
      trigger: after(oneOf(draw, 'round-trip.stop', [200, 500])),
      strike: { kind: 'clean-restart', downMs: 3000 },
    },
    elect(1500),
  ]
}
