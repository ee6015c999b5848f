/** The README's bugs are caught by the workloads that the guide names. `test/package` checks that `samsa properties` catches them. */

import { expect, test } from 'vitest'
import { realSimulator } from '../../src/campaign/real-simulator.ts'
import { mutantNamed } from '../../src/sim/mutants/table.ts'
import { readmeGuarantees } from '../support/commands/readme-commands.ts'
import { read } from '../support/source-tree.ts'

const rows = [...read('docs/testing/simulation.md').text.matchAll(/^\| \*\*.*\| `([\w-]+)` *\| `([\w-]+)`/gm)].map(
  (row) => [row[1]!, row[2]!],
)

test('both READMEs and the guide to the simulator name the same three bugs', () => {
  const guarantees = readmeGuarantees('README.md')
  expect(guarantees.map(([guarantee]) => guarantee)).toEqual(['ordering', 'durability', 'rebalance'])
  expect(readmeGuarantees('README.ko.md')).toEqual(guarantees)
  expect(rows.map(([, mutant]) => mutant)).toEqual(guarantees.map(([, mutant]) => mutant))
})

test.for(rows)('the runs of %s are whole, and so are those of %s', ([workload, mutant]) => {
  const { plan } = realSimulator()
  const topology = { workloads: [workload!] }
  for (const seed of [1, 2, 3]) {
    const plans = [plan(seed, null, topology), plan(seed, mutant!, topology), plan(seed, mutant!, undefined)]
    expect(plans.flatMap(({ eventsMax }) => eventsMax ?? [])).toEqual([])
  }
})

test.for(rows)('the workload %s catches %s', async ([workload, mutant]) => {
  const simulator = realSimulator()
  for (let seed = 1; seed <= 30; seed++) {
    const { violations } = await simulator.run(simulator.plan(seed, mutant!, { workloads: [workload!] }))
    if (violations.length === 0) continue
    return expect(mutantNamed(mutant!)!.invariants).toContain(violations[0]!.invariant)
  }
  expect.unreachable('the first 30 seeds pass')
})
