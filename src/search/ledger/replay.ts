/** Runs a failure of an earlier search again, and judges what that shows. */

import { type Cause, isSameCause } from './cause.ts'
import type { EarlierFailure } from './ledger.ts'
import type { ReplayOutcome, SavedCase } from './records.ts'

/** How a product runs a case. */
export interface Replayer<Failure> {
  /** `isSameCase` says whether this build has run the case that was saved. */
  runCase(saved: SavedCase): Promise<{ readonly isSameCase?: boolean; readonly failure?: Failure | undefined }>
  runSeed(earlier: EarlierFailure): Promise<Failure | undefined>
}

export interface Replay<Failure> {
  readonly outcome: ReplayOutcome
  /** Also those of other causes. */
  readonly failures: readonly Failure[]
}

/**
 * A saved case that does not fail is followed by the seed that found it, which may still fail. A pass of that seed shows nothing,
 * because another build may draw another case from it.
 */
export async function replay<Failure extends { readonly cause: Cause }>(
  earlier: EarlierFailure,
  replayer: Replayer<Failure>,
): Promise<Replay<Failure>> {
  const isAgain = (failure: Failure | undefined) => isSameCause(failure?.cause, earlier.cause)
  const ofCase = earlier.saved && (await replayer.runCase(earlier.saved))
  const ofSeed = isAgain(ofCase?.failure) ? undefined : await replayer.runSeed(earlier)
  const failures = [ofCase?.failure, ofSeed].filter((each) => each !== undefined)
  if (failures.some(isAgain)) return { outcome: 'fails', failures }
  return { outcome: ofCase?.isSameCase && ofCase.failure === undefined ? 'passes' : 'unknown', failures }
}
