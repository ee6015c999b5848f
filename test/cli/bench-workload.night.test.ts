import { readFileSync, writeFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import type { WorkloadBenchmark } from '../../src/bench/workload/run-workload-benchmark.ts'
import { ExitCode } from '../../src/cli/exit-codes.ts'
import { startCluster } from '../../src/cluster/start-cluster.ts'
import { samsaInTests } from '../support/processes/samsa.ts'

const { run, path } = samsaInTests()

/** Starts a cluster whose user may do only this with topics, and only under `billing.`. `access` leads a command there. */
async function teamCluster(
  onTopics: readonly ('Create' | 'Write' | 'Read' | 'Delete')[] = ['Create', 'Write', 'Read', 'Delete'],
) {
  const team = { principal: 'User:team', resourceName: 'billing.', patternType: 'Prefixed' } as const
  const cluster = await startCluster({
    users: { team: 'team-secret' },
    acls: [
      ...onTopics.map((operation) => ({ ...team, resourceType: 'Topic' as const, operation })),
      { ...team, resourceType: 'Group', operation: 'Read' },
      { ...team, resourceType: 'Group', operation: 'Delete' },
      { ...team, resourceType: 'TransactionalId', operation: 'Write' },
    ],
  })
  onTestFinished(() => cluster.close())
  writeFileSync(path('team.properties'), cluster.clientConfig({ user: 'team' }).properties)
  const topics = async () => (await cluster.topics()).map(({ name }) => name).filter((name) => !name.startsWith('__'))
  return { cluster, topics, access: ['--command-config', 'team.properties'] }
}

const smallSweep =
  '--quick --batch-bytes 1k --codecs none --partitions 1 --repeats 1 --seconds 0.01 --no-latency --no-floor'.split(' ')

test('the five uses are measured under the longest prefix, and leave no topic or group behind', async () => {
  const { cluster, topics, access } = await teamCluster()
  const { code, stdout, stderr } = await run(
    ...['bench', '--workload', '--quick', '--rate', '200', '--seconds', '0.2'],
    ...[...access, '--prefix', 'billing.'.padEnd(100, 'x'), '--json', 'uses.json'],
  )
  expect(code, stderr).toBe(0)
  const { runs }: WorkloadBenchmark = JSON.parse(readFileSync(path('uses.json'), 'utf8'))
  expect(runs).toHaveLength(5)
  for (const { workload, records, endToEnd, delay } of runs) {
    expect(stdout).toContain(workload)
    expect(records).toBeGreaterThan(20)
    expect(endToEnd[0]!.us).toBeGreaterThanOrEqual(delay[0]!.us)
  }
  expect(await topics()).toEqual([])
  expect(await cluster.groups()).toEqual([])
})

test('the topics and transactional ids of a sweep have the prefix too', async () => {
  const { topics, access } = await teamCluster()
  const { code, stderr } = await run('bench', ...smallSweep, ...access, '--prefix', 'billing.b', '--json', 'sweep.json')
  expect(code, stderr).toBe(0)
  expect(JSON.parse(readFileSync(path('sweep.json'), 'utf8')).transactions).toHaveLength(1)
  expect(await topics()).toEqual([])
})

test('a forbidden name is reported once, with the option that changes it', async () => {
  const { access } = await teamCluster()
  const { code, stderr } = await run('bench', '--workload', '--quick', ...access)
  expect(stderr.match(/not measured.*/g)).toEqual([expect.stringMatching(/topic samsa-bench-.*choose a --prefix/)])
  expect(code).toBe(ExitCode.failed)
})

test('a user who may not delete topics leaves only one behind, and gets its name', async () => {
  const { topics, access } = await teamCluster(['Create', 'Write', 'Read'])
  const { code, stderr } = await run('bench', ...smallSweep, ...access, '--prefix', 'billing.b')
  const left = await topics()
  expect(left).toHaveLength(1)
  expect(stderr).toContain(`the topic ${left[0]} could not be deleted`)
  expect(code).toBe(ExitCode.failed)
})

test.for([
  ['--prefix billing/bench', 'It takes up to 100 letters'],
  ['--workload chat', 'it takes activity-tracking'],
  ['--workload --codecs lz4', 'cannot be used with'],
  ['--image --rate 5', 'does not apply to --image'],
])('bench %s is rejected', async ([args, message]) => {
  const { code, stderr } = await run('bench', ...args!.split(' '))
  expect(code).toBe(ExitCode.usage)
  expect(stderr).toContain(message)
})
