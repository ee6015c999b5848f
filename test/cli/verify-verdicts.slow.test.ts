import { expect, test } from 'vitest'
import { withoutSignals } from '../support/platform.ts'
import { logs, quickly, verifyInTests } from './verify-runs.ts'

const { clusterOf, result } = verifyInTests()

test('transactions pass, also if the response to a commit is lost, and their topic is removed', async () => {
  const { cluster, verify, contents } = await clusterOf(1)
  cluster.respond('EndTxn', { closeConnection: true, carriedOut: true })
  const { code, stdout } = await verify(['--duration', '0.2', '--transactions']).ended
  expect(stdout).toMatch(/^PASSED: .*, and \d+ transactions were atomic.*^Transactions \d+ committed, /ms)
  expect(code).toBe(0)
  expect(result().transactions).toMatchObject({ protocol: 'v2', incomplete: null, damageCount: 0 })
  expect(await contents()).toEqual(['samsa-verify-of-another-run'])
})

test('a commit that is refused but executed is an aborted read', async () => {
  const { cluster, verify } = await clusterOf(1)
  cluster.respond('EndTxn', { error: 'PRODUCER_FENCED', carriedOut: true })
  const { code, stdout } = await verify(['--duration', '0.05', '--transactions']).ended
  expect(stdout).toMatch(/^FAILED: 1 anomaly in \d+ transactions.*ANOMALY G1a: transaction 0, 2 records/s)
  expect(code).toBe(10)
})

test('a client that may not use groups passes, and the report says that they were not judged', async () => {
  const { cluster, verify } = await clusterOf(1)
  cluster.respond('FindCoordinator', { error: 'GROUP_AUTHORIZATION_FAILED', times: Infinity })
  const { code, stdout } = await verify(['--duration', '0.05']).ended
  expect(stdout).toMatch(/^PASSED.*\nConsumer groups were not judged\./)
  expect(stdout).toContain('classic protocol: not judged, because this client may not use the group')
  expect([code, result().leftovers]).toEqual([0, []])
})

test('a cluster without the consumer protocol is judged with the classic one', async () => {
  const { cluster, verify } = await clusterOf(1)
  cluster.respond('ConsumerGroupHeartbeat', { error: 'UNSUPPORTED_VERSION', times: Infinity })
  const { code, stdout } = await verify(['--duration', '0.05']).ended
  expect(stdout).toMatch(/^PASSED.*\nA group of the classic protocol had no anomaly/)
  expect(stdout).toContain('consumer protocol: not judged, because the cluster does not offer this protocol')
  expect(code).toBe(0)
})

test('a broker that stays dead makes the run inconclusive, unless its removal is allowed', async () => {
  const { cluster, during } = await clusterOf(3)
  const light = ['--no-group', '--rate', '20']
  const allowing = await during(...light, '--allow-removal', '3', '--allow-removal', '9')
  const strict = await during(...light, '--timeout', '6')
  cluster.brokers[2]!.kill()
  expect(await allowing.end()).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^PASSED.*, but broker 3 did not end in sync/),
    stderr: expect.stringContaining('names broker 9, which the cluster does not list'),
  })
  expect(await strict.end()).toMatchObject({
    code: 11,
    stdout: expect.stringMatching(/^INCONCLUSIVE: .*broker 3 did not come back/s),
  })
  expect(result().recovery.brokers[2]).toMatchObject({ id: 3, replicasHeld: 6, outages: 1, end: 'unreachable' })
})

test('a failing script makes the run inconclusive', async () => {
  const { verify } = await clusterOf(1)
  const { code, stdout } = await verify(['--during', 'exit 3', '--no-group', ...quickly]).ended
  expect(stdout).toMatch(/^INCONCLUSIVE: The script exited with code 3/)
  expect(code).toBe(1)
})

test('after Ctrl-C it still judges the run and removes its topic and its groups', async ({ skip }) => {
  skip(...withoutSignals)
  const { verify, contents } = await clusterOf(1)
  const samsa = verify([])
  await logs(samsa, /the load runs/)
  expect(await contents()).toHaveLength(5)
  samsa.child.kill('SIGINT')
  expect(await samsa.ended).toMatchObject({ code: 130, stdout: expect.stringMatching(/^PASSED.*UTC, interrupted/s) })
  expect(await contents()).toEqual(['samsa-verify-of-another-run'])
})

test('if the topic is refused, it says why and deletes nothing', async () => {
  const { cluster, verify } = await clusterOf(1)
  const { code, stderr } = await verify(['--replicas', '3']).ended
  expect(stderr).toMatch(/cannot create its topic: .*INVALID_REPLICATION_FACTOR.*lower --replicas\n$/)
  expect(code).toBe(1)
  expect(cluster.requestCounts).not.toHaveProperty('DeleteTopics')
})
