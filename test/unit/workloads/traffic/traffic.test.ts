import { expect, test } from 'vitest'
import { Distributions } from '../../../../src/workloads/traffic/distributions.ts'
import { trafficProfiles } from '../../../../src/workloads/traffic/profiles.ts'
import { traffic } from '../../../../src/workloads/traffic/traffic.ts'

test.for(trafficProfiles)('$name has the requested mean rate and its bursts', (profile) => {
  const { everyMs, forMs, factor } = profile.burst
  const times = [...traffic({ ...profile, recordsPerSecond: 500 }, 10_000, 1)].map(({ atUs }) => atUs / 1000)
  expect(times).toEqual(times.toSorted((a, b) => a - b))
  expect(times.length / 5000).toBeCloseTo(1, 1)
  const inBursts = times.filter((atMs) => atMs % everyMs < forMs).length
  expect(inBursts / times.length).toBeCloseTo((forMs * factor) / (forMs * factor + everyMs - forMs), 1)
  expect([...traffic(profile, 10, 1)]).toEqual([...traffic(profile, 10, 1)])
  expect([...traffic(profile, 10, 2)]).not.toEqual([...traffic(profile, 10, 1)])
})

test('one percent of skewed keys get half of the traffic, and sizes have their median and bound', () => {
  const draw = new Distributions(1)
  const sample = (next: () => number) => Array.from({ length: 10_000 }, next).sort((a, b) => a - b)
  expect(sample(() => draw.skewed(10_000)).filter((key) => key < 100).length / 10_000).toBeCloseTo(0.5, 1)
  const sizes = sample(() => draw.size(100, 1000))
  expect(sizes[5000]! / 100).toBeCloseTo(1, 1)
  expect(sizes.at(-1)).toBe(1000)
})
