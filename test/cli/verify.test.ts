import { describe, expect, test } from 'vitest'
import { findCluster } from '../../src/verify/find-cluster.ts'
import { selfSigned } from '../support/certificate.ts'
import { ports } from '../support/processes/ports.ts'
import { clientId, verifyInTests } from './verify-runs.ts'

const { clusterOf, result } = verifyInTests()

test('a quiet cluster passes, with the warning that nothing changed, and keeps only what it had', async () => {
  const { verify, contents } = await clusterOf(1)
  const { code, stdout } = await verify(['--duration', '0.1', '--json', 'out.json']).ended
  expect(stdout).toMatch(/^PASSED: none of [\d ]+ acknowledged records .*, but no leader or broker changed/)
  expect(stdout).toMatch(/^Groups of both protocols had no anomaly in \d+ commits/m)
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
