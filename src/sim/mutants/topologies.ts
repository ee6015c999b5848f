/** Kinds of clusters that several mutants share. */

import type { Topology } from '../plan/topology.ts'

/** A cluster that runs the workloads with transactions. */
export function withTransactions(brokers: number): Topology {
  return { controllers: 1, brokers, workloads: ['consume-transform-produce', 'bank-transfers', 'producer-fencing'] }
}
