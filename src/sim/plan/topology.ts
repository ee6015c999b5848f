/** What follows from the nodes of a plan: their names, who votes, what each is told at its start. */

import type { Address } from '../../world/network.ts'
import type { NodeRole, Plan, PlannedNode } from './plan.ts'

/** What is fixed in generated plans of a cluster. The rest is drawn. */
export interface Topology {
  /** 1 to 5. Default: any of these, usually an odd number. */
  readonly controllers?: number
  /** 0 to 5. Default: any of these. */
  readonly brokers?: number
  /** Names of workloads, of which each plan draws one. Default: the usual mix. */
  readonly workloads?: readonly string[]
  /** Names of services that run beside the cluster, instead of a workload. Default: none. */
  readonly services?: readonly string[]
}

/** Where brokers listen for clients and other brokers. */
export const BROKER_PORT = 9092
/** Where controllers listen for the quorum and for brokers. */
export const CONTROLLER_PORT = 9093

/** Nodes are numbered from 1 to this; machines of clients from there on. */
export const NODE_ID_MAX = 9
/** Nodes of the second cluster have numbers that are so much higher. */
export const SECOND_CLUSTER_BASE = 100

/** Kafka's default of `controller.quorum.fetch.timeout.ms`. */
const FETCH_TIMEOUT_MS = 2000

/** How long a follower goes without an answer of its leader, by the settings of a plan, in milliseconds. */
export function fetchTimeoutMs(settings: Plan['settings']): number {
  return Number(settings['controller.quorum.fetch.timeout.ms'] ?? FETCH_TIMEOUT_MS)
}

/** Whether there is more than one node: then nodes have names of their own, and talk to each other. */
export function isCluster({ nodes, secondCluster }: Plan): boolean {
  return nodes.length > 1 || secondCluster !== undefined
}

/** Numbers of the nodes in a role, in the plan's order. */
export function nodesIn({ nodes }: Pick<Plan, 'nodes'>, role: NodeRole): readonly number[] {
  return nodes.filter(({ roles }) => roles.includes(role)).map(({ id }) => id)
}

/** The name of a node's machine. */
export function hostNameOf(plan: Plan, node: number): string {
  return isCluster(plan) ? `node-${node}` : 'broker'
}

/** Where clients begin to look for the cluster. */
export function bootstrapOf(plan: Plan): readonly Address[] {
  return nodesIn(plan, 'broker').map((id) => ({ host: hostNameOf(plan, id), port: BROKER_PORT }))
}

/** How many of the voters are a majority. */
export function majorityOf(plan: Plan): number {
  return (nodesIn(plan, 'controller').length >> 1) + 1
}

/** No broker refuses the short sessions of planned members, whatever settings a plan has lost to shrinking. */
const memberSettings = { 'group.min.session.timeout.ms': '100' }

/** Simulated brokers write little: a small reserve for full disks is enough, and costs less time. */
const diskSettings = { 'internal.disk.reserve.bytes': '16384' }

/** What a node is told at its start, by Kafka's names. A single node is told nothing of quorums: it is one. */
export function settingsOf(plan: Plan, { id, roles, rack }: PlannedNode): Readonly<Record<string, string>> {
  const hasMembers = plan.operations.some(({ member }) => member !== undefined)
  const settings = { ...diskSettings, ...(hasMembers ? memberSettings : {}), ...plan.settings }
  if (!isCluster(plan)) return settings
  const voters = nodesIn(plan, 'controller').map((voter) => `${voter}@${hostNameOf(plan, voter)}:${CONTROLLER_PORT}`)
  return {
    ...settings,
    'node.id': String(id),
    'process.roles': roles.join(','),
    'controller.quorum.voters': voters.join(','),
    ...(rack === undefined ? {} : { 'broker.rack': rack }),
  }
}
