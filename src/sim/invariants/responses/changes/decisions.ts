/** What the controller's responses to changes have in common. Each entry of a request has its own result. */

import { errorCode } from '../../../../protocol/errors.ts'
import { undecidedCodes } from '../../../../protocol/response-outcome.ts'
import type { FactOf } from '../../../model/facts.ts'
import type { PastState } from '../../../model/metadata/metadata-history.ts'
import type { Outcome } from '../../invariant.ts'
import { checkCode, isExpected } from '../codes.ts'

export type Responded = FactOf<'ControllerResponded'>

/** One entry of a request, with the error code of its result. */
export interface Change {
  /** The subject of a sentence. */
  readonly what: string
  readonly code: number | undefined
  readonly validateOnly: boolean
  /** Why a controller in this state must refuse it. */
  readonly refusals: (state: PastState) => readonly number[]
  /** Whether `after` shows its effect on `before`. */
  readonly isDone: (after: PastState, before: PastState) => boolean
}

/** The result must follow from a committed state that the controller had during the request, and a success must be committed. */
export function checkChange(
  { request, committed, states }: Responded,
  { what, code, validateOnly, refusals, isDone }: Change,
): Outcome {
  if (code === undefined) return `${what} has no result`
  // The invariants of the controller check the causes of these.
  if (undecidedCodes.includes(code)) return undefined
  if (code === errorCode.NONE && allowsNoTime(request.body))
    return `${what} was accepted, although its timeout had passed`
  // A request that is invalid in any state may be refused before anything is committed.
  const known = committed.length > 0 && code === errorCode.NONE ? committed : states
  const first = known.findIndex((state) => isExpected(code, refusals(state)))
  if (first < 0) return checkCode(what, code, refusals(known[0]!))
  if (code !== errorCode.NONE || validateOnly) return true
  const isCommitted = committed.some(
    (before, at) => refusals(before).length === 0 && committed.slice(at).some((after) => isDone(after, before)),
  )
  return isCommitted || `${what} was acknowledged, but is not committed as it was requested`
}

/** Whether two lists or maps have the same entries in any order. */
export function haveSameEntries(one: Iterable<unknown>, other: Iterable<unknown>): boolean {
  const textOf = (entries: Iterable<unknown>) =>
    Array.from(entries, (entry) => JSON.stringify(entry))
      .sort()
      .join()
  return textOf(one) === textOf(other)
}

/** Whether the timeout of a request has passed when it arrives. */
export function allowsNoTime(body: unknown): boolean {
  return ((body as { readonly timeoutMs?: number }).timeoutMs ?? Infinity) <= 0
}
