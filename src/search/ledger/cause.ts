/** What failures are grouped by. A cause has no seed, time or value in it, so it is the same in every case and every build. */

import { createHash } from 'node:crypto'

export interface Cause {
  /** An invariant, or the part whose model has judged. */
  readonly check: string
  /** Which of the check's demands was not met. Null if it has only one. */
  readonly clause: string | null
}

/** Twelve hexadecimal digits, which name the cause's file. */
export function causeId({ check, clause }: Cause): string {
  return shortHash(JSON.stringify([check, clause]))
}

export function isSameCause(one: Cause | undefined, other: Cause): boolean {
  return one?.check === other.check && one.clause === other.clause
}

export function causeName({ check, clause }: Cause): string {
  return clause === null ? check : `${check}: ${clause}`
}

export function shortHash(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12)
}
