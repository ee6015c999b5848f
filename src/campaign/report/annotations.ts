/** The failures of a campaign as annotations, which appear on the summary page of a workflow run. */

import { type Annotation, annotationCommands } from '../../render/annotations.ts'
import { unjudgedOf, warningsOf } from '../../sim/report/application-counts.ts'
import type { ChaosReport } from '../../sim/report/chaos-report.ts'
import { INCOMPLETE, inCompare, unjudgedLines } from '../../verdicts/report/completeness.ts'
import { campaignShortfall } from './application/cell-results.ts'
import { findingsOf } from './findings.ts'

/** Returns one workflow command for each finding and warning, to be printed on standard output. */
export function annotationLines(report: ChaosReport): readonly string[] {
  const warning = (title: string, ...lines: readonly string[]): Annotation => ({ level: 'warning', title, lines })
  const shortfall = report.strictFor === undefined ? campaignShortfall(report) : undefined
  return annotationCommands([
    ...findingsOf(report).map(
      ({ name, message, details }): Annotation => ({ level: 'error', title: name, lines: [message, ...details] }),
    ),
    ...(shortfall === undefined
      ? []
      : [warning(INCOMPLETE, shortfall, ...unjudgedLines(unjudgedOf(report), inCompare))]),
    ...warningsOf(report).map((text) => warning('a limit of this simulation', text)),
  ])
}
