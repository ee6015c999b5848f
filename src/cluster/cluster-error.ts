/** The error of an in-process cluster: invalid options, a missing topic, a timeout, or a broker that has halted. */

/** The message says what happened, why, and what to do next. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError'
}
