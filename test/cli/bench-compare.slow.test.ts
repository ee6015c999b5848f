import { readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { expect, test } from 'vitest'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, path } = samsaInTests()
const report = resolve('test/released/benchmark')

/** Writes a result of commit 265845d with other runs for producing. */
function sampleWith(
  change: (runs: number[]) => unknown,
  fields: { settings?: object; [name: string]: unknown } = {},
): string {
  const sample = JSON.parse(readFileSync(`${report}/result.json`, 'utf8'))
  for (const { produceRecords } of sample.throughput) produceRecords.runs = change(produceRecords.runs)
  writeFileSync(
    path('after.json'),
    JSON.stringify({ ...sample, ...fields, settings: { ...sample.settings, ...fields.settings } }, null, 2),
  )
  return 'after.json'
}

test('a result that is 20 % slower is a regression, unless the threshold allows it', async () => {
  const slower = sampleWith((runs) => runs.map((rate) => rate * 0.8))
  const strict = await run('bench', 'compare', report, slower)
  expect(strict.stdout).toMatch(/produce +1 KiB +all +lz4 .* 0\.80 .* REGRESSION/)
  expect(strict.code).toBe(10)
  const lenient = await run('bench', 'compare', report, slower, '--threshold', '45')
  expect(lenient.stdout).toMatch(/No proven regression beyond 45 % in \d+ figures: 0 improved/)
  expect(lenient.code).toBe(0)
})

test.for([
  [/line \d+: throughput\[0\]\.produceRecords\.runs\[0\] .*must be a number/, () => ['fast'], {}, []],
  [/have no point in common/, () => [], { throughput: [], tail: [], settings: { partitions: [7] } }, []],
  [/throughput\[\d+\]\.target .*must be/, () => [], { targets: ['Samsa'] }, []],
  [/differ in --replicas \(1 and 3\)/, () => [], { settings: { replicas: 3, inFlight: 5 } }, []],
  [/It takes produce, catch-up read/, () => [], {}, ['--require', 'speed']],
  [/--repeats applies to a measurement/, () => [], {}, ['--repeats', '4']],
] as const)('a comparison is refused: %s', async ([reason, change, fields, options]) => {
  const { code, stderr } = await run('bench', 'compare', report, sampleWith(change, fields), ...options)
  expect(stderr).toMatch(reason)
  expect(code).toBe(64)
})
