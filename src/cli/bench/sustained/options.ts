/** The options of `samsa bench run` and `samsa bench capacity`. */

import type { BenchShard } from '../../../bench/sustained/shares.ts'
import type { BenchOptions } from '../options.ts'

export interface SustainedFlags extends BenchOptions {
  readonly driver?: string
  readonly topics?: readonly string[]
  readonly allowWrites?: boolean
  readonly jobs?: number
  readonly dryRun?: boolean
  readonly during?: string
  /** The kind of a fault, or a fault as JSON. */
  readonly fault?: string
  /** In seconds. */
  readonly at?: number
  readonly shard?: BenchShard
  /** In ms since the Unix epoch. */
  readonly startAt?: number
  /** In ms. Only `capacity` has it. */
  readonly p99?: number
}
