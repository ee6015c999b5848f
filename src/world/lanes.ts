/**
 * Runs a node's work on the records of batches in short slices, so that other events are served in between. A batch of a few
 * kilobytes can hold 100 MiB of records.
 *
 * There are three lanes, for small, medium and large batches. A job begins in the first, and moves on if its batch proves too large.
 * A lane runs one job at a time in its own memory. That bounds the memory, and a small batch never waits for a large one.
 * All jobs of a lane share its slice, however many requests they come from. The job that is expected to end first, if
 * all owners got equal time, goes first (weighted fair queueing).
 *
 * A slice is a duration. Simulated time stands still during an event, so the simulator limits the steps instead.
 */

import type { Clock } from './clock.ts'
import {
  type CompressionCodec,
  CompressionError,
  DECOMPRESSED_BYTES_MAX,
  type Decompressed,
  type Workspace,
} from './codecs.ts'
import type { Sizes } from './sizes.ts'
import type { Steps } from './steps.ts'

/** What a job may use. Decompressed bytes are valid until the job ends or decompresses again. */
export interface JobCodecs extends Pick<Workspace, 'compress'> {
  /** Errors: those of the codec. The default and highest limit is `DECOMPRESSED_BYTES_MAX`. */
  decompress(codec: CompressionCodec, bytes: Uint8Array, outputLimit?: number): Steps<Decompressed | CompressionError>
  /** Waits for the lane of this many bytes of records. It is for records that are not compressed. */
  reserve(bytes: number): Steps<void>
}

/** The work on one batch. Its steps must not throw. */
export type Work<T> = (codecs: JobCodecs) => Steps<T>

export interface Job<T> {
  /** Set when the job has ended, which is usually within `start`. */
  readonly outcome: { readonly result: T } | undefined
  /** The owner sets this if it has to wait. */
  onDone: ((result: T) => void) | undefined
  /** No further step runs. */
  cancel(): void
}

export interface LaneOptions {
  readonly clock: Clock
  readonly sizes?: Sizes | undefined
  /** Called once for each lane that is used, with the most that it decompresses. */
  readonly openWorkspace: (outputBytesMax: number) => Workspace
}

const MEBIBYTE = 1024 * 1024
const SLICE_US = 5000
const SMALL_BYTES = 2 * MEBIBYTE
/** Compressed input is expected to grow by at most this factor. The first lane gives up on it there, or at `TRIED_BYTES_MIN`. */
const GROWTH_MAX = 32
const TRIED_BYTES_MIN = 128 * 1024
/** About how fast records are decompressed and checked. */
const BYTES_PER_US = 1000

export class Lanes {
  readonly #first: Lane

  constructor(options: LaneOptions) {
    const small = Math.min(SMALL_BYTES, options.sizes?.smallBatchBytes ?? SMALL_BYTES)
    const large = new Lane(options, { bytesMax: DECOMPRESSED_BYTES_MAX, growth: 1, next: undefined })
    const medium = new Lane(options, { bytesMax: 8 * small, growth: 2, next: large })
    this.#first = new Lane(options, { bytesMax: small, growth: GROWTH_MAX, next: medium })
  }

  /**
   * Begins the work on a batch of this size, within this call if the lane is free and has time left. `owner` is whose time it takes,
   * such as a connection.
   */
  start<T>(owner: object, batchBytes: number, work: Work<T>): Job<T> {
    const job = new LaneJob(this.#first, owner, batchBytes * GROWTH_MAX, work)
    this.#first.add(job as LaneJob<unknown>)
    return job
  }
}

class LaneJob<T> implements Job<T>, JobCodecs {
  outcome: { readonly result: T } | undefined
  onDone: ((result: T) => void) | undefined
  lane: Lane
  /** How many bytes of records it is expected to have. */
  expectedBytes: number
  /** When it should end, in its lane's `#fairUs`. */
  rankUs = 0
  readonly owner: object
  readonly steps: Steps<T>

  constructor(lane: Lane, owner: object, expectedBytes: number, work: Work<T>) {
    this.lane = lane
    this.expectedBytes = expectedBytes
    this.owner = owner
    this.steps = work(this)
  }

  cancel(): void {
    this.onDone = undefined
    this.lane.remove(this as LaneJob<unknown>)
  }

  *reserve(bytes: number): Steps<void> {
    while (bytes > this.lane.size.bytesMax && this.#moveOn()) yield
  }

  *decompress(
    codec: CompressionCodec,
    bytes: Uint8Array,
    outputLimit = DECOMPRESSED_BYTES_MAX,
  ): Steps<Decompressed | CompressionError> {
    while (bytes.length * this.lane.size.growth > this.lane.size.bytesMax && this.#moveOn()) yield
    for (;;) {
      const { workspace, size } = this.lane
      const tried = size.growth < GROWTH_MAX ? size.bytesMax : Math.max(bytes.length * GROWTH_MAX, TRIED_BYTES_MIN)
      const limit = Math.min(tried, size.bytesMax, outputLimit)
      const result = yield* workspace.decompress(codec, bytes, limit)
      const isCramped = result instanceof CompressionError && result.code === 'TOO_LARGE' && limit < outputLimit
      if (!isCramped || !this.#moveOn()) return result
      this.expectedBytes = this.lane.size.bytesMax
      yield
    }
  }

  compress(...given: Parameters<Workspace['compress']>): ReturnType<Workspace['compress']> {
    return this.lane.workspace.compress(...given)
  }

  /** Returns false in the last lane. Otherwise the job must yield, and its next step runs in the next lane. */
  #moveOn(): boolean {
    const { next } = this.lane.size
    if (next !== undefined) this.lane = next
    return next !== undefined
  }
}

interface LaneSize {
  readonly bytesMax: number
  /** Input skips the lane if it would not fit after growing by this factor. */
  readonly growth: number
  readonly next: Lane | undefined
}

class Lane {
  readonly size: LaneSize
  readonly #options: LaneOptions
  #workspace: Workspace | undefined
  /** By rank. The first is the current one. A connection has one job at a time, or one for each partition that it searches. */
  readonly #jobs: LaneJob<unknown>[] = []
  /** The time that an owner with its fair share has had. A new or idle owner begins there. */
  #fairUs = 0
  readonly #hadUs = new WeakMap<object, number>()
  /** Whether it is running, or will go on by itself. */
  #isBusy = false
  /** What the slice has used. It may span several events. */
  #usedUs = 0
  #usedSteps = 0

  constructor(options: LaneOptions, size: LaneSize) {
    this.#options = options
    this.size = size
  }

  get workspace(): Workspace {
    this.#workspace ??= this.#options.openWorkspace(this.size.bytesMax)
    return this.#workspace
  }

  add(job: LaneJob<unknown>): void {
    const jobs = this.#jobs
    job.rankUs = this.#timeOf(job) + Math.min(job.expectedBytes, this.size.bytesMax) / BYTES_PER_US
    let at = jobs.length
    while (at > 1 && jobs[at - 1]!.rankUs > job.rankUs) at--
    if (at === jobs.length) jobs.push(job)
    else jobs.splice(at, 0, job)
    if (!this.#isBusy) this.#run()
  }

  remove(job: LaneJob<unknown>): void {
    const at = this.#jobs.indexOf(job)
    if (at === 0) this.#jobs.shift()
    else if (at > 0) this.#jobs.splice(at, 1)
  }

  #run(): void {
    const { clock, sizes } = this.#options
    const stepsMax = sizes?.stepsPerSlice ?? Number.POSITIVE_INFINITY
    this.#isBusy = true
    let sinceUs = clock.monotonicUs()
    for (let job = this.#jobs[0]; job !== undefined; job = this.#jobs[0]) {
      if (this.#usedUs >= SLICE_US || this.#usedSteps >= stepsMax) return this.#goOnLater()
      const step = job.steps.next()
      const nowUs = clock.monotonicUs()
      this.#charge(job, nowUs - sinceUs)
      sinceUs = nowUs
      if (step.done === true) {
        this.remove(job)
        job.outcome = { result: step.value }
        job.onDone?.(step.value)
      } else if (job.lane !== this) {
        this.remove(job)
        job.lane.add(job)
        sinceUs = clock.monotonicUs()
      } else if (step.value !== undefined) {
        // The lane waits even if the job is cancelled, because the work still uses its memory.
        return step.value(this.#goOnLater)
      }
    }
    this.#isBusy = false
  }

  #charge(job: LaneJob<unknown>, stepUs: number): void {
    this.#usedUs += stepUs
    this.#usedSteps++
    this.#hadUs.set(job.owner, this.#timeOf(job) + stepUs)
    this.#fairUs += stepUs / Math.max(this.#jobs.length, 1)
  }

  #timeOf({ owner }: LaneJob<unknown>): number {
    return Math.max(this.#fairUs, this.#hadUs.get(owner) ?? 0)
  }

  readonly #goOnLater = (): void => {
    this.#options.clock.setTimer(0, () => {
      this.#usedUs = 0
      this.#usedSteps = 0
      this.#run()
    })
  }
}
