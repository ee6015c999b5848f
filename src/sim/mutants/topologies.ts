/** Kinds of clusters that several mutants share. */

import type { Topology } from '../plan/topology.ts'

/** A cluster whose producers repeat, reorder and forge the requests of transactions. */
export function withLateRequests(brokers: number): Topology {
  return { controllers: 1, brokers, workloads: ['transaction-protocol'] }
}

/** A cluster whose applications use transactions. */
export function withTransactions(brokers: number): Topology {
  return { controllers: 1, brokers, workloads: ['consume-transform-produce', 'bank-transfers', 'producer-fencing'] }
}

/** A cluster with share groups. */
export function withQueues(brokers: number): Topology {
  return { controllers: 1, brokers, workloads: ['job-queue'] }
}

/** A cluster with SASL, ACL changes and quotas. */
export function secured(brokers: number): Topology {
  return { controllers: 1, brokers, isSecured: true }
}

/** One broker whose inspector makes administrative calls. */
export function administered(): Topology {
  return { controllers: 1, brokers: 1, features: { administration: true } }
}
