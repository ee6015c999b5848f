/** A micro-benchmark: a call of known size that is repeated many times. */

export interface Benchmark {
  readonly name: string
  /** What is counted: `bytes`, `records`, `events`, `messages`. */
  readonly unit: string
  readonly unitsPerCall: number
  /** So many calls are timed together, because a clock is too slow and too coarse for one short call. */
  readonly callsPerRun: number
  /** For compression: the size of the input, divided by that of the output. */
  readonly compressionRatio?: number
  /** It must pass its result to `keep`, so that the compiler cannot optimize the work away. */
  call(keep: (value: unknown) => void): void | Promise<void>
}
