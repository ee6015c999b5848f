/** Computes the figures of a recording: rates, percentiles, whether the load was sustained, and the effect of a disruption. */

import type { Mark } from './disruption.ts'
import { eachLatency, type Latencies, pooled } from './latencies.ts'
import { type Counts, type Recording, sumOf, type Window } from './recording.ts'
import { DRAIN_MS_MAX, type Workload, windowMsOf } from './scenario.ts'
import { recordsOf } from './schedule.ts'

export const PERCENTILES = [50, 75, 90, 95, 99, 99.9, 99.99] as const
type Percentile = (typeof PERCENTILES)[number]

export interface Distribution {
  readonly count: number
  readonly meanMs: number
  readonly maxMs: number
  readonly percentilesMs: Readonly<Record<Percentile, number>>
}

interface Figures {
  readonly publishRate: number
  readonly errorRate: number
  /** Summed over the subscriptions. */
  readonly consumeRate: number
  readonly latencies: Latencies<Distribution>
}

export interface Moment extends Figures {
  readonly endMs: number
  readonly lag: number
  /** Present if the rate follows a schedule. */
  readonly offeredRate?: number
}

export interface Summary extends Figures {
  /** The latency that limits and findings refer to. Without consumers it ends at the acknowledgement. */
  readonly judged: 'endToEnd' | 'publish'
  readonly keptUp: boolean
  /** The first part of the way that fell behind the schedule. Failed and lost records do not count. */
  readonly behind?: 'producers' | 'consumers' | undefined
  readonly isGeneratorLimit: boolean
  readonly timeline: readonly Moment[]
  /** `recoveryMs` counts from the start of the disruption, and is undefined if no recovery was seen. */
  readonly impact?: { readonly gapMs: number; readonly recoveryMs: number | undefined } | undefined
}

/** A load is sustained if the rate is within this share of the offered one. */
const SHORTFALL_MAX = 0.03
/** A generator whose event loop is busy for this share of the time is saturated. */
export const BUSY_MAX = 0.9
/** Timers and garbage collection alone can cause delays up to this. */
const NOISE_MS = 5
const CALM_WINDOWS = 3

/** A percentile is reported only if ten samples lie above it. */
export function reliableMs({ count, percentilesMs }: Distribution, percentile: Percentile): number | undefined {
  return Math.round(count * (100 - percentile)) >= 1_000 ? percentilesMs[percentile] : undefined
}

export function summarize(workload: Workload, recording: Recording, mark?: Mark): Summary {
  const { windows, counts, generators, measuredMs } = recording
  const windowMs = windowMsOf(workload)
  const judged = workload.subscriptionsPerTopic > 0 ? 'endToEnd' : 'publish'
  const whole = Math.floor(measuredMs / windowMs)
  const rates =
    whole > 0 ? ratesOf(windows.slice(0, whole), whole * windowMs) : ratesOf(windows, Math.max(1, measuredMs))
  const latencies = latenciesOf(windows)
  const offeredRates = offeredRatesOf(workload, recording)
  const timeline = windows.map((window, at) => ({
    endMs: (at + 1) * windowMs,
    lag: window.lag,
    ...(offeredRates && { offeredRate: offeredRates[at]! }),
    ...ratesOf([window], windowMs),
    latencies: latenciesOf([window]),
  }))
  const isOnTime = (until: Summary['judged']) =>
    keepsPace(workload, recording, { ...rates, judged: until, timeline }) &&
    (mark !== undefined || followsPeaks(workload, recording, { judged: until, timeline }))
  const writesOnTime = isOnTime('publish')
  const arrivesOnTime = isOnTime(judged)
  const keptUp = isComplete(counts) && writesOnTime && arrivesOnTime
  const readsLate = !arrivesOnTime || counts.unread > counts.lost * workload.subscriptionsPerTopic
  const behind = keptUp ? undefined : !writesOnTime ? 'producers' : readsLate ? 'consumers' : undefined
  const sendsLate = latencies.delay.percentilesMs[99] > Math.max(NOISE_MS, latencies[judged].percentilesMs[99] / 2)
  const isGeneratorLimit =
    generators.some(({ busy }) => busy >= BUSY_MAX) || (sendsLate && !generators.some(({ wasBlocked }) => wasBlocked))
  const summary = { ...rates, latencies, judged, keptUp, behind, isGeneratorLimit, timeline } as const
  if (mark === undefined) return summary
  const first = Math.max(0, Math.floor(mark.fromMs / windowMs))
  const gapMs = Math.max(0, ...windows.slice(first).map((window) => window.gapMs))
  const calm = isComplete(counts)
    ? firstCalmWindow(
        timeline.map((moment) => moment.latencies[judged]),
        first,
      )
    : undefined
  return {
    ...summary,
    impact: { gapMs, recoveryMs: calm === undefined ? undefined : Math.max(0, calm * windowMs - mark.fromMs) },
  }
}

/**
 * The latencies of the records that arrived before a disruption, from it until the recovery, and afterwards. Without a recovery, or
 * without need of one, there are two phases. A phase in which nothing arrived is left out.
 */
export function phasesOf(
  workload: Workload,
  {
    mark,
    summary,
    recording,
  }: { readonly mark?: Mark | undefined; readonly summary: Summary; readonly recording: Recording },
): readonly { readonly name: string; readonly latency: Distribution }[] {
  if (mark === undefined) return []
  const windowMs = windowMsOf(workload)
  const first = Math.max(0, Math.floor(mark.fromMs / windowMs))
  const { recoveryMs = 0 } = summary.impact ?? {}
  const calm = recoveryMs === 0 ? recording.windows.length : Math.round((mark.fromMs + recoveryMs) / windowMs)
  const phase = (name: string, from: number, to?: number) => ({
    name,
    latency: latenciesOf(recording.windows.slice(from, to))[summary.judged],
  })
  return [
    phase(`before ${mark.name}`, 0, first),
    phase(recoveryMs === 0 ? 'from then on' : 'until the recovery', first, calm),
    phase('after the recovery', calm),
  ].filter(({ latency }) => latency.count > 0)
}

/** Whether records are missing although the consumers had stopped receiving. Only the log shows if those are lost. */
export function hasStalled({ counts, windows, measuredMs }: Recording, workload: Workload): boolean {
  return counts.unread > 0 && (windows.length - 1) * windowMsOf(workload) < measuredMs + DRAIN_MS_MAX / 2
}

function isComplete({ sent, acknowledged, unread }: Counts): boolean {
  return acknowledged === sent && unread === 0
}

function keepsPace(
  workload: Workload,
  { counts, measuredMs }: Recording,
  { judged, timeline, publishRate, consumeRate }: Pick<Summary, 'judged' | 'timeline' | 'publishRate' | 'consumeRate'>,
): boolean {
  const tolerated = counts.due * SHORTFALL_MAX
  // An interrupt leaves the last few records unsent.
  if (counts.due - counts.sent > (measuredMs < workload.measureMs ? tolerated : 0)) return false
  const copies = judged === 'publish' ? 1 : workload.subscriptionsPerTopic
  const arrived = ((judged === 'publish' ? publishRate : consumeRate / copies) * measuredMs) / 1_000
  const late = sumOf(
    timeline.slice(Math.ceil(measuredMs / windowMsOf(workload))),
    ({ latencies }) => latencies[judged].count,
  )
  // A rate of few records is inexact, and a long linger time makes the last records late. Only an overload shows in both.
  return Math.min(counts.due - arrived, late / copies) <= tolerated
}

/** The rate of a schedule in each window. The recording may be that of only some shards. */
function offeredRatesOf(workload: Workload, { counts, windows, measuredMs }: Recording): readonly number[] | undefined {
  if (workload.rates === undefined) return undefined
  const windowMs = windowMsOf(workload)
  const dueBy = (ms: number): number => recordsOf({ ...workload, measureMs: Math.min(measuredMs, ms) })
  const share = counts.due / Math.max(1, dueBy(measuredMs))
  return windows.map((_, at) => (share * (dueBy((at + 1) * windowMs) - dueBy(at * windowMs)) * 1_000) / windowMs)
}

/** A cluster can fall behind at the peak of a schedule, and catch up before the end. Each record may be one window late. */
function followsPeaks(
  workload: Workload,
  { counts }: Recording,
  { judged, timeline }: Pick<Summary, 'judged' | 'timeline'>,
): boolean {
  if (judged === 'endToEnd' && workload.backlogBytes > 0) return true
  const copies = judged === 'publish' ? 1 : workload.subscriptionsPerTopic
  let overdue = 0
  return timeline.every(({ latencies }, at) => {
    overdue += ((timeline[at - 1]?.offeredRate ?? 0) * windowMsOf(workload)) / 1_000 - latencies[judged].count / copies
    return overdue <= counts.due * SHORTFALL_MAX
  })
}

/**
 * Finds where p99 is back within twice its median before the window `first`. The search begins at the worst window, because
 * the healthy partitions look calm while the records of the others are still waiting.
 */
function firstCalmWindow(windows: readonly Distribution[], first: number): number | undefined {
  const p99s = windows.map(({ count, percentilesMs }) => (count > 0 ? percentilesMs[99] : Number.NaN))
  const before = p99s
    .slice(0, first)
    .filter(Number.isFinite)
    .sort((a, b) => a - b)
  if (before.length === 0) return undefined
  const limitMs = 2 * before[before.length >> 1]! + NOISE_MS
  const worstMs = Math.max(0, ...p99s.slice(first).filter(Number.isFinite))
  for (let at = worstMs > limitMs ? p99s.indexOf(worstMs, first) : first; at + CALM_WINDOWS <= p99s.length; at++) {
    if (p99s.slice(at, at + CALM_WINDOWS).every((ms) => ms <= limitMs)) return at
  }
  return undefined
}

function ratesOf(windows: readonly Window[], ms: number): Omit<Figures, 'latencies'> {
  const rateOf = (name: 'acknowledged' | 'failed' | 'received') =>
    (sumOf(windows, (window) => window[name]) * 1_000) / ms
  return { publishRate: rateOf('acknowledged'), errorRate: rateOf('failed'), consumeRate: rateOf('received') }
}

function latenciesOf(windows: readonly Window[]): Latencies<Distribution> {
  return eachLatency((name) => {
    const histogram = pooled(windows.map(({ latencies }) => latencies[name]))
    const msAt = (percentile: number): number => histogram.getValueAtPercentile(percentile) / 1_000
    const percentilesMs = Object.fromEntries(
      PERCENTILES.map((each) => [each, msAt(each)]),
    ) as Distribution['percentilesMs']
    return { count: histogram.totalCount, meanMs: histogram.mean / 1_000, maxMs: msAt(100), percentilesMs }
  })
}
