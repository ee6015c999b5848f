/** Validates the arguments that a test passes to a cluster, and names the field that is wrong. */

import { type FieldKinds, fieldProblem, textsProblem } from '../world/field-problem.ts'
import { ClusterError } from './cluster-error.ts'

export type { FieldKinds } from '../world/field-problem.ts'

/** The default timeout of a wait, in ms. */
export const WAIT_MS = 10_000

/** `what` names the object in messages: `a record`. Undefined fields count as absent. @throws {ClusterError} */
export function checkFields<T>(given: T, what: string, fields: FieldKinds<T>): void {
  refuse(fieldProblem(given, what, fields))
}

/** Checks that every value is a string, in an object whose keys the caller chooses, such as settings. */
export function checkTexts(given: unknown, what: string): void {
  refuse(textsProblem(given, what))
}

/** @throws {ClusterError} unless the timeout of a wait is a bound */
export function checkWait(withinMs: number): void {
  if (!Number.isFinite(withinMs) || withinMs < 0)
    refuse(`withinMs must be a finite number of at least 0, not ${withinMs}`)
}

function refuse(problem: string | undefined): void {
  if (problem !== undefined) throw new ClusterError(problem)
}
