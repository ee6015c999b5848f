/**
 * The failures of a campaign as annotations of GitHub Actions, which appear on the summary page of a workflow run.
 * Source: GitHub's documentation, "Workflow commands for GitHub Actions".
 */

import { unjudgedOf, warningsOf } from '../../sim/report/application-counts.ts'
import type { ChaosReport } from '../../sim/report/chaos-report.ts'
import { INCOMPLETE, inCompare, unjudgedLines } from '../../verdicts/report/completeness.ts'
import { campaignShortfall } from './cell-results.ts'
import { findingsOf } from './findings.ts'

/** GitHub shows only this many errors of one step. */
const ANNOTATIONS_MAX = 10

/** Returns one workflow command for each finding and warning, to be printed on standard output. */
export function annotationLines(report: ChaosReport): readonly string[] {
  const findings = findingsOf(report)
  const shown = findings.length > ANNOTATIONS_MAX ? findings.slice(0, ANNOTATIONS_MAX - 1) : findings
  const lines = shown.map(({ name, message, details }) => annotation(name, [message, ...details]))
  const rest = findings.slice(shown.length).map(({ name }) => name)
  if (rest.length > 0) lines.push(annotation(`${rest.length} more failures`, rest))
  const shortfall = campaignShortfall(report)
  if (shortfall !== undefined && report.strictFor === undefined)
    lines.push(annotation(INCOMPLETE, [shortfall, ...unjudgedLines(unjudgedOf(report), inCompare)], 'warning'))
  return [
    ...lines,
    ...warningsOf(report).map((warning) => annotation('a limit of this simulation', [warning], 'warning')),
  ]
}

function annotation(title: string, lines: readonly string[], level = 'error'): string {
  const property = `samsa: ${title}`.replace(/[%\r\n:,]/g, encodeURIComponent)
  return `::${level} title=${property}::${lines.join('\n').replace(/[%\r\n]/g, encodeURIComponent)}`
}
