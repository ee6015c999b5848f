/** The runs of `samsa verify` that wait for elections and timeouts. */

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { clientId, logs, verifyInTests } from './verify-runs.ts'

const { clusterOf, result, path } = verifyInTests()

test('transactions stay atomic while their coordinator is killed', async () => {
  const { cluster, during } = await clusterOf(3)
  const { end } = await during('--transactions')
  const coordinator = await cluster.leaderOf('__transaction_state', 0)
  coordinator.kill()
  const ended = cluster.requestCounts.EndTxn ?? 0
  await expect.poll(() => cluster.requestCounts.EndTxn, { timeout: 30_000 }).toBeGreaterThan(ended + 5)
  await coordinator.start()
  expect(await end()).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^PASSED.* were atomic\..*no transactions for/s),
  })
})

test('a cluster that refuses transactions is inconclusive, and the report says why', async () => {
  const { cluster, verify } = await clusterOf(1)
  const transactions = { error: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED', times: Infinity } as const
  cluster.respond('EndTxn', transactions)
  const { code, stdout } = await verify(['--transactions', '--timeout', '3']).ended
  expect(stdout).toMatch(/^INCONCLUSIVE: No transaction was committed \(TRANSACTIONAL_ID_AUTHORIZATION_FAILED\)/)
  expect(code).toBe(11)
})

test('with acks=1 the records that an isolated leader acknowledged are reported as lost', async () => {
  const { cluster, during } = await clusterOf(3)
  const options = ['--partitions', '1', '--no-group', '--rate', '100', '--allow-removal', '1,2,3']
  const { samsa, topic, end } = await during('--acks', '1', ...options)
  const leader = await cluster.leaderOf(topic, 0)
  cluster.partition(
    [leader.id],
    [1, 2, 3].filter((id) => id !== leader.id),
  )
  await logs(samsa, /leads partition 0/)
  leader.kill()
  const { code, stdout } = await end()
  expect(stdout).toMatch(/^FAILED: \d+ lost.*\nacks=1 allows this loss/)
  expect(stdout).toMatch(/no reads on partition 0 for .*NOT_YET_READABLE/)
  expect(code).toBe(10)
  const { totals, clusterChanged } = result()
  expect(totals.acknowledged - totals.lost + totals.duplicated).toBe(totals.stored)
  expect(clusterChanged).toBe(true)
  const page = readFileSync(path('report/index.html'), 'utf8')
  expect(page).toMatch(/<path class="damage"[^>]*><title>[^<]*LOST: /)
  expect(page).not.toMatch(/<b>|<script|src=|href=/)
})

test('a restart is a gap with its errors, and a gap above the limit fails the run', async () => {
  const { cluster, during } = await clusterOf(1)
  const { samsa, end } = await during('--min-gap-ms', '200', '--max-gap-ms', '200')
  cluster.brokers[0]!.kill()
  await logs(samsa, /broker 1 is unreachable/)
  await cluster.brokers[0]!.start()
  const { code, stdout } = await end()
  expect(stdout).toMatch(/^FAILED: a gap lasted .*; the limit is 200 ms/)
  for (const service of ['writes', 'reads']) expect(stdout).toMatch(new RegExp(`no ${service} on .*NETWORK_EXCEPTION`))
  expect([code, result().hasDamage]).toEqual([11, false])
})

test('if nothing is acknowledged, the run is inconclusive and does not start the script', async () => {
  const { cluster, verify } = await clusterOf(1)
  cluster.respond('Produce', { clientId, error: 'NOT_ENOUGH_REPLICAS', times: Infinity })
  const { code, stdout, stderr } = await verify(['--during', 'true', '--timeout', '2', '--min-gap-ms', '100']).ended
  expect(stdout).toMatch(/^INCONCLUSIVE: No record was acknowledged on partitions 0, 1 \(NOT_ENOUGH_REPLICAS\)/)
  expect(stderr).not.toContain('running')
  expect(code).toBe(11)
})

test('an unfinished final read is inconclusive, and a topic that cannot be removed is named', async () => {
  const { cluster, during } = await clusterOf(1)
  const { topic, end } = await during('--timeout', '3')
  cluster.respond('Fetch', { clientId, error: 'KAFKA_STORAGE_ERROR', times: Infinity })
  cluster.respond('DeleteTopics', { clientId, error: 'TOPIC_DELETION_DISABLED' })
  const { code, stdout } = await end()
  expect(stdout).toMatch(/^INCONCLUSIVE: The final read did not finish on partitions 0, 1.*KAFKA_STORAGE_ERROR/)
  expect(stdout).toContain(`samsa.js topics delete ${topic} --bootstrap ${cluster.bootstrap[0]}`)
  expect([code, result().totals.lost]).toEqual([11, 0])
})

test('an interruption ends the script too', async () => {
  const { during, contents } = await clusterOf(1)
  const { samsa } = await during()
  samsa.child.kill('SIGTERM')
  expect(await samsa.ended).toMatchObject({ code: 130, stdout: expect.stringMatching(/^INCONCLUSIVE: The script was/) })
  expect(await contents()).toEqual(['samsa-verify-of-another-run'])
})

test.for([
  [['TxnOffsetCommit'], ['transactions'], 'no new transaction of the load was committed'],
  [
    ['Produce', 'Fetch', 'OffsetCommit'],
    ['writes', 'reads', 'commits', 'transactions'],
    'could no longer read on partition 0',
  ],
] as const)(
  'a run is inconclusive if %j never succeed again',
  { timeout: 120_000 },
  async ([requests, parts, doubt]) => {
    const { cluster, during } = await clusterOf(1)
    const { end } = await during('--transactions', '--partitions', '1', '--rate', '20', '--timeout', '6')
    for (const request of requests) cluster.respond(request, { error: 'TOPIC_AUTHORIZATION_FAILED', times: Infinity })
    expect(await end()).toMatchObject({ code: 11, stdout: expect.stringContaining(doubt) })
    expect(result().stuck.map(({ part }) => part)).toEqual(parts)
  },
)
