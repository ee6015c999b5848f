/** The bounds of the control API. The manual lists them. */

export const limits = {
  bodyBytes: 4 * 1024 * 1024,
  /** Of objects and lists inside a record's content. */
  nesting: 64,
  connections: 256,
  /** Calls in progress, such as waits. A reset does not count. */
  calls: 100,
  waitMs: 300_000,
  /** How long a call may take, besides its own `withinMs`. */
  callMs: 60_000,
  scripts: 1000,
  faults: 1000,
  /** Of all topics, when more are created through this API. */
  partitions: 10_000,
  /** In one request. */
  records: 10_000,
  /** Matching them in any order takes quadratic time. */
  expectedRecords: 1000,
  /** Of a topic that is read or compared. */
  topicOffsets: 200_000,
  /** The keys, values and headers of one response. */
  recordBytes: 64 * 1024 * 1024,
  /** Of all calls to `advance` together. */
  aheadDays: 36_500,
} as const
