/** The benchmarks and settings of `samsa bench --micro`, from its options. */

import type { Benchmark } from '../../bench/benchmark.ts'
import { checksumBenchmarks, codecBenchmarks, protocolBenchmarks } from '../../bench/protocol-benchmarks.ts'
import type { MicroBenchmark } from '../../bench/run-benchmarks.ts'
import { namesIn } from '../campaign/plan-options.ts'
import type { BenchOptions } from './options.ts'

interface Group {
  readonly name: string
  readonly create: (isQuick: boolean) => readonly Benchmark[] | Promise<readonly Benchmark[]>
}

const usualGroups: readonly Group[] = [
  { name: 'codecs', create: codecBenchmarks },
  { name: 'checksums', create: checksumBenchmarks },
  { name: 'protocol', create: protocolBenchmarks },
]
const groups: readonly Group[] = [
  ...usualGroups,
  {
    name: 'simulator',
    create: async (isQuick) => (await import('./simulator-benchmarks.ts')).simulatorBenchmarks(isQuick ? 2 : 10),
  },
]

/** `create` may take seconds, so it is left for after the check of the outputs. @throws {CommandError} on an unknown group */
export function microChoice({ micro, quick, seconds = quick ? 0.01 : 0.5 }: BenchOptions): {
  readonly create: () => Promise<readonly Benchmark[]>
  readonly settings: MicroBenchmark['settings']
} {
  const names = typeof micro === 'string' ? namesIn('--micro', micro, groups) : undefined
  const chosen = names === undefined ? usualGroups : groups.filter(({ name }) => names.includes(name))
  return {
    create: async () => (await Promise.all(chosen.map(({ create }) => create(quick === true)))).flat(),
    settings: { measureMs: Math.ceil(seconds * 1_000), runsMin: quick ? 2 : 10 },
  }
}
