/** `samsa course exam`: writes the papers, their keys, a table for the answers, and the same questions for Moodle and Canvas. It replaces no file. */

import { randomInt } from 'node:crypto'
import { lstatSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readLabPage } from '../../campaign/report/lab-file.ts'
import { emptyAnswersCsv } from '../../course/exam/answers.ts'
import { canvasZip } from '../../course/exam/canvas.ts'
import { drawExam, type Exam, type ExamPlan, openQuestionsOf } from '../../course/exam/exam.ts'
import { moodleXml } from '../../course/exam/moodle.ts'
import { KEYS_PAGE, KEYS_TABLE, keysCsv, keysPage, LAB_FILE, papersPage, SEED_FILE } from '../../course/exam/pages.ts'
import { type Bilingual, inBoth, type Language } from '../../lab/bilingual.ts'
import { weeks as allWeeks } from '../../lab/quiz/table.ts'
import { makeDirectories } from '../../real/make-directories.ts'
import { messageOf } from '../../world/message-of.ts'
import { operatingFailure, wrongUsage } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { withProgress } from '../search/with-progress.ts'
import { say } from './say.ts'

export interface ExamOptions {
  readonly weeks?: readonly number[]
  readonly students: number
  readonly questions?: number
  readonly open?: number
  readonly seed?: number
  readonly lang: Language
}

const QUESTIONS = 20
const OPEN_QUESTIONS = 2
/** A student can try all smaller seeds against a paper that has leaked. */
const SEED_MIN = 10 ** 12

interface ExamFile {
  readonly name: string
  readonly about: Bilingual
  readonly content: (exam: Exam, language: Language, plan: ExamPlan) => string | Promise<Uint8Array>
}

const files: readonly ExamFile[] = [
  {
    name: 'papers.html',
    about: inBoth('the papers; print it from a browser', '시험지(브라우저에서 인쇄)'),
    content: papersPage,
  },
  {
    name: KEYS_PAGE,
    about: inBoth('keys, explanations and marking guides', '정답, 해설, 채점 기준'),
    content: keysPage,
  },
  { name: KEYS_TABLE, about: inBoth('the keys, one row for each paper', '시험지별 정답표'), content: keysCsv },
  {
    name: 'answers.csv',
    about: inBoth(
      'enter the answers here, and give the folder to "samsa grade"',
      '답안 입력표(입력한 뒤 이 폴더를 "samsa grade"로 채점)',
    ),
    content: emptyAnswersCsv,
  },
  {
    name: 'moodle.xml',
    about: inBoth('for Moodle: import as "Moodle XML format"', 'Moodle용("Moodle XML 형식"으로 가져오기)'),
    content: moodleXml,
  },
  {
    name: 'canvas.zip',
    about: inBoth('for Canvas: import as "QTI .zip file"', 'Canvas용("QTI .zip 파일"로 가져오기)'),
    content: canvasZip,
  },
  {
    name: LAB_FILE,
    about: inBoth('the lab, which the explanations open', '해설에서 여는 실습 페이지'),
    content: () => readLabPage('lessons'),
  },
  {
    name: SEED_FILE,
    about: inBoth('the options that write this exam again', '같은 시험을 다시 만드는 옵션'),
    content: optionsText,
  },
]

export async function examCourse(folder: string, options: ExamOptions): Promise<ExitCode> {
  const { lang: language } = options
  const plan = planOf(options)
  prepare(folder)
  const total = plan.students
  const text = (done: number) => inBoth(`${done} of ${total} papers`, `시험지 ${total}부 중 ${done}부`)[language]
  const exam = await withProgress({ total, text }, (onPaper) => drawExam(plan, onPaper))
  const contents = files.map(async ({ name, content }) => [name, await content(exam, language, plan)] as const)
  writeAll(folder, await Promise.all(contents))
  const { students, questions, open } = plan
  say(
    inBoth(
      `Exam ${exam.code} is in ${folder}. Papers: ${students}. On each: ${questions} multiple-choice, ${open} open.`,
      `${folder}에 시험 ${exam.code}의 파일을 만들었습니다. 시험지 ${students}부, 각 객관식 ${questions}문항과 서술형 ${open}문항입니다.`,
    )[language],
  )
  for (const { name, about } of files) say(`${name.padEnd(13)}${about[language]}`, 2)
  say(
    inBoth(
      'Students get only their paper. Keep the folder private.',
      '학생에게는 각자의 시험지만 주고, 이 폴더는 공개하지 마세요.',
    )[language],
  )
  if (plan.seed < SEED_MIN) {
    say(
      inBoth(
        'A student could guess this seed and write the same keys. For a real exam, leave out --seed.',
        '이 시드는 학생이 추측해서 같은 정답표를 만들 수 있습니다. 실제 시험에서는 --seed를 빼세요.',
      )[language],
    )
  }
  return ExitCode.ok
}

function planOf({ weeks: numbers, students, seed = randomInt(SEED_MIN, 2 ** 48), ...asked }: ExamOptions): ExamPlan {
  const weeks = allWeeks.filter(({ number }) => numbers?.includes(number) ?? true)
  if (weeks.length === 0) throw wrongUsage('week 8 is the midterm exam and has no questions; give --weeks 1-7 for it')
  const atMost = (option: 'questions' | 'open', usual: number, available: number): number => {
    const count = asked[option] ?? Math.min(usual, available)
    if (count <= available) return count
    throw wrongUsage(`--${option} is ${count}, but these weeks have only ${available}; lower it, or give more --weeks`)
  }
  const questions = atMost('questions', QUESTIONS, weeks.flatMap(({ kinds }) => kinds).length)
  return { seed, weeks, students, questions, open: atMost('open', OPEN_QUESTIONS, openQuestionsOf(weeks).length) }
}

function optionsText(_exam: Exam, language: Language, { seed, weeks, students, questions, open }: ExamPlan): string {
  const numbers = weeks.map(({ number }) => number).join()
  return `--weeks ${numbers} --students ${students} --questions ${questions} --open ${open} --lang ${language} --seed ${seed}\n`
}

/** Fails before the papers are drawn. An earlier exam may already be printed, so its keys must stay. */
function prepare(folder: string): void {
  if (folder === '') throw wrongUsage('the folder is empty text; give a path such as midterm')
  let taken: ExamFile | undefined
  try {
    makeDirectories(folder)
    taken = files.find(({ name }) => lstatSync(join(folder, name), { throwIfNoEntry: false }) !== undefined)
  } catch (error) {
    throw cannotWrite(folder, error)
  }
  if (taken !== undefined)
    throw wrongUsage(`${join(folder, taken.name)} exists, and an exam replaces no file; choose another folder`)
}

/** Writes all files or none. Only their owner may read them. */
function writeAll(folder: string, contents: readonly (readonly [name: string, content: string | Uint8Array])[]): void {
  const created: string[] = []
  try {
    for (const [name, content] of contents) {
      const path = join(folder, name)
      writeFileSync(path, '', { flag: 'wx', mode: 0o600 })
      created.push(path)
      writeFileSync(path, content)
    }
  } catch (error) {
    for (const path of created) rmSync(path, { force: true })
    throw cannotWrite(folder, error)
  }
}

const cannotWrite = (folder: string, error: unknown) =>
  operatingFailure(`cannot write into ${folder}: ${messageOf(error)}; choose another folder`, error)
