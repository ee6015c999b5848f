import { beforeEach, describe, expect, it } from 'vitest'
import type { Partition } from '../../../../src/broker/replication/partition.ts'
import { Throttle } from '../../../../src/broker/replication/throttle.ts'
import { configOf } from '../../../../src/properties/fixtures/log-fixture.ts'

let nowUs: number

beforeEach(() => {
  nowUs = 5_000_000
})

const clock = { monotonicUs: () => nowUs, wallMs: () => 0, setTimer: () => ({ cancel: () => undefined }) }
const throttle = (rateMax = 100): Throttle => new Throttle(clock, 'leader', 1, () => rateMax)

/** Partition 0 of a topic that names these replicas. */
function partitionOf(named: string): Partition {
  const config = configOf({ 'leader.replication.throttled.replicas': named })
  return { index: 0, log: { config } } as Partition
}

describe('the replication of a partition', () => {
  it.each([
    ['0:1', true],
    ['3:1,0:1', true],
    ['*', true],
    ['0:2', false],
    ['1:1', false],
    ['', false],
  ])('is throttled if %s is named and the rate is exceeded: %s', (named, expected) => {
    const one = throttle()
    const partition = partitionOf(named)
    one.copied(partition, 1_000_000)
    expect(one.holdsBack(partition)).toBe(expected)
  })

  it('continues once the rate of the last eleven seconds is low enough', () => {
    const one = throttle()
    const partition = partitionOf('*')
    one.copied(partition, 1101)
    expect(one.holdsBack(partition)).toBe(true)
    nowUs += 10_000_000
    expect(one.holdsBack(partition)).toBe(true)
    nowUs += 1_000_000
    expect(one.holdsBack(partition)).toBe(false)
  })

  it('is never throttled if its rate is low', () => {
    const one = throttle()
    const partition = partitionOf('*')
    for (let second = 0; second < 100; second++) {
      one.copied(partition, 100)
      expect(one.holdsBack(partition)).toBe(false)
      nowUs += 1_000_000
    }
  })
})
