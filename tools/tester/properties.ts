/**
 * What must hold in both modes:
 *
 * - If the oracle sees damage in a run, samsa has a finding at a damaged place, or names each as unjudged.
 * - If it sees none, samsa has no finding.
 * - A service with a flaw gets a finding from the whole search.
 */

import type { Run, Search } from './modes/search.ts'
import type { Damage } from './oracle.ts'
import type { Drawn } from './services/draw.ts'

export interface Problem {
  /** `broken` says that the test itself may be wrong. */
  readonly kind: 'false pass' | 'false alarm' | 'missed' | 'broken'
  readonly text: string
}

export function problemsOf({ flaw }: Pick<Drawn, 'flaw'>, { runs, tried, refusal }: Search): readonly Problem[] {
  if (refusal !== undefined) return [{ kind: flaw === undefined ? 'false alarm' : 'missed', text: refusal }]
  const problems = runs.flatMap(problemsIn)
  const damaged = runs.filter(({ damage }) => damage.length > 0)
  const isFound = runs.some(isReported)
  if (tried === 0 && !isFound) problems.push({ kind: 'broken', text: 'no fault was tried' })
  if (flaw === undefined) {
    for (const { name, damage, finding = 'no finding' } of damaged)
      problems.push({ kind: 'broken', text: `${name}: in a right service, ${describe(damage)}; ${finding}` })
  } else if (!isFound) {
    problems.push({ kind: 'missed', text: damaged.length > 0 ? 'no damage has a finding' : 'no fault has done damage' })
  }
  return problems
}

/** Such as `WRONG VALUE`, each once. */
export function headingsIn(runs: readonly Run[]): readonly string[] {
  return [...new Set(runs.flatMap(({ finding }) => finding?.match(/^[A-Z ]+[A-Z]/) ?? []))]
}

function problemsIn(run: Run): readonly Problem[] {
  const { name, finding, damage, unjudged } = run
  if (isReported(run)) return []
  const problems: Problem[] = finding === undefined ? [] : [{ kind: 'false alarm', text: `${name}: ${finding}` }]
  const hidden = damage.filter(({ place }) => !unjudged.some((item) => hasWord(item.name, place)))
  return hidden.length === 0 ? problems : [...problems, { kind: 'false pass', text: `${name}: ${describe(hidden)}` }]
}

/** A finding about something else, such as an exit, does not count. */
function isReported({ finding = '', damage }: Run): boolean {
  return damage.some(({ place }) => hasWord(finding, place))
}

function hasWord(text: string, word: string): boolean {
  return text.split(/\W/).includes(word)
}

function describe(damage: readonly Damage[]): string {
  return damage.map(({ place, what }) => `${place} ${what}`).join('; ')
}
