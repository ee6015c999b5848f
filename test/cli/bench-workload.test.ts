import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import type { WorkloadBenchmark } from '../../src/bench/workload/run-workload-benchmark.ts'
import { ExitCode } from '../../src/cli/exit-codes.ts'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, path } = samsaInTests()

test('the five uses are measured, and leave no topic or group behind', async () => {
  const cluster = await startCluster({})
  onTestFinished(() => cluster.close())
  const { code, stdout, stderr } = await run(
    ...['bench', '--workload', '--quick', '--rate', '200', '--seconds', '0.2'],
    ...['--bootstrap', cluster.bootstrap[0]!, '--json', 'uses.json'],
  )
  expect(code, stderr).toBe(0)
  const { runs }: WorkloadBenchmark = JSON.parse(readFileSync(path('uses.json'), 'utf8'))
  expect(runs).toHaveLength(5)
  for (const { workload, records, endToEnd, delay } of runs) {
    expect(stdout).toContain(workload)
    expect(records).toBeGreaterThan(20)
    expect(endToEnd[0]!.us).toBeGreaterThanOrEqual(delay[0]!.us)
  }
  expect((await cluster.topics()).filter(({ name }) => name.startsWith('samsa-bench'))).toEqual([])
  expect(await cluster.groups()).toEqual([])
})

test.for([
  ['--workload chat', 'it takes activity-tracking'],
  ['--workload --codecs lz4', 'cannot be used with'],
  ['--image --rate 5', 'does not apply to --image'],
])('bench %s is rejected', async ([args, message]) => {
  const { code, stderr } = await run('bench', ...args!.split(' '))
  expect(code).toBe(ExitCode.usage)
  expect(stderr).toContain(message)
})
