import { expect, test } from 'vitest'
import { chaosJson } from '../../../../src/campaign/report/chaos-json.ts'
import { chaosPage } from '../../../../src/campaign/report/chaos-page.ts'
import { tallyLines } from '../../../../src/campaign/report/tally.ts'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import { excuseCounter, runCounters } from '../../../../src/sim/run/counters.ts'
import { blankCharts, chaosReport } from '../../../support/sim/made-up-report.ts'

const coverage = new Map([
  ['used the excuse a delay', 1200],
  ['runs that used the excuse a delay', 2],
  ['used the excuse deleted records', 9],
  ['runs that used the excuse deleted records', 7],
])
const report = chaosReport({ coverage })

test('a run counts once for each excuse that it has used', () => {
  expect(runCounters({} as Plan, new Map([[excuseCounter('a delay'), 5]]))).toContain(
    'runs that used the excuse a delay',
  )
})

test('the summary names the excuses of the most runs first, and has no line if none applied', () => {
  expect(tallyLines(report)).toContain('Excused because Kafka allows it: deleted records (7 runs); a delay (2 runs).')
  expect(tallyLines(chaosReport()).join()).not.toContain('Excused')
})

test('the page and the JSON result have the counts of every excuse', () => {
  const html = chaosPage([{ title: 'A campaign', report }], blankCharts)
  expect(html).toMatch(/a delay<\/td><td class="n">2<\/td><td class="n">1\D200</)
  expect(chaosJson(report)).toMatchObject({
    excuses: { 'a delay': { times: 1200, runs: 2 }, 'the whole cluster': { times: 0, runs: 0 } },
  })
})
