import { expect, test } from 'vitest'
import { LeaderEpochs } from '../../../../src/broker/log/leader-epochs.ts'
import type { PartitionLog } from '../../../../src/broker/log/partition-log.ts'
import { fetchProblem } from '../../../../src/broker/replication/fetch-problem.ts'
import { replicationRules } from '../../../../src/broker/replication/rules.ts'

/** The leader's first batch is at offset 3 and has epoch 2. */
function problemOf(startOffset: number, lastFetchedEpoch: number, fetchOffset: number, isFollower: boolean) {
  const log = { startOffset, endOffset: 9, epochs: new LeaderEpochs([{ epoch: 2, startOffset: 3 }]) } as PartitionLog
  return fetchProblem(replicationRules, log, 2, { currentLeaderEpoch: 2, lastFetchedEpoch, fetchOffset }, isFollower)
}

test("a follower must drop the records of earlier epochs that lie in a gap before the leader's first batch", () => {
  expect(problemOf(0, 1, 3, true)).toEqual({ divergingEpoch: { epoch: 1, endOffset: 0 } })
  expect(problemOf(1, 1, 5, true)).toEqual({ divergingEpoch: { epoch: 1, endOffset: 1 } })
})

test('a follower that has no records in that gap is served', () => {
  expect(problemOf(0, -1, 0, true)).toBeUndefined()
  expect(problemOf(1, 1, 1, true)).toBeUndefined()
  expect(problemOf(3, 1, 3, true)).toBeUndefined()
  expect(problemOf(0, 2, 5, true)).toBeUndefined()
})

test('a consumer in that gap is served, because it has read only committed records', () => {
  expect(problemOf(0, 1, 3, false)).toBeUndefined()
})
