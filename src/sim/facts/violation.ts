/** A violation of an invariant, as a run reports it. */

/**
 * - `safety`: an invariant, an anomaly in the history, or an assertion in the broker.
 * - `liveness`: work did not finish within its bound.
 * - `simulator`: the run itself failed, which is a bug in the simulator.
 */
export type ViolationKind = 'safety' | 'liveness' | 'simulator'

export interface Violation {
  readonly kind: ViolationKind
  /** The name of an invariant (`S1 acknowledged records survive`) or of an anomaly (`lost-write`). */
  readonly invariant: string
  /** One sentence that says what was observed and what was expected. */
  readonly message: string
  /** Virtual time. */
  readonly atUs: number
  /** The event in which it was found. */
  readonly event: number
  /** The partition's directory, if it concerns one. */
  readonly partition?: string
  /** The offset, if it concerns one. */
  readonly offset?: number
  /** The part of the invariant, if it has several (`offset index`). A plan is shrunk to violate the same part. */
  readonly about?: string
}
