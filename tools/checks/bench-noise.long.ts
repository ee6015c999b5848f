/**
 * Checks the intervals of `samsa bench` by comparing Apache Kafka with itself: nine of ten must contain 1.0.
 *
 * It starts two brokers, and compares their write rates at every batch size and codec. With `--one-broker` both targets are the
 * same process, which leaves out the lasting differences between two starts of a virtual machine.
 *
 * Needs SAMSA_APACHE_KAFKA. Takes about five minutes.
 */

import { marginOf } from '../../src/bench/figures/estimate.ts'
import { medianOf } from '../../src/bench/figures/statistics.ts'
import { positiveMinutes } from '../../src/cli/option-values.ts'
import { benchBrokers, runBench } from '../runner/bench-runs.ts'
import { print, program, requireApache } from '../runner/program.ts'

const { minutes, oneBroker } = program('bench-noise', 'Compares Apache Kafka with itself.')
  .option('--minutes <n>', 'the time limit of the benchmark', positiveMinutes, 5)
  .option('--one-broker', 'compare one broker with itself')
  .parse()
  .opts<{ readonly minutes: number; readonly oneBroker?: true }>()

requireApache()
const { brokers, directory } = await benchBrokers(oneBroker ? ['apache'] : ['apache', 'apache'])
const targets = ['--bootstrap', brokers[0]!.address, '--against', brokers.at(-1)!.address]
const { ratios } = await runBench(directory, [...targets, '--minutes', String(minutes)])

const intervals = ratios.filter(({ what, ratio }) => what === 'produce' && ratio.confidence > 0)
for (const { shape, ratio } of intervals) {
  const [estimate, low, high] = [ratio.median, ratio.low, ratio.high].map((value) => value.toFixed(2))
  print(`${shape.codec} ${shape.batchBytes}: ${estimate} (${low} to ${high})`)
}
const containing = intervals.filter(({ difference }) => difference === 'no difference').length
const margin = intervals.length === 0 ? 0 : medianOf(intervals.map(({ ratio }) => marginOf(ratio)))
print(
  `${containing} of ${intervals.length} intervals contain 1.0; their median margin is ${Math.round(margin * 100)} %`,
)
process.exit(intervals.length >= 10 && containing >= 0.9 * intervals.length ? 0 : 1)
