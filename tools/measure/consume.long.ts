/**
 * Compares how fast other clients consume from samsa and from Apache Kafka.
 *
 * The Java client, kcat (librdkafka) and franz-go read a topic from both brokers in turns, at their defaults and with 4
 * MiB for each partition. The ratio is the result, because absolute rates depend on what else the machine is doing. CPU
 * time is the broker's. A client that is not installed is left out and named.
 *
 * Needs SAMSA_APACHE_KAFKA; franz-go needs Go and its module proxy. Takes about four minutes.
 */

import { integerIn } from '../../src/cli/option-values.ts'
import { Client } from '../../src/client/client.ts'
import { createRealWorld } from '../../src/real/world.ts'
import { PROMPT_DELETION, warmUp } from '../runner/bench-runs.ts'
import { count, print, program, requireApache } from '../runner/program.ts'
import { type ComparedBroker, startSideBySide } from '../runner/side-by-side.ts'
import { compareClients, type Job } from './client-rates.ts'

const TOPIC = 'read-again'
const PARTITIONS = 4
const RECORD_BYTES = 1000
/** Records that wait for their acknowledgement while the topics are filled. */
const IN_FLIGHT = 10_000
const LARGE_PARTITION_BYTES = 4 * 1024 * 1024

const options = program('consume', 'Compares consuming from samsa and from Apache Kafka.')
  .option('--megabytes <n>', 'how much is read each time', count, 400)
  .option(
    '--rounds <n>',
    'how often each client reads it from each broker, the first time for warming up',
    integerIn(2, 1000),
    6,
  )
  .option('--batch-bytes <n>', 'size of the stored batches', count, 1_000_000)
  .option('--minutes <n>', 'time limit', count, 10)
  .parse()
  .opts<{
    readonly megabytes: number
    readonly rounds: number
    readonly batchBytes: number
    readonly minutes: number
  }>()
const { megabytes, rounds, batchBytes, minutes } = options

requireApache()
const sides = await startSideBySide(minutes, PROMPT_DELETION)
await warmUp(sides)
for (const broker of sides.brokers) await fill(broker)
print(`${megabytes} MB in ${PARTITIONS} partitions, in batches of ${batchBytes} bytes; medians of ${rounds - 1} rounds`)
await compareClients(sides, [0, LARGE_PARTITION_BYTES].map(job), rounds)
process.exit(0)

async function fill({ address, port }: ComparedBroker): Promise<void> {
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const client = new Client(world, { bootstrap: [{ host: '127.0.0.1', port }], clientId: 'fill' })
  await client.createTopics([{ name: TOPIC, numPartitions: PARTITIONS, replicationFactor: 1 }])
  const producer = client.producer({ batchBytes, lingerMs: 100 })
  const value = new Uint8Array(RECORD_BYTES).map((_, index) => (index * 7919) % 251)
  const records = (megabytes * 1_000_000) / RECORD_BYTES
  for (let sent = 0; sent < records; sent += IN_FLIGHT) {
    const sends = Array.from({ length: Math.min(IN_FLIGHT, records - sent) }, (_, index) =>
      producer.send({ topic: TOPIC, partition: index % PARTITIONS, value }),
    )
    const failed = (await Promise.all(sends)).find(({ kind }) => kind !== 'acknowledged')
    if (failed !== undefined) throw new Error(`${address} did not take a record: ${JSON.stringify(failed)}`)
  }
  client.close()
  world.close()
}

/** `partitionBytes` 0 leaves the client's default. */
function job(partitionBytes: number): Job {
  const limit = partitionBytes === 0 ? [] : ['-X', `fetch.message.max.bytes=${partitionBytes}`]
  return {
    name: partitionBytes === 0 ? 'at its defaults' : `${partitionBytes / 1024 / 1024} MiB of each partition`,
    kind: 'Consume',
    args: [TOPIC, String(partitionBytes)],
    kcatArgs: ['-C', '-t', TOPIC, '-o', 'beginning', '-e', '-q', '-f', '', ...limit],
    bytes: megabytes * 1_000_000,
  }
}
