/** What follows from the nodes of a plan: their names, the voters, and each node's settings. */

import { type Uuid, uuidFromBytes } from '../../protocol/uuid.ts'
import type { Address } from '../../world/network.ts'
import { BROKER_PORT, CONTROLLER_PORT } from '../devices/ports.ts'
import type { Features } from './features.ts'
import type { NodeRole, Plan, PlannedNode } from './plan.ts'
import { securitySettings } from './security.ts'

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
  /** Whether the plans have SASL, ACL changes and quotas. It does not apply with services. Default: false. */
  readonly isSecured?: boolean
  /** Whether several controllers form a dynamic quorum whose voters change. It does not apply with services. Default: false. */
  readonly changesVoters?: boolean
  /** Features that all plans have. It does not apply with services. Default: drawn, except those of the two fields above. */
  readonly features?: Partial<Features>
}

/** Nodes are numbered from 1 to this. The machines of clients follow. */
export const NODE_ID_MAX = 9
/** The offset of the node ids of the second cluster. */
export const SECOND_CLUSTER_BASE = 100

/** Kafka's default of `controller.quorum.fetch.timeout.ms`. */
const FETCH_TIMEOUT_MS = 2000

/** How long a follower of the quorum waits for a response from its leader, in milliseconds. */
export function fetchTimeoutMs(settings: Plan['settings']): number {
  return Number(settings['controller.quorum.fetch.timeout.ms'] ?? FETCH_TIMEOUT_MS)
}

/** Whether the plan has more than one node. */
export function isCluster({ nodes, secondCluster }: Plan): boolean {
  return nodes.length > 1 || secondCluster !== undefined
}

/** The ids of the nodes with a role, in the plan's order. */
export function nodesIn({ nodes }: Pick<Plan, 'nodes'>, role: NodeRole): readonly number[] {
  return nodes.filter(({ roles }) => roles.includes(role)).map(({ id }) => id)
}

/** The name of a node's machine. */
export function hostNameOf(plan: Plan, node: number): string {
  return isCluster(plan) ? `node-${node}` : 'broker'
}

export function controllerEndpointOf(
  plan: Plan,
  node: number,
  port = CONTROLLER_PORT,
): Address & { readonly name: string } {
  return { name: 'CONTROLLER', host: hostNameOf(plan, node), port }
}

/** The bootstrap addresses of clients. */
export function bootstrapOf(plan: Plan): readonly Address[] {
  return nodesIn(plan, 'broker').map((id) => ({ host: hostNameOf(plan, id), port: BROKER_PORT }))
}

/** The directory of each first voter of a dynamic quorum. Undefined if the quorum is static. */
export function initialVotersOf(plan: Plan): ReadonlyMap<number, Uuid> | undefined {
  if (plan.initialVoters === undefined || !isCluster(plan)) return undefined
  const voters = nodesIn(plan, 'controller').slice(0, plan.initialVoters)
  return new Map(voters.map((id) => [id, uuidFromBytes(new Uint8Array(16).fill(id))]))
}

/** The smallest majority of the controllers. */
export function majorityOf(plan: Plan): number {
  return (nodesIn(plan, 'controller').length >> 1) + 1
}

/** Brokers accept the short sessions of planned members, even if shrinking has removed the setting. */
const memberSettings = { 'group.min.session.timeout.ms': '100' }

/** Simulated brokers write little, so a small reserve for full disks is enough, and is faster to create. */
const diskSettings = { 'internal.disk.reserve.bytes': '16384' }

/** The settings with which a node starts, by Kafka's names. A single node needs no quorum settings. */
export function settingsOf(
  plan: Plan,
  node: PlannedNode,
  controllerPort = CONTROLLER_PORT,
): Readonly<Record<string, string>> {
  const { id, roles, rack } = node
  const hasMembers = plan.operations.some(({ member }) => member !== undefined)
  const settings = {
    ...diskSettings,
    ...(hasMembers ? memberSettings : {}),
    ...plan.settings,
    ...node.settings,
    ...(plan.security && securitySettings(plan.security)),
  }
  if (!isCluster(plan)) return id === 1 ? settings : { ...settings, 'node.id': String(id) }
  return {
    ...settings,
    'node.id': String(id),
    'process.roles': roles.join(','),
    ...quorumSettingsOf(plan, node, controllerPort),
    ...(rack === undefined ? {} : { 'broker.rack': rack }),
  }
}

/** Only a first voter without the broker role can do that. Any other node would found a quorum, or have fewer replicas. */
export function listsOnlyItself(plan: Plan, { id, roles, bootstrap }: PlannedNode): boolean {
  return bootstrap === 'itself' && !roles.includes('broker') && initialVotersOf(plan)?.has(id) === true
}

/** Nobody corrects the lists of the other nodes when a voter moves. */
function quorumSettingsOf(plan: Plan, node: PlannedNode, controllerPort: number): Readonly<Record<string, string>> {
  const controllers = nodesIn(plan, 'controller')
  const addressOf = (id: number, port = CONTROLLER_PORT): string => `${hostNameOf(plan, id)}:${port}`
  if (plan.initialVoters === undefined) {
    return {
      'controller.quorum.voters': controllers.map((id) => `${id}@${addressOf(id)}`).join(','),
      ...(plan.upgradesQuorum && {
        'controller.quorum.bootstrap.servers': controllers.map((id) => addressOf(id)).join(','),
      }),
    }
  }
  if (listsOnlyItself(plan, node)) {
    const own = addressOf(node.id, controllerPort)
    return {
      'controller.quorum.bootstrap.servers': own,
      'controller.listener.names': 'CONTROLLER',
      listeners: `CONTROLLER://${own}`,
    }
  }
  const omitsItself = node.bootstrap === 'others' && controllers.length > 1
  const listed = controllers.filter((id) => id !== node.id || !omitsItself)
  return { 'controller.quorum.bootstrap.servers': listed.map((id) => addressOf(id)).join(',') }
}
