/** The first example of the README: its bug is found, explained and replayed, and its fix passes. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { assertSimulation } from '../../../src/service-tests/simulated/index.ts'
import { onlyThorough } from '../../support/amount.ts'
import { root } from '../../support/processes/packed.ts'
import { samsaInTests } from '../../support/processes/samsa.ts'
import { outputOf, writeProject } from '../../support/processes/simulation-files.ts'

const samsa = samsaInTests()
const read = (path: string) => readFileSync(join(root, path), 'utf8')
const files = Object.fromEntries(
  ['payments.sim.ts', 'billing.ts', 'shop.ts'].map((name) => [name, read(`examples/payments/${name}`)]),
)
const fixed = files['billing.ts']!.replace('body: id }', "body: id, headers: { 'Idempotency-Key': id } }")

test('the double charge is found, replayed from another folder, and kept as a test that the fix passes', async ({
  skip,
}) => {
  skip(...onlyThorough)
  writeProject(samsa, files)
  const found = await samsa.run('chaos', '--app', 'payments.sim.ts', '--jobs', '1', '--verbose')
  expect(found.code, outputOf(found)).toBe(10)
  const story = /^CHECK FAILED.*?\n(?= {2}Repeat it)/ms.exec(found.stdout)![0]
  expect(read('docs/testing/simulating-applications.md')).toContain(files['payments.sim.ts'])
  for (const page of ['README.md', 'README.ko.md']) {
    expect(read(page).replaceAll('examples/payments/', '')).toContain(story)
  }
  expect(read('docs/testing/simulating-applications.md')).toContain(story.split('\n', 2).join('\n'))
  const [, plan] = /^Replay it: node \S+ replay (.*)$/m.exec(found.stdout)!
  expect(readFileSync(samsa.path(plan!.replace('plan.json', 'failure.html')), 'utf8')).toContain('<th>billing-2</th>')

  const file = samsa.path('payments.sim.ts')
  await expect(assertSimulation(file, { plan: samsa.path(plan!) })).rejects.toThrow(
    'The saved failure is reproduced exactly.',
  )
  const kept = JSON.parse(/^Keep it as a test: .*?, (.*)\)$/m.exec(found.stdout)![1]!)
  writeFileSync(samsa.path('billing.ts'), fixed)
  expect(await assertSimulation(file, kept)).toMatchObject({ runs: 1, faults: { 'process-kill': 1 } })
  kept.faults[0].trigger.nth = 1000
  await expect(assertSimulation(file, kept)).rejects.toThrow('passes without testing anything')
})

test('the fix passes, and each seed runs the same way twice', async () => {
  writeProject(samsa, { ...files, 'billing.ts': fixed })
  const passed = await samsa.run(
    'chaos',
    '--app',
    'payments.sim.ts',
    '--seeds',
    '7',
    '--jobs',
    '1',
    '--twice',
    '--verbose',
  )
  expect(passed.stdout).toMatch(
    /^PASSED: No check failed, and every seed ran the same way twice\.$.*^Steps taken: billing calls bank/ms,
  )
  expect(passed.code).toBe(0)
})

test('an endless loop is reported with its line', async ({ skip }) => {
  skip(...onlyThorough)
  const main = 'main() {\nfor (;;);\n}'
  writeProject(samsa, {
    'loop.sim.mjs': `export default { always: { a: () => true }, processes: { app: { ${main} } } }`,
  })
  const ended = await samsa.run('chaos', '--app', 'loop.sim.mjs', '--jobs', '1')
  expect(ended.stderr).toMatch(/endless loop: at loop\.sim\.mjs:[12]\n/)
  expect(ended.code).toBe(11)
})
