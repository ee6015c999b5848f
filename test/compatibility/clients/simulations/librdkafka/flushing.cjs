/**
 * Billing on node-rdkafka that flushes each invoice, and then looks for a failed report. BUG can be:
 * - `trusts-flush`: it looks at once, although the report may come after the callback of `flush`;
 * - `sync`: an error of `commitMessageSync` ends its loop, and the process lives on.
 */

const { promisify } = require('node:util')
const Kafka = require('node-rdkafka')
const { bill } = require('./billing.cjs')

const { BUG } = process.env
const cluster = { 'bootstrap.servers': 'kafka:9092' }
const producer = new Kafka.Producer({ ...cluster, dr_cb: true })
const group = { 'group.id': 'billing', 'session.timeout.ms': 10_000, 'enable.auto.commit': false }
const consumer = new Kafka.KafkaConsumer({ ...cluster, ...group }, { 'auto.offset.reset': 'earliest' })
const call = (client, method, ...args) => promisify(client[method]).call(client, ...args)

let failure
producer.on('delivery-report', (error) => {
  failure ??= error
})

async function handle(message) {
  const invoice = await bill(message.value)
  if (invoice !== undefined) producer.produce('invoices', null, invoice)
  await call(producer, 'flush', 60_000)
  if (BUG !== 'trusts-flush') await new Promise((done) => setImmediate(done))
  if (failure) throw failure
  consumer[BUG === 'sync' ? 'commitMessageSync' : 'commitMessage'](message)
}

async function main() {
  await Promise.all([call(producer, 'connect', {}), call(consumer, 'connect', {})])
  consumer.subscribe(['orders'])
  for (;;) for (const message of await call(consumer, 'consume', 1)) await handle(message)
}

main().catch(() => BUG === 'sync' || process.exit(1))
