import { beforeEach, describe, expect, it } from 'vitest'
import { FollowerSession, type SessionTarget } from '../../../../src/broker/replication/follower-session.ts'
import { topicIdOf } from '../../../../src/properties/fixtures/metadata-records.ts'

let session: FollowerSession

beforeEach(() => {
  session = new FollowerSession()
})

const target = (partition: number, fetchOffset = 0): SessionTarget => ({
  topic: 'orders',
  topicId: topicIdOf(1),
  partition,
  currentLeaderEpoch: 0,
  fetchOffset,
  lastFetchedEpoch: -1,
  logStartOffset: 0,
  partitionMaxBytes: 1000,
})

/** What is asked of these partitions, each from its offset: session and epoch, who is named, who is forgotten. */
function next(...offsets: readonly (readonly [partition: number, offset: number])[]) {
  const wanted = new Map(offsets.map(([partition, offset]) => [String(partition), target(partition, offset)]))
  const { sessionId, sessionEpoch, targets, forgotten } = session.next(wanted)
  return [
    sessionId,
    sessionEpoch,
    targets.map(({ partition }) => partition),
    forgotten.map(({ partition }) => partition),
  ]
}

describe('a follower', () => {
  it('names every partition once, and then only what has changed', () => {
    expect(next([0, 0], [1, 0])).toEqual([0, 0, [0, 1], []])
    session.answered(5)
    expect(next([0, 0], [1, 7])).toEqual([5, 1, [1], []])
    session.answered(5)
    expect(next([0, 0], [2, 0])).toEqual([5, 2, [2], [1]])
  })

  it('names every partition again after a response was lost, and closes any existing session', () => {
    next([0, 0])
    session.answered(5)
    next([0, 3])
    session.lost()
    expect(next([0, 3], [1, 0])).toEqual([5, 0, [0, 1], []])
  })

  it('whose leader has no room for a session names every partition each time', () => {
    next([0, 0])
    session.answered(0)
    expect(next([0, 0])).toEqual([0, 0, [0], []])
  })
})
