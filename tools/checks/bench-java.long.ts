/**
 * Checks that `samsa bench --client java` measures the same rate as `kafka-producer-perf-test`.
 *
 * They take turns on one samsa broker with the same records and settings, each in a new and warmed JVM. The interval of their
 * ratio must contain 1.0. If it is too wide to show a difference, there is no verdict.
 *
 * The driver's short burst ends in the page cache, but the tool writes gigabytes and would wait for the disk. So the log is in memory.
 *
 * Needs SAMSA_APACHE_KAFKA, /dev/shm and a quiet machine. Takes about ten minutes.
 */

import { execFile } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { ClientBenchmark } from '../../src/bench/clients/client-benchmark.ts'
import { estimateOf, marginOf, pairedRatios } from '../../src/bench/figures/estimate.ts'
import { differenceOf } from '../../src/bench/figures/statistics.ts'
import { exampleValues } from '../../src/bench/load/batch-pool.ts'
import { rate, ratioText, withInterval } from '../../src/bench/report/units.ts'
import { benchBrokers, runSamsa } from '../runner/bench-runs.ts'
import { count, print, program, requireApache, skip } from '../runner/program.ts'

const RECORD_BYTES = 1_000
const MARGIN_MAX = 0.25
const IN_MEMORY = '/dev/shm'
/** The driver deletes its topic after each run. The tool's one long run must not fill the page cache either. */
const SMALL_LOG = ['file.delete.delay.ms=0', 'segment.bytes=33554432', 'retention.bytes=33554432']

const { rounds, quick = false } = program('bench-java', 'Compares the Java driver with kafka-producer-perf-test.')
  .option('--rounds <n>', 'the number of runs of each', count, 8)
  .option('--quick', 'short runs in cold JVMs, which only show that both work')
  .parse()
  .opts<{ readonly rounds: number; readonly quick?: boolean }>()

if (!quick) {
  if (!existsSync(IN_MEMORY)) skip(`${IN_MEMORY} is needed.`)
  process.env['TMPDIR'] = IN_MEMORY
}

const apache = async (...args: string[]) => (await promisify(execFile)(requireApache(), args)).stdout
const jars = (await apache('install')).trim()
const { brokers, directory } = await benchBrokers(['samsa'], async () => ({
  'log.retention.check.interval.ms': '200',
}))
const { address } = brokers[0]!
const payload = join(directory, 'events.txt')
// Both read one record from each line, and a generated value has several lines.
writeFileSync(
  payload,
  exampleValues(RECORD_BYTES)
    .slice(0, 4_000)
    .map((value) => `${Buffer.from(value).toString().replaceAll('\n', ' ')}\n`)
    .join(''),
)

async function samsa(...args: string[]): Promise<void> {
  const code = await runSamsa([...args, '--bootstrap', address], 'ignore')
  if (code !== 0) throw new Error(`samsa ${args.join(' ')} exited with ${code}`)
}

async function driverRate(): Promise<number> {
  const report = join(directory, 'report')
  await samsa(
    ...['bench', '--client', 'java', '--kafka-home', jars, '--payload', payload, '--report', report],
    ...'--batch-bytes 16k --linger-ms 5 --codecs none --no-latency --repeats 1 --seconds 60'.split(' '),
    ...(quick ? ['--quick'] : []),
  )
  const { results }: ClientBenchmark = JSON.parse(readFileSync(join(report, 'result.json'), 'utf8'))
  return results[0]!.recordsPerSecond.median
}

async function toolRate(topic: string): Promise<number> {
  // On two cores, the tool's rate rises for over two million records, and dips when its warm-up ends.
  const [warmUp, records] = quick ? [100, 30_000] : [3_000_000, 1_500_000]
  await samsa('topics', 'create', topic, '--partitions', '4', ...SMALL_LOG.flatMap((setting) => ['--config', setting]))
  const output = await apache(
    ...['producer-perf', '--bootstrap-server', address, '--topic', topic, '--payload-file', payload],
    ...['--throughput', '-1', '--num-records', String(warmUp + records), '--warmup-records', String(warmUp)],
    ...['--command-property', 'acks=all', 'batch.size=16384', 'linger.ms=5'],
  )
  await samsa('topics', 'delete', topic)
  const steady = [...output.matchAll(/steady state records sent, (\d+)/g)].at(-1)
  if (steady === undefined) throw new Error(`the tool printed no steady rate:\n${output}`)
  return Number(steady[1])
}

const driver: number[] = []
const tool: number[] = []
for (let round = 1; round <= rounds; round++) {
  if (round % 2 === 1) driver.push(await driverRate())
  tool.push(await toolRate(`perf-${round}`))
  if (round % 2 === 0) driver.push(await driverRate())
  print(`round ${round}: driver ${rate(driver.at(-1)!)}, tool ${rate(tool.at(-1)!)} records/s`)
}
const ratio = estimateOf(pairedRatios(driver, tool))
print(`driver / tool: ${withInterval(ratio, ratioText)}`)
const differs = ['faster', 'slower'].includes(differenceOf(ratio))
if (quick || (!differs && marginOf(ratio) > MARGIN_MAX))
  skip('No verdict: it needs more full rounds, or a quieter machine.')
process.exit(differs ? 1 : 0)
