/**
 * What each partition leader must know in its current epoch: its ISR, its pending ISR change, and what its followers' fetches have
 * shown. A follower is caught up when it fetches at the log end. If it reaches the log end of its previous fetch, it was caught up
 * then. Source: the documentation of `replica.lag.time.max.ms`; KIP-497.
 */

import type { Cluster } from '../cluster.ts'
import type { FactBus } from '../fact-bus.ts'
import type { FactOf } from '../facts.ts'
import type { Replica } from '../nodes/node.ts'
import { type Leadership, LeadershipState } from './facts.ts'

export class Leaderships {
  readonly #model: Pick<Cluster, 'nowUs' | 'node'>
  readonly #bus: FactBus
  readonly #byReplica = new WeakMap<Replica, LeadershipState>()
  readonly #unsettled = new Map<Replica, number>()

  constructor(model: Pick<Cluster, 'nowUs' | 'node'>, bus: FactBus) {
    this.#model = model
    this.#bus = bus
    bus.addPart({
      ReplicaRoleChanged: ({ replica }) =>
        this.#byReplica.set(replica, Object.assign(new LeadershipState(), { epochStart: replica.endOffset })),
      IsrAdopted: (fact) => this.#adopt(fact),
      IsrChangeAsked: ({ replica, isr }) => {
        const leadership = this.#byReplica.get(replica)
        if (leadership !== undefined) leadership.proposed = isr.map(({ brokerId }) => brokerId)
      },
      FollowerFetched: (fact) => this.#fetch(fact),
      BatchAppended: ({ replica }) => this.#touch(replica),
      LogFlushed: ({ replica }) => this.#touch(replica),
      ProcessEnded: ({ node }) => {
        for (const replica of model.node(node).replicas.values()) this.#byReplica.delete(replica)
      },
    })
  }

  /** Undefined unless the replica leads. */
  of(replica: Replica | undefined): Leadership | undefined {
    const leadership = replica?.role === 'leader' ? this.#byReplica.get(replica) : undefined
    return leadership?.partitionEpoch === -1 ? undefined : leadership
  }

  applyEventEnd(): void {
    if (this.#unsettled.size === 0) return
    for (const [replica, sinceUs] of this.#unsettled) {
      const leadership = this.of(replica)
      if (leadership !== undefined)
        this.#bus.emit({ type: 'LeaderSettled', node: replica.node.id, replica, leadership, sinceUs })
    }
    this.#unsettled.clear()
  }

  #touch(replica: Replica): void {
    if (replica.role === 'leader' && !this.#unsettled.has(replica)) this.#unsettled.set(replica, this.#model.nowUs)
  }

  #adopt({ replica, isr, partitionEpoch }: FactOf<'IsrAdopted'>): void {
    const leadership = this.#byReplica.get(replica)
    const { nowUs } = this.#model
    if (leadership === undefined) return
    if (leadership.partitionEpoch < 0) for (const id of isr) leadership.caughtUpUs.set(id, nowUs)
    Object.assign(leadership, { isr, partitionEpoch, proposed: undefined, adoptedUs: nowUs })
    leadership.adoptedImageEnd = replica.node.imageEnd
    this.#touch(replica)
  }

  #fetch({ replica, follower, offset, logStartOffset, brokerEpoch }: FactOf<'FollowerFetched'>): void {
    const leadership = this.#byReplica.get(replica)
    const { nowUs } = this.#model
    if (leadership === undefined) return
    const previous = leadership.fetches.get(follower)
    if (offset >= replica.endOffset) leadership.caughtUpUs.set(follower, nowUs)
    else if (previous !== undefined && offset >= previous.leaderEnd) leadership.caughtUpUs.set(follower, previous.atUs)
    const startSinceUs = previous?.logStartOffset === logStartOffset ? previous.startSinceUs : nowUs
    const fetch = { offset, logStartOffset, startSinceUs, brokerEpoch, atUs: nowUs, leaderEnd: replica.endOffset }
    leadership.fetches.set(follower, fetch)
    if (offset > replica.highWatermark || offset !== previous?.offset) this.#touch(replica)
  }
}
