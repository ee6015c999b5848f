/**
 * Billing on node-rdkafka. It stores an offset after the invoice is delivered, and exits after any error. BUG can be:
 * - `stores-early`: offsets are stored automatically, although the handler is asynchronous;
 * - `no-report`: it does not wait for the delivery report;
 * - `flowing`: it consumes in flowing mode, which an error ends silently.
 */

const { promisify } = require('node:util')
const Kafka = require('node-rdkafka')
const { bill } = require('./billing.cjs')

const { BUG } = process.env
const cluster = { 'metadata.broker.list': 'kafka:29092' }
const producer = new Kafka.HighLevelProducer(cluster)
const consumer = new Kafka.KafkaConsumer(
  {
    ...cluster,
    'group.id': 'billing',
    'session.timeout.ms': 10_000,
    'enable.auto.offset.store': BUG === 'stores-early',
  },
  { 'auto.offset.reset': 'earliest' },
)
const call = (client, method, ...args) => promisify(client[method]).call(client, ...args)

async function handle({ topic, partition, offset, value }) {
  const invoice = await bill(value)
  const delivered = invoice && call(producer, 'produce', 'invoices', null, invoice, null, null)
  if (BUG === 'no-report') delivered?.catch(({ message }) => process.stderr.write(`${message}\n`))
  else await delivered
  if (BUG !== 'stores-early') consumer.offsetsStore([{ topic, partition, offset: offset + 1 }])
}

async function main() {
  await Promise.all([call(producer, 'connect', {}), call(consumer, 'connect', {})])
  consumer.subscribe(['orders'])
  if (BUG !== 'flowing') for (;;) for (const message of await call(consumer, 'consume', 1)) await handle(message)
  let handled = Promise.resolve()
  consumer.on('data', (message) => (handled = handled.then(() => handle(message)))).consume()
}

main()
