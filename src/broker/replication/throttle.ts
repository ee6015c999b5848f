/**
 * Limits the replication rate of throttled replicas, so that a reassignment does not saturate the network (KIP-73). A
 * broker has one throttle for the leader side and one for the follower side.
 *
 * The rate is measured over the last eleven seconds of monotonic time. An in-sync follower is never throttled.
 */

import type { Clock } from '../../world/clock.ts'
import type { Partition } from './partition.ts'

const SAMPLE_US = 1_000_000
const SAMPLES = 11

/** This broker's role in the throttled traffic. */
export type ThrottledSide = 'leader' | 'follower'

export class Throttle {
  readonly #clock: Clock
  readonly #side: ThrottledSide
  readonly #nodeId: number
  /** In bytes per second. */
  readonly #rateMax: () => number
  /** Bytes per second, oldest first. */
  #samples: { readonly second: number; bytes: number }[] = []

  constructor(clock: Clock, side: ThrottledSide, nodeId: number, rateMax: () => number) {
    this.#clock = clock
    this.#side = side
    this.#nodeId = nodeId
    this.#rateMax = rateMax
  }

  /** Whether replication of this partition must pause. */
  holdsBack(partition: Partition): boolean {
    return this.#isNamed(partition) && this.#rate > this.#rateMax()
  }

  /** Records replicated bytes. */
  copied(partition: Partition, bytes: number): void {
    if (bytes === 0 || !this.#isNamed(partition)) return
    const second = this.#second
    const last = this.#samples.at(-1)
    if (last?.second === second) last.bytes += bytes
    else this.#samples.push({ second, bytes })
    this.#forgetOld()
  }

  get #second(): number {
    return Math.floor(this.#clock.monotonicUs() / SAMPLE_US)
  }

  get #rate(): number {
    this.#forgetOld()
    return this.#samples.reduce((sum, { bytes }) => sum + bytes, 0) / SAMPLES
  }

  #forgetOld(): void {
    const oldest = this.#second - SAMPLES
    while (this.#samples.length > 0 && this.#samples[0]!.second <= oldest) this.#samples.shift()
  }

  #isNamed({ index, log }: Partition): boolean {
    const { leaderThrottled, followerThrottled } = log.config
    const named = this.#side === 'leader' ? leaderThrottled : followerThrottled
    return named !== '' && (named === '*' || named.split(',').includes(`${index}:${this.#nodeId}`))
  }
}
