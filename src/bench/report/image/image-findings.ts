/** The findings of a metadata image benchmark as sentences; the first is the headline of its page. */

import { duration, grouped } from '../../../render/figures.ts'
import type { ImageBenchmark, ImageResult } from '../../image/image-benchmark.ts'
import { imageSteps } from '../../image/image-benchmark.ts'
import { digits } from '../units.ts'

/** The longest time for which an active controller may block its event loop, in ms. */
export const HOLD_MS_MAX = 50
/** The highest exponent of the partition count that is reported as linear growth. It allows for measurement noise. */
const LINEAR_MAX = 1.05

/** Returns at least one finding, the most important first. */
export function imageFindings(benchmark: ImageBenchmark): readonly string[] {
  const [setup] = benchmark.setups
  const own = benchmark.results.filter((result) => result.setup === setup?.name)
  const largest = own.at(-1)
  if (largest === undefined) return [`No result: ${benchmark.failures[0] ?? 'nothing was measured'}.`]
  return [
    `${grouped(largest.partitions)} partitions in one image: ${memoryClause(largest)}${holdClause([largest])}.`,
    `${stepClauses(largest)}.`,
    ...growthFinding(benchmark),
    ...benchmark.setups.slice(1).flatMap(({ name }) => {
      const others = benchmark.results.filter((result) => result.setup === name && result.partitions > 0)
      const last = others.at(-1)
      return last === undefined
        ? []
        : [`${capitalized(name)}, ${grouped(last.partitions)} partitions: ${holdClause([last])}.`]
    }),
    ...busyFinding(benchmark),
    ...(benchmark.failures.length > 0 ? [`${benchmark.failures.length} runs have no result.`] : []),
  ]
}

function memoryClause({ memory }: ImageResult): string {
  return memory === undefined ? '' : `${digits(memory.image.median)} bytes each, `
}

/** Uses the maximum of all runs instead of the median, because a single long block already breaks the limit. */
function holdClause(results: readonly ImageResult[]): string {
  const steps = results.flatMap((result) => imageSteps.map((step) => result.steps[step]))
  const wall = Math.max(...steps.map(({ longestMs }) => longestMs.high))
  const cpu = steps.flatMap(({ longestCpuMs }) => longestCpuMs?.high ?? [])
  if (cpu.length === 0) return `the event loop blocked for ${digits(wall)} ms at most`
  const most = Math.max(...cpu)
  const verdict = most <= HOLD_MS_MAX ? 'at most' : `more than the allowed ${HOLD_MS_MAX} ms, up to`
  return `the event loop blocked for ${verdict} ${digits(most)} ms of processor time (${digits(wall)} ms of wall time)`
}

function stepClauses({ steps, snapshotBytesEach }: ImageResult): string {
  const took = imageSteps.map((step) => `to ${step} ${duration(steps[step].ms.median)}`)
  return `Median times: ${took.join(', ')}; the snapshot has ${digits(snapshotBytesEach.median)} bytes each`
}

function growthFinding({ growth, settings }: ImageBenchmark): readonly string[] {
  if (growth.length === 0) return []
  const worse = growth.filter(({ exponent }) => exponent.median > LINEAR_MAX)
  const span = `from ${grouped(settings.sizes[0]!)} to ${grouped(settings.sizes.at(-1)!)} partitions`
  const most = Math.max(...growth.map(({ exponent }) => exponent.median))
  if (worse.length === 0) {
    return [
      `Nothing grows faster than linearly ${span}: the highest exponent of the partition count is ${most.toFixed(2)}.`,
    ]
  }
  const names = worse.map(({ setup, what, exponent }) => `${what} (${setup}, power ${exponent.median.toFixed(2)})`)
  return [`These grow faster than linearly ${span}: ${names.join(', ')}.`]
}

/** From this load average on, other programs distort the results. */
const BUSY_LOAD = 1

function busyFinding({ machine: { loadBefore } }: ImageBenchmark): readonly string[] {
  if (loadBefore < BUSY_LOAD) return []
  const load = loadBefore.toFixed(1)
  return [`The machine was busy with other work (load average ${load}), which inflates wall times.`]
}

function capitalized(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1)
}
