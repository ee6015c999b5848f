import { expect, test } from 'vitest'
import { planText } from '../../../src/campaign/plan-text.ts'
import { allOperations } from '../../../src/sim/plan/all-operations.ts'
import { defaultPlan } from '../../../src/sim/swarm/default-plan.ts'

test('a plan file holds its plan, with each operation and fault on one line', () => {
  const plan = { ...defaultPlan(7), story: 'Two\n  "lines".', absent: undefined }
  const text = planText(plan)
  expect(JSON.parse(text)).toEqual(plan)
  const lines = new Set(text.match(/^ *\{.*\}/gm)!.map((line) => JSON.stringify(JSON.parse(line))))
  expect([...allOperations(plan), ...plan.faults].filter((entry) => !lines.has(JSON.stringify(entry)))).toEqual([])
})
