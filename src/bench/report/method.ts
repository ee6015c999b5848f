/** The parts of a benchmark's page that describe its setup, its method and its limitations. */

import { counted, duration, grouped } from '../../render/figures.ts'
import { definitions } from '../../render/page-frame.ts'
import type { ClusterBenchmark } from '../cluster/cluster-benchmark.ts'
import { fixedRateMs } from '../cluster/settings.ts'
import { basePoint } from '../cluster/sweep-points.ts'
import { list, machineRows, setupRows } from './page-parts.ts'

/** The setup in short, for readers of the charts. */
export function setupSentence(benchmark: ClusterBenchmark): string {
  const { settings, targets, machine, startedMs } = benchmark
  const { acks, partitions, producers } = basePoint(settings)
  // Omits the operating system, which the machine section names.
  const processor = machine.machine.split(', ').slice(0, 2).join(', ')
  const date = new Date(startedMs).toISOString().slice(0, 10)
  const load = [
    counted(producers, 'producer'),
    counted(partitions, 'partition'),
    counted(settings.replicas, 'replica'),
    `acks=${acks}`,
  ]
  const measured = targets.length > 1 ? 'Measured in turns' : 'Measured'
  const length = `Unless a rate is called sustained, it comes from bursts of up to ${duration(settings.measureMs)} into the page cache.`
  const usual =
    targets.length > 1 && settings.replicas === 1
      ? ' Most clusters have three replicas, which --replicas 3 compares.'
      : ''
  return `${measured} on ${date} (${processor}), with ${load.join(', ')}, and ${dataOf(benchmark)}.${usual} ${length} Whiskers and parentheses are 95 % confidence intervals.`
}

function dataOf({ settings, payload }: ClusterBenchmark): string {
  const size = `${grouped(settings.recordBytes[0]!)} B`
  return payload === undefined
    ? `JSON records of ${size}`
    : `${counted(payload.records, 'record')} from ${payload.name}, of ${size} on average`
}

export function methodCard(benchmark: ClusterBenchmark): string {
  const { measureMs, loadMs, adviceMs = loadMs, warmUpMs, inFlight, bytesMax } = benchmark.settings
  const compared = benchmark.fixedRate?.length
    ? ` The brokers’ latencies are compared in runs of ${duration(fixedRateMs({ adviceMs }))}.`
    : ''
  const rows: readonly (readonly [string, string])[] = [
    [
      'runs',
      `Each has a new topic. A rate is measured for ${duration(measureMs)} or ${grouped(bytesMax / 2 ** 20)} MiB, after ${duration(warmUpMs)} of warm-up. Latency is measured for ${duration(loadMs)}${adviceMs === loadMs ? '' : ` by load, and for ${duration(adviceMs)} for the advice`}, if the time limit allows.${compared}`,
    ],
    [
      'repetitions',
      'A repetition runs one point on each broker, in alternating order. The repetitions of a point are spread over the whole benchmark, and the least certain points get the most. Ratios are taken within a repetition.',
    ],
    [
      'estimates',
      'The geometric mean of the repetitions without the highest and the lowest eighth, with Student’s interval, widened if neighbouring repetitions are correlated. Percentiles come from the records of all repetitions, and need ten records above them.',
    ],
    [
      'throughput',
      `A closed loop with ${counted(inFlight, 'request')} in flight on each connection. Each request has one batch.`,
    ],
    [
      'latency',
      'An open loop. Time counts from when a record was due, so a stall shows in every record that it delays.',
    ],
    [
      'check',
      'Acknowledged batches are read back and compared by count, offset and checksum. A run with a mismatch has no result.',
    ],
  ]
  return definitions([...machineRows(benchmark), ...setupRows(benchmark.setups), ...rows])
}

export function limitations({ payload, failures }: ClusterBenchmark): string {
  return list([
    'The intervals cover the noise within this benchmark. They do not cover another machine, another day, or another start of a broker.',
    'Brokers on the load generator’s machine get only the CPU time that the generator leaves, and their network is loopback. A broker with many threads gains more from a larger machine than one with few.',
    'Nothing is synced before it is acknowledged, as in Kafka, and bursts end in the page cache. Even a sustained rate shows neither a disk that slows down after minutes nor a heap that fills over hours; “samsa bench run” does.',
    'The generator’s producers are not idempotent, and have none of a real client’s own CPU time and pauses; --client measures those. Bursts and frequent keys make larger batches than its even traffic does.',
    ...(payload === undefined
      ? [
          'The records are generated events of an online shop, with few words and many numbers. Other data compresses differently; --payload measures your own.',
        ]
      : []),
    ...failures.map((failure) => `No result: ${failure}.`),
  ])
}
