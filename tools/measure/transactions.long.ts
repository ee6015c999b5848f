/**
 * Compares transactions on samsa and Apache Kafka: their rate, the delay of `read_committed`, and the brokers' memory.
 *
 * One Java producer with default settings commits transactions of 1, 10 and 100 records of 100 bytes, spread over up to four
 * partitions. The brokers take turns after a warm-up, and each rate is the median of three rounds. The delay is the time from
 * the start of a transaction of one record until a consumer has the record, at each isolation level.
 *
 * Needs SAMSA_APACHE_KAFKA and a JDK. Takes about two and a half minutes.
 */

import { processUsage } from '../../src/bench/targets/process-usage.ts'
import { count, median, print, program, requireApache } from '../runner/program.ts'
import { type ComparedBroker, startSideBySide } from '../runner/side-by-side.ts'
import { ChildProgram } from '../soak/exactly-once/child-program.ts'
import { compileJava } from '../soak/exactly-once/java-programs.ts'
import { clientWithTopics } from '../soak/exactly-once/test-client.ts'

const ROUNDS = 3
/** In units of one measurement. */
const WARM_UP = 5

const { ms } = program('transactions', 'Compares transactions on samsa and Apache Kafka.')
  .option('--ms <n>', 'the length of one measurement', count, 3000)
  .parse()
  .opts<{ readonly ms: number }>()

requireApache()
const { brokers, directory } = await startSideBySide(5 + ms / 1000)
for (const { address } of brokers) await clientWithTopics(address, { rates: 4, delays: 1 })
const java = await compileJava(directory, ['TransactionRates'])
const producer = new ChildProgram('the producer', java('-Xmx512m', 'TransactionRates')).start()

for (const broker of brokers) await measure('rate', broker, 10, WARM_UP * ms)
for (const records of [1, 10, 100]) {
  const rates = new Map(brokers.map((broker) => [broker, [] as number[]]))
  for (let round = 0; round < ROUNDS; round++) {
    for (const broker of round % 2 === 0 ? brokers : brokers.toReversed()) {
      rates.get(broker)!.push(...(await measure('rate', broker, records, ms)))
    }
  }
  printComparison(`transactions per second, ${records} records each`, [...rates.values()].map(median))
}
for (const broker of brokers) {
  const [uncommitted, uncommittedTail] = await measure('delay', broker, 'read_uncommitted', 2 * ms)
  const [committed, committedTail] = await measure('delay', broker, 'read_committed', 2 * ms)
  print(
    `${broker.name}: read_committed adds ${(committed! - uncommitted!).toFixed(2)} ms ` +
      `(median ${committed!.toFixed(2)} against ${uncommitted!.toFixed(2)} ms, ` +
      `99th percentile ${committedTail!.toFixed(2)} against ${uncommittedTail!.toFixed(2)} ms)`,
  )
}
printComparison(
  'resident memory at the end, MB',
  brokers.map(({ pid }) => (processUsage(pid)?.residentBytes ?? Number.NaN) / 1e6),
)
process.exit(0)

/** Sends a command to TransactionRates.java, and returns the figures of its result. */
function measure(
  kind: string,
  { address }: ComparedBroker,
  argument: string | number,
  forMs: number,
): Promise<number[]> {
  return new Promise((resolve) => {
    producer.onLine = (line) => {
      if (line.startsWith('result ')) resolve(line.split(' ').slice(1).map(Number))
    }
    producer.write(`${kind} ${address} ${argument} ${forMs}`)
  })
}

function printComparison(what: string, figures: readonly number[]): void {
  const each = brokers.map(({ name }, index) => `${name} ${figures[index]!.toFixed(0)}`).join(', ')
  print(`${what}: ${each}; samsa / Apache ${(figures[0]! / figures[1]!).toFixed(2)}`)
}
