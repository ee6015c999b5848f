import { expect, test } from 'vitest'
import { chaosJson } from '../../../../src/campaign/report/chaos-json.ts'
import { chaosPage } from '../../../../src/campaign/report/chaos-page.ts'
import { brokenLines, verdictLines } from '../../../../src/campaign/report/tally.ts'
import { annotationsOf, junitOf } from '../../../support/campaign/ci-outputs.ts'
import { blankCharts, chaosReport } from '../../../support/sim/made-up-report.ts'

const report = chaosReport({
  broken: (['implementation', 'protocol', 'guarantee'] as const).map((category, seed) => {
    const violation = { kind: 'safety', category, invariant: `S${seed}`, message: 'wrong', atUs: 0, event: 0 } as const
    return { seed, mutant: null, violation, plan: null }
  }),
})

test('the verdict counts the seeds of each category, guarantees first', () => {
  expect(verdictLines(report).slice(0, 3)).toEqual([
    '1 seed violated a guarantee.',
    '1 seed violated a rule of the protocol.',
    '1 seed violated a check of this implementation.',
  ])
})

test.each([
  ['the terminal', () => brokenLines(report).join()],
  ['JUnit', () => junitOf(report)],
  ['annotations', () => annotationsOf(report).join()],
  ['the page', () => chaosPage([{ title: 'A campaign', report }], blankCharts)],
])('in %s, every failure starts with its category', (_name, output) => {
  expect(output()).toMatch(
    /Guarantee violated: wrong.*Protocol rule violated: wrong.*Implementation check violated: wrong/s,
  )
})

test('programs still get the same names, kinds and order', () => {
  expect(junitOf(report)).toContain('<testcase name="S2" classname="samsa.chaos" time="0"><failure type="safety"')
  const bySeed = report.broken.map(({ violation: { category } }) => ({ category, kind: 'safety', message: 'wrong' }))
  const categories = bySeed.toReversed().map(({ category }) => ({ category, failedSeeds: 1 }))
  expect(chaosJson(report)).toMatchObject({ violations: bySeed, causes: bySeed, categories })
})
