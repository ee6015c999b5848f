/** `samsa course`, and `samsa grade` on its folders, as students and lecturers use them. */

import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import { onlyThorough } from '../support/amount.ts'
import { storedOffsets } from '../support/course/stored-offsets.ts'
import { answers } from '../support/course/table.ts'
import { zipOf } from '../support/lab/zip.ts'
import { Samsa, samsaInTests } from '../support/processes/samsa.ts'
import { pathOf } from '../support/source-tree.ts'

const samsa = samsaInTests()
const FOLDER = '내 과제'
const solved = (name: string): string => answers[name]!.right[0]
const write = (name: string, text: string | Uint8Array): void => writeFileSync(samsa.path(join(FOLDER, name)), text)
const start = (...args: string[]) => samsa.run('course', 'start', FOLDER, ...args)

function course(...args: string[]): Samsa {
  const running = new Samsa(['course', ...args], samsa.path(FOLDER), {}, null)
  onTestFinished(() => void running.child.kill('SIGKILL'))
  return running
}

test('a student starts, fails with a consequence and a hint, and passes', async () => {
  await start('--lang', 'ko', '--assignments', 'idempotence')
  const page = samsa.path(`${FOLDER}/failures/idempotence-retry.html`)
  expect(await course('check').ended).toMatchObject({ code: 10, stdout: 'idempotence.ts: 시작하지 않음\n' })
  const failed = await course('check', 'idempotence', '--hint').ended
  expect(failed.code).toBe(10)
  expect(failed.stdout).toMatch(/order-1 주문이 로그에 두 번.*decide\(\{ epoch: 0.*→ \{ kind: 'append' \}.*힌트: /s)
  expect(existsSync(page)).toBe(true)
  // As Windows PowerShell writes a file.
  write('idempotence.ts', Buffer.from(`\ufeff${solved('idempotence').replaceAll('\n', '\r\n')}`, 'utf16le'))
  await start('--assignments', 'idempotence')
  expect(await course('check').ended).toMatchObject({ code: 0, stdout: expect.stringContaining('10점 중 10점') })
  expect(existsSync(page)).toBe(false)
})

test('the optional stage runs only for a solution that attempts it, and costs no point', async ({ skip }) => {
  skip(...onlyThorough)
  await start('--assignments', 'consumer')
  expect((await course('check', 'consumer').ended).stdout).not.toContain('optional')
  write('consumer.ts', `${solved('consumer')}\n${storedOffsets.right[0].replace('offset <= (', 'offset < (')}`)
  expect(await course('check').ended).toMatchObject({
    code: 10,
    stdout: expect.stringMatching(/✓ random.*✗ offsets.*paid twice.*10 of 10 points/s),
  })
}, 400_000)

test('a wrong folder, assignment or stage is a usage error', async () => {
  const refused = (text: string) => ({ code: 64, stderr: expect.stringContaining(text) })
  expect(await samsa.run('course', 'check')).toMatchObject(refused('samsa course start'))
  await start('--assignments', 'log')
  expect(await course('check', 'raft').ended).toMatchObject(refused('choose from log, producer'))
  expect(await course('check', 'election').ended).toMatchObject(refused('election.ts is missing'))
  expect(await course('check', '--stage', 'easy').ended).toMatchObject(refused('choose from find, search'))
  expect(await course('up').ended).toMatchObject(refused('no assignment in this folder is started'))
})

test('the starters type-check in their folder, and the workflow awards all points', async ({ skip }) => {
  await start('--classroom')
  execFileSync(process.execPath, [pathOf('node_modules/typescript-native/bin/tsc')], { cwd: samsa.path(FOLDER) })
  const path = samsa.path(`${FOLDER}/.github/workflows/classroom.yml`)
  const steps: { with?: { 'max-score'?: number } }[] = parse(readFileSync(path, 'utf8')).jobs['run-autograding-tests']
    .steps
  expect(steps.reduce((sum, step) => sum + (step.with?.['max-score'] ?? 0), 0)).toBe(90)
  const actionlint = process.env['SAMSA_ACTIONLINT']
  if (actionlint === undefined) return skip('set SAMSA_ACTIONLINT to the path of actionlint')
  execFileSync(actionlint, [path])
})

test('a released folder gets a new assignment, keeps its files, and still type-checks', async () => {
  execFileSync('tar', ['-xzf', pathOf('test/released/8416bc6f/course.tar.gz')], { cwd: samsa.path('.') })
  renameSync(samsa.path('course'), samsa.path(FOLDER))
  const read = (name: string): string => readFileSync(samsa.path(join(FOLDER, name)), 'utf8')
  const names = readdirSync(samsa.path(FOLDER), { recursive: true, encoding: 'utf8' }).filter((name) =>
    /\.(ts|md|json|yml)$/.test(name),
  )
  const before = names.map(read)
  await start('--assignments', 'transactions')
  expect(names.map(read)).toEqual(before)
  write('new.json', JSON.stringify({ extends: './tsconfig.json', files: ['transactions.ts'] }))
  execFileSync(process.execPath, [pathOf('node_modules/typescript-native/bin/tsc'), '-p', 'new.json'], {
    cwd: samsa.path(FOLDER),
  })
  expect(read('handouts/transactions.md')).toContain('lastStableOffset')
})

test('broken submissions get a message with their file, and cost no other stage or student a point', async ({
  skip,
}) => {
  skip(...onlyThorough)
  // Only the stage `search` has such an index, and `random`, which includes its sweep.
  const inSearch = (code: string) => solved('log').replace('let [low', `if (index.size > 100) { ${code} }; let [low`)
  const students: Record<string, readonly [string, RegExp]> = {
    syntax: ['\nexport function lookUp( {', /,0,.*log\.ts:2 has a syntax error/],
    unexported: ['function lookUp() {}', /,0,.*log\.ts does not export the function lookUp/],
    throws: [inSearch('null.x'), /,6,.*log\.ts:3 threw TypeError/],
    loops: [inSearch('for (;;);'), /,6,.*log\.ts: lookUp: it has not returned/],
    hoards: [
      inSearch('for (const all = []; ; ) all.push(new Array(1e6).fill(0.5))'),
      /,6,.*log\.ts: .*(memory|not returned)/,
    ],
    exits: [inSearch('process.exit(0)'), /,6,.*log\.ts:3: process\.exit is not available/],
    'really exits': [inSearch('globalThis.process.exit(0)'), /,6,.*log\.ts: the process has ended/],
    mistypes: [inSearch("return '0'"), /,6,.*log\.ts: lookUp must return/],
    '가 나': [solved('log'), /,10,2,2,2,2,2,/],
  }
  const files = Object.entries(students).map(([name, [text]]): [string, string] => [`${name}/log.ts`, text])
  writeFileSync(samsa.path('class.zip'), zipOf([...files, ['syntax/samsa-course.json', '{}'], ['essay.pdf', '%PDF']]))
  const { code, stderr } = await samsa.run('grade', 'class.zip', '--csv', 'grades.csv')
  expect(code).toBe(1)
  expect(stderr).toMatch(/\[9\/9\].*essay\.pdf: it is in no folder/s)
  const rows = readFileSync(samsa.path('grades.csv'), 'utf8').split('\n')
  for (const [name, [, row]] of Object.entries(students))
    expect(rows.find((each) => each.includes(`/${name},`))).toMatch(row)
}, 400_000)

test('a single file gets the same results for Gradescope twice, even if it draws random numbers', async ({ skip }) => {
  skip(...onlyThorough)
  mkdirSync(samsa.path(FOLDER))
  write('idempotence.js', solved('idempotence').replace('if (same)', 'if (same && Math.random() < 0.9)'))
  const results = async (): Promise<string> => {
    await samsa.run(
      'grade',
      FOLDER,
      '--assignments',
      'idempotence,log',
      '--seeds',
      '471147',
      '--gradescope',
      'results.json',
    )
    return readFileSync(samsa.path('results.json'), 'utf8')
  }
  const first = await results()
  expect(await results()).toBe(first)
  expect(first).toContain('the producer is stuck')
  expect(first).not.toContain('471147')
  expect(JSON.parse(first).tests[0]).toMatchObject({ name: 'log find', score: 0, max_score: 2, output: 'not started' })
})

test('all nine solutions run in a real cluster that another client can use', async () => {
  await start()
  for (const name of Object.keys(answers)) write(`${name}.ts`, solved(name))
  write('log.ts', solved('log').replace('const view', "console.log('my recovery'); const view"))
  const up = course('up', '--stop-on-eof')
  const [, brokers, directory] = await up.says(/ready (\S+)\n.*data is in (.*)\. Try/)
  const producer = new Kafka({ brokers: brokers!.split(','), logLevel: logLevel.NOTHING }).producer({
    idempotent: true,
  })
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: '{"id":"x","customer":"X","amount":7}' }] })
  await producer.disconnect()
  for (const line of [/bank: X 7/, /bank: guest/, /app-b: assigned orders/, /audit: 0 payment-1/]) await up.says(line)
  up.child.stdin!.write('kill 2\nstart 2\n')
  await up.says(/Broker 2 is down.*my recovery/s)
  expect((await up.stop()).code).toBe(0)
  expect(existsSync(directory!)).toBe(false)
})

test('an invalid result ends the real cluster with the call', async () => {
  await start()
  write('election.ts', solved('election').replace('>= 0', ''))
  expect(await course('up').ended).toMatchObject({
    code: 10,
    stdout: expect.stringMatching(/must return true or false.*grantVote\(/s),
  })
})
