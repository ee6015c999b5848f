/** The papers of an exam, and that its keys, Moodle's file and Canvas's file all agree with them. */

import { type FileEntry, TextWriter, Uint8ArrayReader, ZipReader } from '@zip.js/zip.js'
import { XmlDocument, type XmlNode } from 'libxml2-wasm'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { canvasZip } from '../../../src/course/exam/canvas.ts'
import { drawExam, type Exam, type ExamPlan, variantsOf } from '../../../src/course/exam/exam.ts'
import { moodleXml } from '../../../src/course/exam/moodle.ts'
import { keysCsv, keysPage, papersPage } from '../../../src/course/exam/pages.ts'
import { questionHtml } from '../../../src/course/exam/question-html.ts'
import { weeks } from '../../../src/lab/quiz/table.ts'

/** Weeks 4 to 6, with only the kinds that are quick to draw. */
const quickWeeks = weeks
  .slice(3, 6)
  .map((week) => ({ ...week, kinds: week.kinds.filter((kind) => 'pose' in kind && !kind.hasFewAnswers) }))
const plan: ExamPlan = { seed: 11, weeks: quickWeeks, students: 5, questions: 4, open: 2 }
const draw = (change: Partial<ExamPlan>) => drawExam({ ...plan, ...change })

let exam: Exam
beforeAll(async () => {
  exam = await draw({})
})

function parsed(xml: string): XmlDocument {
  const document = XmlDocument.fromString(xml)
  onTestFinished(() => document.dispose())
  return document
}

test('all papers have the same kinds, from every week, in their own variants and order', () => {
  const ids = exam.papers.map(({ questions }) => questions.map(({ kind }) => kind.id))
  for (const ofPaper of ids) expect(ofPaper.toSorted()).toEqual(exam.kinds.map(({ id }) => id).sort())
  expect(new Set(ids.map(String)).size).toBeGreaterThan(1)
  expect(quickWeeks.map(({ kinds }) => kinds.filter((kind) => exam.kinds.includes(kind)).length)).toEqual([2, 1, 1])
  for (const kind of exam.kinds)
    expect(new Set(variantsOf(exam, kind).map((each) => questionHtml(each, 'en'))).size).toBe(5)
  expect(exam.open.map(({ week }) => week)).toEqual([5, 6])
})

test('a seed gives the same papers again, also with more students, and another seed gives others', async () => {
  const more = await draw({ students: 6 })
  expect({ ...more, papers: more.papers.slice(0, 5) }).toEqual(exam)
  const other = await draw({ seed: 12 })
  expect(other.code).not.toBe(exam.code)
  expect(keysCsv(other)).not.toBe(keysCsv(exam))
})

test('the papers say nothing about which choices are right', () => {
  const papers = exam.papers.map((paper) => ({
    ...paper,
    questions: paper.questions.map((each) => ({
      ...each,
      right: 0,
      scene: '',
      choices: each.choices.map((choice) => ({ ...choice, misconceptions: [] })),
    })),
  }))
  const open = exam.open.map((each) => ({ ...each, guide: each.guide.map(() => ({ en: '', ko: '' })) }))
  expect(papersPage({ ...exam, papers, open }, 'en')).toBe(papersPage(exam, 'en'))
})

test("the head that each printed page repeats has the paper's number and a place for the name", () => {
  const heads = papersPage(exam, 'en').match(/<thead>.*?<\/thead>/gs)!
  expect(heads.map((head) => /Paper (\d+).*Name.*Student number/s.exec(head)?.[1])).toEqual(['1', '2', '3', '4', '5'])
})

test('the page and the table of keys have the right letter of each question, in the order of its paper', () => {
  const letters = exam.papers.map(({ questions }) => questions.map(({ right }) => 'ABCD'[right]))
  const rows = keysCsv(exam).trim().split('\r\n')
  expect(rows).toEqual(['paper,1,2,3,4', ...letters.map((each, index) => `${index + 1},${each}`)])
  const page = keysPage(exam, 'ko')
  expect([...page.matchAll(/<div>\d+<b>(.)<\/b>/g)].map(([, letter]) => letter)).toEqual(letters.flat())
  expect(page).toContain(exam.open[0]!.guide[0]!.ko)
})

const expected = () =>
  exam.kinds
    .flatMap((kind) => variantsOf(exam, kind))
    .map((each) => [questionHtml(each, 'ko'), each.choices[each.right]!.text.ko])

test('Moodle gets a category for each kind, with the questions and keys of all papers', () => {
  const quiz = parsed(moodleXml(exam, 'ko'))
  const textsOf = (question: XmlNode) =>
    question.find('questiontext/text | answer[@fraction=100]/text').map(({ content }) => content)
  expect(quiz.find('//question[@type="multichoice"]').map(textsOf)).toEqual(expected())
  expect(quiz.find('//question[@type="category"]')).toHaveLength(4 + 1)
  expect(quiz.find('//question[@type="essay"]/graderinfo')).toHaveLength(2)
})

test('Canvas gets a group for each kind, with the questions and keys of all papers', async () => {
  const entries = await new ZipReader(new Uint8ArrayReader(await canvasZip(exam, 'ko'))).getEntries()
  const textOf = (name: string) =>
    (entries.find(({ filename }) => filename === name) as FileEntry).getData(new TextWriter())
  const path = parsed(await textOf('imsmanifest.xml')).get('//*[local-name()="file"]/@href')!.content
  const quiz = parsed((await textOf(path)).replace(/ xmlns="[^"]*"/, ''))
  const textsOf = (item: XmlNode) => {
    const right = item.get('.//respcondition[setvar]//varequal')!.content
    return item
      .find(`presentation/material/mattext | .//response_label[@ident="${right}"]//mattext`)
      .map(({ content }) => content)
  }
  expect(quiz.find('//section/section/item').map(textsOf)).toEqual(expected())
  expect(quiz.find('//section[selection_ordering//selection_number=1]')).toHaveLength(4)
  expect(quiz.find('//item[.//response_str]')).toHaveLength(2)
})
