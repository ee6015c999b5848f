// kafkajs 2.2.4 does not implement KIP-447, so an instance that has lost a partition can still commit a transaction for it.
// examples/invoices has the same service with one transactional id for each partition, and it passes.
import { Kafka, Partitioners } from 'kafkajs'
import { defineSimulation } from 'samsa/sim'

const ids = ['o-1', 'o-2', 'o-3', 'o-4']

export default defineSimulation({
  cluster: { brokers: 1, topics: { orders: { partitions: 1 }, invoices: { partitions: 1 } }, faults: false },
  processes: {
    invoicing: {
      count: 2,
      faults: ['pause'],
      async main({ bootstrap, name }) {
        const kafka = new Kafka({ brokers: bootstrap })
        const producer = kafka.producer({ transactionalId: name, createPartitioner: Partitioners.DefaultPartitioner })
        const consumer = kafka.consumer({ groupId: 'invoicing' })
        consumer.on(consumer.events.CRASH, () => process.exit(1))
        async function invoice({ topic, partition, message }) {
          const topics = [{ topic, partitions: [{ partition, offset: String(Number(message.offset) + 1) }] }]
          const transaction = await producer.transaction()
          await transaction.send({ topic: 'invoices', messages: [{ value: message.value }] })
          await transaction.sendOffsets({ consumerGroupId: 'invoicing', topics })
          await transaction.commit()
        }
        await producer.connect()
        await consumer.subscribe({ topic: 'orders', fromBeginning: true })
        await consumer.run({ autoCommit: false, eachMessage: (each) => invoice(each).catch(() => process.exit(1)) })
      },
    },
    shop: {
      faults: false,
      main: ({ producer }) => Promise.all(ids.map((value) => producer.send('orders', { value }))),
    },
  },
  always: {
    'no order gets two invoices': ({ records }) =>
      new Set(records('invoices').map(({ value }) => Buffer.from(value).toString())).size ===
      records('invoices').length,
  },
})
