/**
 * What one scrape reports. Whatever grows with the number of partitions or groups is read first, in slices, so a reading
 * is not from one instant. The other values are read from the node when they are written.
 */

import type { MonitoredNode } from '../../broker/broker.ts'
import type { QuotaUsage } from '../../broker/quotas/client-quotas.ts'
import { type ConnectionsReading, readConnections } from './connection-reading.ts'
import { type GroupsReading, readGroups } from './group-reading.ts'
import { Pace } from './pace.ts'
import { type ClusterReading, type ReplicaReading, readCluster, readReplicas } from './partition-reading.ts'
import type { ProcessReading } from './process-watch.ts'
import { readPushed } from './pushed-reading.ts'
import { readTransactions, type TransactionsReading } from './transaction-reading.ts'

export interface Reading {
  readonly node: MonitoredNode
  readonly process: ProcessReading
  /** Undefined on a node that is not a broker. */
  readonly replicas: readonly ReplicaReading[] | undefined
  /** Undefined unless this node is the active controller. */
  readonly cluster: ClusterReading | undefined
  readonly groups: GroupsReading
  readonly transactions: TransactionsReading | undefined
  readonly connections: ConnectionsReading
  readonly quotas: readonly QuotaUsage[]
  /** The metrics that clients have pushed, by their labels. */
  readonly pushed: ReadonlyMap<string, number>
}

/** The most quotas whose usage is reported. */
const QUOTAS_MAX = 1000

export async function takeReading(node: MonitoredNode, process: ProcessReading): Promise<Reading> {
  const pace = new Pace()
  const replicas = node.place.isBroker ? await readReplicas(node, pace) : undefined
  const cluster = node.controller.isActive ? await readCluster(node, pace) : undefined
  const groups = await readGroups(node, pace)
  const transactions = node.place.isBroker ? await readTransactions(node, pace) : undefined
  const connections = await readConnections(node, pace)
  const pushed = await readPushed(node.clientMetrics.pushes(), pace)
  return {
    node,
    process,
    replicas,
    cluster,
    groups,
    transactions,
    connections,
    pushed,
    quotas: node.quotas.usage(QUOTAS_MAX),
  }
}
