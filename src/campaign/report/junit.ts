/**
 * A campaign as JUnit XML, for the test views of CI systems. Each invariant is a test case. It passes if it was checked
 * and held, is skipped if no run checked it, and fails once for each cause. Seeds are not test cases, because one bug
 * would then appear as hundreds of failures, and the names would change whenever the seeds do. Cells are, because they keep their names.
 */

import { type JunitCase, junitDocument } from '../../render/junit.ts'
import { unjudgedOf, warningLines } from '../../sim/report/application-counts.ts'
import type { ChaosReport } from '../../sim/report/chaos-report.ts'
import { checkedInvariants } from '../../sim/report/invariant-catalog.ts'
import { allowedGapCase, INCOMPLETE, inCompare, unjudgedCases } from '../../verdicts/report/completeness.ts'
import { acceptedLines, findingCase } from '../../verdicts/report/finding-report.ts'
import { tableCases } from '../../verdicts/report/table-report.ts'
import { acceptedIn, campaignShortfall, failsForGaps, tableOf } from './application/cell-results.ts'
import { seedFindings } from './application/seed-findings.ts'
import { planOptions } from './causes.ts'
import { DETERMINISM, type Finding, findingsOf } from './findings.ts'
import { givenLines, leftOutCases } from './given-choices.ts'

/** Returns the XML document. */
export function junitXml(report: ChaosReport): string {
  const { from, seeds, hash, provenance } = report
  return junitDocument({
    name: `samsa chaos${planOptions(report)}`,
    className: 'samsa.chaos',
    timeMs: report.wallMs,
    properties: { from, seeds, hash, command: provenance.command },
    cases: testCases(report),
    warnings: [...givenLines(report), ...warningLines(report), ...acceptedLines(acceptedIn(report))],
  })
}

function testCases(report: ChaosReport): readonly JunitCase[] {
  const findings = findingsOf(report)
  const failedChecks = new Set([
    ...findings.map(({ check }) => check),
    ...report.broken.map(({ violation }) => violation.invariant),
  ])
  const checks = [...checkedInvariants(report), { name: DETERMINISM, runs: report.twice ? report.seeds : 0 }]
  const others = checks
    .filter(({ name }) => !failedChecks.has(name))
    .map(({ name, runs }): JunitCase => {
      if (runs > 0) return { name, outcome: 'passed' }
      return { name, outcome: 'skipped', message: 'no run checked this' }
    })
  const shortfall = failsForGaps(report) ? undefined : campaignShortfall(report)
  return [
    ...(shortfall === undefined ? [] : [allowedGapCase(`${INCOMPLETE}: ${shortfall}`)]),
    ...seedFindings(report).map(findingCase),
    ...findings.map(failedCase),
    ...others,
    ...leftOutCases(report),
    ...tableCases(tableOf(report) ?? []),
    ...unjudgedCases(unjudgedOf(report), inCompare),
  ]
}

function failedCase({ name, kind, message, details }: Finding): JunitCase {
  const outcome = kind === 'simulator' || kind === 'interruption' || kind === 'incomplete' ? 'error' : 'failure'
  return { name, outcome, type: kind, message, lines: [message, ...details] }
}
