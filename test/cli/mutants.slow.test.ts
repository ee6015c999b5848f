import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { mutants } from '../../src/sim/mutants/table.ts'
import { withoutSignals } from '../support/platform.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, start, path } = samsaInTests()

test('--list prints one line for each mutant, and runs nothing', async () => {
  const { code, stdout } = await run('mutants', '--list')
  expect(code).toBe(0)
  expect(stdout.match(/^\S+(?= +[A-Z])/gm)).toEqual(mutants.map(({ name }) => name))
})

test('--only hunts one mutant, and catches it', async () => {
  const { code, stdout } = await run('mutants', '--only', 'kafka-10533-answered-before-flushed', '--jobs', '1')
  expect(stdout).toContain('1 mutant of 1 caught.')
  expect(code).toBe(0)
})

test('samsa mutants estimates its duration first, and Ctrl-C shows the outcome of each mutant', async ({ skip }) => {
  skip(...withoutSignals)
  const samsa = start(['mutants', '--jobs', '1', '--json', 'mutants.json'])
  await samsa.says(new RegExp(`^${mutants.length} mutants, 1 at a time: about \\d+ min`, 'm'))
  samsa.child.kill('SIGINT')
  const { code, stdout } = await samsa.ended
  expect(code).toBe(130)
  for (const { name } of mutants) expect(stdout).toMatch(new RegExp(`^${name} +(caught|not finished)`, 'm'))
  expect(stdout).toMatch(new RegExp(`^\\d+ mutants? of ${mutants.length} caught\\.$`, 'm'))
  const { mutants: told } = JSON.parse(readFileSync(path('mutants.json'), 'utf8')) as { mutants: readonly object[] }
  expect(told).toHaveLength(mutants.length)
})
