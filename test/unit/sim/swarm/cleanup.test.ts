import { expect, test } from 'vitest'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import type { Features } from '../../../../src/sim/plan/features.ts'
import { generateClusterPlan } from '../../../../src/sim/swarm/cluster-plan.ts'
import { cleanupOf } from '../../../../src/workloads/cleanup/topic-cleanup.ts'
import { workloads } from '../../../../src/workloads/table.ts'

function planOf(workload: string, cleanup: Features['cleanup']) {
  return generateClusterPlan(1, { controllers: 1, brokers: 1, workloads: [workload], features: { cleanup } })
}

test.for(workloads.filter(({ writesRecords }) => writesRecords))(
  '$name can have retention and compaction',
  ({ name }) => {
    const plan = planOf(name, 'both')
    expect(cleanupOf(plan)).toEqual({ deletes: true, compacts: true })
    expect(Object.keys(plan.settings)).toEqual(
      expect.arrayContaining(['log.retention.check.interval.ms', 'log.cleaner.backoff.ms']),
    )
    expect(parsePlan(plan)).toHaveProperty('plan')
  },
)

test.for([
  ['bank-transfers', 'none', { deletes: false, compacts: false }],
  ['bank-transfers', 'retention', { deletes: true, compacts: false }],
  ['bank-transfers', 'compaction', { deletes: false, compacts: true }],
  ['changing-tables', 'retention', { deletes: true, compacts: true }],
] as const)('%s with the feature %s has %j', ([workload, feature, cleanup]) => {
  expect(cleanupOf(planOf(workload, feature))).toEqual(cleanup)
})

test.for([
  [{ actor: 'writer-0', topic: 'x' }, 'actor'],
  [{ actor: 'janitor', topic: '' }, 'topic'],
] as const)('a plan is refused if it has a deletion with %j', ([fields, field]) => {
  const plan = planOf('messaging', 'none')
  const send = plan.operations.find(({ kind }) => kind === 'send')!
  const operations = [
    { ...send, actor: 'writer-0' },
    { ...send, id: send.id + 1, kind: 'delete-records', ...fields },
  ]
  expect(parsePlan({ ...plan, operations })).toMatchObject({ at: ['operations', 1, field] })
})
