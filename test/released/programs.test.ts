/** A program written against the released version runs as it did; `npm run check` compiles it. */

import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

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

test.for(['8416bc6f', '3f57c664'])('the exports of %s load', async (commit) => {
  const imports = ['exports', 'exports-fast-check', 'exports-sim'].flatMap((name) => [
    '--import',
    new URL(`${commit}/programs/${name}.ts`, import.meta.url).href,
  ])
  const args = ['--import', 'tsx', ...imports, '--eval', 'console.log("loaded")']
  expect((await promisify(execFile)(process.execPath, args)).stdout).toBe('loaded\n')
})
