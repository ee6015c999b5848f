/** Lists of error codes, by their names. */

import { type ErrorName, errorCode } from '../../protocol/errors.ts'

type Conditions = Readonly<Partial<Record<ErrorName, boolean>>>

export function codesOf(...names: readonly ErrorName[]): readonly number[] {
  return names.map((name) => errorCode[name])
}

/** The codes whose conditions are true. */
export function codesIf(conditions: Conditions): readonly number[] {
  const codes: number[] = []
  let name: ErrorName
  for (name in conditions) if (conditions[name]) codes.push(errorCode[name])
  return codes
}

/** The first code whose condition is true, or NONE. */
export function firstCode(conditions: Conditions): number {
  return codesIf(conditions)[0] ?? errorCode.NONE
}
