import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { writePlan } from '../../../src/campaign/write-plan.ts'
import { allOperations } from '../../../src/sim/plan/all-operations.ts'
import { defaultPlan } from '../../../src/sim/swarm/default-plan.ts'

test('a plan file holds its plan, with each operation and fault on one line', () => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-plan-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const plan = { ...defaultPlan(7), story: 'Two\n  "lines".', absent: undefined }
  writePlan(join(folder, 'plan.json'), plan)
  const text = readFileSync(join(folder, 'plan.json'), 'utf8')
  expect(JSON.parse(text)).toEqual(plan)
  const lines = text.match(/^ *\{.*\}/gm)!.map((line) => JSON.parse(line))
  expect(lines).toEqual(expect.arrayContaining([...allOperations(plan), ...plan.faults]))
})
