/**
 * What each partition leader must know in its current epoch: its ISR, its pending ISR change, and what its followers' fetches have
 * shown. A follower is caught up when it fetches at the log end. If it reaches the log end of its previous fetch, it was caught up
 * then. Source: the documentation of `replica.lag.time.max.ms`; KIP-497.
 */

import type { FactBus } from '../fact-bus.ts'
import type { AtReplica, FactOf } from '../facts.ts'
import type { Model } from '../model.ts'
import type { Replica } from '../nodes/replica.ts'

export interface FollowerFetch {
  readonly offset: number
  readonly logStartOffset: number
  readonly brokerEpoch: number
  readonly atUs: number
  /** The leader's log end at that time. */
  readonly leaderEnd: number
}

export interface Leadership {
  /** The leader's log end when the epoch began. */
  readonly epochStart: number
  readonly isr: readonly number[]
  /** −1 until the leader has adopted an ISR. */
  readonly partitionEpoch: number
  /** The ISR of the pending change. */
  readonly proposed: readonly number[] | undefined
  /** When the leader last adopted an ISR. */
  readonly adoptedUs: number
  /** The end of its image at that time. An ISR from the controller's response may be newer than the image. */
  readonly adoptedImageEnd: number
  /** The last fetch of each follower in this epoch. */
  readonly fetches: ReadonlyMap<number, FollowerFetch>
  /** When each follower was last caught up. The members of the ISR are when the epoch begins. */
  readonly caughtUpUs: ReadonlyMap<number, number>
}

type LeadershipState = { -readonly [Field in keyof Leadership]: Leadership[Field] } & {
  readonly fetches: Map<number, FollowerFetch>
  readonly caughtUpUs: Map<number, number>
}

/** An event has ended in which a leader had a reason to advance its high watermark or to extend its ISR, at `sinceUs`. */
export type LeaderFact = AtReplica & {
  readonly type: 'LeaderSettled'
  readonly leadership: Leadership
  readonly sinceUs: number
}

export class Leaderships {
  readonly #model: Model
  readonly #bus: FactBus
  readonly #byReplica = new WeakMap<Replica, LeadershipState>()
  readonly #unsettled = new Map<Replica, number>()

  constructor(model: Model, bus: FactBus) {
    this.#model = model
    this.#bus = bus
    bus.addPart({
      ReplicaRoleChanged: ({ replica }) => {
        const empty = { isr: [], partitionEpoch: -1, proposed: undefined, adoptedUs: 0, adoptedImageEnd: 0 }
        this.#byReplica.set(replica, {
          ...empty,
          epochStart: replica.endOffset,
          fetches: new Map(),
          caughtUpUs: new Map(),
        })
      },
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
    const [leadership, { nowUs }] = [this.#byReplica.get(replica), this.#model]
    if (leadership === undefined) return
    if (leadership.partitionEpoch < 0) for (const id of isr) leadership.caughtUpUs.set(id, nowUs)
    Object.assign(leadership, { isr, partitionEpoch, proposed: undefined, adoptedUs: nowUs })
    leadership.adoptedImageEnd = replica.node.imageEnd
    this.#touch(replica)
  }

  #fetch({ replica, follower, offset, logStartOffset, brokerEpoch }: FactOf<'FollowerFetched'>): void {
    const [leadership, { nowUs }] = [this.#byReplica.get(replica), this.#model]
    if (leadership === undefined) return
    const previous = leadership.fetches.get(follower)
    if (offset >= replica.endOffset) leadership.caughtUpUs.set(follower, nowUs)
    else if (previous !== undefined && offset >= previous.leaderEnd) leadership.caughtUpUs.set(follower, previous.atUs)
    leadership.fetches.set(follower, { offset, logStartOffset, brokerEpoch, atUs: nowUs, leaderEnd: replica.endOffset })
    if (offset > replica.highWatermark || offset !== previous?.offset) this.#touch(replica)
  }
}
