/**
 * Chains of blows on the replicas of partitions: one that leads, or another, is out of reach until the cluster goes on
 * without it; then whoever went on falls; then one of those that are back. What replicas disagree about shows when one of
 * them leads that did not before, and mostly in the moment after.
 *
 * The links go by what any replica does: it takes records, it learns what is committed, it leads or follows, it asks for
 * another ISR. Sources: KIP-101, KIP-279, KIP-966 (each tells such a chain); Jepsen's analysis of Kafka, 2013.
 */

import { apis } from '../../../protocol/apis.ts'
import type { PlannedTopic } from '../../../workloads/workload.ts'
import { oneOf, type PlanDraw } from '../../draws/plan-draw.ts'
import type { Fault, Strike, Trigger } from '../../plan/plan.ts'
import { separation, sidesOf } from './quorum-chains.ts'

export interface ReplicaTimes {
  /** How long a broker is missed before the controller has others lead. */
  readonly sessionMs: number
  /** How long a follower may lag before it leaves the ISR. */
  readonly lagMs: number
}

export interface ReplicaChainScope {
  readonly nodes: readonly number[]
  /** Of the nodes, those that are brokers. */
  readonly brokers: readonly number[]
  readonly topics: readonly PlannedTopic[]
  readonly lastMs: number
  /** Absent where partitions have one replica. */
  readonly replicaTimes?: ReplicaTimes | undefined
}

/** Ids of the first fault of the first chain, above those of all other faults. */
const FIRST_OF_REPLICAS = 97
const FIRST_OF_HANDOVERS = 480
const LINKS_MAX = 6

const eventsOfReplicas = [
  'BatchAppended',
  'HighWatermarkMoved',
  'HighWatermarkMoved',
  'ReplicaRoleChanged',
  'ReplicaRoleChanged',
  'IsrChangeAsked',
  'LogFlushed',
  'LogTruncated',
] as const

/** In three of four plans where partitions have several replicas. */
export function replicaChains(draw: PlanDraw, scope: ReplicaChainScope): readonly Fault[] {
  const { nodes, topics, lastMs, replicaTimes } = scope
  if (replicaTimes === undefined || draw('replicas.chain', 0, 4) === 0) return []
  const topic = topics.length === 0 ? undefined : oneOf(draw, 'replicas.topic', topics)
  const partition = topic === undefined ? undefined : `${topic.name}-${draw('replicas.partition', 0, topic.partitions)}`
  // Every other chain strikes one leader after the other, each while it takes records that others may not have yet.
  const isOfLeaders = draw('replicas.leaders', 0, 2) === 0
  return Array.from({ length: 2 + draw('replicas.links', 0, LINKS_MAX - 1) }, (_, index) => {
    const id = FIRST_OF_REPLICAS + index
    const strike = drawBlow(draw, index, nodes, replicaTimes)
    const trigger = isOfLeaders
      ? takingRecords(draw, index)
      : index === 0
        ? firstTrigger(draw, lastMs)
        : drawLink(draw, index, partition)
    const isAnybody = trigger.on === 'time' || (!isOfLeaders && draw('replicas.anybody', index, 4) === 0)
    return {
      id,
      trigger,
      strike,
      ...(isAnybody ? { node: oneOf(draw, 'replicas.node', nodes, index) } : {}),
      ...(index === 0 ? {} : { after: id - 1 }),
    }
  })
}

/**
 * In one of three plans where partitions have several replicas: some brokers cannot reach the others, while controllers and
 * clients reach all. Then one leader after the other hands over as it takes records, so that each leaves records that its
 * successor lacks.
 */
export function handovers(draw: PlanDraw, { brokers, replicaTimes }: ReplicaChainScope): readonly Fault[] {
  if (replicaTimes === undefined || draw('handovers', 0, 3) !== 0) return []
  const forMs = oneOf(draw, 'handovers.for', [1500, 4000, 10_000])
  const split: Fault = {
    id: FIRST_OF_HANDOVERS,
    trigger: takingRecords(draw, LINKS_MAX),
    strike: separation('network-split', forMs, () => sidesOf(draw, 400, brokers)),
  }
  const stops = Array.from({ length: 2 + draw('handovers.count', 0, 3) }, (_, index): Fault => {
    const nth = 1 + draw('handovers.nth', index, 3)
    return {
      id: split.id + 1 + index,
      after: split.id + index,
      trigger: { on: 'event', type: 'RequestStarted', nth, api: apis.produce.key },
      strike: { kind: 'clean-restart', downMs: oneOf(draw, 'handovers.down', [1, 50, 500], index) },
    }
  })
  return [split, ...stops]
}

/** Whoever takes records leads; or somebody, at a time. */
function firstTrigger(draw: PlanDraw, lastMs: number): Trigger {
  if (draw('replicas.first', 0, 4) === 0) return { on: 'time', atMs: draw('replicas.time', 0, lastMs + 1) }
  return takingRecords(draw, 0)
}

function takingRecords(draw: PlanDraw, index: number): Trigger {
  const nth = 1 + draw('replicas.nth', index, 1 << (1 + draw('replicas.scale', index, 5)))
  return { on: 'event', type: 'RequestStarted', nth, api: apis.produce.key }
}

/** What the next blow waits for: something about the partition, records, a change of an ISR, or a moment. */
function drawLink(draw: PlanDraw, index: number, partition: string | undefined): Trigger {
  const nth = 1 + draw('replicas.nth', index, 1 << (1 + draw('replicas.scale', index, 4)))
  const way = draw('replicas.way', index, 8)
  if (way < 2) return { on: 'time', atMs: draw('replicas.soon', index, 30 << draw('replicas.soon-scale', index, 8)) }
  if (way < 4) {
    const type = oneOf(draw, 'replicas.request', ['RequestStarted', 'RequestAnswered'] as const, index)
    return { on: 'event', type, nth, api: (way === 2 ? apis.alterPartition : apis.produce).key }
  }
  const type = oneOf(draw, 'replicas.event', eventsOfReplicas, index)
  return { on: 'event', type, nth, ...(partition === undefined ? {} : { partition }) }
}

/** A life ends; or somebody is apart from the other nodes, and not from clients, until he is missed. */
function drawBlow(draw: PlanDraw, index: number, nodes: readonly number[], times: ReplicaTimes): Strike {
  const kinds = [
    ...(['power-loss', 'power-loss', 'process-kill', 'clean-restart', 'pause', 'mute', 'deaf'] as const),
    ...(['network-split', 'network-split', 'held-messages'] as const),
  ]
  const kind = oneOf(draw, 'replicas.blow', kinds, index)
  const downMs = oneOf(draw, 'replicas.down', [1, 50, 500, 3000], index)
  const missedMs = draw('replicas.missed', index, 2) === 0 ? times.sessionMs : times.lagMs
  const forMs = missedMs + oneOf(draw, 'replicas.for', [50, 300, 1000, 3000], index)
  switch (kind) {
    case 'power-loss':
    case 'process-kill':
      return { kind, downMs, when: oneOf(draw, 'replicas.when', ['before', 'during', 'after'] as const, index) }
    case 'clean-restart':
      return { kind, downMs }
    default:
      return separation(kind, forMs, () => sidesOf(draw, 300 + index, nodes))
  }
}
