/** Turns the histograms and the recent values of the counters into samples. */

import type { Durations } from '../../../broker/counters/durations.ts'
import type { Recent } from '../../../broker/counters/recent.ts'
import { type Family, labelText, type Sample, single } from '../family.ts'
import type { Reading } from '../reading.ts'

/** As the JMX exporter writes them. */
const QUANTILES = ['0.50', '0.75', '0.95', '0.98', '0.99', '0.999']

/** The samples of a summary in milliseconds. */
export function* summaryOf(
  times: Durations,
  { node }: Reading,
  labels?: Readonly<Record<string, string>>,
): Generator<Sample> {
  for (const quantile of QUANTILES) {
    const us = times.quantileUs(Math.round(Number(quantile) * 1000), node.world.clock.monotonicUs())
    yield [labelText({ ...labels, quantile }), (us ?? Number.NaN) / 1000]
  }
  const text = labels === undefined ? '' : labelText(labels)
  yield [text, times.sumUs / 1000, '_sum']
  yield [text, times.count, '_count']
}

/** The gauges `NAME_avg` and `NAME_max`. `what` continues "The mean milliseconds". */
export function latencies(
  name: string,
  what: string,
  read: (reading: Reading) => Recent | undefined,
): readonly Family<Reading>[] {
  return [
    single('gauge', `${name}_avg`, `The mean milliseconds ${what}.`, (reading) => read(reading)?.statistics().avg),
    single('gauge', `${name}_max`, `The most milliseconds ${what}.`, (reading) => read(reading)?.statistics().max),
  ]
}
