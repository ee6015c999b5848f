/** The report of a blind measurement: the survivors with their labels, and the share of changes that were caught. */

import { partOf } from './build.ts'
import { isOpen, type Measurement, type Trial } from './measurement.ts'

/**
 * Why a change survives.
 *
 * - `equivalent`: no client or operator could tell the changed broker from the correct one.
 * - `harmless`: the broker behaves differently but is still correct, such as a timer that fires a microsecond later.
 * - `never reached`: it is a bug, and no plan creates the situation in which it shows.
 * - `not judged`: it is a bug that shows in a run, and no invariant objects.
 */
export type SurvivorClass = 'equivalent' | 'harmless' | 'never reached' | 'not judged'

/** By the id of the change. */
export type Labels = Readonly<Record<string, { readonly class: SurvivorClass; readonly reason: string }>>

export interface Report {
  readonly lines: readonly string[]
  /** Of the changes that are not labelled as equivalent. */
  readonly caughtPercent: number
}

/**
 * `byTester` has measurements of the same changes, and each has the whole budget. A run that exhausts its CPU time or its memory
 * without a violation counts as missed.
 */
export function reportOf(
  byTester: Readonly<Record<string, Measurement>>,
  labels: Labels,
  budgetSeconds: number,
): Report {
  const testers = Object.entries(byTester)
  const measurement = testers[0]![1]
  const { trials } = measurement
  const trialIn = (other: Measurement, trial: Trial) => other.trials[trials.indexOf(trial)]!
  const isInTime = ({ end }: Trial) => end !== undefined && end.violation !== null && end.seconds <= budgetSeconds
  const isCaught = (trial: Trial) => testers.some(([, each]) => isInTime(trialIn(each, trial)))
  const alone = (some: readonly Trial[]) =>
    testers.map(([name, each]) => `${name} ${some.filter((trial) => isInTime(trialIn(each, trial))).length}`).join(', ')
  const observations = (trial: Trial) => testers.map(([name, each]) => `  ${name}: ${observed(trialIn(each, trial))}`)
  const without = (...classes: readonly (SurvivorClass | undefined)[]) =>
    trials.filter((trial) => isCaught(trial) || !classes.includes(labels[trial.id]?.class))
  const percent = (some: readonly Trial[]) => (100 * some.filter(isCaught).length) / Math.max(some.length, 1)
  const row = (name: string, some: readonly Trial[]) =>
    `  ${name.padEnd(32)} ${percent(some).toFixed(1).padStart(5)} %  ${some.filter(isCaught).length} of ${some.length} (${alone(some)})`

  const survivors = trials.filter((trial) => !isCaught(trial))
  const unlabelled = survivors.filter(({ id }) => labels[id] === undefined).length
  const givenUp = survivors.filter((trial) => trial.end === undefined && !isOpen(measurement, trial)).length
  const counted = without('equivalent')
  const folders = [...new Set(trials.map(({ path }) => partOf(path)))]
  const kinds = [...new Set(trials.map(({ kind }) => kind))].sort()
  const lines = [
    ...survivors.flatMap((trial) => survivorLines(trial, observations(trial), labels)),
    `Sample ${measurement.sampleSeed}: ${trials.length} of ${measurement.sites} possible changes at commit ${measurement.commit}.`,
    ...testers.map(
      ([name, { firstSeed = 1, seeds, seconds }]) =>
        `The ${name} ran ${seeds} seeds from ${firstSeed} in ${seconds.toFixed(1)} s of CPU.`,
    ),
    `Caught within ${budgetSeconds} s for each:`,
    row('all changes', trials),
    row('without equivalent ones', counted),
    ...folders.map((name) =>
      row(
        `  ${name}`,
        counted.filter(({ path }) => partOf(path) === name),
      ),
    ),
    ...kinds.map((name) =>
      row(
        `  ${name}`,
        counted.filter(({ kind }) => kind === name),
      ),
    ),
    row('without harmless ones as well', without('equivalent', 'harmless')),
    `The classes are model-labelled. ${unlabelled} of ${survivors.length} survivors have no label and count as missed bugs.`,
    ...((measurement.together ?? 1) === 1
      ? []
      : ['Survivors shared their later runs, so the figures are lower bounds.']),
    ...(givenUp === 0
      ? []
      : [
          `${givenUp} survivors were given up after ${measurement.attempts} altered runs, so the figures are lower bounds.`,
        ]),
  ]
  return { lines, caughtPercent: percent(counted) }
}

function survivorLines(trial: Trial, observations: readonly string[], labels: Labels): readonly string[] {
  const label = labels[trial.id]
  const marked = (mark: string, text: string) => text.split('\n').map((line) => `  ${mark} ${line}`)
  return [
    `${trial.path}:${trial.line} ${trial.kind} (${trial.id})`,
    ...marked('-', trial.before),
    ...marked('+', trial.after),
    ...observations,
    ...(label === undefined ? [] : [`  ${label.class}: ${label.reason}`]),
    '',
  ]
}

function observed({ reached, altered, end }: Trial): string {
  if (end?.violation === null) return `seed ${end.seed} runs out of time or memory`
  if (end !== undefined) return `caught too late, by seed ${end.seed} after ${end.seconds.toFixed(1)} s`
  return reached === 0 ? 'no seed reaches it' : `${reached} runs reach it, and it alters at least ${altered}`
}
