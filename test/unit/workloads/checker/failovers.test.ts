import { describe, expect, it } from 'vitest'
import { checkHistory } from '../../../../src/workloads/checker/check-history.ts'
import { withoutFailovers } from '../../../../src/workloads/checker/failovers.ts'
import type { Failover } from '../../../../src/workloads/checker/releases.ts'
import { type Placed, Scenario } from './scenario.ts'

const failovers: readonly Failover[] = [
  { reason: 'failover', key: 'x-0', fromOffset: 1, endOffset: 2, atTimeUs: 0, values: ['b'] },
]

/** What is found once it is known that b, acknowledged at offset 1, was cut off again. */
function anomalies({ history }: Scenario): readonly string[] {
  return checkHistory(withoutFailovers(history.operations, failovers)).map(({ anomaly }) => anomaly)
}

/** The leader alone acknowledged a and b; the next one has a, and c where b was. */
function replaced(acks: 1 | 'all', read: readonly (readonly [number, string])[]): Scenario {
  const story = new Scenario()
  const sent: readonly Placed[] = [
    [0, 'a'],
    [1, 'b'],
  ]
  story.send(0, 'x-0', sent, { acks })
  story.send(1, 'x-0', [[1, 'c']])
  story.poll(2, 'x-0', read)
  return story
}

describe('a record that only the leader acknowledged and that the next leader lacks', () => {
  it('is not reported as lost, and another record may have its offset', () => {
    const story = replaced(1, [
      [0, 'a'],
      [1, 'c'],
    ])
    expect(story.anomalies()).toEqual(['inconsistent-offsets', 'unseen'])
    expect(anomalies(story)).toEqual([])
  })

  it('excuses no other record', () => {
    expect(anomalies(replaced(1, [[1, 'b']]))).toEqual(['inconsistent-offsets', 'unseen'])
    expect(anomalies(replaced(1, [[0, '?']]))).toContain('unwritten-read')
  })

  it('is reported as lost if all in-sync replicas had acknowledged it', () => {
    const read = [
      [0, 'a'],
      [1, 'c'],
    ] as const
    expect(anomalies(replaced('all', read))).toEqual(['inconsistent-offsets', 'unseen'])
  })

  it('does not change a history without such records', () => {
    const { operations } = replaced(1, []).history
    expect(withoutFailovers(operations, [])).toBe(operations)
  })
})
