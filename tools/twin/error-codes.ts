/** Finds the error codes of a response, at any depth. */

import type { Outcome } from './arm.ts'

/** Every error code in an answer. */
export function codesOf(outcome: Outcome): readonly string[] {
  if (!('answer' in outcome)) return ['without' in outcome ? outcome.without : 'unreadable']
  const found = new Set<string>()
  collect(outcome.answer, found)
  return [...found].sort()
}

function collect(value: unknown, found: Set<string>): void {
  if (value === null || typeof value !== 'object') return
  for (const [name, each] of Object.entries(value)) {
    if (name === 'errorCode' || name === 'partitionErrorCode') found.add(String(each))
    else collect(each, found)
  }
}
