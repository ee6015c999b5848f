/**
 * Compares how fast other clients produce to samsa and to Apache Kafka.
 *
 * The Java client, kcat (librdkafka) and franz-go send JSON events to both brokers in turns, with acks=all and
 * otherwise at their defaults, once with each codec. Rates count bytes before compression.
 *
 * Needs SAMSA_APACHE_KAFKA; franz-go needs Go and its module proxy. Takes about seven minutes and 8 GB of disk.
 */

import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ExampleEvents } from '../../src/bench/load/example-events.ts'
import { integerIn } from '../../src/cli/option-values.ts'
import { Client } from '../../src/client/client.ts'
import { COMPRESSIONS, type Compression } from '../../src/protocol/record-batch.ts'
import { createRealWorld } from '../../src/real/world.ts'
import { PROMPT_DELETION, warmUp } from '../runner/bench-runs.ts'
import { count, print, program, requireApache } from '../runner/program.ts'
import { startSideBySide } from '../runner/side-by-side.ts'
import { compareClients, type Job } from './client-rates.ts'

const TOPIC = 'written'
const PARTITIONS = 4
/** Between the values in a file; no event contains it. */
const DELIMITER = '|'

const { megabytes, recordBytes, rounds, minutes } = program(
  'produce',
  'Compares producing to samsa and to Apache Kafka.',
)
  .option('--megabytes <n>', 'how much is written each time', integerIn(1, 500), 80)
  .option('--record-bytes <n>', 'the size of each value', integerIn(10, 100_000), 1000)
  .option('--rounds <n>', 'how often each client writes it to each broker; the first warms up', integerIn(2, 1000), 6)
  .option('--minutes <n>', 'time limit', count, 20)
  .parse()
  .opts<{
    readonly megabytes: number
    readonly recordBytes: number
    readonly rounds: number
    readonly minutes: number
  }>()

requireApache()
const sides = await startSideBySide(minutes, PROMPT_DELETION)
await warmUp(sides)
const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
for (const { port } of sides.brokers) {
  const client = new Client(world, { bootstrap: [{ host: '127.0.0.1', port }], clientId: 'create' })
  await client.createTopics([{ name: TOPIC, numPartitions: PARTITIONS, replicationFactor: 1 }])
  client.close()
}
print(`${megabytes} MB into ${PARTITIONS} partitions; medians of ${rounds - 1} rounds`)
const recordsPerMegabyte = Math.floor(1_000_000 / recordBytes)
const file = writeValues()
await compareClients(sides, COMPRESSIONS.map(job), rounds)
process.exit(0)

function job(codec: Compression): Job {
  return {
    name: `records of ${recordBytes} bytes, ${codec === 'none' ? 'uncompressed' : codec}`,
    kind: 'Produce',
    args: [TOPIC, file, String(recordBytes), codec],
    kcatArgs: ['-P', '-t', TOPIC, '-X', `compression.codec=${codec}`, '-D', DELIMITER, '-l', file],
    bytes: megabytes * recordsPerMegabyte * recordBytes,
  }
}

/** Returns the file's path. It repeats after a megabyte, which is more than a batch holds. */
function writeValues(): string {
  const path = join(sides.directory, 'values')
  const events = new ExampleEvents()
  const values = Array.from({ length: recordsPerMegabyte }, () => events.next(recordBytes))
  const megabyte = Buffer.concat(values.flatMap((value) => [value, Buffer.from(DELIMITER)]))
  writeFileSync(path, megabyte)
  for (let written = 1; written < megabytes; written++) appendFileSync(path, megabyte)
  return path
}
