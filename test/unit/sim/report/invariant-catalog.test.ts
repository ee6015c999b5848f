import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { realSimulator } from '../../../../src/campaign/real-simulator.ts'
import { invariants as watched } from '../../../../src/sim/invariants/table.ts'
import { mutants } from '../../../../src/sim/mutants/table.ts'
import { checkedInvariants, statementOf } from '../../../../src/sim/report/invariant-catalog.ts'
import { runCounters, SHORT_RUNS } from '../../../../src/sim/run/counters.ts'
import { anomalies } from '../../../../src/workloads/checker/anomalies.ts'
import { oracleAnomalies } from '../../../../src/workloads/oracles/oracle-anomalies.ts'
import { madeUpPlan } from '../../../support/campaign/fake-simulator.ts'

const all = checkedInvariants({ coverage: new Map(), seeds: 0 })

test('every invariant of the table is listed once, with its own statement', () => {
  expect(watched.map(({ name }) => statementOf(name))).toEqual(watched.map(({ statement }) => statement))
  expect(new Set(all.map(({ name }) => name)).size).toBe(all.length)
})

test('everything that catches a mutant has a statement or a definition', () => {
  const names = new Set(mutants.flatMap(({ invariants }) => invariants))
  const noticed = new Set([...Object.keys(anomalies), ...Object.keys(oracleAnomalies)])
  expect([...names].filter((name) => statementOf(name) === undefined && !noticed.has(name))).toEqual([])
})

test('a statement consists of full sentences without the codes of invariants', () => {
  for (const { statement } of all) {
    expect(statement).toMatch(/^[A-Z].*\.$/)
    expect(statement).not.toMatch(/\b[SL]\d/)
  }
})

const plan = {
  ...madeUpPlan(1),
  services: [{ kind: 'registry', nodes: [], settings: {}, topics: [], operations: [] }],
}

test("a service's checks count only in the runs that have that service", () => {
  const coverage = new Map(runCounters(plan, new Map()).map((counter) => [counter, 1]))
  const areas = checkedInvariants({ coverage, seeds: 1 }).flatMap(({ area, runs }) => (runs > 0 ? [area] : []))
  expect([...new Set(areas)]).toEqual(['Every run', 'Schema registry', 'Services'])
})

test('the final checks do not count in a short run', () => {
  const coverage = new Map([[SHORT_RUNS, 1]])
  for (const counter of runCounters(plan, coverage)) coverage.set(counter, 1)
  const checked = checkedInvariants({ coverage, seeds: 1 }).flatMap(({ name, runs }) => (runs > 0 ? [name] : []))
  expect(checked).toEqual([
    'assertions of the broker hold',
    'the broker does not throw',
    'time goes on',
    'services do not throw',
  ])
})

test('an invariant counts as checked only in runs that reached its condition', async () => {
  const released = readFileSync(new URL('../../../released/plans/kafka-3919.json', import.meta.url), 'utf8')
  const { coverage } = await realSimulator().run({ ...JSON.parse(released), mutant: null })
  const runs = Object.fromEntries(checkedInvariants({ coverage, seeds: 1 }).map(({ name, runs }) => [name, runs]))
  expect(runs).toMatchObject({ 'S10 idempotence': 1, 'time goes on': 1, 'S19 compaction': 0 })
  expect(runs).toMatchObject({ 'the mirror catches up': 0, 'the registry answers': 0, 'L6 groups get stable': 0 })
})
