/** Marks tables of answers against an exam's folder. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { emptyAnswersCsv } from '../../../src/course/exam/answers.ts'
import type { Exam } from '../../../src/course/exam/exam.ts'
import { examAt, markExam } from '../../../src/course/exam/marks.ts'
import { marksText } from '../../../src/course/exam/marks-report.ts'
import { openQuestions } from '../../../src/course/exam/open-questions.ts'
import { keysCsv, keysPage } from '../../../src/course/exam/pages.ts'
import { inBoth } from '../../../src/lab/bilingual.ts'
import { weeks } from '../../../src/lab/quiz/table.ts'

const allKinds = weeks.flatMap((week) => week.kinds)
const kinds = allKinds.slice(0, 10)
const KEYS = ['ABCDABCDAB', 'CDABCDABCD', 'BADCBADCBA']

/** Paper 2 has the kinds in reverse. A wrong choice is explained by its distance from the right one. */
const exam: Exam = {
  code: 'C0FFEE',
  kinds,
  open: openQuestions.slice(0, 1),
  papers: KEYS.map((key, paper) => ({
    number: paper + 1,
    questions: (paper === 1 ? kinds.toReversed() : kinds).map((kind, index) => {
      const right = 'ABCD'.indexOf(key[index]!)
      const choices = [0, 1, 2, 3].map((at) => {
        const says = inBoth(`<Off> by ${(at - right + 4) % 4}.`, '오답')
        return { text: inBoth('x', 'x'), values: [], misconceptions: at === right ? [] : [{ value: at, says }] }
      })
      return { kind, text: inBoth('', ''), shows: [], asks: [], choices, right, scene: '' }
    }),
  })),
}

function mark(answers: string, others: Readonly<Record<string, string>> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-exam-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const files = { 'keys.csv': keysCsv(exam), 'keys.html': keysPage(exam, 'en'), 'answers.csv': `${answers}\n` }
  for (const [name, text] of Object.entries({ ...files, ...others })) writeFileSync(join(folder, name), text)
  return markExam(examAt(folder)!)
}

const STRING = 'paper,number,name,answers,11\n'
const COLUMNS = `paper,number,name,${Array.from({ length: 11 }, (_, index) => index + 1)}\n`
const pointsOf = async (...given: Parameters<typeof mark>) => (await mark(...given)).rows.map(({ points }) => points)

test.for([
  `${COLUMNS}1,7,Ada,A,b,3,④,ａ,(B),3.0,A,,"A,B",2.5`,
  `${COLUMNS.replace(/\d+/g, 'Q$&')}Paper 1,7,,A,B,C,D,A,B,C,A,-,12,"2,5"`,
  `중간고사\n\n시험지 번호,학생명,${Array.from({ length: 11 }, (_, index) => `${index + 1}번`)}\n1번,김민지,1,2,3,4,1,2,3,1,,*,2.5점`,
  `${STRING}1,7,Ada,abcda bca-(ab),2.5`,
  `${STRING}1,7,Ada,12341231.*,2.5`,
  `${STRING}1,,Max,12341231.*,2.5\n,,Average,,2.5`,
  `${STRING}1,7,Ada,"A,B,C,D,A,B,C,A,,AB",2.5`,
  `${STRING}1,7,Ada,A B C D A B C A - AB,2.5\n2,8,Absent,,\n3,,,,`,
])('%j has seven right choices, a wrong one, none and two', async (table) => {
  expect((await mark(table)).rows).toMatchObject([{ marks: [...'ABCDABCA-*'], points: 9.5 }])
})

test.for([
  [`${STRING}1,7,Ada,ABCDA BCDA,1`, 'has 9 answers for 10 questions'],
  [`${STRING}1,7,Ada,"A,B,C,D,A,B,C,D,AB",1`, 'has 9 answers for 10 questions'],
  [`${STRING}1,7,Ada,1.23412E+09,1`, 'a spreadsheet has rounded'],
  [`${STRING}1,7,Ada,0123012301,1`, 'has "0" for question 1'],
  [`${STRING}1,7,Ada,ABCDABCDAE,1`, 'has "E" for question 10'],
  [`${STRING}1,7,Ada,11111-1111,1\n2,8,Bob,111111-111,1`, 'looks like points'],
  [`${STRING}1,7,Ada,ABCDABCDAB,5`, 'open question 11; give 0 to 4 points'],
  [`${STRING}1,7,Ada,,3`, 'but no answers'],
  [`${STRING},7,Ada,ABCDABCDAB,1`, 'has "" as its paper'],
  [`${STRING}4,7,Ada,ABCDABCDAB,1`, 'from 1 to 3'],
  [`${STRING}2,7,Ada,ABCDABCDAA,1`, 'has 0 right on paper 2, but 9 on paper 1'],
  [`${STRING}1,7,Ada,ABCDABCDAB,1\n1,8,Bob,AAAAABBBBB,1`, 'row 3 has paper 1, as'],
  [`${STRING}1,7,Ada,ACDABCDAB-,1`, '0 right from question 2 on, but 8 if each answer is for the next question'],
  [`${STRING}1,7,Ada,ABBCDABCDA,1`, 'if each answer is for the previous question'],
  [`${STRING}1,007,Ada,ABCDABCDAB,1\n2,7,,CDABCDABCD,1`, 'row 3 has the same student'],
  [STRING + [1, 2, 3, 4].map((id) => `1,${id},,${KEYS[0]},${id + 1}`).join('\n'), 'have 1 problem(s)'],
  [`${STRING}1,,,ABCDABCDAB,1`, 'but no student'],
  [`${STRING}1,2.0271E+11,Ada,ABCDABCDAB,1`, 'a spreadsheet has rounded'],
  ['name,answers\nAda,ABCDABCDAB', "0 columns for the paper's number"],
  [COLUMNS.replace(',4,', ',3,'), '2 columns for question 3'],
  [COLUMNS.replace('11', '12'), 'the exam has 11 questions'],
  [emptyAnswersCsv(exam, 'ko'), 'has no answers'],
] as const)('%j is refused', async ([table, message]) => {
  await expect(mark(table)).rejects.toThrow(message)
})

test("a paper's number counts if it is confirmed, or shared for lack of papers", async () => {
  expect(await pointsOf(`${STRING}2!,7,Ada,ABCDABCDAA,1`)).toEqual([1])
  expect(await pointsOf(STRING + [1, 2, 3, 4].map((id) => `1,${id},,${KEYS[0]},0`).join('\n'))).toEqual([
    10, 10, 10, 10,
  ])
})

test('there is no total until the open questions have their points', async () => {
  expect(await pointsOf(`${STRING}1,7,Ada,${KEYS[0]},`)).toEqual([undefined])
})

test('all tables of answers count, and so does a corrected key', async () => {
  const others = {
    'answers-b.csv': `${STRING}1,7,Ada,CBCDABCDAB,0\n`,
    'keys.csv': keysCsv(exam).replace('\n1,A', '\n1,AC'),
  }
  const marked = await mark(emptyAnswersCsv(exam, 'en'), others)
  expect(marked).toMatchObject({ pointsMax: 14, rows: [{ points: 10 }], keys: { correctedCount: 1 } })
})

test("another exam's keys are refused", async () => {
  const others = {
    'keys.csv': keysCsv({
      ...exam,
      papers: exam.papers.map((paper) => ({ ...exam.papers[0]!, number: paper.number })),
    }),
  }
  await expect(mark(`${STRING}2,7,Ada,AAAAABBBBB,1`, others)).rejects.toThrow('10 of the 10 questions of paper 2')
})

test("another exam's answers are refused, unless their rows are confirmed", async () => {
  const table = (paper: string) =>
    STRING + Array.from({ length: 10 }, (_, id) => `${paper},${id + 1},,AAAAACCCCC,0`).join('\n')
  await expect(mark(table('1'))).rejects.toThrow('30 right of 100 answers')
  expect(await pointsOf(table('1!'))).toEqual(Array(10).fill(3))
})

test('keys that are cut short are refused', async () => {
  const answers = `${STRING}1,7,Ada,${KEYS[0]},1`
  await expect(mark(answers, { 'keys.csv': keysCsv(exam).slice(0, -6) })).rejects.toThrow('question 9 of paper 3')
  await expect(mark(answers, { 'keys.html': keysPage(exam, 'en').slice(0, -99) })).rejects.toThrow('is not as')
})

test('a question is counted across its places, and a mistake across its letters', async () => {
  const rows = ['1,1,,BBCDABCDAB,0', '2,2,,CDABCDABCA,0', '3,3,,D-DCBADCBA,0']
  expect(marksText(await mark(STRING + rows.join('\n')), 'en')).toContain(
    `mistake:\n  3/3  ${kinds[0]!.title.en}\n      2 × <Off> by 1. (as 1 B on paper 1)\n  1/3  ${kinds[1]!.title.en}\n`,
  )
})

test.for(['en', 'ko'] as const)('in %s, the rule tells each kind of question from all others', (language) => {
  expect(new Set(allKinds.map(({ rule }) => rule[language])).size).toBe(allKinds.length)
})
