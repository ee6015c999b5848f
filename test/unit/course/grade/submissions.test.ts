/** Which file is graded for which student, with the names that students and learning platforms give. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { assignmentNamed } from '../../../../src/course/assignments/table.ts'
import { courseReport } from '../../../../src/course/grade/course-report.ts'
import { gradeAll } from '../../../../src/course/grade/grades.ts'
import { kindsOfWork, submissionsIn } from '../../../../src/course/grade/submissions.ts'
import { csvOf, gradescopeOf, gradesText } from '../../../../src/lab/node/grade/grade-report.ts'
import { checkReplaceable } from '../../../../src/real/outputs/output-file.ts'
import { zipOf } from '../../../support/lab/zip.ts'
import { read } from '../../../support/source-tree.ts'

type Files = Readonly<Record<string, string | Uint8Array>>

const log = assignmentNamed('log')!
const starter = read('course/log.ts').text
const solution = (version: string): string => `export function lookUp() {} // ${version}`
const a = solution('a')
const b = solution('b')
const c = solution('c')
const started = (folder: string): Files => ({ [`${folder}/samsa-course.json`]: '{}', [`${folder}/log.ts`]: starter })

function classOf(files: Files): string {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-class-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true })
    writeFileSync(join(folder, name), content)
  }
  return folder
}

/** One line for each student: the name, the number, the id, the version that is graded, and the note. */
async function rowsOf(files: Files, isOneStudent = false): Promise<readonly string[]> {
  const { submissions, ungraded } = await submissionsIn([classOf(files)], 'en', isOneStudent)
  const rows = submissions.map(({ student: { name, number, id }, works }) => {
    const { source, note } = works.get(log)!
    return [name, number, id, source?.text.at(-1), note?.en].join('|').replace(/\|+$/, '')
  })
  return [...rows.sort(), ...ungraded.map(({ path }) => `? ${path.split(/[\\/]/).at(-1)}`)]
}

test.for([
  '20231240_log.ts',
  'log_20231240.js',
  'log20231240.ts',
  'src/log.ts',
  'week1/mine/log.mjs',
  'LOG.TS',
  'Log (1).ts',
  'log-1.ts',
  'log.ts.txt',
  'lgo.ts',
  `${'김민지'.normalize('NFD')}_log.ts`,
])('%s counts instead of the starter', async (name) => {
  const rows = await rowsOf({ ...started('ada'), [`ada/${name}`]: a, 'ada/log.test.ts': b, 'bob/log.ts': c })
  expect(rows).toEqual([expect.stringMatching(/^ada\|\d*\|\|a$/), 'bob|||c'])
})

test.for<readonly [string, Files, readonly string[]]>([
  [
    'Canvas',
    {
      'lovelaceada_2001_9001_log.ts': a,
      'lovelaceada_2001_9002_samsa-course.json': '{}',
      'lovelaceada_2001_9003_election.ts': '',
      'kimminji_LATE_2002_9004_20231240_log-1.ts': b,
      'kimminji_2003_9005_kafka-2.zip': zipOf([['kafka/src/log.ts', c]]),
      'lee_2004_9006_essay.pdf': '%PDF',
    },
    ['kimminji|20231240|2002|b', 'kimminji||2003|c', 'lovelaceada||2001|a', '? lee_2004_9006_essay.pdf'],
  ],
  [
    'Moodle',
    {
      [`${'김민지'.normalize('NFD')}_71_assignsubmission_file_/log.ts`]: a,
      'Ada Lovelace_72_assignsubmission_file/mine.zip': zipOf([['my-kafka/log.ts', b]]),
      'Bob B_73_assignsubmission_file_log.ts': c,
    },
    ['Ada Lovelace||72|b', 'Bob B||73|c', '김민지||71|a'],
  ],
  [
    'Blackboard',
    {
      'Log 1_ada_l_attempt_2030-03-01-10-00-00.txt': 'Name: Ada Lovelace (ada_l)\nAssignment: Log 1',
      'Log 1_ada_l_attempt_2030-03-01-10-00-00_log.ts': a,
      'Log 1_20231240_attempt_2030-03-01-11-00-00_log.ts': c,
      'Log 1_20231240_attempt_2030-03-02-09-00-00_log.ts': b,
    },
    [
      '20231240|20231240|20231240|b|graded Log 1_20231240_attempt_2030-03-02-09-00-00_log.ts, and not Log 1_20231240_attempt_2030-03-01-11-00-00_log.ts',
      'Ada Lovelace||ada_l|a',
    ],
  ],
  [
    'Google Classroom',
    {
      'Log-20300301T100000Z-001.zip': zipOf([
        ['Week 1/log - Ada Lovelace.ts', a],
        ['Week 1/Bob - log.ts', a],
        ['Week 1/log.ts', b],
        ['Week 1/log(1).ts', c],
      ]),
    },
    [
      'Ada Lovelace|||a',
      'Bob|||a',
      '||||not graded, because it is unclear which of log.ts, log(1).ts counts; keep one, or give each student a folder',
    ],
  ],
  [
    'GitHub Classroom',
    { 'my-kafka-submissions/my-kafka-ada-l/log.ts': a, 'my-kafka-submissions/my-kafka-bob-1/src/log.ts': b },
    ['ada-l||ada-l|a', 'bob-1||bob-1|b'],
  ],
  [
    'files and archives with student numbers',
    {
      '20231240_log.ts': a,
      '20231240_log (1).ts': b,
      '20231240_election.ts': '',
      'log_2023-12345_Kim.ts': a,
      '20231242.zip': zipOf([['log.ts', a]]),
      '20231242-1.zip': zipOf([['log.ts', c]]),
    },
    [
      '2023-12345 Kim|2023-12345||a',
      '20231240|20231240||b|graded 20231240_log (1).ts, and not 20231240_log.ts',
      '20231242|20231242||c|graded 20231242-1.zip/log.ts, and not 20231242.zip/log.ts',
    ],
  ],
  [
    'folders and archives that only look alike',
    { 'team-1/log.ts': a, 'team-2/log.ts': b, 'x.zip': zipOf([['log.ts', a]]), 'x (1).zip': zipOf([['log.ts', b]]) },
    ['team-1|||a', 'team-2|||b', 'x (1)|||b', 'x|||a'],
  ],
  [
    'an archive of the class whose name looks like Canvas’s',
    {
      'cs_2030_101_kafka.zip': zipOf([
        ['ada/log.ts', a],
        ['bob/log.ts', b],
      ]),
    },
    ['ada|||a', 'bob|||b'],
  ],
  [
    'a student’s copies',
    {
      ...started('ada'),
      'ada/log.ts': a,
      'ada/old_12_31_log.ts': b,
      'ada/dist/log.js': c,
      ...started('bob'),
      'bob/one/log.ts': a,
      'bob/two/log.ts': b,
    },
    [
      'ada|||a|graded log.ts, and not old_12_31_log.ts',
      'bob||||not graded, because it is unclear which of one/log.ts, two/log.ts counts; keep one, or give each student a folder',
    ],
  ],
  [
    'work that cannot be read',
    { ...started('ada'), ...started('bob'), 'bob/work.7z': '7z' },
    [
      'ada||||not started',
      'bob||||not started; found no solution in work.7z (work.7z: only zip archives with the usual compression can be read; unpack it and grade the folder)',
    ],
  ],
])('%s', async ([, files, rows]) => {
  expect(await rowsOf(files)).toEqual(rows)
})

test('the files of one upload stay together, whatever their names', async () => {
  expect(await rowsOf({ '20231240_log.ts': a, 'election.ts': '' }, true)).toEqual([expect.stringMatching(/\|\|a$/)])
})

test('folders that are given one by one are the students’ own', async () => {
  const folder = classOf({ 'ada/20231240_log.ts': a, 'ada/election.ts': '', 'bob/log.ts': b })
  const studentsIn = async (...names: string[]) =>
    (
      await submissionsIn(
        names.map((name) => join(folder, name)),
        'en',
      )
    ).submissions.map(({ student }) => student.name)
  expect(await studentsIn('ada', 'bob')).toEqual(['ada', 'bob'])
  expect(await studentsIn('bob')).toEqual(['bob'])
})

test('solutions without a marker are recognised as work for the course', async () => {
  expect(await kindsOfWork([classOf({ 'ada_2001_9001_log.ts': a })], 'en')).toMatchObject({
    hasWork: true,
    hasAttempt: false,
  })
  expect(await kindsOfWork([classOf({ 'log.ts': 'console.log(1)' })], 'en')).toMatchObject({ hasWork: false })
})

test('the CSV names the student as text, and explains 0 points', async () => {
  const { submissions, ungraded } = await submissionsIn([classOf(started('=cmd 0231240'))], 'en')
  const grading = { counted: [log], seeds: [1], language: 'en' } as const
  const graded = await gradeAll(submissions, grading, () => undefined)
  const csv = csvOf(courseReport(graded, ungraded, grading))
  const [heading, row] = csv.split('\r\n')
  expect(heading).toMatch(/^\ufeffsubmission,points,log find,.*,log random,note,student,number,id$/)
  expect(row).toMatch(/,0,,,,,,log: not started,'=cmd 0231240,"=""0231240""",$/)
  // The next grading may replace it.
  expect(() => checkReplaceable(join(classOf({ 'grades.csv': csv }), 'grades.csv'), 'result')).not.toThrow()
})

test('a file that was not graded has a row in the table and in the CSV, and a line for Gradescope', () => {
  const path = '=ada_17_4711_work.7z'
  const ungraded = [{ path, problem: { en: 'it cannot be read', ko: '' } }]
  const report = courseReport([], ungraded, { counted: [log], seeds: [1], language: 'en' })
  expect(gradesText(report).split('\n')[1]).toMatch(/^\? +=ada_17_4711_work\.7z$/)
  expect(csvOf(report).split('\r\n')[1]).toBe(`'${path},,,,,,,it cannot be read,'=ada,,17`)
  expect(JSON.parse(gradescopeOf(report))).toMatchObject({
    output: expect.stringContaining(`${path}: it cannot be read`),
    output_format: 'text',
    tests: log.stages.map(({ id, points }) => ({ name: `log ${id}`, score: 0, max_score: points })),
  })
})
