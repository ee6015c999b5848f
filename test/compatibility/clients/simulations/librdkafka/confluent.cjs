/**
 * Billing on the API of Confluent's client that resembles kafkajs. BUG can be:
 * - `not-awaited`: it does not wait for its invoices;
 * - `only-logs`: it lives on after an error of its consumer.
 */

const { Kafka } = require('@confluentinc/kafka-javascript').KafkaJS
const { bill } = require('./billing.cjs')
const { logger } = require('./exiting-logger.cjs')

const kafka = new Kafka({
  kafkaJS: { brokers: ['localhost:9092'], ...(process.env.BUG !== 'only-logs' && { logger }) },
})
const producer = kafka.producer()
const consumer = kafka.consumer({ kafkaJS: { groupId: 'billing', fromBeginning: true, sessionTimeout: 10_000 } })

async function eachMessage({ message }) {
  const value = await bill(message.value)
  if (value === undefined) return
  const sent = producer.send({ topic: 'invoices', messages: [{ value }] })
  if (process.env.BUG === 'not-awaited') sent.catch((error) => process.stderr.write(`${error}\n`))
  else await sent
}

process.once('SIGTERM', () => consumer.disconnect().then(() => producer.disconnect()))

Promise.all([producer.connect(), consumer.connect()])
  .then(() => consumer.subscribe({ topic: 'orders' }))
  .then(() => consumer.run({ eachMessage }))
