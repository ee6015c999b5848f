/** `samsa grade`, as a lecturer uses it: on a folder of what students have saved, and as Gradescope's autograder. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { zipOf } from '../support/lab/zip.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, path } = samsaInTests()

const tried = (student: string, rest: string): string => `lesson=offsets&student=${encodeURIComponent(student)}&${rest}`
const idle = 'task=twice&kill=billing@100-200'
const fallen = 'task=never&kill=billing@9100-10000&kill=billing@13100-14000&kill=billing@17400-18000&with=commit-first'

function handIn(name: string, text: string, encoding: 'utf8' | 'utf16le' = 'utf8'): string {
  mkdirSync(path('class/Kim_1234_file'), { recursive: true })
  writeFileSync(path(`class/${name}`), text, encoding)
  return `class/${name}`
}

test('a class gets a report and a CSV of who solved what, with the reason and the line of each attempt', async () => {
  handIn('ada.txt', `\ufeffsamsa lab: Ada\r\n${tried('Ada', idle)}\r\n${tried('Ada', fallen)}\r\n`, 'utf16le')
  handIn('Kim_1234_file/samsa-lab-민지.txt', `samsa lab: =민지\n${tried('=민지', idle)}\n`)
  handIn('.DS_Store', 'nothing')
  const { code, stdout, stderr } = await run('grade', 'class', '--lessons', 'offsets', '--csv', 'grades.csv')
  expect([code, stderr]).toEqual([0, ''])
  expect(stdout).toMatch(/^✓ +offsets +student\n0\/4 +-✗-- +=민지\n1\/4 +-✗✓- +Ada\n/)
  expect(stdout).toContain(
    `\nAda\n  offsets 2: It was idle when it went down. Kill it while it processes records.\n    ${tried('Ada', idle)}\n  Not tried: offsets 1, offsets 4\n`,
  )
  expect(readFileSync(path('grades.csv'), 'utf8').split('\r\n')).toEqual([
    '\ufeffstudent,files,solved,offsets 1,offsets 2,offsets 3,offsets 4,number,note',
    "'=민지,class/Kim_1234_file/samsa-lab-민지.txt,0,,0,,,,offsets 2: It was idle when it went down. Kill it while it processes records.",
    'Ada,class/ada.txt,1,,0,1,,,',
    '',
  ])
})

test('the archive of a class, in Korean: two students of one name, and a row for each unreadable file', async () => {
  const attempt = (number: string) => `${tried('김민지', `number=${number}&${idle}`)}\n`
  const inCp949 = Buffer.concat([Buffer.from('b1e8b9cec1f6', 'hex'), Buffer.from('_2\\lab.txt')])
  const archive = zipOf([
    [`${'김민지'.normalize('NFD')}_1/mine.zip`, zipOf([['lab.txt', attempt('20240010')]])],
    [inCp949, attempt('020240002')],
    ['이수_3/보고서.hwp', 'no text'],
    ['__MACOSX/._lab.txt', 'metadata'],
  ])
  writeFileSync(path('lms.zip'), archive)
  const { code, stderr } = await run('grade', 'lms.zip', '--lessons', 'offsets', '--csv', 'grades.csv', '--lang', 'ko')
  expect([code, stderr]).toEqual([
    1,
    expect.stringMatching(/^lms.zip\/이수_3\/보고서.hwp: 풀이가 들어 있지 않습니다.*\n$/),
  ])
  expect(readFileSync(path('grades.csv'), 'utf8').split('\r\n')).toEqual([
    '\ufeffstudent,files,solved,offsets 1,offsets 2,offsets 3,offsets 4,number,note',
    expect.stringMatching(/^김민지,lms.zip\/김민지_2\/lab.txt,0,,0,,,"=""020240002""","?offsets 2: 종료/),
    expect.stringMatching(/^김민지,lms.zip\/김민지_1\/mine.zip\/lab.txt,0,,0,,,20240010,"?offsets 2: 종료/),
    expect.stringMatching(/^,lms.zip\/이수_3\/보고서.hwp,,,,,,,풀이가 [^,]*$/),
    '',
  ])
})

test('a course folder among attempts is not run, and the attempts keep their grades', async () => {
  handIn('ada.txt', tried('Ada', fallen))
  handIn('samsa-course.json', '{}')
  handIn('log.js', 'export function lookUp() {}')
  const { stdout, stderr } = await run('grade', 'class')
  expect(stdout).toMatch(/1\/\d+ .*Ada/)
  expect(stderr).toMatch(/^Grading only the lab's attempts.*log\.js: /s)
})

test('one submission for Gradescope, in Korean', async () => {
  const file = handIn('ada.txt', `${tried('Ada', idle)}\n`)
  const { code } = await run('grade', file, '--lessons', 'offsets', '--gradescope', 'results.json', '--lang', 'ko')
  expect(code).toBe(0)
  const test = (number: number, output: unknown) => {
    return { name: `offsets ${number}`, score: 0, max_score: 1, output, visibility: 'visible' }
  }
  expect(JSON.parse(readFileSync(path('results.json'), 'utf8'))).toEqual({
    output: 'Ada',
    output_format: 'text',
    test_output_format: 'text',
    tests: [
      test(1, '시도하지 않았습니다.'),
      test(2, expect.stringMatching(`^종료되었을 때 .*\n${tried('Ada', idle).replaceAll('.', '\\.')}$`)),
      test(3, '시도하지 않았습니다.'),
      test(4, '시도하지 않았습니다.'),
    ],
  })
})

test('an attempt that cannot be graded is named with the reason, and Gradescope still gets results', async () => {
  const files = [
    handIn('report.pdf', '%PDF-1.7'),
    handIn('large.txt', 'a'.repeat(1_000_001)),
    handIn('old.txt', 'lesson=magic&task=x'),
  ]
  const { code, stdout, stderr } = await run('grade', 'class', '--lessons', 'in-sync', '--gradescope', 'results.json')
  expect(code).toBe(1)
  for (const file of files) {
    expect(stdout).toMatch(new RegExp(`^\\? +${file}$`, 'm'))
    expect(stderr).toContain(`${file}: `)
  }
  expect(stderr).toMatch(
    /report\.pdf: there is no attempt in it; ask for the text file that "Hand in" on the page saves/,
  )
  expect(stderr).toMatch(/old\.txt: this version of samsa has no such lesson: lesson=magic&task=x/)
  const { output, tests } = JSON.parse(readFileSync(path('results.json'), 'utf8'))
  expect(output).toContain('there is no attempt in it')
  expect(tests.map(({ score }: { score: number }) => score)).toEqual([0, 0, 0, 0, 0])
})

test.each([
  [['nowhere'], /cannot read nowhere: there is no such file; give files that students have handed in, or folders/],
  [['.', '--lessons', 'offsets,magic'], /there is no lesson magic; --lessons takes a list of pub-sub, log, /],
  [['.', '--csv', 'no/such/folder.csv'], /cannot write no\/such\/folder\.csv/],
])('samsa grade %j is refused, with what to do', async (args, reason) => {
  const { code, stderr } = await run('grade', ...args)
  expect(code).toBe(64)
  expect(stderr).toMatch(reason)
})

test('an empty folder fails, because nothing was graded', async () => {
  const { code, stderr } = await run('grade', '.')
  expect([code, stderr]).toEqual([1, '.: there are no files in it\n'])
})
