/** Searches a setup, and puts the result together. */

import { isStop, type Question, questions } from '../sim/plan/what-if.ts'
import { isWithin } from './levels.ts'
import { gapsOf, limitsOf, notesOf } from './notes.ts'
import type { WhatIfAnswer, WhatIfResult } from './result.ts'
import { findingOf } from './search/finding.ts'
import { remedyOf } from './search/remedy.ts'
import { firstWith, type RunPlan, search, type Trial } from './search/search.ts'
import type { Setup } from './setup.ts'

/** @throws {WhatIfError} if the clients do not even work without faults */
export async function resultOf(
  setup: Setup,
  { remedy, samsaVersion }: { readonly remedy: boolean; readonly samsaVersion: string },
  run: RunPlan,
): Promise<WhatIfResult> {
  const trials = await search(setup, run)
  const answers = await Promise.all(
    questions.map(async (question): Promise<readonly [Question, WhatIfAnswer]> => {
      const trial = firstWith(question, trials)
      const finding = trial === undefined ? null : await findingOf(question, trial, { setup, run, samsaVersion })
      return [question, { level: trial?.incident.level ?? null, finding, pause: pauseOf(question, trials) }]
    }),
  )
  const failed = trials.find(({ effects }) => effects?.sendFailure !== undefined)
  const { level, words: incident } = (failed ?? trials[0]!).incident
  return {
    samsaVersion,
    setup: setup.shape,
    answers: Object.fromEntries(answers) as WhatIfResult['answers'],
    failedSends: failed === undefined ? null : { level, incident, error: failed.effects!.sendFailure! },
    remedy: remedy ? await remedyOf(setup, trials, (plan) => run(plan, 'remedy')) : null,
    settings: setup.uses,
    notes: notesOf(setup),
    limits: limitsOf(setup),
    caveats: setup.caveats,
    gaps: gapsOf(setup),
    tried: trials.map(({ incident: { level: at, words }, harms, effects, undecided }) => ({
      level: at,
      incident: words,
      harms,
      pausesMs: effects?.pausesMs ?? { writesStop: 0, readsStop: 0 },
      undecided,
    })),
  }
}

/** Pauses that differ by less than a second count as equal, so the milder incident is named. */
function pauseOf(question: Question, trials: readonly Trial[]): WhatIfAnswer['pause'] {
  if (!isStop(question)) return null
  const pauses = trials
    .filter(({ incident, effects }) => isWithin(incident.level, 'one') && effects?.harms[question] === undefined)
    .map(({ incident: { level, words }, effects }) => ({
      ms: effects?.pausesMs[question] ?? 0,
      level,
      incident: words,
    }))
  const ms = Math.max(0, ...pauses.map((pause) => pause.ms))
  return ms === 0 ? null : { ...pauses.find((pause) => pause.ms > ms - 1000)!, ms }
}
