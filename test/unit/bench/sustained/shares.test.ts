import { expect, test } from 'vitest'
import { sumOf } from '../../../../src/bench/sustained/recording.ts'
import { sharesOf } from '../../../../src/bench/sustained/shares.ts'
import { workloadWith } from '../../../support/sustained.ts'

test.for([
  [1, 17],
  [2, 5],
  [11, 1],
] as const)(
  '%i topics of %i partitions are divided exactly among shards with different jobs',
  ([topics, partitionsPerTopic]) => {
    const workload = workloadWith({ topics, partitionsPerTopic, recordsPerSecond: 1_001, measureMs: 7_000 })
    const shares = [1, 2, 3].flatMap((index) => sharesOf(workload, { index, count: 3 }, index, 'run'))
    const all = shares.flatMap((share) => share.topics)
    expect(sumOf(shares, ({ records }) => records)).toBe(7_007)
    expect(sumOf(all, ({ partitions }) => partitions)).toBe(topics * partitionsPerTopic)
    expect(new Set(all.map(({ name }) => name)).size).toBe(all.length)
    expect(all.filter((each) => each.partitions * each.producers * each.consumersPerGroup === 0)).toEqual([])
  },
)
