/** `samsa grade --roster`: grades the kinds of work that have a weight, and joins them with earlier CSV files into one gradebook. */

import { resolve, sep } from 'node:path'
import { assignmentNamed } from '../../course/assignments/table.ts'
import { kindsOfWork } from '../../course/grade/submissions.ts'
import { ASSIGNMENTS, gradebookOf, type Scheme, weightNames } from '../../course/gradebook/gradebook.ts'
import { gradebookCsv, gradebookText } from '../../course/gradebook/gradebook-report.ts'
import { LAB, PROJECT, type Results, resultsIn } from '../../course/gradebook/results.ts'
import { rosterIn } from '../../course/gradebook/roster.ts'
import { gradePaths } from '../../lab/node/grade/grade-paths.ts'
import { csvOf, type GradeReport, ungradedLines } from '../../lab/node/grade/grade-report.ts'
import { printable } from '../../render/printable.ts'
import { wrongUsage } from '../command-error.ts'
import { gradeBrokers, gradeCourse } from '../course/grade-course.ts'
import { selected } from '../course/selection.ts'
import { ExitCode } from '../exit-codes.ts'
import { prepareOutputs } from '../outputs/prepare-outputs.ts'
import { isFolder, readTextFile } from '../text-file.ts'
import { countedLessons, type GradeOptions } from './grade-options.ts'

const EXAMPLE = 'lab=20,assignments=50,project=30'

/** @throws {CommandError | InvalidPaths} */
export async function gradebook(paths: readonly string[], options: GradeOptions): Promise<ExitCode> {
  const { roster: rosterPath, lang: language } = options
  if (rosterPath === undefined || options.weights === undefined)
    throw wrongUsage(`a gradebook needs --roster FILE and --weights, such as --weights ${EXAMPLE}`)
  const scheme: Scheme = {
    weights: weightsIn(options.weights),
    lessons: options.lessons && countedLessons(options.lessons, language).map(({ id }) => id),
    assignments: options.assignments && selected(options.assignments).map(({ name }) => name),
  }
  const tables = paths.filter((path) => /\.[ct]sv$/i.test(path) && !isFolder(path))
  const outputs = prepareOutputs(options, { inputs: [rosterPath, ...tables] })
  const roster = rosterIn(rosterPath, readTextFile(rosterPath, 'give a CSV file with the students'))
  const earlier = tables.map((path) => resultsIn(path, readTextFile(path, 'give a file of "samsa grade --csv"')))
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
    const [, name = '', weight = ''] = /^(\w+)\s*=\s*(\d{1,6}(?:\.\d+)?)\s*%?$/.exec(pair) ?? []
    if (!weightNames.includes(name) || weights.has(name) || Number(weight) === 0) {
      throw wrongUsage(
        printable(
          `--weights cannot take "${pair}"; give each of ${weightNames.join(', ')} at most once, with a number above 0, as in ${EXAMPLE}`,
        ),
      )
    }
    weights.set(name, Number(weight))
  }
  return weights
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
    const report = await gradePaths(lab, countedLessons(options.lessons, lang), lang)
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
  return resultsIn('the grades', csvOf(report))
}
