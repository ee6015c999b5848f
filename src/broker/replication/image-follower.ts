/**
 * Does the work that metadata deltas cause, in order, for a limited number of partitions per event. Creating a log takes
 * about 0.1 ms, and one delta may have thousands. A small delta is applied synchronously.
 *
 * A job applies the newest state of its subject, so a subject is queued only once, however often it changes.
 *
 * During a large delta the image is ahead of the partitions. Code that reads both must allow for that.
 */

import { assert } from '../../world/assert.ts'
import type { Clock } from '../../world/clock.ts'
import { inSlices } from '../delayed/slices.ts'

export interface ImageJob {
  /** What the job is about, such as one partition. */
  readonly subject: string
  /** Yields after each partition. */
  readonly run: () => Generator<void, void>
}

export interface ImageFollowerOptions {
  readonly clock: Pick<Clock, 'setTimer'>
  /** How many partitions are updated in one event; at least 1. */
  readonly slicePartitions: number
}

export class ImageFollower {
  readonly #options: ImageFollowerOptions
  readonly #jobs = new Map<string, ImageJob>()
  /** held → idle ⇄ following → over. */
  #state: 'held' | 'idle' | 'following' | 'over' = 'held'

  /** Jobs are queued until `start`. */
  constructor(options: ImageFollowerOptions) {
    this.#options = options
  }

  /** A job takes the place of a queued one with the same subject. */
  add(jobs: readonly ImageJob[]): void {
    if (this.#state === 'over') return
    for (const job of jobs) this.#jobs.set(job.subject, job)
    if (this.#state === 'idle') this.#followAll()
  }

  start(): void {
    this.#followAll()
  }

  /** Stops and drops the remaining work. */
  stop(): void {
    this.#state = 'over'
    this.#jobs.clear()
  }

  check(): void {
    assert(this.#state !== 'held', 'a broker that has started follows its image')
    assert(this.#state === 'following' || this.#jobs.size === 0, 'a job waits only for an earlier one')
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
    for (const { subject, run } of this.#jobs.values()) {
      assert(this.#state === 'following', 'jobs run one at a time')
      this.#jobs.delete(subject)
      yield* run()
    }
  }
}
