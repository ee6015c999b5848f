/** Compares the result of a method with the list. */

import type { Entry } from './list.ts'
import { hasPassed, isCrash, type MethodResult } from './results.ts'

export type Verdict = { readonly kind: 'passed' | 'listed' } | { readonly kind: 'unexpected'; readonly why: string }

/** An unsteady method counts as listed even if it passes, so that the counts are the same in every run. */
export function judge(result: MethodResult | undefined, entry: Entry | undefined): Verdict {
  if (result === undefined || result.passed + result.failures.length === 0) return unexpected('it did not run')
  if (entry === undefined) return hasPassed(result) ? { kind: 'passed' } : unexpected(result.failures[0]!)
  if (hasPassed(result) && !entry.isUnsteady) return unexpected(`it passes, but is listed under "${entry.what}"`)
  const other = result.failures.find(
    (failure) => isCrash(failure) || !entry.failsWith.some((text) => failure.includes(text)),
  )
  return other === undefined
    ? { kind: 'listed' }
    : unexpected(`it is listed under "${entry.what}", but fails with: ${other}`)
}

function unexpected(why: string): Verdict {
  return { kind: 'unexpected', why }
}
