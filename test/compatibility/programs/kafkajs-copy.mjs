// `node kafkajs-copy.mjs BOOTSTRAP NAME`: the copier of tools/soak/exactly-once/copiers.ts, with kafkajs. It exits after any error.

import { writeSync } from 'node:fs'
import { createRequire } from 'node:module'
import { setTimeout as pause } from 'node:timers/promises'

const [bootstrap, name] = process.argv.slice(2)
const { Kafka } = createRequire(new URL('../clients/package.json', import.meta.url))('kafkajs')
const retry = { retries: 30, initialRetryTime: 50, maxRetryTime: 1000 }
const kafka = new Kafka({ clientId: name, brokers: bootstrap.split(','), logLevel: 0, retry })
const producer = kafka.producer({ transactionalId: name, transactionTimeout: 30_000, maxInFlightRequests: 1, retry })
const consumer = kafka.consumer({ groupId: name, sessionTimeout: 6000, heartbeatInterval: 1000, retry })

// kafkajs does not ask for stable offsets (KIP-447). So the previous instance's transaction must end before the consumer starts,
// and after a rebalance the consumer may return records whose commit is still being completed.
const nextOffsets = new Map()
await producer.connect()
await (await producer.transaction()).abort()
await consumer.connect()
await consumer.subscribe({ topics: ['numbers'], fromBeginning: true })
consumer.on(consumer.events.CRASH, ({ payload }) => exit(payload.error))
await consumer.run({ autoCommit: false, eachBatch: ({ batch }) => copy(batch).catch(exit) })

async function copy({ topic, partition, messages }) {
  const fresh = messages.filter(({ offset }) => Number(offset) >= (nextOffsets.get(partition) ?? 0))
  if (fresh.length === 0) return
  const transaction = await producer.transaction()
  for (const step of [0, 1]) {
    const copies = fresh.map(({ value }) => ({ key: name, value, partition: (partition + step) % 3 }))
    await transaction.send({ topic: 'copies', messages: copies })
  }
  const next = Number(fresh.at(-1).offset) + 1
  const partitions = [{ partition, offset: String(next) }]
  await transaction.sendOffsets({ consumerGroupId: name, topics: [{ topic, partitions }] })
  writeSync(1, 'open\n')
  await pause(200)
  await transaction.commit()
  nextOffsets.set(partition, next)
  writeSync(1, 'committed\n')
}

function exit(error) {
  writeSync(2, `${error}\n`)
  process.exit(1)
}
