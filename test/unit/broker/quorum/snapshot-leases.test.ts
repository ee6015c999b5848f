import { expect, test } from 'vitest'
import { SnapshotLeases } from '../../../../src/broker/quorum/snapshots/snapshot-leases.ts'

const snapshot = { endOffset: 7, epoch: 1 }

function setUp() {
  const clock = { seconds: 0, monotonicUs: () => clock.seconds * 1_000_000 }
  return { clock, leases: new SnapshotLeases(clock, 2000) }
}

test('a snapshot is kept until its download has been silent for the lease', () => {
  const { clock, leases } = setUp()
  expect(leases.delaysDeletion(snapshot)).toBe(false)
  leases.renew(snapshot)
  clock.seconds = 1
  expect(leases.delaysDeletion(snapshot)).toBe(true)
  expect(leases.delaysDeletion({ endOffset: 3, epoch: 1 })).toBe(false)
  clock.seconds = 2
  expect(leases.delaysDeletion(snapshot)).toBe(false)
})

test('downloads delay a deletion by at most a minute', () => {
  const { clock, leases } = setUp()
  leases.renew(snapshot)
  const delays = [100, 159, 160].map((seconds) => {
    clock.seconds = seconds
    leases.renew(snapshot)
    return leases.delaysDeletion(snapshot)
  })
  expect(delays).toEqual([true, true, false])
})
