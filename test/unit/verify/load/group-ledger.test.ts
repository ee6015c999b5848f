import { expect, test } from 'vitest'
import { GroupLedger, type Tenure } from '../../../../src/verify/load/groups/group-ledger.ts'

function onePartition() {
  const clock = { nowMs: 0 }
  const ledger = new GroupLedger(1, () => clock.nowMs)
  const commit = (tenure: Tenure, broker = 1) => ledger.acknowledgeCommit(ledger.beginCommit(), [tenure], broker)
  return { clock, ledger, commit, kinds: () => ledger.damage.map(({ kind }) => kind) }
}

test.each([
  ['the last commit', 5, 2, true, []],
  ['a commit with an unknown outcome', 1, 2, true, []],
  ['a refused commit', 2, 2, true, ['commit-went-back']],
  ['the last commit of a deposed coordinator', 4, 1, false, []],
  ['less than a deposed coordinator has acknowledged', 3, 1, false, ['commit-went-back']],
  ['an older commit from the coordinator', 4, 3, true, ['commit-went-back']],
  ['nothing from the coordinator', undefined, 3, true, ['commit-vanished']],
])('a read of %s', (_name, offset, broker, isCoordinator, expected) => {
  const { ledger, commit, kinds } = onePartition()
  const tenure = ledger.take(1, 0)
  ledger.failCommit(ledger.beginCommit(), 'unknown')
  ledger.failCommit(ledger.beginCommit(), 'refused')
  for (const by of [1, 1, 2]) commit(tenure, by)
  const { floors } = ledger
  // A commit that is acknowledged during the read does not count.
  commit(tenure, 2)
  ledger.judgeRead(new Map(offset === undefined ? [] : [[0, offset]]), floors, broker, isCoordinator)
  expect(kinds()).toEqual(expected)
})

test('an expelled member is a second owner only if a commit that it sends after the handover is acknowledged', () => {
  const { ledger, commit, kinds } = onePartition()
  const expelled = ledger.take(1, 0)
  const early = ledger.beginCommit()
  const next = ledger.take(2, 0)
  commit(next)
  ledger.acknowledgeCommit(early, [expelled], 1)
  expect(kinds()).toEqual([])
  for (const tenure of [expelled, next, expelled]) commit(tenure)
  expect(kinds()).toEqual(['two-owners'])
})

test('the time without an owner counts only while the group is described as stable', () => {
  const { clock, ledger, kinds } = onePartition()
  const none = new Set<number>()
  for (const assigned of [none, none, undefined, none, none, new Set([0]), none, none]) {
    ledger.judgeDescription(assigned)
    clock.nowMs += 15_000
  }
  expect(kinds()).toEqual([])
  ledger.judgeDescription(none)
  expect(kinds()).toEqual(['no-owner'])
})
