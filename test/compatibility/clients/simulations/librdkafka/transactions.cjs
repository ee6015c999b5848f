/** Writes exactly one invoice for each order, with Confluent's client. It exits after any error. */

const { Kafka } = require('@confluentinc/kafka-javascript').KafkaJS
const { logger } = require('./exiting-logger.cjs')

const kafka = new Kafka({ 'bootstrap.servers': 'localhost:9092' })
const producer = kafka.producer({ 'transactional.id': require('node:os').hostname(), 'transaction.timeout.ms': 20_000 })
const consumer = kafka.consumer({
  kafkaJS: { groupId: 'billing', logger },
  'auto.offset.reset': 'earliest',
  'enable.auto.commit': false,
  ...(process.env.PROTOCOL === 'consumer'
    ? { 'group.protocol': 'consumer' }
    : { 'partition.assignment.strategy': 'cooperative-sticky', 'session.timeout.ms': 10_000 }),
})

async function invoice({ topic, partition, message }) {
  await producer.transaction()
  if (message.key?.toString().startsWith('order'))
    await producer.send({ topic: 'invoices', messages: [{ value: message.key }] })
  const partitions = [{ partition, offset: String(Number(message.offset) + 1) }]
  await producer.sendOffsets({ consumer, topics: [{ topic, partitions }] })
  await producer.commit()
}

Promise.all([producer.connect(), consumer.connect()])
  .then(() => consumer.subscribe({ topic: 'orders' }))
  .then(() => consumer.run({ eachMessage: (payload) => invoice(payload).catch(() => process.exit(1)) }))
