/** A micro-benchmark: a piece of work of known size that is repeated many times. */

export interface Benchmark {
  readonly name: string
  /** What is counted: `bytes`, `records`, `events`, `messages`. */
  readonly unit: string
  /** How many units one run processes. */
  readonly unitsPerRun: number
  /** One run. It must pass its result to `keep`, so that the compiler cannot optimize the work away. */
  run(keep: (value: unknown) => void): void | Promise<void>
}
