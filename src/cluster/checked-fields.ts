/** Validates the arguments that a test passes to a cluster, and names the field that is wrong. */

import { type FieldKinds, fieldProblem, textsProblem } from '../world/field-problem.ts'
import { ClusterError } from './cluster-error.ts'

export type { FieldKinds } from '../world/field-problem.ts'

/** `what` names the object in messages: `a record`. Undefined fields count as absent. @throws {ClusterError} */
export function checkFields<T>(given: T, what: string, fields: FieldKinds<T>): void {
  refuse(fieldProblem(given, what, fields))
}

/** Checks that every value is a string, in an object whose keys the caller chooses, such as settings. */
export function checkTexts(given: unknown, what: string): void {
  refuse(textsProblem(given, what))
}

function refuse(problem: string | undefined): void {
  if (problem !== undefined) throw new ClusterError(problem)
}
