/** The headline of a failure page, which says what happened, and the line below it. */

import { duration } from '../../../render/figures.ts'
import { questions } from '../../../sim/plan/what-if.ts'
import { verdictOf } from '../../../sim/report/category-words.ts'
import { ruleLine, sentence } from '../../../sim/report/story.ts'
import type { Violation } from '../../../sim/run/verdict.ts'
import { subjects } from '../../../what-if/report/words.ts'
import type { RecordedRun } from '../../recording/plans/record-run.ts'
import { elementOf } from '../elements.ts'

/** `expected` is the violation of the page's own plan. */
export function writeHeadline(run: RecordedRun, expected: Violation | undefined): void {
  const [title, below] = ofSettings(run) ?? ofBroker(run.violation, expected)
  const isHarmed = run.plan.whatIf?.question === undefined && Object.keys(run.effects?.harms ?? {}).length > 0
  const isFine = run.violation === undefined && run.effects?.isComplete !== false && !isHarmed
  document.title = `samsa: ${title}`
  Object.assign(elementOf('title'), { textContent: title, className: isFine ? 'fine' : 'broken' })
  elementOf('expected').textContent = below
}

/** The second line says what should have happened. */
function ofBroker(violation: Violation | undefined, expected: Violation | undefined): readonly [string, string] {
  const fine =
    expected === undefined ? 'No invariant was violated' : 'Without the bug, this plan passes up to the same moment'
  const title = violation === undefined ? fine : `${verdictOf(violation)}: ${violation.message}`.replace(/\.$/, '')
  const about = violation ?? expected
  return [title, about === undefined ? '' : ruleLine(about)]
}

/** For a run of `samsa what-if`. The second line names the incident, and its other harms to records. */
function ofSettings({ plan, effects }: RecordedRun): readonly [string, string] | undefined {
  if (effects === undefined) return undefined
  const { question } = plan.whatIf!
  const harm = question && effects.harms[question]
  const absent = effects.isComplete
    ? 'not in this run'
    : 'undecided, because the cluster or its clients did not recover'
  const others = questions.flatMap((other) => (other === question ? [] : (effects.harms[other]?.message ?? [])))
  const lines = [...(plan.story === undefined ? [] : [plan.story]), ...others.map((message) => `Also, ${message}`)]
  const { writesStop, readsStop } = effects.pausesMs
  if (effects.harms.writesStop === undefined && effects.harms.readsStop === undefined && writesStop + readsStop > 0)
    lines.push(`Writes pause for ${duration(writesStop)}, and reads for ${duration(readsStop)}`)
  if (question === undefined)
    return [
      others.length > 0 ? 'This run does harm' : effects.isComplete ? 'No harm in this run' : sentence(absent),
      lines.map(sentence).join(' '),
    ]
  const subject = subjects[question].replace(/^./, (letter) => letter.toUpperCase())
  return [`${subject}: ${harm?.message ?? absent}`, lines.map(sentence).join(' ')]
}
