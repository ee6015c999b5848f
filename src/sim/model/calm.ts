/**
 * Whether it is calm: nothing has happened to the parties of some work that could make it fail or wait. Every check of a needless
 * error, delay or failover asks here, and judges nothing otherwise.
 *
 * The evidence is what happened to the machines and their connections (`clock.ts`), and each change of a leader. It knows no feature
 * of the broker. A check of progress, which must also hold under faults, counts undisturbed time instead (`Node.isOverdue`).
 */

import type { Resource } from '../loop/disturbance.ts'
import { EVERYTHING, LOCAL } from './clock.ts'
import type { Cluster } from './cluster.ts'
import type { Replica } from './nodes/node.ts'

/** What some work depends on. */
export interface Parties {
  /** Its nodes and clients. The connections between them count too. */
  readonly machines: readonly number[]
  /** The replicas that must have kept the lead. Default: none. */
  readonly leaders?: readonly Replica[]
  /** Default: all resources, or the local ones if there is one machine. Fewer claim that the others must not matter. */
  readonly needs?: readonly Resource[]
  /**
   * How long the nodes may take to find each other again, because a request may wait on a dead connection until it times out.
   * Default: their longest timeouts, or 0 if there is one node.
   */
  readonly recoveryUs?: number
}

export class Calm {
  readonly #model: Pick<Cluster, 'clock' | 'nodes' | 'isExcused'>

  constructor(model: Pick<Cluster, 'clock' | 'nodes' | 'isExcused'>) {
    this.#model = model
  }

  /** Since when it has been calm. That is in the future if it is not calm now. */
  sinceUs({ machines, leaders = [], needs = machines.length > 1 ? EVERYTHING : LOCAL, recoveryUs }: Parties): number {
    const { clock } = this.#model
    const nodes = this.#model.nodes.filter(({ id }) => machines.includes(id))
    if (nodes.some(({ isServing }) => !isServing)) return Infinity
    const quietUs = clock.allQuietSinceUs(
      nodes.map(({ id }) => id),
      needs,
    )
    const changedUs = Math.max(quietUs, ...leaders.map(({ leaderEpochSinceUs }) => leaderEpochSinceUs))
    // The first start of the cluster and the first leader of a partition leave nothing to recover from.
    const isUntouched =
      nodes.every((node) => node.quietSinceUs(needs) <= node.firstReadyUs) &&
      nodes.some(({ firstReadyUs }) => quietUs <= firstReadyUs) &&
      leaders.every(({ leaderEpoch }) => leaderEpoch <= 0)
    const lostUs = isUntouched
      ? 0
      : (recoveryUs ?? (nodes.length > 1 ? Math.max(...nodes.map(({ reconnectionUs }) => reconnectionUs)) : 0))
    return Math.max(changedUs + lostUs, clock.allQuietSinceUs(machines, needs))
  }

  /** Whether it has been calm since this time. If not, it counts the excuse, so call it last, when a check would fail. */
  hasLasted(parties: Parties, sinceUs: number): boolean {
    return !this.#model.isExcused('a disturbance', this.sinceUs(parties) > sinceUs)
  }
}
