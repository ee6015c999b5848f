import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { samsaProgram } from '../../../src/cli/program.ts'
import { casesOfRun, countSkips, missingCases } from '../../../tools/ci/audit.ts'
import { features, parseCase } from '../../../tools/ci/features.ts'
import type { RecordedTest } from '../../../tools/ci/recorder.ts'
import { filesIn, isThere, pathOf, read } from '../../support/source-tree.ts'

const cases = Object.values(features).flat().map(parseCase)

test('the table of features has every command', () => {
  const names = samsaProgram([], () => undefined).commands.flatMap((command) => {
    const name = `samsa ${command.name()}`
    const below = command.commands.map((each) => `${name} ${each.name()}`)
    // The subcommands of the others are verbs such as list and show, which one test uses together.
    return { bench: [name, ...below], course: below }[command.name()] ?? name
  })
  expect(
    Object.keys(features)
      .filter((name) => name.startsWith('samsa '))
      .sort(),
  ).toEqual(names.sort())
})

test('the cases of every feature are in files that run on every push', () => {
  expect(cases.filter(({ files }) => !files.some(isThere))).toEqual([])
})

test('the cases from the README are commands that .ci/run takes from it', () => {
  const commands = execFileSync(process.execPath, [pathOf('.ci/readme-commands.mjs')], { encoding: 'utf8' })
  expect(cases.filter(({ files, part }) => files.includes('README.md') && !commands.includes(part))).toEqual([])
})

const parts = /^parts='\n([^']*)'/m
  .exec(read('.ci/run').text)![1]!
  .split('\n')
  .map((line) => line.split(/ +/))

test('every slow file is in exactly one part of .ci/run', () => {
  const folders = parts.flatMap(([, ...ofPart]) => ofPart)
  const slow = filesIn('test', '.slow.test.ts')
  expect(slow.length).toBeGreaterThan(0)
  expect(slow.filter((file) => folders.filter((folder) => file.includes(folder)).length !== 1)).toEqual([])
})

test('the hosted workflow runs every part of .ci/run, and CONTRIBUTING describes each', () => {
  const names = parts.map(([name]) => name)
  expect(read('.github/workflows/ci.yml').text).toContain(`part: [${names.join(', ')}]`)
  for (const name of names) expect(read('CONTRIBUTING.md').text).toContain(`| \`.ci/run ${name}\``)
})

const recorded = (file: string, name: string, state: RecordedTest['state'], reason = ''): RecordedTest => ({
  file: `test/${file}.test.ts`,
  name,
  state,
  reason,
})

test('a case counts only if a test of its own file has passed', () => {
  const tests = [
    recorded('a', 'it works: twice', 'passed'),
    recorded('a', 'it refuses', 'skipped'),
    recorded('a', 'it refuses', 'failed'),
    recorded('b', 'it refuses', 'passed'),
  ]
  expect(missingCases(tests, { sorting: ['a: works: twice', 'a: refuses'] })).toEqual([
    'sorting: no test "a: refuses" passed',
  ])
})

test('a run of some parts must pass the cases of each file that it has run', () => {
  const tests = [recorded('a.slow', 'it works', 'passed'), recorded('a.slow', 'it refuses', 'skipped')]
  const required = casesOfRun(tests, { sorting: ['a: works', 'a: refuses'], merging: ['b: works', 'b: refuses'] })
  expect(missingCases(tests, required)).toEqual(['sorting: no test "a: refuses" passed'])
  // The case may be in the quick file, which has not run.
  expect(casesOfRun(tests, { sorting: ['a: refuses'] }, () => true)).toEqual({ sorting: [] })
})

test('a skip is expected only with its file and its reason', () => {
  const tests = [
    recorded('a', 'one', 'skipped', 'needs Go'),
    recorded('a', 'two', 'skipped', 'needs Go'),
    recorded('a', 'three', 'skipped', 'needs Java'),
    recorded('b', 'four', 'skipped', 'needs Go'),
    recorded('b', 'five', 'passed'),
  ]
  expect(countSkips(tests, [['test/a', 'needs Go']])).toMatchObject([
    { count: 2, reason: 'needs Go', isExpected: true },
    { count: 1, reason: 'needs Java', isExpected: false },
    { count: 1, reason: 'needs Go', isExpected: false },
  ])
})
