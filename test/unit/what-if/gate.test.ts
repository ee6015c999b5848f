import { expect, test } from 'vitest'
import { isAllowed, verdictOf } from '../../../src/search/result.ts'
import { questions } from '../../../src/sim/plan/what-if.ts'
import { casesOf, type FailOn } from '../../../src/what-if/report/gate.ts'
import type { WhatIfResult } from '../../../src/what-if/result.ts'

const finding = { incident: 'the leader is killed', message: 'a record is lost', story: [], timing: null }
const result = {
  answers: {
    ...Object.fromEntries(questions.map((each) => [each, { level: null, finding: null }])),
    lost: { level: 'one', finding },
  },
  tried: [{ level: 'two', incident: 'two are killed', undecided: { questions: ['skipped'], reason: 'no recovery' } }],
  gaps: [{ reason: 'Not modelled: racks.', questions: ['lost', 'readsStop'], level: 'one' }],
} as unknown as WhatIfResult

test.for<[FailOn, string]>([
  [{ lost: 'routine' }, 'passed'],
  [{ lost: 'one' }, 'failed'],
  [{ lost: 'disaster' }, 'failed'],
  [{ skipped: 'one' }, 'passed'],
  [{ skipped: 'two' }, 'incomplete'],
  [{ readsStop: 'routine' }, 'passed'],
  [{ readsStop: 'one' }, 'incomplete'],
  [{ reordered: 'disaster' }, 'passed'],
])('with the limit %j the outcome is %s', ([failOn, outcome]) => {
  const cases = casesOf(result, failOn, { replayCommand: () => 'replay', page: undefined })
  expect(cases.filter((each) => each.outcome !== 'skipped')).toMatchObject([{ name: Object.keys(failOn)[0], outcome }])
})

test('without any limit, nothing is judged, so a found harm is no pass', () => {
  const cases = casesOf(result, {}, { replayCommand: () => 'replay', page: undefined })
  expect([verdictOf({ cases }), cases.every(isAllowed)]).toEqual(['incomplete', true])
})
