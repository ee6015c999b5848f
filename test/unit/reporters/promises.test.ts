import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { realSimulator } from '../../../src/campaign/real-simulator.ts'
import { checkedInvariants } from '../../../src/reporters/checked.ts'
import { promiseOf, promises } from '../../../src/reporters/promises.ts'
import { invariants as watched } from '../../../src/sim/invariants/table.ts'
import { mutants } from '../../../src/sim/mutants/table.ts'
import { anomalies } from '../../../src/workloads/checker/anomalies.ts'
import { oracleAnomalies } from '../../../src/workloads/oracles/oracle-anomalies.ts'

test('every judge has its promise in plain words', () => {
  const judges = watched
  expect(judges.length).toBeGreaterThan(40)
  expect(judges.map(({ name }) => name).filter((name) => promiseOf(name) === undefined)).toEqual([])
})

test('what catches a mutant has words, whoever notices it', () => {
  const names = new Set(mutants.flatMap(({ invariants }) => invariants))
  const noticed = new Set([...Object.keys(anomalies), ...Object.keys(oracleAnomalies)])
  expect([...names].filter((name) => promiseOf(name) === undefined && !noticed.has(name))).toEqual([])
})

test('a promise is one sentence without code names', () => {
  for (const promise of Object.values(promises).flatMap((group) => Object.values(group))) {
    expect(promise).toMatch(/^[A-Z][^.]*\.$/)
    expect(promise).not.toMatch(/\b[SL]\d/)
  }
})

test('an invariant counts as checked only in runs that exercised its subject', async () => {
  const released = readFileSync(new URL('../../released/plans/kafka-3919.json', import.meta.url), 'utf8')
  const { coverage } = await realSimulator().run({ ...JSON.parse(released), mutant: null })
  const runs = Object.fromEntries(checkedInvariants({ coverage, seeds: 1 }).map(({ name, runs }) => [name, runs]))
  expect(runs).toMatchObject({ 'S10 idempotence': 1, 'time goes on': 1, 'S19 compaction': 0 })
  expect(runs).toMatchObject({ 'the mirror catches up': 0, 'the registry answers': 0, 'L6 groups get stable': 0 })
})
