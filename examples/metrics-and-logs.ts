/**
 * Metrics and logs: a host sends both in compressed batches. A monitor finds a spike in the metrics, and seeks the log to that
 * time without reading what came before.
 *
 * It prints:
 *     web-1 took 900 ms at second 42
 *     its log then: database timeout
 */

import { startCluster } from 'samsa'

const text = (bytes: Uint8Array | null) => Buffer.from(bytes ?? []).toString()
const startMs = Date.now() - 60_000

await using cluster = await startCluster({ topics: ['latency', 'logs'] })
const client = cluster.client()

// Telemetry favors throughput over durability: large batches, and only the leader acknowledges.
const producer = client.producer({ acks: 1, lingerMs: 50, compression: 'lz4' })
const sends = Array.from({ length: 60 }, (_, second) => {
  const sample = { key: 'web-1', timestampMs: startMs + second * 1000 }
  return [
    producer.send({ ...sample, topic: 'latency', value: second === 42 ? '900' : '20' }),
    producer.send({ ...sample, topic: 'logs', value: second === 42 ? 'database timeout' : 'request served' }),
  ]
})
for (const outcome of await Promise.all(sends.flat())) if (outcome.kind === 'failed') throw new Error(outcome.message)

const { key, value, timestampMs } = (await cluster.records('latency')).find((each) => Number(text(each.value)) > 500)!
console.log(`${text(key)} took ${text(value)} ms at second ${(timestampMs - startMs) / 1000}`)

const consumer = client.consumer()
consumer.assign([{ topic: 'logs', partition: 0, from: { timestampMs } }])
const polled = await consumer.poll(30_000)
if (polled.kind === 'failed') throw new Error(polled.message)
console.log(`its log then: ${text(polled.records[0]!.value)}`)
