/** The fields of a plan that describe it. They have no effect on its run. */

import { anyText, integer, must, object, oneOf, optional } from '../../world/checks.ts'

export interface PlanNotes {
  /** Free text: what the plan shows. */
  readonly story?: string
  /** The invariant that the plan violated before a bug was fixed. */
  readonly broke?: string
  /** How the run failed when the plan was saved. */
  readonly failure?: SavedFailure
}

/** The first violation of a run, with what is needed to tell whether a later run is the same. */
export interface SavedFailure {
  readonly kind: 'safety' | 'liveness' | 'simulator'
  readonly invariant: string
  /** The part of the invariant, if it has several. */
  readonly about?: string
  readonly message: string
  /** Virtual time of the violation. */
  readonly atUs: number
  /** Hash of the run. */
  readonly hash: string
  /** Version of the package that ran it. */
  readonly samsaVersion: string
}

export const noteChecks = {
  story: optional(anyText),
  broke: optional(anyText),
  failure: optional(
    object({
      kind: oneOf('safety', 'liveness', 'simulator'),
      invariant: anyText,
      about: optional(anyText),
      message: anyText,
      atUs: integer(0),
      hash: must('16 hexadecimal digits', (value) => typeof value === 'string' && /^[0-9a-f]{16}$/.test(value)),
      samsaVersion: anyText,
    }),
  ),
}
