/** The error of an in-process cluster: invalid options, a missing topic, a timeout, or a broker that has halted. */

import type { Outcome } from '../client/outcomes.ts'

/** The message says what happened, why, and what to do next. */
export class ClusterError extends Error {
  override readonly name = 'ClusterError'
}

/** The value of a call of the cluster's own client. @throws {ClusterError} if the call has failed */
export function known<T>(outcome: Outcome<T>): T {
  if (outcome.kind === 'ok') return outcome.value
  throw new ClusterError(outcome.message)
}
