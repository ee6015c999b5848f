/**
 * Measures the time and memory that a broker needs to compact a log.
 *
 * A topic is filled and its last segment is closed. The result is the time from the change of its policy to `compact`
 * until the cleaner's checkpoint covers the whole log. If SAMSA_APACHE_KAFKA is set, Apache Kafka is measured too.
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { processUsage } from '../../src/bench/targets/process-usage.ts'
import { Client } from '../../src/client/client.ts'
import { createRealWorld } from '../../src/real/world.ts'
import { count, print, program } from '../runner/program.ts'
import { type ComparedBroker, startSideBySide } from '../runner/side-by-side.ts'

const TOPIC = 'table'
const SEGMENT_BYTES = 100_000_000
/** Records that wait for their acknowledgement while the topic is filled. */
const IN_FLIGHT = 10_000
const LOOK_MS = 20

const options = program('compaction', 'Measures the compaction of a log.')
  .option('--megabytes <n>', 'how large the log is', count, 1000)
  .option('--record-bytes <n>', 'how large each value is', count, 1000)
  .option('--versions <n>', 'how many values each key has', count, 4)
  .option('--minutes <n>', 'time limit', count, 15)
  .parse()
  .opts<{
    readonly megabytes: number
    readonly recordBytes: number
    readonly versions: number
    readonly minutes: number
  }>()
const { megabytes, recordBytes, versions, minutes } = options

// Whether there is work is looked for often, so that the wait for the cleaner is no part of the figure.
const { brokers } = await startSideBySide(minutes, { 'log.cleaner.backoff.ms': '20' })
const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
for (const broker of brokers) await measure(broker)
process.exit(0)

async function measure(broker: ComparedBroker): Promise<void> {
  const client = new Client(world, { bootstrap: [{ host: '127.0.0.1', port: broker.port }], clientId: 'compaction' })
  const configs = { 'segment.bytes': String(SEGMENT_BYTES), 'min.cleanable.dirty.ratio': '0' }
  await client.createTopics([{ name: TOPIC, numPartitions: 1, replicationFactor: 1, configs }])
  const records = await fill(client)
  const before = processUsage(broker.pid)
  let residentBytes = before?.residentBytes ?? 0
  const fromMs = performance.now()
  await client.setTopicConfigs(TOPIC, { 'cleanup.policy': 'compact' })
  while (cleanEnd(broker) < records) {
    await pause(LOOK_MS)
    residentBytes = Math.max(residentBytes, processUsage(broker.pid)?.residentBytes ?? 0)
  }
  const seconds = (performance.now() - fromMs) / 1000
  const cpuMs = (processUsage(broker.pid)?.cpuMs ?? 0) - (before?.cpuMs ?? 0)
  const figures = `${(megabytes / seconds).toFixed(0)} MB/s, ${(cpuMs / 1000).toFixed(1)} s of processor`
  const memory = `${Math.round((before?.residentBytes ?? 0) / 1e6)} MB resident before, ${Math.round(residentBytes / 1e6)} MB at most`
  print(`${broker.name}: ${megabytes} MB compacted in ${seconds.toFixed(1)} s (${figures}); ${memory}`)
  client.close()
}

/** Every key gets a value in each round. The offset at which the open segment begins. */
async function fill(client: Client): Promise<number> {
  const producer = client.producer({ batchBytes: 1_000_000, lingerMs: 100 })
  const records = Math.floor((megabytes * 1_000_000) / recordBytes)
  const keys = Math.ceil(records / versions)
  const value = new Uint8Array(recordBytes).map((_, index) => (index * 7919) % 251)
  const send = (index: number) =>
    producer.send({ topic: TOPIC, partition: 0, key: Buffer.from(`key-${index % keys}`), value })
  for (let sent = 0; sent < records; sent += IN_FLIGHT) {
    const sends = Array.from({ length: Math.min(IN_FLIGHT, records - sent) }, (_, index) => send(sent + index))
    const failed = (await Promise.all(sends)).find(({ kind }) => kind !== 'acknowledged')
    if (failed !== undefined) throw new Error(`a record was not taken: ${JSON.stringify(failed)}`)
  }
  // The open segment is not cleaned: one that is older than this is closed before the next record.
  await client.setTopicConfigs(TOPIC, { 'segment.ms': '1' })
  await pause(100)
  await send(0)
  await client.setTopicConfigs(TOPIC, { 'segment.ms': null })
  return records
}

/** Up to where the cleaner has noted that the log is clean. */
function cleanEnd({ data }: ComparedBroker): number {
  try {
    const line = readFileSync(join(data, 'cleaner-offset-checkpoint'), 'utf8')
      .split('\n')
      .find((one) => one.startsWith(`${TOPIC} 0 `))
    return Number(line?.split(' ')[2] ?? 0)
  } catch {
    return 0
  }
}
