/** Groups failures by their cause, so that one mistake is one finding however many faults show it. */

import { groupBy } from '../../world/maps.ts'
import { damageKinds, type Failure } from './failure.ts'

export interface Finding {
  readonly id: string
  /** The first one gives the id, and is explained. */
  readonly failures: readonly Failure[]
  /** The whole command that runs it again. */
  readonly command: string
  /** A sentence that says why no diagnosis was attempted. Default: one was. */
  readonly whyUndiagnosed?: string
  /** The path of its saved plan. */
  readonly plan?: string | undefined
}

/**
 * Returns the failures of each cause, the worst cause first. A failure without a sure diagnosis, or one of random faults, joins a
 * cause that does the same damage if there is one.
 */
export function byCause<F extends Failure>(failures: readonly F[]): readonly (readonly F[])[] {
  // What a first deployment loses explains no other loss.
  const damageOf = ({ damages, cell }: F) => `${damages[0]!.kind} ${damages[0]!.place} ${cell?.fault === 'no-offsets'}`
  const mistakeOf = ({ diagnosis }: F) => `${diagnosis!.mistake} at ${diagnosis!.site}`
  const clear = failures.filter(isClear)
  const known = new Map(clear.toReversed().map((failure) => [damageOf(failure), mistakeOf(failure)]))
  const causes = groupBy([...clear, ...failures.filter((failure) => !isClear(failure))], (failure) =>
    isClear(failure) ? mistakeOf(failure) : (known.get(damageOf(failure)) ?? damageOf(failure)),
  )
  const rank = ([first]: readonly F[]) => damageKinds.indexOf(first!.damages[0]!.kind)
  return [...causes.values()].sort((a, b) => rank(a) - rank(b))
}

/** Whether a failure names its cause by itself. */
export function isClear({ cell, diagnosis }: Failure): boolean {
  return cell !== undefined && diagnosis !== undefined && !diagnosis.isTentative
}
