/** Validates the options of public functions at run time, for callers without type checking. */

import { type FieldKinds, fieldProblem } from './field-problem.ts'

/**
 * Returns the options without undefined fields, so that those do not override defaults. `what` names the options in
 * messages.
 * @throws {TypeError} naming a field that is unknown or has the wrong type.
 */
export function checkedOptions<T extends object>(options: T, what: string, fields: FieldKinds<T>): T {
  const problem = fieldProblem(options, what, fields)
  if (problem !== undefined) throw new TypeError(problem)
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as T
}
