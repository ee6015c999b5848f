/** The error with which programs report violations. */

import type { Violation } from '../facts/violation.ts'

type Details = Partial<Omit<Violation, 'invariant' | 'message' | 'atUs' | 'event'>>

/** Thrown by a program, or by a phase of the run, to report a violation. */
export class CheckFailed extends Error {
  override readonly name = 'CheckFailed'
  /** The name of the check. `report/invariant-catalog.ts` describes those of the built-in programs. */
  readonly invariant: string
  /** The kind, which is `safety` by default, and what the violation concerns. */
  readonly details: Details

  constructor(invariant: string, message: string, details: Details = {}) {
    super(message)
    this.invariant = invariant
    this.details = details
  }
}
