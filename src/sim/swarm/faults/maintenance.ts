/**
 * What operators do to a cluster with replicas while it is under load and other faults strike: they move partitions, change
 * their minds, elect preferred leaders, restart one node after the other, and replace disks. Sources: KIP-455, KIP-460, KIP-903.
 */

import type { PlannedTopic } from '../../../workloads/workload.ts'
import { oneOf, type PlanDraw } from '../../draws/plan-draw.ts'
import type { Fault, PlannedNode, Trigger } from '../../plan/plan.ts'
import { nodesIn } from '../../plan/topology.ts'

export interface MaintenanceScope {
  readonly nodes: readonly PlannedNode[]
  readonly topics: readonly PlannedTopic[]
  readonly factor: number
  readonly lastMs: number
}

/** Ids of the first fault of each kind of work, above those of all other faults of a cluster. */
const FIRST_OF_MOVES = 300
const FIRST_OF_RESTARTS = 340
const FIRST_OF_DISKS = 360

/** In one of three plans with replicas. */
export function maintenance(draw: PlanDraw, scope: MaintenanceScope): readonly Fault[] {
  if (scope.factor < 2 || draw('maintenance', 0, 3) !== 0) return []
  return [
    ...(scope.topics.length > 0 && draw('maintenance.moves', 0, 4) > 0 ? moves(draw, scope) : []),
    ...(draw('maintenance.restarts', 0, 3) === 0 ? rollingRestart(draw, scope) : []),
    ...replacedDisks(draw, scope),
  ]
}

/** One of eight plans with replicas does without them. */
export function hasEligibleLeaders(draw: PlanDraw, factor: number): boolean {
  return factor < 2 || draw('eligible-leaders', 0, 8) > 0
}

/** Each move is followed by its cancellation, another move of the same partition, or an election. */
function moves(draw: PlanDraw, { nodes, topics, factor, lastMs }: MaintenanceScope): readonly Fault[] {
  const drawReplicas = (ordinal: number): readonly number[] => {
    const left = [...nodesIn({ nodes }, 'broker')]
    return Array.from(
      { length: factor },
      (_, at) => left.splice(draw(`moves.replica-${at}`, ordinal, left.length), 1)[0]!,
    )
  }
  return Array.from({ length: 1 + draw('moves.count', 0, 5) }, (_, round): readonly Fault[] => {
    const id = FIRST_OF_MOVES + 2 * round
    const { name: topic, partitions } = oneOf(draw, 'moves.topic', topics, round)
    const cancel = { kind: 'reassignment', topic, partition: draw('moves.partition', round, partitions) } as const
    const next = [cancel, { ...cancel, nodes: drawReplicas(id + 1) }, { kind: 'preferred-election' }] as const
    const soonMs = draw('moves.soon', round, 10 << draw('moves.scale', round, 8))
    return [
      { id, trigger: anyTime(draw, id, lastMs), strike: { ...cancel, nodes: drawReplicas(id) } },
      { id: id + 1, after: id, trigger: { on: 'time', atMs: soonMs }, strike: oneOf(draw, 'moves.next', next, round) },
    ]
  }).flat()
}

/** Each node stops as soon as the one before is ready, whether or not that one has caught up. */
function rollingRestart(draw: PlanDraw, { nodes, lastMs }: MaintenanceScope): readonly Fault[] {
  const strike = { kind: 'clean-restart', downMs: oneOf(draw, 'restarts.down', [1, 50, 500]) } as const
  return nodes.toReversed().map(({ id: node }, index): Fault => {
    const id = FIRST_OF_RESTARTS + index
    if (index === 0) return { id, node, strike, trigger: anyTime(draw, id, lastMs >> 1) }
    return { id, node, strike, after: id - 1, trigger: { on: 'event', type: 'BrokerReady', nth: 1, node: 'same' } }
  })
}

function replacedDisks(draw: PlanDraw, { nodes, lastMs }: MaintenanceScope): readonly Fault[] {
  const brokers = nodes.filter(({ roles }) => !roles.includes('controller'))
  return Array.from({ length: brokers.length === 0 ? 0 : draw('disks.count', 0, 4) }, (_, index): Fault => {
    const id = FIRST_OF_DISKS + index
    const strike = { kind: 'replaced-disk', downMs: oneOf(draw, 'disks.down', [1, 500, 3000], index) } as const
    return { id, node: oneOf(draw, 'disks.node', brokers, index).id, strike, trigger: anyTime(draw, id, lastMs) }
  })
}

function anyTime(draw: PlanDraw, id: number, lastMs: number): Trigger {
  return { on: 'time', atMs: draw('maintenance.time', id, lastMs + 1) }
}
