/** A trial as text. */

import { counted } from '../../render/figures.ts'
import { Violation } from './property.ts'
import type { Trial } from './trial.ts'

/** A step can have many consequences. The last ones are nearest to the failure. */
const NOTES_MAX = 8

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
  const { seed, error, story } = failure
  return [
    `${property.name}: ${property.statement}`,
    ...abridged(options.shrinks === false ? [] : story).map((line) => `  ${line}`),
    error instanceof Violation ? `Violated: ${error.message}` : String((error as Error | undefined)?.stack ?? error),
    `Repeat it: ${commandOf(trial, seed)}`,
  ].join('\n')
}

/** The command that runs the round with this seed. */
export function commandOf({ property, options: { mutant } }: Trial, seed: number): string {
  return `npm run test:properties -- ${property.name} --seed ${seed} --rounds 1${mutant ? ` --mutant ${mutant.name}` : ''}`
}

function abridged(story: readonly string[]): string[] {
  const steps: string[][] = []
  for (const line of story) {
    if (line.startsWith(' ') && steps.length > 0) steps.at(-1)!.push(line)
    else steps.push([line])
  }
  return steps.flatMap(([step, ...notes]) => [
    step!,
    ...(notes.length > NOTES_MAX ? [`  (${notes.length - NOTES_MAX} more)`] : []),
    ...notes.slice(-NOTES_MAX),
  ])
}
