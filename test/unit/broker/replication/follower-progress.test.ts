import { beforeEach, describe, expect, it } from 'vitest'
import { FollowerProgress } from '../../../../src/broker/replication/follower-progress.ts'
import { LeaderRole } from '../../../../src/broker/replication/leader-role.ts'

const LAG_US = 1000

let progress: FollowerProgress

beforeEach(() => {
  progress = new FollowerProgress()
})

const fetched = (offset: number, leaderEnd: number, nowUs: number): void =>
  progress.fetched({ offset, logStartOffset: 0, brokerEpoch: 7 }, leaderEnd, nowUs)

describe('a follower', () => {
  it('that has never fetched is not caught up, however short the time', () => {
    expect(progress.isCaughtUp(0, 0, LAG_US)).toBe(false)
  })

  it('stays caught up while it has every record, however long ago it fetched', () => {
    fetched(10, 10, 0)
    expect(progress.isCaughtUp(10, 1_000_000, LAG_US)).toBe(true)
    expect(progress.isCaughtUp(11, 1_000_000, LAG_US)).toBe(false)
  })

  it('counts as caught up if it has reached the log end of its last fetch, although records keep arriving', () => {
    for (let round = 1; round <= 100; round++) {
      const nowUs = round * LAG_US
      fetched(10 * (round - 1), 10 * round, nowUs)
      expect(progress.isCaughtUp(10 * round + 5, nowUs, LAG_US), `round ${round}`).toBe(round > 1)
    }
  })

  it('that falls back further with each fetch is no longer caught up after the lag', () => {
    fetched(10, 10, 0)
    for (let round = 1; round <= 5; round++) fetched(10 + round, 10 + 100 * round, 400 * round)
    expect(progress.isCaughtUp(600, 2000, LAG_US)).toBe(false)
  })

  it('counts as caught up at the start of an epoch only if it is in the ISR', () => {
    progress.beginEpoch(true, 50, 5000)
    expect(progress.isCaughtUp(50, 5000 + LAG_US, LAG_US)).toBe(true)
    expect(progress.isCaughtUp(50, 5001 + LAG_US, LAG_US)).toBe(false)
    progress.beginEpoch(false, 50, 5000)
    expect(progress.isCaughtUp(50, 5000, LAG_US)).toBe(false)
  })

  it('is unknown to a new leader, whatever it had copied before', () => {
    const assigned = { leader: 1, replicas: [1, 2], isr: [1, 2], leaderEpoch: 3, partitionEpoch: 3 }
    const term = { nodeId: 1, epochStart: 10, startOffset: 0, nowUs: 100 }
    const before = new LeaderRole(assigned, term)
    before.followers.get(2)!.fetched({ offset: 10, logStartOffset: 0, brokerEpoch: 7 }, 10, 200)
    before.beginEpoch({ ...assigned, leaderEpoch: 4 }, { ...term, nowUs: 300 })
    expect(before.followers.get(2)).toMatchObject({ endOffset: 10, brokerEpoch: 7 })
    const next = new LeaderRole({ ...assigned, leaderEpoch: 6 }, { ...term, nowUs: 400 })
    expect(next.followers.get(2)).toMatchObject({ endOffset: -1, logStartOffset: -1, brokerEpoch: undefined })
  })
})
