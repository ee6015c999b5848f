/** A trial as text. */

import { counted } from '../../render/figures.ts'
import { storyLines } from './story.ts'
import type { Trial } from './trial.ts'

export function summaryOf({ property, failure, cases, cpuSeconds, reached, unreached }: Trial): string {
  const counts = `${property.name}: ${counted(cases, 'case')} in ${cpuSeconds.toFixed(1)} CPU s`
  if (failure !== undefined) return `FAILED ${counts}`
  const states = [...reached].filter(([, count]) => count > 0).map(([state, count]) => `${state} (${count})`)
  return [
    `passed ${counts}`,
    ...(unreached.length > 0 ? [`NOT REACHED: ${unreached.join(', ')}`] : []),
    ...(states.length > 0 ? [`reached: ${states.join(', ')}`] : []),
  ].join('; ')
}

/** Returns undefined if the trial has not failed. */
export function failureOf(trial: Trial): string | undefined {
  const { property, options, failure } = trial
  if (failure === undefined) return undefined
  const { seed, story } = failure
  return [
    `Violated: ${property.name}: ${property.statement}`,
    ...storyLines(options.shrinks === false ? { ...story, setup: [], steps: [] } : story),
    `Repeat it: ${commandOf(trial, seed)}`,
  ].join('\n')
}

/** The command that runs the round with this seed. */
export function commandOf({ property, options: { mutant } }: Trial, seed: number): string {
  return `npm run test:properties -- ${property.name} --seed ${seed} --rounds 1${mutant ? ` --mutant ${mutant.name}` : ''}`
}
