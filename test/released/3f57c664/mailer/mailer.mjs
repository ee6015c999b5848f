/** Copies the records of one topic to another. Its bug: it only logs a send that fails. */

import { Kafka, logLevel } from 'kafkajs'

const { INPUT = 'orders', OUTPUT = 'mails' } = process.env
const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: logLevel.NOTHING })
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: OUTPUT, maxWaitTimeInMs: 500 })
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await producer.connect()
await consumer.subscribe({ topic: INPUT, fromBeginning: true })
await consumer.run({
  eachMessage: ({ message: { key, value } }) =>
    producer.send({ topic: OUTPUT, messages: [{ key, value }] }).catch((error) => console.log(error.message)),
})
