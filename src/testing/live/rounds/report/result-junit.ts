/** The result of a service's test as JUnit XML. Each round is a test case. */

import { type JunitCase, junitDocument } from '../../../../render/junit.ts'
import { unjudgedCases } from '../../../../verdicts/report/completeness.ts'
import type { ServiceResult } from '../service-test.ts'
import { asFlag, failedRound, resultLines } from './result-text.ts'

/** `command` is the command line of samsa. */
export function resultJunit(result: ServiceResult, command: string): string {
  const { verdict, headline, rounds, unjudged, warnings, tookMs } = result
  const failure = {
    outcome: verdict === 'not-tested' || verdict === 'interrupted' ? 'error' : 'failure',
    type: verdict,
    message: headline,
    lines: resultLines(result),
  } as const
  const cases = rounds.map(
    ({ name: round, site, error, variant, outcome, note = '', headline: message, tookMs: timeMs }, at): JunitCase => {
      const isUnique = rounds.filter((other) => other.name === round).length === 1
      const name = isUnique ? round : [round, site, error, variant].filter(Boolean).join(', ')
      if (outcome !== 'failed') return { name, timeMs, outcome, message: note }
      return rounds[at] === failedRound(result)
        ? { name, timeMs, ...failure }
        : { name, timeMs, outcome: 'failure', type: 'site', message: message!, lines: [] }
    },
  )
  // If every round was skipped, the file must not look like a pass.
  if (verdict !== 'passed' && !rounds.some(({ outcome }) => outcome === 'failed'))
    cases.push({ name: 'verdict', ...failure })
  return junitDocument({
    name: 'samsa chaos',
    className: 'samsa.chaos',
    timeMs: tookMs,
    properties: { command },
    cases: [...cases, ...unjudgedCases(unjudged, asFlag)],
    warnings,
  })
}
