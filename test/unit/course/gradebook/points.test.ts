/** Tables of points, and the files that tables come in. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { gradebookOf } from '../../../../src/course/gradebook/gradebook.ts'
import { pointsIn } from '../../../../src/course/gradebook/points.ts'
import { rosterIn } from '../../../../src/course/gradebook/roster.ts'
import { readTable } from '../../../../src/course/gradebook/table-content.ts'

const { students } = rosterIn(
  'roster.csv',
  'name,number,email\nAda Lovelace,007,ada@example.edu\nBob,8,bob@example.edu',
)

function totalsOf(text: string): readonly number[] {
  const book = gradebookOf(students, [pointsIn('Quiz 1.csv', text, 'quiz1')!], { weights: new Map([['quiz1', 1]]) })
  expect([...book.unmatched, ...book.entries.flatMap(({ doubts }) => doubts)]).toEqual([])
  return book.entries.map(({ total }) => total)
}

test.for([
  'number,Quiz 1/20\n7,17\n8,\n',
  'name;Score (out of 10)\nAda Lovelace;8,5\nBob;absent\nAverage;8,5\n',
  '학번,이름,Quiz(1)\n만점,,20\n7.0,,17점\n',
  'Last name,First name,Email address,Grade/10.00\nLovelace,Ada,ada@example.edu,8.50\nOverall average,,,8.50\n',
  'First name,Last name,ID number,Quiz: Quiz 1 (Percentage)\nAda,Lovelace,007,85.00 %\nBob,,8,-\n',
  'Student,ID,SIS User ID,Section,Quiz 1 (170)\n    Points Possible,,,,20.00\n"Lovelace, Ada",11,007,A,17.00\n',
])('the points of %j count', (text) => {
  expect(totalsOf(text)).toEqual([85, 0])
})

test.for([
  ['number,Quiz 1 (20)\n7,17\n', 'needs one maximum'],
  ['number,Quiz 1/20\nmax,25\n7,17\n', 'needs one maximum'],
  ['number,Quiz 1/20\n7,21\n', 'row 2 has "21"'],
  ['number,Quiz 1/20\n7,EX\n', 'row 2 has "EX"'],
  ['number,Quiz 1/20\n7,\n', 'nobody has points'],
  ['number,score/20,total/30\n7,1,1\n', 'both fit quiz1'],
  ['number,name,Quiz 1/20\n7,,17\n,Ada Lovelace,3\n', 'row 2 and Quiz 1.csv, row 3 have points of one student'],
  ['number,Quiz 1/20,number,Quiz 2/20\n7,17,8,3\n', 'has the column "number" twice'],
] as const)('the points of %j are refused', ([text, message]) => {
  expect(() => totalsOf(text)).toThrow(message)
})

test('a student named Max is not the maximum', () => {
  const table = 'first name,last name,number,Quiz/20\nMax,Planck,1,20\n'
  expect(pointsIn('points.csv', table, 'quiz')!.rows).toMatchObject([{ name: 'Max Planck' }])
  expect(() => pointsIn('points.csv', table.replace('/20', ''), 'quiz')).toThrow('needs one maximum')
})

test("a workbook's cells keep their meaning, and its hidden sheet is left out", async () => {
  const path = fileURLToPath(new URL('../../../support/fixtures/tables/formats.xlsx', import.meta.url))
  const row = ['Ada', '85%', '7.25', '=3+4', 'the date 2027-01-03', '1.23412E+19']
  expect(await readTable(path)).toEqual([{ name: 'Sheet', rows: [expect.anything(), row] }])
})

test('a workbook with a roster in two sheets is refused', () => {
  const sheets = ['A', 'B'].map((name) => ({ name, rows: ['name number', 'Ada 1'].map((row) => row.split(' ')) }))
  expect(() => rosterIn('roster.xlsx', sheets)).toThrow('in the sheets "A" and "B"')
})

test.for([
  ['roster.csv', 'José'],
  ['roster.csv', 'Ángel'],
  ['roster.xls', '<table>'],
] as const)('%s with %s in Latin-1 is refused, and not garbled', async ([name, text]) => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-table-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, name), `name,number\n${text},1\n`, 'latin1')
  await expect(readTable(join(folder, name))).rejects.toThrow('save it as .xlsx')
})
