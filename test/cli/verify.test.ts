import { describe, expect, test } from 'vitest'
import { findCluster } from '../../src/verify/find-cluster.ts'
import { selfSigned } from '../support/certificate.ts'
import { withoutSignals } from '../support/platform.ts'
import { ports } from '../unit/verify/doctor/ports.ts'
import { clientId, logs, quickly, verifyInTests } from './verify-runs.ts'

const { clusterOf, result } = verifyInTests()

test('a quiet cluster passes, with the warning that nothing changed, and keeps only what it had', async () => {
  const { verify, contents } = await clusterOf(1)
  const { code, stdout } = await verify(['--duration', '0.1', '--json', 'out.json']).ended
  expect(stdout).toMatch(/^PASSED: none of [\d ]+ acknowledged records .*, but no leader or broker changed/)
  expect(code).toBe(0)
  const { totals, settings, clusterChanged } = result('out.json')
  expect(totals).toMatchObject({ stored: totals.acknowledged, lost: 0, failed: 0, unknown: 0 })
  expect(settings).toMatchObject({ partitions: 2, replicationFactor: 1, minInsyncReplicas: 1, idempotent: true })
  expect(clusterChanged).toBe(false)
  expect(await contents()).toEqual(['samsa-verify-of-another-run'])
})

test('without idempotence a lost response duplicates records, and the report says why', async () => {
  const { cluster, verify } = await clusterOf(1)
  cluster.respond('Produce', { clientId, closeConnection: true, carriedOut: true })
  const { code, stdout } = await verify(['--duration', '0.05', '--no-idempotence', '--no-group']).ended
  expect(stdout).toMatch(/^FAILED: \d+ duplicated, .*\nA producer without idempotence allows duplicates/)
  expect(code).toBe(10)
})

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

test('a failing script makes the run inconclusive', async () => {
  const { verify } = await clusterOf(1)
  const { code, stdout } = await verify(['--during', 'exit 3', '--no-group', ...quickly]).ended
  expect(stdout).toMatch(/^INCONCLUSIVE: The script exited with code 3/)
  expect(code).toBe(1)
})

test('after Ctrl-C it still judges the run and removes its topic and its group', async ({ skip }) => {
  skip(...withoutSignals)
  const { verify, contents } = await clusterOf(1)
  const samsa = verify([])
  await logs(samsa, /the load runs/)
  expect(await contents()).toHaveLength(3)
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

describe('an address that cannot be used is explained', () => {
  const { closed, broker } = ports()
  test.each([
    ['no broker', () => closed(), /nothing listens there/],
    ['TLS', () => broker({ tls: selfSigned() }), /expects TLS; .*--command-config/],
    ['SASL', () => broker({ sasl: ['PLAIN'] }), /log in with SASL \(PLAIN\); .*--command-config/],
  ])('%s', async (_name, listen, message) => {
    const bootstrap = [{ host: '127.0.0.1', port: await listen() }]
    await expect(findCluster({ bootstrap }, () => undefined)).rejects.toThrow(message)
  })
})
