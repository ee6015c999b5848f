/** The failures of a campaign as annotations, which appear on the summary page of a workflow run. */

import { type Annotation, annotationCommands } from '../../render/annotations.ts'
import { unjudgedOf, warningsOf } from '../../sim/report/application-counts.ts'
import type { ChaosReport } from '../../sim/report/chaos-report.ts'
import { INCOMPLETE, inCompare, unjudgedLines } from '../../verdicts/report/completeness.ts'
import { acceptedLines, findingAnnotation } from '../../verdicts/report/finding-report.ts'
import { acceptedIn, campaignShortfall, failsForGaps } from './application/cell-results.ts'
import { seedFindings } from './application/seed-findings.ts'
import { findingsOf } from './findings.ts'

/** Returns one workflow command for each finding and warning, to be printed on standard output. */
export function annotationLines(report: ChaosReport): readonly string[] {
  const warning = (title: string, ...lines: readonly string[]): Annotation => ({ level: 'warning', title, lines })
  const shortfall = failsForGaps(report) ? undefined : campaignShortfall(report)
  const stale = acceptedIn(report).filter(({ isStale }) => isStale)
  return annotationCommands([
    ...seedFindings(report).map((finding) => fromRoot(findingAnnotation(finding), report)),
    ...findingsOf(report).map(
      ({ name, message, details }): Annotation => ({ level: 'error', title: name, lines: [message, ...details] }),
    ),
    ...(shortfall === undefined
      ? []
      : [warning(INCOMPLETE, shortfall, ...unjudgedLines(unjudgedOf(report), inCompare))]),
    ...acceptedLines(stale).map((text) => warning('an accepted finding is gone', text)),
    ...warningsOf(report).map((text) => warning('a limit of this simulation', text)),
  ])
}

function fromRoot({ at, ...annotation }: Annotation, { folderInRepository = '' }: ChaosReport): Annotation {
  if (at === undefined) return annotation
  const parts: string[] = []
  for (const part of `${folderInRepository}/${at.file}`.split('/').filter(Boolean)) {
    if (part !== '..') parts.push(part)
    // The file is outside the repository.
    else if (parts.pop() === undefined) return annotation
  }
  return { ...annotation, at: { file: parts.join('/'), line: at.line } }
}
