import { expect, test } from 'vitest'
import { hasUnseenCommits } from '../../../../src/bench/sustained/scenario.ts'
import { readDriverFile } from '../../../../src/cli/bench/sustained/driver-file.ts'
import { benchExample, workloadWith } from '../../../support/sustained.ts'

const transactions = { records: 10, concurrency: 1, timeoutMs: 60_000 }

test.for([
  [true, 'read_uncommitted', 1, transactions],
  [true, 'read_committed', 0, transactions],
  [false, 'read_committed', 1, transactions],
  [false, 'read_uncommitted', 1, undefined],
] as const)('commits need the log: %s, with %s, %i subscriptions and %o', ([expected, isolationLevel, count, own]) => {
  const { driver } = readDriverFile(benchExample('driver'), 'nowhere')
  expect(
    hasUnseenCommits({
      workload: workloadWith({ subscriptionsPerTopic: count }),
      driver: { ...driver, consumer: { ...driver.consumer, isolationLevel }, transactions: own },
    }),
  ).toBe(expected)
})
