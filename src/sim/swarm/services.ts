/**
 * The services of a plan, and the faults that strike their nodes. Most faults go by what a node asks of a broker, since the
 * moments between a request, its effect and its answer are where a program that keeps its state in topics goes wrong.
 */

import { apis } from '../../protocol/apis.ts'
import { oneOf, type PlanDraw } from '../draws/plan-draw.ts'
import type { Fault, Plan, PlannedNode, PlannedService, Strike, Trigger } from '../plan/plan.ts'
import { SECOND_CLUSTER_BASE } from '../plan/topology.ts'
import { serviceKinds, serviceNamed } from '../programs/table.ts'

/** Each kind has its own range of ids, for operations and for faults. */
const IDS_OF_KIND = 10_000
const FIRST_OF_SECOND_CLUSTER = 5000
const FIRST_OF_ZOMBIES = 100
const DURATIONS_MS = [1, 50, 300, 1000, 2000, 4000]

/** One service of each named kind. */
export function drawServices(draw: PlanDraw, names: readonly string[]): readonly PlannedService[] {
  return serviceKinds
    .filter(({ name }) => names.includes(name))
    .map(({ name, generate }) => {
      const service = generate(within(draw, name))
      const operations = service.operations.map((each) => ({ ...each, id: firstIdOf(name) + each.id }))
      return { kind: name, ...service, operations }
    })
}

/** Up to five faults on the nodes of a service. */
export function serviceFaults(outer: PlanDraw, service: PlannedService, lastMs: number): readonly Fault[] {
  const draw = within(outer, `${service.kind}.faults`)
  return Array.from({ length: draw('count', 0, 6) }, (_, ordinal): Fault => {
    const client = oneOf(draw, 'node', service.nodes, ordinal)
    const trigger: Trigger =
      draw('by-time', ordinal, 3) === 0
        ? { on: 'time', atMs: draw('time', ordinal, lastMs + 1) }
        : {
            on: 'event',
            client,
            type: oneOf(draw, 'event', ['RequestStarted', 'RequestAnswered'], ordinal),
            api: oneOf(draw, 'api', serviceNamed(service.kind)!.apis, ordinal).key,
            nth: 1 + draw('nth', ordinal, 2 << draw('scale', ordinal, 4)),
          }
    return { id: firstIdOf(service.kind) + ordinal, trigger, client, strike: drawStrike(draw, ordinal) }
  })
}

/** Up to two faults that hold a node between two writes for longer than its session, so that it resumes as a zombie. */
export function zombieFaults(outer: PlanDraw, service: PlannedService): readonly Fault[] {
  const sessionMs = serviceNamed(service.kind)!.sessionMsOf?.(service)
  if (sessionMs === undefined || service.nodes.length < 2) return []
  const draw = within(outer, `${service.kind}.zombies`)
  return Array.from({ length: draw('count', 0, 3) }, (_, ordinal): Fault => {
    const client = oneOf(draw, 'node', service.nodes, ordinal)
    const forMs = sessionMs + draw('for', ordinal, 2 * sessionMs)
    const strikes: readonly Strike[] = [
      { kind: 'pause', forMs },
      { kind: 'stall', direction: 'requests', forMs },
    ]
    return {
      id: firstIdOf(service.kind) + FIRST_OF_ZOMBIES + ordinal,
      client,
      trigger: {
        on: 'event',
        client,
        type: 'RequestStarted',
        api: apis.produce.key,
        nth: 1 + draw('nth', ordinal, 16),
      },
      strike: oneOf(draw, 'strike', strikes, ordinal),
    }
  })
}

/** One node, or in one plan of four three with three replicas. */
export function drawSecondCluster(draw: PlanDraw): NonNullable<Plan['secondCluster']> {
  const count = oneOf(draw, 'second.nodes', [1, 1, 1, 3])
  const nodes = Array.from({ length: count }, (_, index): PlannedNode => {
    return { id: SECOND_CLUSTER_BASE + 1 + index, roles: index === 0 ? ['controller', 'broker'] : ['broker'] }
  })
  const settings = {
    'default.replication.factor': String(count),
    'min.insync.replicas': String(Math.min(count, 2)),
    'replica.lag.time.max.ms': '2000',
    'broker.heartbeat.interval.ms': '500',
    'broker.session.timeout.ms': '2000',
    'metadata.max.idle.interval.ms': '0',
  }
  return { nodes, settings }
}

/** Cuts between the clusters, and faults of the second one's nodes. */
export function secondClusterFaults(outer: PlanDraw, nodes: readonly PlannedNode[], lastMs: number): readonly Fault[] {
  const draw = within(outer, 'second.faults')
  return Array.from({ length: draw('count', 0, 5) }, (_, ordinal): Fault => {
    const node = oneOf(draw, 'node', nodes, ordinal).id
    const forMs = oneOf(draw, 'for', DURATIONS_MS, ordinal)
    const triggers: readonly Trigger[] = [
      { on: 'time', atMs: draw('time', ordinal, lastMs + 1) },
      { on: 'event', type: 'BatchAppended', node, nth: 1 + draw('nth', ordinal, 40) },
    ]
    const strikes: readonly Strike[] = [
      { kind: 'cluster-cut', forMs },
      { kind: 'cluster-cut', forMs },
      { kind: 'power-loss', downMs: forMs },
      { kind: 'full-disk', leftBytes: draw('room', ordinal, 2000), forMs },
      drawStrike(draw, ordinal),
    ]
    const [trigger, strike] = [oneOf(draw, 'trigger', triggers, ordinal), oneOf(draw, 'kind', strikes, ordinal)]
    return { id: FIRST_OF_SECOND_CLUSTER + ordinal, trigger, node, strike }
  })
}

function drawStrike(draw: PlanDraw, ordinal: number): Strike {
  const forMs = oneOf(draw, 'for', DURATIONS_MS, ordinal)
  const strikes: readonly Strike[] = [
    { kind: 'process-kill', downMs: forMs },
    { kind: 'process-kill', downMs: forMs },
    { kind: 'pause', forMs },
    { kind: 'partition', direction: oneOf(draw, 'cut', ['requests', 'responses', 'both'] as const, ordinal), forMs },
    { kind: 'stall', direction: oneOf(draw, 'held', ['requests', 'responses'] as const, ordinal), forMs },
    { kind: 'reset-connections' },
  ]
  return oneOf(draw, 'strike', strikes, ordinal)
}

function firstIdOf(kind: string): number {
  return IDS_OF_KIND * serviceNamed(kind)!.slot
}

function within(draw: PlanDraw, prefix: string): PlanDraw {
  return (purpose, ordinal, below) => draw(`${prefix}.${purpose}`, ordinal, below)
}
