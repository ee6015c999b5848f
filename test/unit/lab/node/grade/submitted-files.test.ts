/** What `samsa grade` finds in archives, and whom it gives the attempts to. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { afterAll, expect, test } from 'vitest'
import { csvOf } from '../../../../../src/lab/node/grade/grade-report.ts'
import { lessonReport } from '../../../../../src/lab/node/grade/lesson-report.ts'
import { submissionsIn } from '../../../../../src/lab/node/grade/submissions.ts'
import { type SubmittedFile, submittedFiles } from '../../../../../src/lab/node/grade/submitted-files.ts'
import { zipOf } from '../../../../support/lab/zip.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-submitted-'))
afterAll(() => rmSync(folder, { recursive: true }))

/** The text or the problem of each file. */
async function read(bytes: Buffer, name = 'class.zip'): Promise<readonly string[]> {
  writeFileSync(join(folder, name), bytes)
  const found: SubmittedFile[] = await Readable.from(submittedFiles([join(folder, name)], 'en')).toArray()
  return found.map((file) => ('text' in file ? file.text : file.problem.en))
}

const files = [
  ['a/', ''],
  ['a/one.txt', 'one'],
  ['two.txt', 'two'],
] as const
const nested = (depth: number): Buffer =>
  depth === 1 ? zipOf([['a.txt', 'a']]) : zipOf([['a.zip', nested(depth - 1)]])

test('archives are read with and without ZIP64, and inside each other', async () => {
  expect(await read(zipOf(files))).toEqual(['one', 'two'])
  expect(await read(zipOf(files, { isZip64: true }))).toEqual(['one', 'two'])
  expect(await read(nested(3))).toEqual(['a'])
})

test('bytes after the end of an archive are ignored', async () => {
  expect(await read(Buffer.concat([zipOf(files), Buffer.from('\r\n')]))).toEqual(['one', 'two'])
})

test.for([
  ['a count of entries that is too low', Buffer.from(zipOf(files).with(-12, 2)), /damaged/],
  ['an incomplete download', zipOf(files).subarray(0, 80), /damaged or incomplete/],
  ['an empty archive', zipOf([]), /no files in it/],
  ['a password', zipOf([['a.txt', 'a']], { flags: 1 }), /password/],
  ['a large entry', zipOf([['a.txt', Buffer.alloc(1_000_001)]]), /more than 1000000 bytes/],
  ['an entry that is larger than it says', zipOf([['a.txt', Buffer.alloc(99_999)]], { declaredSize: 9 }), /damaged/],
  ['a large inner archive', zipOf([['a.zip', 'a']], { declaredSize: 2 ** 30 }), /too large/],
  ['four levels of archives', nested(4), /too deeply nested/],
  ['another kind of archive', zipOf([['a.egg', 'a']]), /only zip archives/],
] as const)('%s is reported with what to do', async ([, bytes, problem]) => {
  expect(await read(bytes)).toEqual([expect.stringMatching(problem)])
})

test('a damaged byte anywhere in an archive never gives a wrong text or an exception', async () => {
  const intact = zipOf([['one.txt', 'one']], { isZip64: true })
  // Without its signature, a file is no archive and is read as text.
  for (let at = 4; at < intact.length; at++) {
    const results = await read(Buffer.from(intact.with(at, intact[at]! ^ 0xff)))
    expect(results).toEqual([expect.stringMatching(/^one$|archive|password|bytes/)])
  }
})

const handed = (...students: readonly string[]) =>
  submissionsIn(
    Readable.from(students.map((student, index) => ({ path: `${index}.txt`, text: `lesson=log&student=${student}` }))),
  )

test('files that may be from different students are never merged silently', async () => {
  const { submissions } = await handed('Kim', 'kim', 'Lee&number=7', 'Park&number=7', 'Kim&number=10', 'KIM&number=1-0')
  expect(submissions.map(({ student, doubt }) => [student.number, doubt?.en])).toEqual([
    ['', expect.stringMatching(/^2 files have this name and no student number/)],
    ['7', expect.stringContaining('several names (Lee, Park)')],
    ['10', undefined],
  ])
})

test.for([
  ['=1+1', "'=1+1"],
  [' @A1', "' @A1"],
  ['a;=1', '"a;\'=1"'],
  ['Kim, "M"', '"Kim, ""M"""'],
  ['a\r\n=1', 'a\\u{d}\\u{a}=1'],
] as const)('the name %j is text in a spreadsheet', async ([name, cell]) => {
  const graded = (await handed(encodeURIComponent(name))).submissions.map((each) => ({ ...each, grades: [] }))
  expect(csvOf(lessonReport(graded, [], [], 'en')).split('\r\n')[1]).toBe(
    `${cell},0.txt,0,,no attempt is for a task that is graded`,
  )
})
