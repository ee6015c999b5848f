/**
 * `samsa grade`: replays the attempts that students submitted, and reports which tasks each has solved and why the
 * others failed. Folders of the course go to `gradeCourse`, students' own brokers to `gradeBrokers`, an exam to
 * `gradeExam`, and a roster to `gradebook`.
 */

import { PROJECT_NAME } from '../../course/broker/project/project-file.ts'
import { examAt } from '../../course/exam/marks.ts'
import { kindsOfWork } from '../../course/grade/submissions.ts'
import { TABLE_NAME } from '../../course/gradebook/table-content.ts'
import { inBoth } from '../../lab/bilingual.ts'
import { csvOf, type GradeReport, gradescopeOf, gradesText, ungradedLines } from '../../lab/node/grade/grade-report.ts'
import { InvalidPaths, problems } from '../../lab/node/grade/problems.ts'
import { printable } from '../../render/printable.ts'
import { wrongUsage } from '../command-error.ts'
import { gradeBrokers, gradeCourse } from '../course/grade-course.ts'
import { ExitCode } from '../exit-codes.ts'
import type { Outputs } from '../outputs/outputs.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { asUsage, isFolder } from '../text-file.ts'
import { gradeAttempts } from './grade-attempts.ts'
import { gradeExam } from './grade-exam.ts'
import { countedLessons, type GradeOptions } from './grade-options.ts'
import { gradebook } from './gradebook.ts'

const onlyAttempts = inBoth(
  "Grading only the lab's attempts. To run and grade the course folders instead, add --assignments or --seeds.",
  '실습 풀이만 채점합니다. 과제 폴더를 실행해 채점하려면 --assignments 또는 --seeds를 추가하세요.',
)

const withoutProjects = inBoth(
  `Students' own brokers are not graded. To run and grade them instead, add --assignments ${PROJECT_NAME}.`,
  `직접 만든 브로커는 채점하지 않습니다. 브로커를 실행해 채점하려면 --assignments ${PROJECT_NAME} 옵션을 추가하세요.`,
)

const ONE_EXAM =
  'to mark an exam, give its folder alone, with the answers in it as answers.csv or answers.xlsx; to join tables of points, add --roster and --weights'

export async function grade(paths: readonly string[], options: GradeOptions): Promise<ExitCode> {
  try {
    if ((options.roster ?? options.weights ?? options.platform) !== undefined) return await gradebook(paths, options)
    if (options.lessons !== undefined && (options.assignments ?? options.seeds) !== undefined)
      throw wrongUsage('--lessons cannot be used with --assignments or --seeds, except with --roster; use two commands')
    // With these options the paths are submissions, and a student could put keys into one.
    if ((options.lessons ?? options.assignments ?? options.seeds ?? options.gradescope) === undefined) {
      const exam = paths.length === 1 ? examAt(paths[0]!) : undefined
      if (exam !== undefined) return await gradeExam(exam, options)
      if (paths.every((path) => examAt(path) !== undefined || (TABLE_NAME.test(path) && !isFolder(path))))
        throw wrongUsage(ONE_EXAM)
    }
    const outputs = prepareOutputs(options)
    const gradeAll = await graderFor(paths, options)
    return outputs.exitCode(publish(await gradeAll(paths, options), options, outputs))
  } catch (error) {
    if (!(error instanceof InvalidPaths)) throw asUsage(error)
    // It may quote a cell.
    throw wrongUsage(error.message.split('\n').map(printable).join('\n'))
  }
}

function publish(report: GradeReport, { csv, gradescope }: GradeOptions, outputs: Outputs): ExitCode {
  const { rows, ungraded, warnings = [], isInDoubt, language } = report
  const isMixed = gradescope !== undefined && rows.length > 1
  const lines = [...ungradedLines(report), ...warnings, ...(isMixed ? [problems.severalStudents[language]] : [])]
  process.stdout.write(gradesText(report))
  for (const line of lines) process.stderr.write(`${printable(line)}\n`)
  outputs.write(csv, () => csvOf(report))
  outputs.write(gradescope, () => gradescopeOf(report))
  return rows.length === 0 || ungraded.length > 0 || isInDoubt || isMixed ? ExitCode.failed : ExitCode.ok
}

/** One student's course folder among the lab's attempts must neither get its code run nor cost the others their grades. */
async function graderFor(paths: readonly string[], options: GradeOptions): Promise<typeof gradeLessons> {
  if (options.lessons !== undefined) return gradeLessons
  if (options.assignments?.includes(PROJECT_NAME)) return gradeBrokers
  if ((options.assignments ?? options.seeds) !== undefined) return gradeCourse
  const { hasAttempt, hasWork, hasProject } = await kindsOfWork(paths, options.lang)
  // A project runs commands of its own choice, so no submission may cause one to run.
  if (hasProject) process.stderr.write(`${withoutProjects[options.lang]}\n`)
  if (hasWork && hasAttempt) process.stderr.write(`${onlyAttempts[options.lang]}\n`)
  return hasWork && !hasAttempt ? gradeCourse : gradeLessons
}

async function gradeLessons(paths: readonly string[], { lessons: asked, lang }: GradeOptions): Promise<GradeReport> {
  const report = await gradeAttempts(paths, countedLessons(asked, lang), lang)
  if (report.rows.length + report.ungraded.length > 0) return report
  return { ...report, warnings: paths.map((path) => `${path}: ${problems.noFiles[lang]}`) }
}
