/** The failures of a campaign as CI systems show them: one finding for each cause, with all that is needed to act on it. */

import { abridged, counted } from '../../render/figures.ts'
import { unjudgedOf } from '../../sim/report/application-counts.ts'
import { withVerdict } from '../../sim/report/category-words.ts'
import { type ChaosReport, shrunkFailuresOf } from '../../sim/report/chaos-report.ts'
import { storyLines, whatIsWrong } from '../../sim/report/story.ts'
import { COMPLETENESS, INCOMPLETE, inCompare, unjudgedLines } from '../../verdicts/report/completeness.ts'
import { campaignShortfall, failsForGaps } from './application/cell-results.ts'
import { type Cause, gravestCauses } from './causes.ts'
import { differenceLines } from './tally.ts'

export interface Finding {
  /** The same in every campaign, so that a CI system can follow the finding over time. */
  readonly name: string
  /** The name of the violated invariant or check. */
  readonly check: string
  readonly kind: Cause['violation']['kind'] | 'determinism' | 'interruption' | 'incomplete'
  /** One sentence, which starts with the category of a violated invariant. */
  readonly message: string
  /** Lines that include the seeds and the command that shows the failure again. */
  readonly details: readonly string[]
}

/** The check that `--twice` adds. */
export const DETERMINISM = 'every seed runs the same way twice'
const COMPLETION = 'the campaign runs all its seeds'
const SEEDS_SHOWN_MAX = 20

/** Returns every reason for which the campaign has failed, except the `seedFindings` of an application. */
export function findingsOf(report: ChaosReport): readonly Finding[] {
  const findings = gravestCauses(report)
    .filter(({ violation }) => report.application === undefined || violation.kind === 'simulator')
    .map((cause) => violationFinding(cause, report))
  if (report.differences.length > 0) {
    const message = `${counted(report.differences.length, 'seed')} did not run the same way twice`
    const details = differenceLines(report).slice(0, SEEDS_SHOWN_MAX)
    findings.push({ name: DETERMINISM, check: DETERMINISM, kind: 'determinism', message, details })
  }
  if (report.wasInterrupted) {
    const message = `the campaign was interrupted after ${counted(report.seeds, 'seed')}`
    findings.push({ name: COMPLETION, check: COMPLETION, kind: 'interruption', message, details: [] })
  }
  if (failsForGaps(report)) {
    const message = `${INCOMPLETE}: ${campaignShortfall(report)}`
    const details = unjudgedLines(unjudgedOf(report), inCompare)
    findings.push({ name: COMPLETENESS, check: COMPLETENESS, kind: 'incomplete', message, details })
  }
  return findings
}

function violationFinding({ name, violation, seeds, command }: Cause, report: ChaosReport): Finding {
  const shrunk = shrunkFailuresOf(report).find(({ seed }) => seeds.includes(seed))
  const story = shrunk === undefined ? [] : ['', ...storyLines(shrunk)]
  return {
    name,
    check: violation.invariant,
    kind: violation.kind,
    message: withVerdict(violation, violation.message),
    details: [
      whatIsWrong(violation),
      `${counted(seeds.length, 'seed')}: ${abridged(seeds, SEEDS_SHOWN_MAX)}`,
      command,
      ...story,
    ],
  }
}
