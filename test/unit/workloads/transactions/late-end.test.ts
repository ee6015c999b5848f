/** KAFKA-17754 from end to end: the abort of one transfer arrives between the debit and the credit of the next. */

import { expect, test } from 'vitest'
import { apis } from '../../../../src/protocol/apis.ts'
import type { Plan } from '../../../../src/sim/plan/plan.ts'
import { simulate } from '../../../../src/sim/run/simulate.ts'
import { judgeHistory } from '../../../../src/workloads/judge-history.ts'
import { bankTransfers } from '../../../../src/workloads/transactions/bank-transfers/bank-transfers.ts'
import type { PlannedTransaction } from '../../../../src/workloads/workload.ts'
import { immediateHost } from '../../../support/worlds/immediate-host.ts'

function run(producer: Pick<PlannedTransaction, 'protocol'>, strictTransactions: boolean) {
  const transfer = (id: number, ending: Pick<PlannedTransaction, 'end' | 'pauseMs'>) => ({
    id,
    atMs: 0,
    actor: 'teller',
    kind: 'transfer',
    topic: '',
    partition: 0,
    count: 1,
    transaction: { transactionalId: 'teller', timeoutMs: 10_000, ...producer, ...ending },
  })
  const plan: Plan = {
    version: 2,
    profile: 'default',
    seed: 1,
    mutant: null,
    settings: {},
    network: {},
    disk: {},
    clock: {},
    nodes: [{ id: 1, roles: ['controller', 'broker'] }],
    workload: bankTransfers.name,
    strictTransactions,
    topics: [{ name: 'checking', partitions: 2, settings: {} }],
    operations: [transfer(0, { end: 'abort', pauseMs: 0 }), transfer(1, { end: 'commit', pauseMs: 2000 })],
    faults: [
      {
        id: 1,
        trigger: { on: 'request', api: apis.endTxn.key, nth: 1 },
        strike: { kind: 'late-message', byMs: 1000, resetsSender: true },
      },
    ],
  }
  return simulate(plan, immediateHost())
}

test('a late EndTxn tears a transfer of the old protocol, and does not count against the broker', async () => {
  const { violations, history } = await run({ protocol: 'old' }, false)
  expect(violations).toEqual([])
  expect(judgeHistory(bankTransfers, history).map(({ anomaly }) => anomaly)).toEqual([
    'torn-transaction',
    'unseen',
    'money-not-conserved',
  ])
})

test('the same tear is a violation in a strict plan', async () => {
  const { violations } = await run({ protocol: 'old' }, true)
  expect(violations[0]?.invariant).toBe('S12 late requests')
})

test('a late EndTxn of version 2 has no effect', async () => {
  const { violations, history, struck } = await run({}, true)
  expect([violations, judgeHistory(bankTransfers, history), [...struck]]).toEqual([[], [], [['late-message', 1]]])
})
