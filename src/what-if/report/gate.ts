/** Compares the answers with the levels that a user does not accept, which gives the verdict of the search. */

import type { Case, SearchResult } from '../../search/result.ts'
import { type Question, questions } from '../../sim/plan/what-if.ts'
import { mayHide } from '../gap.ts'
import { isWithin, type Level } from '../levels.ts'
import type { WhatIfResult } from '../result.ts'
import type { FindingPlaces } from './text.ts'
import { scopeLines, setupLine, storyLines, verdictOf, warningLines } from './words.ts'

/** A harm must not be found at its level or below. */
export type FailOn = { readonly [Each in Question]?: Level }

/** One case for each question. It is incomplete if the harm was not found, but a gap or an undecided incident may hide it. */
export function casesOf(result: WhatIfResult, failOn: FailOn, { replayCommand }: FindingPlaces): readonly Case[] {
  return questions.map((name): Case => {
    const { level, finding } = result.answers[name]
    const limit = failOn[name]
    const message = `${verdictOf(level)}${finding === null ? '' : `: ${finding.incident}`}`
    const unlimited = { name, message: `no limit was given; ${message}` }
    // Without any limit, nothing is judged, so the answers are no pass.
    if (Object.keys(failOn).length === 0)
      return { ...unlimited, outcome: 'incomplete', isAllowed: true, annotation: null }
    if (limit === undefined) return { ...unlimited, outcome: 'skipped' }
    if (isWithin(level, limit))
      return {
        name,
        outcome: 'failed',
        kind: 'safety',
        type: level!,
        message,
        lines: [...storyLines(finding!), `Replay it: ${replayCommand(name)}`],
      }
    const reasons = [
      ...result.gaps.flatMap((gap) => (mayHide(gap, name, { ...result.scope, upTo: limit }) ? gap.reason : [])),
      ...result.tried.flatMap(({ level: at, incident, undecided }) =>
        isWithin(at, limit) && undecided?.questions.includes(name) ? `${incident}: ${undecided.reason}` : [],
      ),
    ]
    if (reasons.length === 0) return { name, outcome: 'passed' }
    return { name, outcome: 'incomplete', type: 'undecided', message: `undecided: ${reasons[0]}`, lines: reasons }
  })
}

export function whatIfResult(result: WhatIfResult, cases: readonly Case[], wallMs: number): SearchResult {
  return {
    product: 'what-if',
    title: 'samsa what-if',
    wallMs,
    properties: { setup: setupLine(result), incidents: result.tried.length },
    cases,
    warnings: [...warningLines(result), ...scopeLines(result)],
  }
}
