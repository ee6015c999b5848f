/** Declares `samsa bench` and its options. */

import { type Command, Option } from 'commander'
import type { ExitCode } from '../exit-codes.ts'
import { codecs, hostAndPort, integerIn, integersIn, partitionCounts, secondsUpTo } from '../option-values.ts'
import { provenanceOf } from '../provenance.ts'
import type { BenchOptions } from './options.ts'

/** Options of `samsa bench` that do not apply to `--workload`. */
const sweepOptions = [
  ...['batchBytes', 'tailBatchBytes', 'acks', 'codecs', 'recordBytes', 'producers', 'inFlight', 'loads'],
  ...['latency', 'floor', 'image', 'svg', 'report'],
]

export function addBench(program: Command, argv: readonly string[], done: (code: ExitCode) => void): void {
  program
    .command('bench')
    .description('measure a broker: throughput against batch size, acks, codec and more, latency against offered load')
    .option('--bootstrap <host:port>', 'a running broker (default: start samsa for the measurement)', hostAndPort)
    .option('--against <host:port>', 'another broker, measured in turns with the first in the same run', hostAndPort)
    .option('--against-name <name>', 'the name of the other broker in the report (default: its address)')
    .option('--batch-bytes <list>', 'batch sizes; 0 is a batch of one record', integersIn(0, 1_048_576))
    .addOption(new Option('--acks <which>', 'the acks setting (default: both)').choices(['1', 'all']))
    .option(
      '--tail-batch-bytes <list>',
      'batch sizes at which reading at the tail is measured',
      integersIn(0, 1_048_576),
    )
    .option('--codecs <list>', 'none, gzip, snappy, lz4, zstd; other sweeps use the first (default: all)', codecs)
    .option('--record-bytes <list>', 'bytes of each record; other sweeps use the first', integersIn(1, 1_000_000))
    .option('--partitions <list>', 'partitions; other sweeps use the first', integersIn(1, 64))
    .option('--producers <list>', 'producer connections; other sweeps use the first', integersIn(1, 64))
    .option(
      '--replicas <n>',
      'replicas of each partition; with more than one, starts that many brokers (default: 1)',
      integerIn(1, 9),
    )
    .option('--in-flight <n>', 'requests in flight per connection', integerIn(1, 100))
    .option('--repeats <n>', 'how many times each point is measured', integerIn(1, 100))
    .option('--seconds <n>', 'how long each point is measured; may be fractional', secondsUpTo(600))
    .option('--loads <list>', 'offered loads in percent of the highest rate', integersIn(1, 1_000))
    .option('--no-latency', 'skip the latency measurement')
    .option('--no-floor', 'skip the baseline (the minimal path)')
    .option(
      '--image [list]',
      'instead, measure the memory, time and event loop delay of a metadata image with this many partitions (default: 1000,3000,10000)',
      partitionCounts,
    )
    .addOption(
      new Option(
        '--workload [names]',
        'measure application traffic instead: activity-tracking, messaging, metrics-and-logs, changing-tables, stream-processing (default: all)',
      ).conflicts(sweepOptions),
    )
    .option(
      '--rate <n>',
      'mean records per second of --workload (default: depends on the workload)',
      integerIn(1, 1_000_000),
    )
    .option('--quick', 'a smoke test of a few seconds; its figures are not reliable')
    .option('--json <file>', 'also write the result as JSON')
    .option('--svg <file>', 'write the first chart as SVG')
    .option('--report <folder>', 'the folder for the report (default: reports/benchmarks/<date>)')
    .action(async (options: BenchOptions) => {
      const { bench } = await import('./bench.ts')
      done(await bench(options, provenanceOf(argv).command))
    })
}
