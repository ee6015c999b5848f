/**
 * Applies metadata deltas to the partitions in order, a limited number of partitions per event. Creating a log takes
 * about 0.1 ms, and one delta may have thousands. A small delta is applied synchronously.
 *
 * During a large delta the image is ahead of the partitions. Code that reads both must allow for that.
 */

import { assert } from '../../world/assert.ts'
import type { Clock } from '../../world/clock.ts'
import { inSlices } from '../delayed/slices.ts'
import type { MetadataDelta } from '../metadata/delta.ts'

export interface ImageFollowerOptions {
  readonly clock: Pick<Clock, 'setTimer'>
  /** How many partitions are updated in one event; at least 1. */
  readonly slicePartitions: number
  /** Applies a delta, yielding after each partition. The image may already be newer. */
  readonly follow: (delta: MetadataDelta) => Generator<void, void>
}

export class ImageFollower {
  readonly #options: ImageFollowerOptions
  #deltas: MetadataDelta[] = []
  /** held → idle ⇄ following → over. */
  #state: 'held' | 'idle' | 'following' | 'over' = 'held'

  /** Deltas are queued until `start`. */
  constructor(options: ImageFollowerOptions) {
    this.#options = options
  }

  add(delta: MetadataDelta): void {
    if (this.#state === 'over') return
    this.#deltas.push(delta)
    if (this.#state === 'idle') this.#followAll()
  }

  start(): void {
    this.#followAll()
  }

  /** Stops and drops the remaining work. */
  stop(): void {
    this.#state = 'over'
    this.#deltas = []
  }

  check(): void {
    assert(this.#state !== 'held', 'a broker that has started follows its image')
    assert(this.#state === 'following' || this.#deltas.length === 0, 'a delta waits only for an earlier one')
  }

  checkStopped(): void {
    assert(this.#state === 'over', 'a stopped broker does not follow its image')
  }

  #followAll(): void {
    this.#state = 'following'
    const goesOn = (): boolean => this.#state !== 'over'
    const { clock, slicePartitions } = this.#options
    inSlices({ clock, stepsMax: slicePartitions, goesOn }, this.#steps(), () => {
      this.#state = 'idle'
    })
  }

  *#steps(): Generator<void, void> {
    for (let delta = this.#deltas.shift(); delta !== undefined; delta = this.#deltas.shift()) {
      assert(this.#state === 'following', 'deltas are applied one at a time')
      yield* this.#options.follow(delta)
    }
  }
}
