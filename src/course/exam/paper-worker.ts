/** The entry point of a thread that draws papers. A kind has functions, so only its id passes between threads. */

import { nodeHost } from '../../campaign/node-host.ts'
import { type DrawnQuestion, drawQuestion } from '../../lab/quiz/draw-question.ts'
import { kinds } from '../../lab/quiz/table.ts'

export interface QuestionTask {
  readonly kindId: string
  readonly seed: number
}

export async function drawPaper(tasks: readonly QuestionTask[]): Promise<readonly Omit<DrawnQuestion, 'kind'>[]> {
  const host = nodeHost()
  const questions: Omit<DrawnQuestion, 'kind'>[] = []
  for (const { kindId, seed } of tasks) {
    const { kind, ...question } = await drawQuestion(kinds.find(({ id }) => id === kindId)!, seed, host)
    questions.push(question)
  }
  return questions
}
