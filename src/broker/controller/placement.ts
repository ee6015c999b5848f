/**
 * Places the replicas of new partitions. They are striped over racks first and then over each rack's brokers, which
 * spreads leaders and replicas evenly. Unfenced brokers come first, and the leader is one of them. The stripes start at
 * a random position. The brokers are reshuffled after as many partitions as there are unfenced brokers, so that the
 * same brokers are not always grouped. Source: Kafka's `StripedReplicaPlacer`.
 */

import { assert } from '../../world/assert.ts'
import { getOrInsert } from '../../world/maps.ts'
import { drawBelow, type Random } from '../../world/random.ts'
import { isCordoned } from '../metadata/broker-image.ts'
import type { ClusterState } from './cluster-state.ts'

/** A broker that may get replicas. */
export interface UsableBroker {
  readonly brokerId: number
  readonly rack: string | null
  readonly fenced: boolean
}

/** The brokers that may get replicas: all that are neither cordoned nor in controlled shutdown. */
export function usableBrokers(state: ClusterState): UsableBroker[] {
  return [...state.brokers()].filter((broker) => (broker.fenced || !broker.inControlledShutdown) && !isCordoned(broker))
}

/**
 * Returns a function that gives the replicas of the next partition, preferred leader first. Returns a message instead
 * if placement is impossible.
 */
export function replicaPlacer(
  random: Random,
  brokers: readonly UsableBroker[],
  replicas: number,
): (() => readonly number[]) | string {
  const unfenced = brokers.filter(({ fenced }) => !fenced).length
  if (unfenced === 0) return 'All brokers are currently fenced.'
  if (replicas > brokers.length) {
    return `The target replication factor of ${replicas} cannot be reached because only ${brokers.length} broker(s) are registered.`
  }
  const racks = new Racks(random, brokers, unfenced)
  return () => racks.place(replicas)
}

/** Hands out each broker once per round. Every round starts one broker later. */
class Ring {
  readonly #brokers: number[] = []
  #start = 0
  #given = 0
  #round = 0

  add(brokerId: number): void {
    this.#brokers.push(brokerId)
  }

  begin(random: Random): void {
    this.#brokers.sort((a, b) => a - b)
    if (this.#brokers.length > 0) this.#start = drawBelow(random, this.#brokers.length)
  }

  shuffle(random: Random): void {
    shuffle(random, this.#brokers)
  }

  next(round: number): number | undefined {
    const count = this.#brokers.length
    if (this.#round !== round && count > 0) {
      this.#round = round
      this.#given = 0
      this.#start = (this.#start + 1) % count
    }
    if (this.#given >= count) return undefined
    return this.#brokers[(this.#start + this.#given++) % count]
  }
}

interface Rack {
  readonly unfenced: Ring
  readonly fenced: Ring
}

class Racks {
  readonly #random: Random
  readonly #racks: Rack[]
  readonly #unfenced: number
  #start: number
  /** Counts the partitions. It never repeats, because a ring that was skipped would continue its old round. */
  #round = 0

  constructor(random: Random, brokers: readonly UsableBroker[], unfenced: number) {
    this.#random = random
    this.#unfenced = unfenced
    const byName = new Map<string, Rack>()
    for (const { brokerId, rack, fenced } of brokers) {
      // Brokers without a rack form their own rack, which sorts first.
      const name = rack === null ? '' : `=${rack}`
      const found = getOrInsert(byName, name, () => ({ unfenced: new Ring(), fenced: new Ring() }))
      found[fenced ? 'fenced' : 'unfenced'].add(brokerId)
    }
    this.#racks = [...byName].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, rack]) => rack)
    for (const rack of this.#racks) {
      rack.fenced.begin(random)
      rack.unfenced.begin(random)
    }
    this.#start = drawBelow(random, this.#racks.length)
  }

  /** The replicas of the next partition. Requires enough brokers, at least one of them unfenced. */
  place(replicas: number): number[] {
    if (this.#round > 0 && this.#round % this.#unfenced === 0 && this.#unfenced > 1) this.#shuffle()
    const leaderRack = this.#leaderRack()
    const placed = [leaderRack.brokerId]
    // The leader's rack is skipped in the first pass over the racks.
    let isFirstWalk = true
    let stepsLeft = (replicas + 1) * this.#racks.length
    for (let at = this.#start; placed.length < replicas; at = (at + 1) % this.#racks.length) {
      assert(stepsLeft-- > 0, 'each pass over the racks finds a broker')
      if (isFirstWalk && at === leaderRack.at) {
        isFirstWalk = false
        continue
      }
      const { unfenced, fenced } = this.#racks[at]!
      const brokerId = unfenced.next(this.#round) ?? fenced.next(this.#round)
      if (brokerId !== undefined) placed.push(brokerId)
    }
    this.#round++
    this.#start = (this.#start + 1) % this.#racks.length
    return placed
  }

  #leaderRack(): { readonly at: number; readonly brokerId: number } {
    const count = this.#racks.length
    for (let step = 0; step < count; step++) {
      const at = (this.#start + step) % count
      const brokerId = this.#racks[at]!.unfenced.next(this.#round)
      if (brokerId !== undefined) return { at, brokerId }
    }
    assert(false, 'some broker is not fenced')
  }

  #shuffle(): void {
    shuffle(this.#random, this.#racks)
    for (const { unfenced, fenced } of this.#racks) {
      fenced.shuffle(this.#random)
      unfenced.shuffle(this.#random)
    }
  }
}

function shuffle<T>(random: Random, items: T[]): void {
  for (let left = items.length; left > 1; left--) {
    const drawn = drawBelow(random, left)
    const last = items[left - 1]!
    items[left - 1] = items[drawn]!
    items[drawn] = last
  }
}
