/**
 * A task is a number to predict or a state to reach. The run decides whether it is solved, and every way to fail it has
 * an explanation in both languages.
 */

import { countWhile } from '../../world/binary-search.ts'
import { type Bilingual, inBoth } from '../bilingual.ts'
import { type RecordedScene, recordedUntil } from '../recording/recorded-scene.ts'
import type { Act, Interventions } from '../script/act.ts'

export interface Verdict {
  readonly isSolved: boolean
  /** Why the attempt succeeded, or what is missing. */
  readonly says: Bilingual
}

export const solved = (en: string, ko: string): Verdict => ({ isSolved: true, says: inBoth(en, ko) })
export const missed = (en: string, ko: string): Verdict => ({ isSolved: false, says: inBoth(en, ko) })

/** A state to reach. */
export interface Challenge {
  readonly kind: 'challenge'
  /** Unique in its lesson, and part of addresses. */
  readonly id: string
  readonly goal: Bilingual
  /** The settings that a solution may change. Default: none. */
  readonly settings?: readonly string[]
  /** Whether a switch is enough. Default: a solution has at least one act. */
  readonly isSolvedBySwitch?: boolean
  /** Call `judgeAttempt`, which first applies the rules of all challenges. `run` may be cut off at any time. */
  judge(run: RecordedScene, done: Interventions): Verdict
}

/** A typical wrong answer, and why it is wrong. */
export interface Mistake {
  readonly value: number
  readonly says: Bilingual
}

export const mistake = (value: number, en: string, ko: string): Mistake => ({ value, says: inBoth(en, ko) })

/** A question, with the answer that the simulation produced. */
export interface Question {
  readonly text: Bilingual
  readonly answer: number
  readonly why: Bilingual
  /** A mistake whose value equals the answer is ignored. */
  readonly mistakes: readonly Mistake[]
  /** The script that the question describes, and the moment that shows the answer. */
  readonly acts: readonly Act[]
  readonly shownAtUs: number
}

/** Runs the student's scene with this script. */
export type RunScene = (acts: readonly Act[]) => Promise<RecordedScene>

/** A number to predict. */
export interface Prediction {
  readonly kind: 'prediction'
  readonly id: string
  ask(run: RunScene): Promise<Question>
}

export type Task = Challenge | Prediction

export type Attempt =
  | { readonly task: Challenge; readonly run: RecordedScene; readonly done: Interventions }
  | { readonly task: Prediction; readonly question: Question; readonly answer: number }

/** Grades an attempt. The page and `samsa grade` both use this function. */
export function judgeAttempt(attempt: Attempt): Verdict {
  if (!('run' in attempt)) return judgeAnswer(attempt.question, attempt.answer)
  const { task, run, done } = attempt
  const violation = ruleViolation(task, done)
  if (violation !== undefined) return violation
  if (run.problem !== undefined)
    return missed(`The run stopped: ${run.problem}`, `실행이 도중에 멈췄습니다(${run.problem}).`)
  return task.judge(run, done)
}

export function isAttempted(task: Challenge, { acts, switches }: Interventions): boolean {
  return acts.length > 0 || (task.isSolvedBySwitch === true && switches.length > 0)
}

/** The verdict on a script that cannot count, whatever happens in its run. */
export function ruleViolation(task: Challenge, done: Interventions): Verdict | undefined {
  if (!isAttempted(task, done)) {
    return missed('You have not done anything to the cluster yet.', '아직 클러스터에 아무것도 하지 않았습니다.')
  }
  const changed = done.acts.filter((act) => act.kind === 'set').find(({ name }) => !task.settings?.includes(name))
  if (changed === undefined) return undefined
  return missed(
    `This task does not let you change ${changed.name}. Remove that line from the script.`,
    `이 과제에서는 ${changed.name} 설정을 바꿀 수 없습니다. 장애 시나리오에서 그 줄을 지우세요.`,
  )
}

const wrongNumber = inBoth('That is not it. Try it out on the page.', '정답이 아닙니다. 직접 실행해서 확인해 보세요.')

export function judgeAnswer({ answer, why, mistakes }: Question, given: number): Verdict {
  if (given === answer) return { isSolved: true, says: why }
  return { isSolved: false, says: mistakes.find(({ value }) => value === given)?.says ?? wrongNumber }
}

const WAIT_STEP_US = 500_000

/** When the run reaches the goal, or undefined if it never does. The page uses this to avoid revealing the result early. */
export function solvedAtUs(task: Challenge, run: RecordedScene, done: Interventions): number | undefined {
  if (!judgeAttempt({ task, run, done }).isSolved) return undefined
  const firstUs = (done.acts[0]?.atMs ?? 0) * 1000
  const times = run.steps.map(({ atUs }) => atUs).filter((atUs) => atUs >= firstUs && atUs <= run.endUs)
  const isOpen = (atUs: number): boolean => !task.judge(recordedUntil(run, atUs), done).isSolved
  const index = countWhile(times, isOpen)
  const stepUs = times[index] ?? run.endUs
  // A goal that asks for a wait is reached between two steps, which may be far apart.
  for (let atUs = (times[index - 1] ?? firstUs) + WAIT_STEP_US; atUs < stepUs; atUs += WAIT_STEP_US)
    if (!isOpen(atUs)) return atUs
  return stepUs
}
