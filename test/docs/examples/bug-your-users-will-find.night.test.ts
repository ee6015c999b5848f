/**
 * The shop's test in `docs/testing/application-tests.md`, in a project that has installed the package and kafkajs. It finds its
 * duplicate in every run, with the message that the page shows. With the page's remedy it passes.
 */

import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { amount } from '../../support/amount.ts'
import { newFolder, pack, printed, root, unpack } from '../../support/processes/packed.ts'

const RUNS = 20
const { folder, remove } = newFolder()
const guide = readFileSync(join(root, 'docs/testing/application-tests.md'), 'utf8')
const blocksOf = (text: string) => [...text.matchAll(/```ts\n([\s\S]*?)```/g)].map(([, block]) => block!)
const example = blocksOf(guide).find((block) => block.includes('assertUnderFaults'))

beforeAll(async () => {
  await unpack((await pack(folder)).file, folder)
  const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { dependencies: object }
  for (const name of [...Object.keys(dependencies), 'vitest', 'fast-check']) {
    mkdirSync(join(folder, 'node_modules', name, '..'), { recursive: true })
    symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name))
  }
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
}, 120_000)
afterAll(remove)

interface Report {
  readonly testResults: readonly {
    readonly assertionResults: readonly { readonly status: string; readonly failureMessages: readonly string[] }[]
  }[]
}

/** Runs the program so many times, as tests of one file. */
async function run(name: string, program: string, times: number) {
  writeFileSync(join(folder, `${name}.ts`), program)
  const runs = Array.from({ length: times }, (_, run) => `import './${name}.ts?run=${run}'\n`)
  writeFileSync(join(folder, `${name}.test.ts`), runs.join(''))
  const report = join(folder, `${name}.json`)
  const vitest = [join(folder, 'node_modules', 'vitest', 'vitest.mjs'), 'run', `${name}.test.ts`]
  await printed(process.execPath, [...vitest, '--reporter=json', `--outputFile=${report}`], folder).catch((error) => {
    if (!existsSync(report)) throw error
  })
  const { testResults } = JSON.parse(readFileSync(report, 'utf8')) as Report
  return testResults.flatMap(({ assertionResults }) => assertionResults)
}

test(`it finds its duplicate in ${RUNS} runs of ${RUNS}`, async () => {
  const results = await run('shop', example!, RUNS)
  const shown = /```text\n([^`]*^steps: [^`]*)```/m.exec(guide)![1]!.trim()
  expect(results.map(({ status }) => status)).toEqual(Array.from({ length: RUNS }, () => 'failed'))
  for (const { failureMessages } of results) expect(failureMessages[0]).toContain(shown)
})

test('an idempotent producer is the remedy', async () => {
  const remedy = example!.replace('.producer()', '.producer({ idempotent: true })')
  expect(remedy).not.toBe(example)
  expect(await run('remedied', remedy, 1)).toMatchObject([{ status: 'passed' }])
})

test('plans are generated and simulated as the page shows', async () => {
  const program = blocksOf(guide).find((block) => block.includes('plans({'))!
  writeFileSync(join(folder, 'plans.mjs'), program.replace('numRuns: 20', `numRuns: ${amount(3, 1)}`))
  expect(await printed(process.execPath, ['plans.mjs'], folder)).toBe('')
})
