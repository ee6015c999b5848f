/**
 * A plan in which services and their users are the only clients. Its clusters are small unless somebody asks otherwise: what
 * is tested is the service, and the cluster only has to fail in all the ways that a client can see.
 */

import { messaging } from '../../workloads/messaging/messaging.ts'
import { oneOf, type PlanDraw } from '../draws/plan-draw.ts'
import { type Plan, SERVICES_PLAN_VERSION } from '../plan/plan.ts'
import { fetchTimeoutMs, nodesIn } from '../plan/topology.ts'
import { serviceNamed } from '../programs/table.ts'
import { generateClusterFaults } from './faults/cluster-faults.ts'
import { drawNodes, type Topology } from './nodes.ts'
import { drawSecondCluster, drawServices, secondClusterFaults, serviceFaults, zombieFaults } from './services.ts'
import { drawReplication, replicaTimesOf } from './settings/replication.ts'
import { drawLateness, generateDisk, generateNetwork } from './single-broker-plan.ts'

/** `topology.services` names the services. */
export function generateServicePlan(
  draw: PlanDraw,
  topology: Topology,
  head: Pick<Plan, 'seed' | 'profile' | 'mutant'>,
): Plan {
  const nodes = drawNodes(draw, {
    controllers: topology.controllers ?? 1,
    brokers: topology.brokers ?? oneOf(draw, 'topology.brokers', [1, 1, 2, 3]),
  })
  const services = drawServices(draw, topology.services ?? [])
  const kinds = services.map(({ kind }) => serviceNamed(kind)!)
  const secondCluster = kinds.some((kind) => kind.needs?.secondCluster) ? drawSecondCluster(draw) : undefined
  const lastMs = Math.max(1000, ...services.flatMap(({ operations }) => operations.map(({ atMs }) => atMs)))
  const replication = drawReplication(draw, nodes)
  const ofCluster = generateClusterFaults(draw, {
    profile: head.profile,
    lastMs,
    nodes: nodes.map(({ id }) => id),
    brokers: nodesIn({ nodes }, 'broker'),
    asked: kinds.flatMap((kind) => kind.apis),
    topics: [...services.flatMap(({ topics }) => topics), { name: '__consumer_offsets', partitions: 1, settings: {} }],
    fetchTimeoutMs: fetchTimeoutMs({}),
    replicaTimes: replicaTimesOf(replication),
  })
  // A cluster that is down for most of the run lets no service do anything: plans keep all, a few or none of its faults.
  const keptOneIn = oneOf(draw, 'services.cluster-faults', [1, 4, 4, 1000])
  return {
    version: SERVICES_PLAN_VERSION,
    ...head,
    nodes,
    settings: {
      'metadata.max.idle.interval.ms': '0',
      'log.cleaner.backoff.ms': String(oneOf(draw, 'services.cleaner-backoff', [200, 15_000])),
      ...replication,
    },
    network: generateNetwork(draw),
    disk: generateDisk(draw),
    clock: drawLateness(draw),
    workload: messaging.name,
    topics: [],
    operations: [],
    services,
    ...(secondCluster === undefined ? {} : { secondCluster }),
    faults: [
      ...ofCluster.filter(({ id }) => draw('services.cluster-fault', id, keptOneIn) === 0),
      ...services.flatMap((service) => serviceFaults(draw, service, lastMs)),
      ...services.flatMap((service) => zombieFaults(draw, service)),
      ...(secondCluster === undefined ? [] : secondClusterFaults(draw, secondCluster.nodes, lastMs)),
    ],
  }
}
