/**
 * A plan for a cluster: a swarm like that of `generate.ts`, over topologies, quorum timeouts and faults between nodes.
 *
 * Every choice is a draw of its own, keyed by what it is for. The generator knows nothing of mutants.
 */

import { brokerSettings } from '../../broker/config/broker-settings.ts'
import { changingTables } from '../../workloads/changing-tables/changing-tables.ts'
import { orderProcessing } from '../../workloads/order-processing/order-processing.ts'
import { workloadNamed } from '../../workloads/table.ts'
import { topicAdministration } from '../../workloads/topic-administration/topic-administration.ts'
import type { Choose, Workload } from '../../workloads/workload.ts'
import { KeyedDraws } from '../draws/keyed-draws.ts'
import { oneOf, type PlanDraw } from '../draws/plan-draw.ts'
import { type LeftBroken, PLAN_VERSION, type Plan, type PlannedNode } from '../plan/plan.ts'
import { fetchTimeoutMs, nodesIn } from '../plan/topology.ts'
import { groupChains, manyAbsences } from './chains/group-chains.ts'
import { withRoundTrip } from './chains/round-trips.ts'
import { cleanerBlows } from './faults/cleaner-crashes.ts'
import { generateClusterFaults } from './faults/cluster-faults.ts'
import { failedReads } from './faults/failed-reads.ts'
import { fullDisks } from './faults/full-disks.ts'
import { hasEligibleLeaders, maintenance } from './faults/maintenance.ts'
import { drawNodes, type Topology } from './nodes.ts'
import { generateServicePlan } from './service-plan.ts'
import { apisAskedFor, generateGroupSettings, isForGroups, topicsToStrike } from './settings/groups.ts'
import { drawReplication, replicaTimesOf } from './settings/replication.ts'
import {
  drawLateness,
  type GenerateOptions,
  generateDisk,
  generateNetwork,
  generateSettings,
  isCompacting,
  usualWorkloads,
} from './single-broker-plan.ts'

/** How long faults have where nobody acts. */
const QUIET_MS = 15_000

/** The plan of a seed, a safe integer ≥ 0, for a topology of which some may be fixed. */
export function generateClusterPlan(seed: number, topology: Topology, options: GenerateOptions = {}): Plan {
  const draws = new KeyedDraws(seed)
  const draw: PlanDraw = (purpose, ordinal, below) => draws.of(`plan.${purpose}`, 0, 0).below(below, ordinal)
  const choose: Choose = (purpose, ordinal, below) => draws.of(`workload.${purpose}`, 0, 0).below(below, ordinal)
  const { profile = 'default', mutant = null } = options
  if (topology.services !== undefined) return generateServicePlan(draw, topology, { seed, profile, mutant })
  const nodes = drawNodes(draw, topology)
  const brokers = nodesIn({ nodes }, 'broker')
  const hasBrokers = brokers.length > 0
  const workload = hasBrokers ? chooseWorkload(draw, brokers.length, topology) : topicAdministration
  const drawn = workload.generate(choose, 20 + draw('size', 0, 40))
  // Controllers alone have nobody to place a topic on.
  const { topics, operations } = hasBrokers ? drawn : { topics: [], operations: [] }
  const replication = drawReplication(draw, nodes)
  const factor = Number(replication['default.replication.factor'] ?? 1)
  const quorumSettings = generateQuorumSettings(draw)
  const ofGroups = generateGroupSettings(draw, operations, { ...quorumSettings, ...replication })
  const lastMs = hasBrokers ? Math.max(0, ...operations.map(({ atMs }) => atMs)) : QUIET_MS
  const scope = { nodes, topics: topicsToStrike(topics, ofGroups), factor, lastMs }
  return {
    version: PLAN_VERSION,
    profile,
    seed,
    mutant,
    nodes,
    settings: { ...generateSettings(draw, workload), ...quorumSettings, ...replication, ...ofGroups },
    network: generateNetwork(draw),
    disk: generateDisk(draw),
    clock: drawLateness(draw),
    workload: workload.name,
    topics,
    operations,
    faults: withRoundTrip(draw, scope, [
      ...generateClusterFaults(draw, {
        profile,
        topics: scope.topics,
        lastMs,
        nodes: nodes.map(({ id }) => id),
        brokers,
        asked: apisAskedFor(operations),
        fetchTimeoutMs: fetchTimeoutMs(quorumSettings),
        replicaTimes: replicaTimesOf(replication),
      }),
      ...(workload === changingTables ? cleanerBlows(draw) : []),
      ...groupChains(draw, operations, lastMs),
      ...(topology.workloads === undefined
        ? []
        : [...manyAbsences(draw, operations), ...failedReads(draw, scope.topics)]),
      ...fullDisks(
        draw,
        nodes.map(({ id }) => id),
        lastMs,
      ),
      ...maintenance(draw, scope),
    ]),
    ...(hasEligibleLeaders(draw, factor) ? {} : { eligibleLeaders: false }),
    leftBroken: drawLeftBroken(draw, nodes),
  }
}

/**
 * In one plan of four groups process records. Half of the others are about the cluster's own state; a quarter where there can be
 * replicas, which need traffic.
 */
function chooseWorkload(draw: PlanDraw, brokers: number, { workloads }: Topology): Workload {
  if (workloads !== undefined) return workloadNamed(oneOf(draw, 'workload', workloads))!
  if (isForGroups(draw)) return orderProcessing
  if (draw('workload.administers', 0, brokers > 1 ? 4 : 2) === 0) return topicAdministration
  if (isCompacting(draw)) return changingTables
  const candidates = brokers > 1 ? usualWorkloads.filter(({ writesRecords }) => writesRecords) : usualWorkloads
  return oneOf(draw, 'workload', candidates)
}

function generateQuorumSettings(draw: PlanDraw): Record<string, string> {
  const settings: Record<string, string> = {}
  const maybe = (name: string, values: readonly number[]): void => {
    // Half of the settings keep their defaults; what is not served is not set.
    if (!(name in brokerSettings) || draw(`set.${name}`, 0, 2) === 0) return
    settings[name] = String(oneOf(draw, `value.${name}`, values))
  }
  maybe('controller.quorum.election.timeout.ms', [500, 2000])
  // A leader without news holds a fetch for half a second.
  maybe('controller.quorum.fetch.timeout.ms', [1200, 4000])
  maybe('controller.quorum.election.backoff.max.ms', [100, 300])
  maybe('controller.quorum.request.timeout.ms', [1000, 1500, 5000, 5000])
  maybe('broker.session.timeout.ms', [2000, 4000])
  maybe('broker.heartbeat.interval.ms', [200, 500])
  // Half a second, the default, in few plans: it costs more events than it finds.
  settings['metadata.max.idle.interval.ms'] = String(oneOf(draw, 'value.idle', [0, 0, 2000, 5000, 500]))
  maybe('metadata.log.segment.bytes', [600, 4096])
  maybe('metadata.log.max.record.bytes.between.snapshots', [300, 2000])
  maybe('metadata.log.max.snapshot.interval.ms', [500, 5000])
  maybe('metadata.max.retention.bytes', [1000, 10_000])
  // Topics of a few partitions are transactions then.
  maybe('internal.metadata.batch.records', [1, 3, 500])
  return settings
}

/** In half of the plans with several controllers, up to a minority of all nodes stays broken when the rest is healed. */
function drawLeftBroken(draw: PlanDraw, nodes: readonly PlannedNode[]): readonly LeftBroken[] {
  if (nodes.length < 3 || draw('left', 0, 2) === 0) return []
  const count = 1 + draw('left.count', 0, (nodes.length - 1) >> 1)
  const left = new Map<number, LeftBroken>()
  for (let ordinal = 0; ordinal < count; ordinal++) {
    const node = oneOf(draw, 'left.node', nodes, ordinal).id
    left.set(node, { node, how: oneOf(draw, 'left.how', ['down', 'deaf', 'mute', 'cut-off'] as const, ordinal) })
  }
  return [...left.values()]
}
