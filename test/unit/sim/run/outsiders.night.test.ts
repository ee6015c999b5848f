import { describe, expect, test } from 'vitest'
import { nodeHost } from '../../../../src/campaign/node-host.ts'
import { type LogDefectName, logDefects } from '../../../../src/sim/faults/backup/log-defects.ts'
import { type DefectName, defects } from '../../../../src/sim/faults/backup/metadata-restorer.ts'
import { DOWNLOAD } from '../../../../src/sim/faults/kinds/disk.ts'
import { type InvalidRequestName, invalidRequests } from '../../../../src/sim/faults/stranger/stranger.ts'
import { voterRequests } from '../../../../src/sim/faults/stranger/voter-requests.ts'
import { backups } from '../../../../src/sim/invariants/disk/faults.ts'
import { restoredLogs } from '../../../../src/sim/invariants/disk/restored/restored-logs.ts'
import { transactionIndexes } from '../../../../src/sim/invariants/disk/transaction-indexes.ts'
import { invalidRequestsAreRefused } from '../../../../src/sim/invariants/responses/refusals.ts'
import type { Fault, Plan } from '../../../../src/sim/plan/plan.ts'
import { nodesIn } from '../../../../src/sim/plan/topology.ts'
import { checkedCounter } from '../../../../src/sim/run/counters.ts'
import { simulate } from '../../../../src/sim/run/simulate.ts'
import { generateClusterPlan } from '../../../../src/sim/swarm/cluster-plan.ts'

const plan: Plan = {
  version: 2,
  profile: 'default',
  seed: 1,
  mutant: null,
  network: {},
  disk: {},
  clock: {},
  settings: { 'metadata.log.max.record.bytes.between.snapshots': '300', 'internal.metadata.log.segment.bytes': '200' },
  nodes: [
    { id: 1, roles: ['controller'] },
    { id: 2, roles: ['broker'] },
  ],
  workload: 'topic-administration',
  topics: [],
  operations: [10, 100, 200, 5000].map((atMs, id) => ({
    id,
    atMs,
    actor: 'admin',
    kind: 'create-topic',
    topic: `topic-${id}`,
    partition: 0,
    count: 1,
  })),
  faults: [],
}

const at = (id: number, atMs: number, strike: Fault['strike']): Fault => ({
  id,
  trigger: { on: 'time', atMs },
  node: 1,
  strike,
})

test.each([
  ['with snapshots', plan.settings],
  ['without snapshots', {}],
])('every defect of a backup %s has its expected outcome', async (_, settings) => {
  const names = Object.keys(defects) as DefectName[]
  const faults = names.map((defect, id) => at(id, 500 + 120 * id, { kind: 'restored-backup', defect, at: id }))
  const { violations, coverage } = await simulate({ ...plan, settings, faults }, nodeHost())
  expect(violations).toEqual([])
  expect(coverage.get(checkedCounter(backups))).toBe(names.length)
})

describe('copies of a partition with transactions', () => {
  const names = Object.keys(logDefects) as LogDefectName[]
  const generated = generateClusterPlan(1, { brokers: 1, controllers: 1, workloads: ['bank-transfers'] })
  const lastMs = Math.max(...generated.operations.map(({ atMs }) => atMs))
  const faults = [1, 2, 3, 5].map((variant, id) => ({
    ...at(id, lastMs - 400 * id, { kind: 'restored-log', defects: names, at: variant }),
    node: nodesIn(generated, 'broker')[0]!,
  }))
  const copying = { ...generated, disk: {}, faults }

  test('are loaded, truncated and compacted with every defect', async () => {
    const { violations, coverage } = await simulate(copying, nodeHost())
    expect(violations).toEqual([])
    expect(coverage.get(checkedCounter(restoredLogs))).toBeGreaterThan(2 * names.length)
    expect(coverage.get(checkedCounter(transactionIndexes))).toBeGreaterThan(0)
  })

  test('show a recovery that trusts a corrupt batch', async () => {
    const { violations } = await simulate({ ...copying, mutant: 'kafka-1112-torn-tail-trusted' }, nodeHost())
    expect(violations[0]?.invariant).toBe(restoredLogs.name)
  })
})

test('a node refuses a damaged download, and fetches the snapshot again', async () => {
  const faults: Fault[] = [
    { id: 1, trigger: { on: 'time', atMs: 1000 }, node: 2, strike: { kind: 'replaced-disk', downMs: 100 } },
    ...[0, 1, 2, 3, 4].map((at): Fault => {
      const trigger = { on: 'disk', operation: 'read', path: DOWNLOAD, nth: 1 } as const
      return { id: at + 2, after: at + 1, trigger, strike: { kind: 'damaged-download', at } }
    }),
  ]
  const settings = { ...plan.settings, 'metadata.max.retention.bytes': '100' }
  const { violations, struck, coverage } = await simulate(
    { ...plan, settings, faults, operations: plan.operations.slice(3) },
    nodeHost(),
  )
  expect(violations).toEqual([])
  expect(struck.get('damaged-download')).toBe(5)
  expect(coverage.get('SnapshotLoaded')).toBeGreaterThan(0)
})

test('a download is damaged in a part that the node has not verified yet', async () => {
  const trigger = { on: 'disk', operation: 'read', path: DOWNLOAD, nth: 2 } as const
  const faults: Fault[] = [
    { id: 1, trigger: { on: 'time', atMs: 1000 }, node: 2, strike: { kind: 'replaced-disk', downMs: 100 } },
    { id: 2, after: 1, trigger, strike: { kind: 'damaged-download', at: 0 } },
  ]
  const settings = { ...plan.settings, 'metadata.max.retention.bytes': '100' }
  const { violations, struck } = await simulate(
    { ...plan, settings, sizes: { snapshotChunkBytes: 100 }, faults, operations: plan.operations.slice(3) },
    nodeHost(),
  )
  expect([violations, struck.get('damaged-download')]).toEqual([[], 1])
})

test('every invalid request gets its error', async () => {
  const requests = Object.keys(invalidRequests) as InvalidRequestName[]
  const faults = [at(1, 2000, { kind: 'invalid-requests', requests })]
  // Without an authorizer, requests about ACLs are not examined.
  const security = {
    clients: 'PLAIN',
    brokers: 'PLAIN',
    controllers: 'PLAIN',
    withoutAcls: 'allow',
    steps: [],
  } as const
  const nodes = [...plan.nodes, { id: 3, roles: ['broker'] as const }]
  const { violations, coverage } = await simulate({ ...plan, nodes, security, faults }, nodeHost())
  expect(violations).toEqual([])
  expect(coverage.get(checkedCounter(invalidRequestsAreRefused))).toBe(
    requests.filter((name) => !(name in voterRequests)).length,
  )
})
