/** The options of `samsa bench run` and `samsa bench capacity`. */

import type { BrokerFault } from '../../../bench/sustained/disruption.ts'
import type { BenchShard } from '../../../bench/sustained/shares.ts'
import type { BenchOptions } from '../options.ts'

export interface SustainedFlags extends BenchOptions {
  readonly driver?: string
  readonly jobs?: number
  readonly dryRun?: boolean
  readonly during?: string
  readonly fault?: BrokerFault
  /** In seconds. */
  readonly at?: number
  readonly shard?: BenchShard
  /** In ms since the Unix epoch. */
  readonly startAt?: number
  /** In ms. Only `capacity` has it. */
  readonly p99?: number
}
