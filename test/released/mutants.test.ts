/** Released names of mutants keep working after a mutant is renamed. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { realSimulator } from '../../src/campaign/real-simulator.ts'
import { knownMutant } from '../../src/cli/known-mutant.ts'
import { planInFile, withFailure } from '../../src/cli/plan-file.ts'
import { parsePlan } from '../../src/sim/parse/parse.ts'
import type { Plan } from '../../src/sim/plan/plan.ts'

const read = (file: string): unknown => JSON.parse(readFileSync(new URL(file, import.meta.url), 'utf8'))
const names = read('66a5500c/mutants.json') as readonly string[]
const plan = read('plans/kafka-3919.json') as Plan
const RENAMED = 'kafka-3968-directory-not-synced'

test('each name of 66a5500c selects its own mutant, on the command line and in a plan', () => {
  expect(new Set(names.map((name) => knownMutant(name))).size).toBe(113)
  for (const mutant of names) expect(parsePlan({ ...plan, mutant })).toEqual({ plan: { ...plan, mutant } })
})

test('a part of a released name suggests the present one', () => {
  expect(() => knownMutant('3919')).toThrow(`did you mean ${RENAMED}?`)
})

test('a plan has the same hash under both names, and keeps its saved failure', async () => {
  const { hash, violations } = await realSimulator().run(plan)
  expect(await realSimulator().run({ ...plan, mutant: RENAMED })).toMatchObject({ hash, violations })

  const folder = mkdtempSync(join(tmpdir(), 'samsa-alias-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'plan.json')
  writeFileSync(path, JSON.stringify(withFailure(plan, { violation: violations[0]!, hash })))
  expect(planInFile(path, '', RENAMED).failure?.hash).toBe(hash)
  expect(planInFile(path, '', 'log-swapped-in-no-order').failure).toBeUndefined()
})
