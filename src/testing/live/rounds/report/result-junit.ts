/** The result of a service's test as JUnit XML. Each round is a test case, and a failed one has the text of its finding. */

import { type JunitCase, junitDocument } from '../../../../render/junit.ts'
import { allowedGapCase, unjudgedCases } from '../../../../verdicts/report/completeness.ts'
import { findingCase } from '../../../../verdicts/report/finding-report.ts'
import { findingsOf } from '../failures/round-failure.ts'
import type { ServiceResult } from '../service-test.ts'
import { asFlag, failedRound, resultLines } from './result-text.ts'

/** `command` is the command line of samsa. `isAllowed` says that the result is incomplete, and that the user allows it. */
export function resultJunit(result: ServiceResult, command: string, isAllowed = false): string {
  const { verdict, headline, rounds, unjudged, warnings, tookMs } = result
  const failure = {
    outcome: ['incomplete', 'not-tested', 'interrupted'].includes(verdict) ? 'error' : 'failure',
    type: verdict,
    message: headline,
    lines: resultLines(result),
  } as const
  const findings = new Map(
    findingsOf(result.failures).flatMap((finding) => finding.failures.map(({ cell }) => [cell, finding] as const)),
  )
  // Each round with damage has one failure, in the same order.
  const damaged = rounds.filter(({ verdict }) => ![undefined, 'not-tested', 'interrupted'].includes(verdict))
  const cases = rounds.map(
    (
      { name: round, site, error, variant, outcome, note = '', accepted, headline: message, tookMs: timeMs },
      at,
    ): JunitCase => {
      const isUnique = rounds.filter((other) => other.name === round).length === 1
      const name = isUnique ? round : [round, site, error, variant].filter(Boolean).join(', ')
      if (outcome === 'passed' && accepted !== undefined)
        return { name, timeMs, outcome: 'skipped', message: `accepted: ${accepted.join(', ')}` }
      if (outcome !== 'failed') return { name, timeMs, outcome, message: note }
      const finding = findings.get(result.failures[damaged.indexOf(rounds[at]!)]?.cell)
      const lines = finding && findingCase(finding).lines
      return rounds[at] === failedRound(result)
        ? { name, timeMs, ...failure, lines: lines ?? failure.lines }
        : { name, timeMs, outcome: 'failure', type: 'site', message: message!, lines: lines ?? [] }
    },
  )
  // If every round was skipped, the file must not look like a pass.
  if (verdict !== 'passed' && !rounds.some(({ outcome }) => outcome === 'failed'))
    cases.push(isAllowed ? allowedGapCase(headline) : { name: 'verdict', ...failure })
  return junitDocument({
    name: 'samsa chaos',
    className: 'samsa.chaos',
    timeMs: tookMs,
    properties: { command },
    cases: [...cases, ...unjudgedCases(unjudged, asFlag)],
    warnings,
  })
}
