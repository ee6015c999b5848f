import { expect, test } from 'vitest'
import { transactionsAreVerified } from '../../../../../src/sim/invariants/transactions/verifications.ts'
import { orders } from '../judge.ts'
import { TimedBroker } from '../progress/timed-broker.ts'

/** Two producers open a transaction each, and the first appends a second batch. */
function violationsAfter(verifications: number, settings = {}): readonly string[] {
  const broker = new TimedBroker(settings, {}, [transactionsAreVerified])
  for (let left = verifications; left > 0; left--)
    broker.event({ type: 'StateEntered', state: 'verifying-transaction', partition: orders })
  for (const [at, producer] of [4, 4, 5].entries())
    broker.append({ at, producer, sequence: at % 2, isTransactional: true })
  return broker.violations
}

test('each transaction needs a verification of its own, unless they are disabled', () => {
  expect(violationsAfter(2)).toEqual([])
  expect(violationsAfter(1)).toEqual([expect.stringMatching(/opens a transaction of producer 5.* without asking/)])
  expect(violationsAfter(0, { 'transaction.partition.verification.enable': 'false' })).toEqual([])
})
