/** Limits of a plan. They bound the time and memory of a run, and are far above what the generators produce. */

import { fieldLimits } from '../../faults/field.ts'

export const planLimits = {
  ...fieldLimits,
  /** Every time and duration, in milliseconds of virtual time. */
  timeMs: 600_000,
  /** The waits of a `what-if` run, in which a consumer may be slow. */
  whatIfMs: 7_200_000,
  /** Network and disk latencies, and the delay of timers, in microseconds. */
  latencyUs: 10_000_000,
  /** Ids of operations and faults. */
  id: 999_999,
  /** `count` of one operation. */
  count: 1000,
  /** Sum of `count` over all operations. */
  countTotal: 20_000,
  /** The inputs of an application that wait at once. */
  backlog: 10_000,
  operations: 2000,
  faults: 1000,
  /** Clients and machines of services together. */
  clients: 64,
  topics: 200,
  /** Settings of a cluster, or of one topic. */
  settings: 200,
} as const
