import { expect, test } from 'vitest'
import { mergeRecordings } from '../../../../src/bench/sustained/recording.ts'
import { windowMsOf } from '../../../../src/bench/sustained/scenario.ts'
import { reliableMs, summarize } from '../../../../src/bench/sustained/summary.ts'
import { recordingOf, workloadWith } from '../../../support/sustained.ts'

const lasting = (measureMs: number) => workloadWith({ measureMs, subscriptionsPerTopic: 1 })

test('a stall of 1 s in 4 s delays a quarter of the records, by up to 1 s', () => {
  const recording = recordingOf(4_000, (dueMs) => (dueMs >= 1_000 && dueMs < 2_000 ? 2_000 : dueMs + 1))
  const { latencies, impact, keptUp } = summarize(lasting(4_000), recording, {
    name: 'pause',
    fromMs: 1_000,
    toMs: 2_000,
  })
  expect(reliableMs(latencies.endToEnd, 90)! / 600).toBeCloseTo(1, 1.7)
  expect(reliableMs(latencies.endToEnd, 99)! / 960).toBeCloseTo(1, 1.7)
  expect(reliableMs(latencies.endToEnd, 99.9)).toBeUndefined()
  expect({ impact, keptUp }).toEqual({ impact: { gapMs: 1_000, recoveryMs: 1_250 }, keptUp: true })
})

test('a broker that falls behind neither sustains the load nor recovers', () => {
  const recording = recordingOf(1_000, (dueMs) => Math.max(dueMs + 1, 2 * dueMs - 500))
  const summary = summarize(lasting(1_000), recording, { name: 'slow', fromMs: 500, toMs: 500 })
  expect(summary).toMatchObject({ keptUp: false, isGeneratorLimit: false, impact: { recoveryMs: undefined } })
})

test('unequal shards merge to the counts and percentiles of their pooled records', () => {
  const arrivalMs = (dueMs: number) => dueMs + 1 + (dueMs % 10) ** 2
  const parts = [0, 1, 2].map((shard) => recordingOf(500, arrivalMs, (record) => Math.min(2, record % 10) === shard))
  const merged = mergeRecordings(parts)
  const whole = recordingOf(500, arrivalMs)
  expect(merged.counts).toEqual(whole.counts)
  expect(summarize(lasting(500), merged)).toEqual(summarize(lasting(500), whole))
})

test('one busy generator is named as the limit', () => {
  const recording = recordingOf(200, (dueMs) => dueMs + 1)
  const generators = [...recording.generators, { ...recording.generators[0]!, busy: 0.95 }]
  expect(summarize(lasting(200), { ...recording, generators }).isGeneratorLimit).toBe(true)
})

test.for([1, 15, 240, 10_000])('a run of %i minutes has at most 120 windows', (minutes) => {
  const measureMs = minutes * 60_000
  expect(measureMs / windowMsOf({ measureMs })).toBeLessThanOrEqual(120)
})

test('the timeline of a shard has its part of the rates of a schedule', () => {
  const rates = [0, 1_000].map((atMs) => ({ atMs, recordsPerSecond: 4 * atMs }))
  const recording = recordingOf(1_000, (dueMs) => dueMs)
  const { timeline } = summarize({ ...lasting(1_000), warmUpMs: 0, rates }, recording)
  expect(timeline.map(({ offeredRate }) => offeredRate)).toEqual([250, 750, 1_250, 1_750])
})

test('a peak of a schedule is not sustained if its records arrive only after it', () => {
  const recording = recordingOf(4_000, (dueMs) => (dueMs >= 1_000 && dueMs < 2_000 ? 2_000 : dueMs + 1))
  const workload = { ...lasting(4_000), rates: [{ atMs: 0, recordsPerSecond: 1_000 }] }
  expect(summarize(workload, recording)).toMatchObject({ keptUp: false, behind: 'producers' })
  expect(
    summarize(
      workload,
      recordingOf(4_000, (dueMs) => dueMs + 100),
    ).keptUp,
  ).toBe(true)
})

test('a load is not sustained if its records arrive in time, but their acknowledgements do not', () => {
  const prompt = recordingOf(2_000, (dueMs) => dueMs + 1)
  const late = recordingOf(2_000, (dueMs) => (dueMs < 500 ? dueMs + 1 : 3_000))
  const windows = late.windows.map((window, at) => {
    const { received, latencies } = prompt.windows[at] ?? late.windows[4]!
    return { ...window, received, latencies: { ...window.latencies, endToEnd: latencies.endToEnd } }
  })
  expect(summarize(lasting(2_000), { ...late, windows })).toMatchObject({ keptUp: false, behind: 'producers' })
})
