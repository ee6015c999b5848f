/**
 * Grades a student's submission by running every attempt again on this version's brokers. Claims in the text are not
 * trusted. Its hash only shows whether the student's page had different brokers.
 */

import type { Host } from '../../sim/loop/host.ts'
import { inBoth } from '../bilingual.ts'
import type { Lesson } from '../lessons/lesson.ts'
import { questionRuns } from '../running/question-runs.ts'
import { recordScene } from '../running/scene-run.ts'
import type { Scene } from '../scenes/scene.ts'
import { type Address, addressOfText } from '../sharing/address.ts'
import { seedOf } from '../sharing/student.ts'
import { type Challenge, judgeAttempt, type Prediction, type Question, type Task, type Verdict } from '../tasks/task.ts'

interface Judged extends Verdict {
  /** The attempt that the grade is based on, or undefined if the task was not attempted. */
  readonly line: string | undefined
}

/** The grade of one task. It is plain data, so that it can be passed between threads. */
export interface TaskGrade extends Judged {
  /** The task's id. */
  readonly task: string
  /** The id of its lesson. */
  readonly lesson: string
}

const notTried = inBoth('Not tried.', '시도하지 않았습니다.')
const notAnswered = inBoth('No number was given.', '답을 입력하지 않았습니다.')
const otherVersion = inBoth(
  'The page was from another version of samsa, whose brokers behave differently here.',
  '다른 버전의 samsa 페이지에서 푼 과제라서 실행 결과가 학생이 본 것과 다를 수 있습니다.',
)

/** The grades of a student who attempted nothing. */
export function gradesOfNobody(lessons: readonly Lesson[]): readonly TaskGrade[] {
  return lessons.flatMap(({ id, tasks }) =>
    tasks.map((task) => ({ lesson: id, task: task.id, isSolved: false, says: notTried, line: undefined })),
  )
}

/** An attempt as submitted. */
interface Handed {
  readonly line: string
  readonly address: Address
}

/**
 * Returns a grade for every task of the lessons, in order. The first attempt that solves a task counts. If none does,
 * the last one is explained. A challenge takes one run per attempt. A question takes two runs, however often it was
 * answered.
 */
export async function gradeStudent(
  lines: readonly string[],
  lessons: readonly Lesson[],
  host: Host,
): Promise<readonly TaskGrade[]> {
  const handed = lines.flatMap((line) => {
    const address = addressOfText(line)
    return address === undefined ? [] : { line, address }
  })
  const grades: TaskGrade[] = []
  for (const lesson of lessons) {
    const scene = lesson.sceneOf(seedOf(handed[0]?.address.student ?? '', handed[0]?.address.number))
    for (const task of lesson.tasks) {
      const attempts = handed.filter(({ address }) => address.lesson === lesson && address.task === task.id)
      grades.push({ lesson: lesson.id, task: task.id, ...(await gradeTask(task, attempts, scene, host)) })
    }
  }
  return grades
}

async function gradeTask(task: Task, attempts: readonly Handed[], scene: Scene, host: Host): Promise<Judged> {
  const isAnswered = attempts.some(({ address }) => address.answer !== undefined)
  const question = task.kind === 'prediction' && isAnswered ? await task.ask(questionRuns(scene, host)) : undefined
  let last: Judged = { isSolved: false, says: notTried, line: undefined }
  for (const { line, address } of attempts) {
    const verdict =
      task.kind === 'challenge'
        ? await judgeChallenge(task, address, scene, host)
        : judgePrediction(task, address.answer, question)
    last = { ...verdict, line }
    if (last.isSolved) break
  }
  return last
}

async function judgeChallenge(task: Challenge, { done, hash }: Address, scene: Scene, host: Host): Promise<Verdict> {
  const recorded = await recordScene(scene, done, host)
  const { isSolved, says } = judgeAttempt({ task, run: recorded, done })
  const isOther = hash !== undefined && hash !== recorded.hash
  if (isSolved || !isOther) return { isSolved, says }
  return { isSolved, says: inBoth(`${says.en} ${otherVersion.en}`, `${says.ko} ${otherVersion.ko}`) }
}

function judgePrediction(task: Prediction, answer: number | undefined, question: Question | undefined): Verdict {
  return answer === undefined || question === undefined
    ? { isSolved: false, says: notAnswered }
    : judgeAttempt({ task, question, answer })
}
