/** A program written against the released version runs as it did; `npm run check` compiles it. */

import { execFile, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { pathOf } from '../support/source-tree.ts'

test('everything that the package exported', async () => {
  const program = fileURLToPath(new URL('programs/public-api.ts', import.meta.url))
  const { stdout } = await promisify(execFile)(process.execPath, ['--import', 'tsx', program])
  expect(stdout).toBe(
    ['useCluster', 'useBroker', 'useSimulator', 'useBenchmark'].map((use) => `${use}: as it was\n`).join(''),
  )
})

test('the exports of 265845d load, and its stream processor prints what it did', async () => {
  const [exports, program] = ['exports', 'stream-processing'].map(
    (name) => new URL(`265845d/programs/${name}.ts`, import.meta.url),
  )
  const args = ['--import', 'tsx', '--import', exports!.href, fileURLToPath(program!)]
  const { stdout } = await promisify(execFile)(process.execPath, args)
  expect(stdout).toBe('/cart, minute 0: 1\n/home, minute 0: 3\n/cart at second 20 is late\n')
})

test.for(['8416bc6f', '3f57c664', 'a87152d1', '389249db'])('the exports of %s load', async (commit) => {
  const imports = ['exports', 'exports-fast-check', 'exports-sim'].flatMap((name) => [
    '--import',
    new URL(`${commit}/programs/${name}.ts`, import.meta.url).href,
  ])
  const args = ['--import', 'tsx', ...imports, '--eval', 'console.log("loaded")']
  expect((await promisify(execFile)(process.execPath, args)).stdout).toBe('loaded\n')
})

const suites = JSON.parse(readFileSync(new URL('a87152d1/properties.json', import.meta.url), 'utf8')) as {
  readonly options: readonly string[]
  /** The guarantees and parts that select each property. */
  readonly properties: Readonly<Record<string, readonly string[]>>
  readonly runs: readonly { readonly args: string; readonly exitCode: number }[]
}

function testProperties(args: string) {
  const { scripts } = JSON.parse(readFileSync(pathOf('package.json'), 'utf8'))
  const [, ...words] = `${scripts['test:properties']} ${args}`.split(' ')
  return spawnSync(process.execPath, words, { cwd: pathOf('.'), encoding: 'utf8' })
}

test('npm run test:properties has the options of a87152d1, and the same words select each property', () => {
  const help = testProperties('--help').stdout
  expect(suites.options.filter((flags) => !help.includes(`\n  ${flags} `))).toEqual([])
  const lines = [...testProperties('--list').stdout.matchAll(/^(\S+) \((.*)\)$/gm)]
  const listed = new Map(lines.map(([, name, words]) => [name, words!.split(', ')]))
  for (const [name, words] of Object.entries(suites.properties))
    expect(listed.get(name), name).toEqual(expect.arrayContaining([...words]))
})

test.for(suites.runs)('npm run test:properties -- $args exits with $exitCode', ({ args, exitCode }) => {
  const { status, stdout, stderr } = testProperties(args)
  expect(status, stdout + stderr).toBe(exitCode)
  if (exitCode === 1) expect(stdout).toContain('Violated: ')
})
