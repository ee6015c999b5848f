/**
 * Compares how fast other clients produce to samsa and to Apache Kafka.
 *
 * The Java client, kcat (librdkafka) and franz-go send JSON events to both brokers in turns, with acks=all and
 * otherwise at their defaults: small records uncompressed, and small and larger ones with LZ4. Rates count bytes before
 * compression.
 *
 * Needs SAMSA_APACHE_KAFKA; franz-go needs Go and its module proxy. Takes about three minutes and 6 GB of disk.
 */

import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ExampleEvents } from '../../../src/bench/load/example-events.ts'
import { integerIn } from '../../../src/cli/option-values.ts'
import { Client } from '../../../src/client/client.ts'
import { createRealWorld } from '../../../src/real/world.ts'
import { compareClients, type Job } from './client-rates.ts'
import { count, print, program, requireApache } from './program.ts'
import { startSideBySide } from './side-by-side.ts'

const TOPIC = 'written'
const PARTITIONS = 4
/** Between the values in a file; no event contains it. */
const DELIMITER = '|'

const { megabytes, rounds, minutes } = program('produce', 'Compares producing to samsa and to Apache Kafka.')
  .option('--megabytes <n>', 'how much is written each time', integerIn(1, 500), 80)
  .option('--rounds <n>', 'how often each client writes it to each broker; the first warms up', integerIn(2, 1000), 6)
  .option('--minutes <n>', 'time limit', count, 10)
  .parse()
  .opts<{ readonly megabytes: number; readonly rounds: number; readonly minutes: number }>()

requireApache()
const sides = await startSideBySide(minutes)
const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
for (const { port } of sides.brokers) {
  const client = new Client(world, { bootstrap: [{ host: '127.0.0.1', port }], clientId: 'create' })
  await client.createTopics([{ name: TOPIC, numPartitions: PARTITIONS, replicationFactor: 1 }])
  client.close()
}
print(`${megabytes} MB into ${PARTITIONS} partitions; medians of ${rounds - 1} rounds`)
await compareClients(sides, [job(100, 'none'), job(100, 'lz4'), job(1000, 'lz4')], rounds)
process.exit(0)

function job(recordBytes: number, codec: 'none' | 'lz4'): Job {
  const file = writeValues(recordBytes)
  return {
    name: `records of ${recordBytes} bytes, ${codec === 'none' ? 'uncompressed' : codec}`,
    kind: 'Produce',
    args: [TOPIC, file, String(recordBytes), codec],
    kcatArgs: ['-P', '-t', TOPIC, '-X', `compression.codec=${codec}`, '-D', DELIMITER, '-l', file],
    bytes: megabytes * 1_000_000,
  }
}

/** Returns the file's path. It repeats after a megabyte, which is further than LZ4 looks back. */
function writeValues(recordBytes: number): string {
  const file = join(sides.directory, `values-${recordBytes}`)
  const events = new ExampleEvents()
  const values = Array.from({ length: 1_000_000 / recordBytes }, () => events.next(recordBytes))
  const megabyte = Buffer.concat(values.flatMap((value) => [value, Buffer.from(DELIMITER)]))
  writeFileSync(file, megabyte)
  for (let written = 1; written < megabytes; written++) appendFileSync(file, megabyte)
  return file
}
