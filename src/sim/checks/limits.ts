/** Limits of a plan. They bound the time and memory of a run, and are far above what the generators produce. */

export const planLimits = {
  /** Every time and duration, in milliseconds of virtual time. */
  timeMs: 600_000,
  /** Clock skews and jumps in either direction, in milliseconds: ten years. */
  clockOffsetMs: 3650 * 86_400_000,
  /** Network and disk latencies, and the delay of timers, in microseconds. */
  latencyUs: 10_000_000,
  /** Ids of operations and faults. */
  id: 999_999,
  /** `count` of one operation. */
  count: 1000,
  /** Sum of `count` over all operations. */
  countTotal: 20_000,
  operations: 2000,
  faults: 1000,
  /** Nodes in one list of a fault: those of two clusters. */
  nodes: 18,
  /** Clients and machines of services together. */
  clients: 64,
  topics: 200,
  /** Partitions of all topics together. */
  partitions: 1000,
  /** Settings of a cluster, or of one topic. */
  settings: 200,
  /** Names, patterns and the values of settings, in characters. */
  textLength: 300,
} as const
