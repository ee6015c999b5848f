import { expect, test } from 'vitest'
import { type Case, verdictOf } from '../../../src/search/result.ts'

const held: Case = { name: 'held', outcome: 'passed' }
const found: Case = { name: 'found', outcome: 'failed', kind: 'safety', message: 'a record is lost' }
const untried: Case = { name: 'untried', outcome: 'incomplete', message: 'a fault was not tried' }
const stopped: Case = { name: 'stopped', outcome: 'interrupted', message: 'after 3 seeds' }

test.each([
  ['passed', [held, { name: 'unused', outcome: 'skipped' }]],
  ['incomplete', [held, untried]],
  ['incomplete', [held, { ...untried, isAllowed: true }]],
  ['failed', [untried, found, held]],
  ['interrupted', [found, stopped]],
] as const)('the verdict is that of the gravest case: %s', (verdict, cases) => {
  expect(verdictOf({ cases })).toBe(verdict)
})
