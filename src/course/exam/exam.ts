/**
 * Draws an exam. All papers have the same kinds of questions and the same open questions, so they are equally hard. Each has
 * its own variants in its own order.
 *
 * Every draw comes from a keyed hash of the lecturer's seed, so a paper reveals nothing about the seed or about another paper.
 */

import { createHmac } from 'node:crypto'
import { inThreads } from '../../campaign/workers/in-threads.ts'
import type { DrawnQuestion } from '../../lab/quiz/draw-question.ts'
import type { Kind } from '../../lab/quiz/kind.ts'
import { chooserOf } from '../../lab/quiz/question-lesson.ts'
import type { Week } from '../../lab/quiz/table.ts'
import type { Chooser } from '../../sim/draws/chooser.ts'
import { type OpenQuestion, openQuestions } from './open-questions.ts'
import { drawPaper } from './paper-worker.ts'

export interface ExamPlan {
  readonly seed: number
  readonly weeks: readonly Week[]
  readonly students: number
  /** The multiple-choice questions on each paper, at most as many as the weeks have kinds. */
  readonly questions: number
  /** The open questions on each paper, at most as many as the weeks have. */
  readonly open: number
}

export interface Paper {
  /** From 1. */
  readonly number: number
  readonly questions: readonly DrawnQuestion[]
}

export interface Exam {
  /** The same for each run with this seed. It tells which key belongs to a paper, and is no secret. */
  readonly code: string
  /** In the order of the weeks. */
  readonly kinds: readonly Kind[]
  readonly papers: readonly Paper[]
  readonly open: readonly OpenQuestion[]
}

/** A paper does not depend on the number of students, so more can be added later. */
export async function drawExam(plan: ExamPlan, onPaper?: () => void): Promise<Exam> {
  const digest = (purpose: string) => createHmac('sha256', String(plan.seed)).update(purpose).digest()
  const seedFor = (purpose: string): number => digest(purpose).readUIntBE(0, 6)
  const kinds = spreadOver(
    plan.weeks.map((week) => week.kinds),
    plan.questions,
    chooserOf(seedFor('kinds')),
  )
  const open = spreadOver(
    openQuestionsOf(plan.weeks).map((each) => [each]),
    plan.open,
    chooserOf(seedFor('open')),
  )
  const orders = Array.from({ length: plan.students }, (_, at) =>
    chooserOf(seedFor(`order ${at + 1}`)).shuffled('order', kinds),
  )
  const drawn = inThreads(
    orders.map((order, at) => order.map(({ id }) => ({ kindId: id, seed: seedFor(`${id} ${at + 1}`) }))),
    { module: new URL('./paper-worker.js', import.meta.url), name: 'drawPaper', run: drawPaper },
  )
  const papers = await Array.fromAsync(drawn, (questions, at) => {
    onPaper?.()
    return { number: at + 1, questions: orders[at]!.map((kind, place) => ({ kind, ...questions[place]! })) }
  })
  const choice = [...kinds, ...open].map(({ id }) => id).join()
  return { code: digest(`code ${choice}`).toString('hex', 0, 3).toUpperCase(), kinds, papers, open }
}

export function openQuestionsOf(weeks: readonly Week[]): readonly OpenQuestion[] {
  return openQuestions.filter(({ week }) => weeks.some(({ number }) => number === week))
}

/** The variants of one kind, in the order of the papers. */
export function variantsOf({ papers }: Exam, kind: Kind): readonly DrawnQuestion[] {
  return papers.map(({ questions }) => questions.find((question) => question.kind === kind)!)
}

/** Takes `count` items at random, one from each group in turn, and returns them in their original order. */
function spreadOver<T>(groups: readonly (readonly T[])[], count: number, choose: Chooser): readonly T[] {
  const inTurns = choose
    .shuffled('groups', groups)
    .flatMap((group) => choose.shuffled('items', group).map((item, turn) => ({ item, turn })))
    .sort((one, other) => one.turn - other.turn)
  const taken = new Set(inTurns.slice(0, count).map(({ item }) => item))
  return groups.flat().filter((item) => taken.has(item))
}
