import { expect, test } from 'vitest'
import type { BatchingResult } from '../../../../src/bench/cluster/cluster-benchmark.ts'
import { quickSettings } from '../../../../src/bench/cluster/settings.ts'
import { adviceObstacle, adviceOf, adviceSentence } from '../../../../src/bench/report/advice.ts'
import { adviceLines } from '../../../../src/bench/report/advice-tables.ts'
import { benchPage } from '../../../../src/bench/report/bench-page.ts'
import { benchmarkOf, trialOf } from '../../../support/bench-results.ts'

const usual = trialOf(5, 'none', [7, 7, 7], 1_000)
const compressed = trialOf(5, 'lz4', [7, 7, 7], 400)
const patient = trialOf(25, 'lz4', [31, 32, 33], 390)
const report = (...batching: BatchingResult[]) => benchmarkOf({ batching })
const verdicts = (...batching: BatchingResult[]) =>
  adviceOf(report(...batching))[0]!.trials.map(({ verdict }) => verdict)

test('the page recommends what saved bytes or batches, with the lines to paste beside the defaults', () => {
  const benchmark = report(usual, compressed, patient)
  expect(adviceSentence(benchmark)).toMatch(
    /^For 5 000 records per second without keys, from 4 producers.*use linger.ms=5 with lz4, or linger.ms=25 with lz4 if records may wait/,
  )
  const page = benchPage(benchmark, () => '')
  expect(page).toContain('<td>defaults: 5 ms, none</td><td>7.00</td><td>714</td><td>5.0</td>')
  expect(page).toContain(
    '<pre tabindex="0">linger.ms=25\nbatch.size=16384\ncompression.type=lz4</pre><figcaption>If records may wait 25\u00a0ms: 39\u00a0%',
  )
})

test.for([
  ['small', trialOf(25, 'lz4', [8, 8, 8], 950)],
  ['within the noise', trialOf(25, 'lz4', [6, 30, 30], 1_000)],
] as const)('if a gain is %s, the settings are called equal', ([, trial]) => {
  expect(adviceSentence(report(usual, trial))).toMatch(/keep the defaults\.$/)
  expect(adviceLines(report(usual, trial)).join()).toContain(
    'linger.ms=25 with lz4 does not clearly differ from the defaults',
  )
})

test('a setting that fell behind is neither recommended nor compared with', () => {
  const behind = (trial: BatchingResult) => ({ ...trial, keptUp: false })
  expect(verdicts(usual, behind(patient), patient, patient)).toEqual([
    'defaults',
    'fell behind',
    'recommended',
    'no gain',
  ])
  expect(adviceSentence(report(behind(usual), patient))).toMatch(/use linger.ms=25 with lz4\.$/)
  expect(adviceSentence(report(behind(usual), behind(patient)))).toMatch(/no setting kept up\.$/)
})

test.for([
  ['A quick run', { ...report(usual, patient), settings: quickSettings }],
  ['needs 3 rounds', report(usual, trialOf(25, 'lz4', [32, 32], 390))],
  ['of a second or more', report(usual, { ...patient, producer: { ...patient.producer, measureMs: 400 } })],
] as const)('there is no advice, but the reason "%s"', ([reason, benchmark]) => {
  expect([adviceSentence(benchmark), adviceLines(benchmark)]).toEqual([undefined, []])
  expect(adviceObstacle(benchmark)).toContain(reason)
})

test('a stored result without a client’s batching keeps its table, and gives no advice', () => {
  const { producer: _producer, ...stored } = patient
  expect(adviceOf(report(stored))).toEqual([])
  expect(benchPage(report(stored), () => '')).toContain('Latency by batch size and linger time')
})
