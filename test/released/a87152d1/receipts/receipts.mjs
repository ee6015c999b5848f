/** Sends a receipt for each order. Its bug: it only logs a send that fails. */

import { Kafka, logLevel } from 'kafkajs'

const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.NOTHING })
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: 'receipts', maxWaitTimeInMs: 500 })
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await producer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  eachMessage: ({ message: { key, value } }) =>
    producer.send({ topic: 'receipts', messages: [{ key, value }] }).catch((error) => console.log(error.message)),
})
