/** Grades submitted projects, one at a time. Every stage runs, whatever the earlier ones gave. */

import { createHash } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { inBoth, type Language } from '../../../lab/bilingual.ts'
import { type Grade, type GradeReport, scoreOf } from '../../../lab/node/grade/grade-report.ts'
import { identicalNotes } from '../../../lab/node/grade/identical.ts'
import { TemporaryFolder } from '../../../real/processes/temporary-folder.ts'
import { InvalidFolder, notStarted } from '../../folder/course-folder.ts'
import { reportLayout } from '../../grade/course-report.ts'
import type { Stage } from '../checks/stage.ts'
import { STAGE_POINTS, stages } from '../stages/table.ts'
import { PROJECT_FILE, PROJECT_NAME, type Project, projectIn } from './project-file.ts'
import { type Isolation, ProjectRunner } from './project-runner.ts'
import { type Search, type SubmittedProject, submittedProjects } from './submitted-projects.ts'

const notOneProject = inBoth(
  `A submission for Gradescope must have exactly one folder with ${PROJECT_FILE}.`,
  `Gradescope 제출물에는 ${PROJECT_FILE} 파일이 있는 폴더가 정확히 하나 있어야 합니다.`,
)

/** Without `isolation`, the programs run with this process's rights and environment. @throws {InvalidPaths} */
export async function gradeProjects(
  search: Omit<Search, 'scratch'>,
  isolation: Isolation | undefined,
  note: (line: string) => void,
): Promise<GradeReport> {
  const { language } = search
  const scratch = new TemporaryFolder('samsa-projects-')
  process.on('exit', () => scratch.remove())
  const { projects, ungraded } = await submittedProjects({ scratch: scratch.path, ...search })
  const { length } = projects
  note(
    inBoth(`Running the programs of ${length} submission(s).`, `제출물 ${length}개의 프로그램을 실행합니다.`)[language],
  )
  const graded: (SubmittedProject & { readonly digest: string; readonly grades: readonly Grade[] })[] = []
  for (const project of projects) {
    // A build adds files.
    const digest = digestOf(project.copy)
    const runner = new ProjectRunner(project.copy, language, isolation)
    const grades = await gradesOf(project, runner, language).finally(() => runner.close())
    graded.push({ ...project, digest, grades })
    note(`[${graded.length}/${length}] ${project.path}: ${scoreOf(grades)}`)
  }
  // Unchanged starters are identical too, and get no points.
  const marked = graded.map(({ path, digest, grades }) => ({
    label: path,
    prints: grades.some(({ points = 0 }) => points > 0) ? [[PROJECT_NAME, digest] as const] : [],
  }))
  const identical = identicalNotes(marked, language)
  const rows = graded.map(({ path, student, notes, grades }, index) => {
    const reasons = [...identical[index]!, ...notes.map((each) => each[language]), ...failuresOf(grades)]
    return { student, label: path, files: path, grades, reasons, note: reasons.join(' | ') }
  })
  return {
    rows,
    ungraded,
    unreadable: ungraded,
    emptyGrades: stages.map((stage) => gradeOf(stage, undefined, notStarted[language])),
    isInDoubt: length === 0 || rows.some(({ grades }) => grades[0]!.points === undefined),
    ...reportLayout(
      inBoth(
        '✓ stage passed, ✗ failed, - not run, ? not graded.',
        '✓ 단계 통과, ✗ 실패, - 실행하지 않음, ? 채점하지 않음.',
      ),
      language,
    ),
    gradescopeNotes: length === 1 ? projects[0]!.notes.map((each) => each[language]) : [notOneProject[language]],
  }
}

/** Of the names and contents of all files, without white space. */
function digestOf(folder: string): string {
  const hash = createHash('sha256')
  const names = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : []
  for (const name of names.sort()) {
    const path = join(folder, name)
    if (statSync(path).isFile()) hash.update(`${name}\0${readFileSync(path, 'utf8').replace(/\s/g, '')}\0`)
  }
  return hash.digest('hex')
}

/** A project that was not run has one reason for all stages. It is given whole, because the compiler's message is at its end. */
function failuresOf(grades: readonly Grade[]): readonly string[] {
  const { points, output } = grades[0]!
  if (points === undefined) return `${PROJECT_NAME}: ${output}`.split(/\n+/)
  return grades.filter((each) => each.output !== '').map((each) => `${each.name}: ${each.output.split('\n')[0]}`)
}

/** A project that cannot be built gets no grades, because the grader's machine may lack its tools. */
async function gradesOf(
  { copy }: SubmittedProject,
  runner: ProjectRunner,
  language: Language,
): Promise<readonly Grade[]> {
  const notRun = (problem: string): readonly Grade[] => stages.map((stage) => gradeOf(stage, undefined, problem))
  let project: Project | undefined
  try {
    project = projectIn(copy)
  } catch (error) {
    if (!(error instanceof InvalidFolder)) throw error
    return notRun(error.message)
  }
  if (project === undefined) return notRun(notStarted[language])
  const problem = project.build === undefined ? undefined : await runner.build(project.build)
  if (problem !== undefined) return notRun(problem)
  const grades: Grade[] = []
  for (const stage of stages) {
    const failure = await runner.runStage(stage, project.run)
    if (failure?.isUnstarted && grades.length === 0) return notRun(failure.problem)
    grades.push(failure === undefined ? gradeOf(stage, STAGE_POINTS, '') : gradeOf(stage, 0, failure.problem))
  }
  return grades
}

function gradeOf({ number }: Stage, points: number | undefined, output: string): Grade {
  return { part: PROJECT_NAME, name: `${PROJECT_NAME} ${number}`, points, pointsMax: STAGE_POINTS, output }
}
