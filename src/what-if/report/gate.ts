/** Compares the answers with the levels that a user does not accept, for the exit code and for JUnit. */

import { type JunitCase, junitDocument } from '../../render/junit.ts'
import { type Question, questions } from '../../sim/plan/what-if.ts'
import { isWithin, type Level } from '../levels.ts'
import type { WhatIfResult } from '../result.ts'
import type { FindingPlaces } from './text.ts'
import { scopeLines, setupLine, storyLines, verdictOf, warningLines } from './words.ts'

/** A harm must not be found at its level or below. */
export type FailOn = { readonly [Each in Question]?: Level }

/** One case for each question. It is an error if the harm was not found, but a gap or an undecided incident may hide it. */
export function casesOf(result: WhatIfResult, failOn: FailOn, { replayCommand }: FindingPlaces): readonly JunitCase[] {
  return questions.map((name): JunitCase => {
    const { level, finding } = result.answers[name]
    const limit = failOn[name]
    const message = `${verdictOf(level)}${finding === null ? '' : `: ${finding.incident}`}`
    if (limit === undefined) return { name, outcome: 'skipped', message: `no limit was given; ${message}` }
    if (isWithin(level, limit))
      return {
        name,
        outcome: 'failure',
        type: level!,
        message,
        lines: [...storyLines(finding!), `Replay it: ${replayCommand(name)}`],
      }
    const reasons = [
      ...result.gaps.flatMap((gap) => (isWithin(gap.level, limit) && gap.questions.includes(name) ? gap.reason : [])),
      ...result.tried.flatMap(({ level: at, incident, undecided }) =>
        isWithin(at, limit) && undecided?.questions.includes(name) ? `${incident}: ${undecided.reason}` : [],
      ),
    ]
    if (reasons.length === 0) return { name, outcome: 'passed' }
    return { name, outcome: 'error', type: 'undecided', message: `undecided: ${reasons[0]}`, lines: reasons }
  })
}

export function resultJunit(result: WhatIfResult, cases: readonly JunitCase[], timeMs: number): string {
  return junitDocument({
    name: 'samsa what-if',
    className: 'samsa.what-if',
    timeMs,
    properties: { setup: setupLine(result), incidents: result.tried.length },
    cases,
    warnings: [...warningLines(result), ...scopeLines(result)],
  })
}
