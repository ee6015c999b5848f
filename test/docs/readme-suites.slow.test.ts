/** Each command in the README's table of property suites catches the bug that stands beside it. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { realSimulator } from '../../src/campaign/real-simulator.ts'
import { mutantNamed } from '../../src/sim/mutants/table.ts'

const ROW = /^\| \*\*.*samsa chaos --workload ([\w-]+)` *\| `([\w-]+)`/gm
const rowsOf = (file: string) =>
  [...readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8').matchAll(ROW)].map((row) => [row[1]!, row[2]!])

test('both READMEs have the same three suites', () => {
  expect(rowsOf('README.md')).toHaveLength(3)
  expect(rowsOf('README.ko.md')).toEqual(rowsOf('README.md'))
})

test.for(rowsOf('README.md'))('the runs of %s are whole, and so are those of %s', ([workload, mutant]) => {
  const { plan } = realSimulator()
  const topology = { workloads: [workload!] }
  for (const seed of [1, 2, 3]) {
    const plans = [plan(seed, null, topology), plan(seed, mutant!, topology), plan(seed, mutant!, undefined)]
    expect(plans.flatMap(({ eventsMax }) => eventsMax ?? [])).toEqual([])
  }
})

test.for(rowsOf('README.md'))('the workload %s catches %s', async ([workload, mutant]) => {
  const simulator = realSimulator()
  for (let seed = 1; seed <= 30; seed++) {
    const { violations } = await simulator.run(simulator.plan(seed, mutant!, { workloads: [workload!] }))
    if (violations.length === 0) continue
    return expect(mutantNamed(mutant!)!.invariants).toContain(violations[0]!.invariant)
  }
  expect.unreachable('the first 30 seeds pass')
})
