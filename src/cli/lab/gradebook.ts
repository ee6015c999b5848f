/** `samsa grade --roster`: grades the kinds of work that have a weight, and joins them with exams and tables into one gradebook. */

import { resolve, sep } from 'node:path'
import { assignmentNamed } from '../../course/assignments/table.ts'
import { examAt } from '../../course/exam/marks.ts'
import { kindsOfWork } from '../../course/grade/submissions.ts'
import { ASSIGNMENTS, gradebookOf, type Scheme, weightNames } from '../../course/gradebook/gradebook.ts'
import { gradebookCsv, gradebookText } from '../../course/gradebook/gradebook-report.ts'
import { pointsIn } from '../../course/gradebook/points.ts'
import { LAB, PROJECT, type Results, resultsIn } from '../../course/gradebook/results.ts'
import { rosterIn } from '../../course/gradebook/roster.ts'
import { keyOf } from '../../course/gradebook/student-columns.ts'
import { readTable, TABLE_NAME } from '../../course/gradebook/table-content.ts'
import type { Language } from '../../lab/bilingual.ts'
import { csvOf, type GradeReport, ungradedLines } from '../../lab/node/grade/grade-report.ts'
import { printable } from '../../render/printable.ts'
import { wrongUsage } from '../command-error.ts'
import { gradeBrokers, gradeCourse } from '../course/grade-course.ts'
import { selected } from '../course/selection.ts'
import { ExitCode } from '../exit-codes.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { isFolder } from '../text-file.ts'
import { gradeAttempts } from './grade-attempts.ts'
import { examResults } from './grade-exam.ts'
import { countedLessons, type GradeOptions } from './grade-options.ts'

const EXAMPLE = 'lab=20,assignments=50,project=30'

/** @throws {CommandError | FileError | InvalidPaths} */
export async function gradebook(paths: readonly string[], options: GradeOptions): Promise<ExitCode> {
  const { roster: rosterPath, lang: language } = options
  if (rosterPath === undefined || options.weights === undefined)
    throw wrongUsage(`a gradebook needs --roster FILE and --weights, such as --weights ${EXAMPLE}`)
  const scheme: Scheme = {
    weights: weightsIn(options.weights),
    lessons: options.lessons && countedLessons(options.lessons, language).map(({ id }) => id),
    assignments: options.assignments && selected(options.assignments).map(({ name }) => name),
  }
  const tables = paths.filter((path) => examAt(path) !== undefined || (TABLE_NAME.test(path) && !isFolder(path)))
  const outputs = prepareOutputs(options, {
    inputs: [rosterPath, ...tables.flatMap((path) => examAt(path)?.tables ?? path)],
  })
  const roster = rosterIn(rosterPath, await readTable(rosterPath))
  const earlier = await resultsOfTables(tables, scheme, language)
  const submitted = paths.filter((path) => !tables.includes(path))
  const reports = await reportsOn(submitted, scheme, options)
  const book = gradebookOf(roster.students, [...earlier, ...reports.map(resultsOf)], scheme)
  process.stdout.write(gradebookText(book, language))
  const lines = reports.flatMap((report) => [...ungradedLines(report), ...(report.warnings ?? [])])
  for (const line of new Set(lines)) process.stderr.write(`${printable(line)}\n`)
  outputs.write(options.csv, () => gradebookCsv(book, options.platform ?? roster.platform, language))
  const needsLook =
    book.unmatched.length > 0 || reports.some(({ ungraded, isInDoubt }) => ungraded.length > 0 || isInDoubt)
  return outputs.exitCode(needsLook ? ExitCode.failed : ExitCode.ok)
}

function weightsIn(pairs: readonly string[]): ReadonlyMap<string, number> {
  const weights = new Map<string, number>()
  for (const pair of pairs) {
    const [, name = '', weight = ''] =
      /^([\p{L}\d][\p{L}\d_. -]*?)\s*=\s*(\d{1,6}(?:\.\d+)?)\s*%?$/u.exec(pair.normalize('NFC')) ?? []
    if (['total', ...weights.keys()].some((other) => keyOf(other) === keyOf(name)) || Number(weight) === 0) {
      throw wrongUsage(
        printable(
          `--weights cannot take "${pair}"; give each name but "total" at most once, with a number above 0, as in ${EXAMPLE}`,
        ),
      )
    }
    weights.set(name, Number(weight))
  }
  return weights
}

/** Reads earlier CSV files, exams and tables of points. Each weight that is not samsa's own needs exactly one of the last two. */
async function resultsOfTables(paths: readonly string[], { weights }: Scheme, language: Language): Promise<Results[]> {
  const names = [...weights.keys()].filter((name) => !weightNames.includes(name))
  const all: (Results & { readonly path: string })[] = []
  const unused: string[] = []
  for (const path of paths) {
    const found = await resultsAt(path, names, language)
    all.push(...found.map((results) => ({ ...results, path })))
    if (found.length === 0) unused.push(path)
  }
  for (const name of names) {
    const sources = all.filter(({ items }) => items[0]?.part === name).map(({ path }) => path)
    if (sources.length === 1) continue
    const problem =
      sources.length > 1
        ? `which is in ${sources.join(' and ')}; give one of them`
        : `which is none of ${weightNames.join(', ')}; give an exam's folder of that name, or a table with the students and a column such as "${name}/20"`
    throw wrongUsage(printable(`--weights has "${name}", ${problem}`))
  }
  if (unused.length === 0) return all
  const problem = `is no file of "samsa grade --csv", and has no points that --weights counts`
  const advice = `omit it, or add a weight with the name of its column or folder, which must not be ${weightNames.join(', ')}`
  throw wrongUsage(printable(`${unused[0]} ${problem}; ${advice}`))
}

async function resultsAt(path: string, names: readonly string[], language: Language): Promise<readonly Results[]> {
  const exam = examAt(path)
  if (exam !== undefined) {
    const name = names.find((each) => keyOf(each) === keyOf(exam.name))
    return name === undefined ? [] : [await examResults(exam, name, language)]
  }
  const content = await readTable(path)
  const earlier = resultsIn(path, content)
  return earlier === undefined ? names.flatMap((name) => pointsIn(path, content, name) ?? []) : [earlier]
}

/** Students' code runs only if its kind of work has a weight. */
async function reportsOn(
  paths: readonly string[],
  scheme: Scheme,
  options: GradeOptions,
): Promise<readonly GradeReport[]> {
  const { lang, seeds, isolation = true, allowRead = [] } = options
  const { weights } = scheme
  const own = [...weights.keys()].filter((name) => assignmentNamed(name) !== undefined)
  const names = weights.has(ASSIGNMENTS) ? scheme.assignments && [...scheme.assignments, ...own] : own
  const lab: string[] = []
  const course: string[] = []
  const projects: string[] = []
  for (const path of paths) {
    const { hasAttempt, hasWork, hasProject } = await kindsOfWork([path], lang)
    const wanted = [
      ...(hasAttempt && weights.has(LAB) ? [lab] : []),
      ...(hasWork && names?.length !== 0 ? [course] : []),
      ...(hasProject && weights.has(PROJECT) ? [projects] : []),
    ]
    if (wanted.length === 0)
      throw wrongUsage(printable(`${path} is missing, or has no work that --weights counts; omit it, or add a weight`))
    for (const list of wanted) list.push(path)
  }
  const graded: Graded[] = []
  if (lab.length > 0) {
    const report = await gradeAttempts(lab, countedLessons(options.lessons, lang), lang)
    // The handouts in a course folder link to lessons, which is no attempt.
    const rows = report.rows.filter(({ grades }) => grades.some(({ points }) => points !== undefined))
    graded.push({ paths: lab, report: { ...report, rows, warnings: warningsOf(report, rows) } })
  }
  if (course.length > 0) {
    const chosen = { lang, isolation, ...(names && { assignments: names }), ...(seeds && { seeds }) }
    graded.push({ paths: course, report: await gradeCourse(course, chosen) })
  }
  if (projects.length > 0)
    graded.push({ paths: projects, report: await gradeBrokers(projects, { lang, isolation, allowRead }) })
  return graded.map((each) => withoutOthersFiles(each, graded))
}

interface Graded {
  readonly paths: readonly string[]
  readonly report: GradeReport
}

function warningsOf({ warnings = [] }: GradeReport, rows: GradeReport['rows']): readonly string[] {
  return warnings.filter((line) => rows.some(({ label }) => line.startsWith(`${label}: `)))
}

/** In a folder with several kinds of work, a file is ungraded only if no grader has used it. */
function withoutOthersFiles({ report }: Graded, all: readonly Graded[]): GradeReport {
  const isIn = (path: string, folder: string) =>
    [sep, '/'].some((end) => `${resolve(path)}${end}`.startsWith(`${resolve(folder)}${end}`))
  const isUsedBy = (other: Graded, path: string) =>
    other.report !== report &&
    other.paths.some((root) => isIn(path, root)) &&
    !other.report.ungraded.some((each) => isIn(path, each.path))
  const isUnused = ({ path }: { readonly path: string }) => !all.some((other) => isUsedBy(other, path))
  return { ...report, ungraded: report.ungraded.filter(isUnused), unreadable: report.unreadable.filter(isUnused) }
}

/** A fresh report takes the same way as a saved one, so both give the same gradebook. */
function resultsOf(report: GradeReport): Results {
  return resultsIn('the grades', csvOf(report))!
}
