import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, Partitioners } from 'kafkajs'
import type { ConsumedRecord } from 'samsa'
import { defineSimulation } from 'samsa/sim'
import { startInvoicing } from './invoicing.ts'

async function placeOrders(brokers: string[]): Promise<void> {
  const producer = new Kafka({ brokers }).producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  for (let order = 1; order <= 12; order++) {
    await producer.send({ topic: 'orders', messages: [{ key: `o-${order}`, value: '{"euros":10}' }] })
    await sleep(400)
  }
  await producer.disconnect()
}

/** The shop's retries may repeat an order, so orders and invoices are counted by key. */
function count(records: ConsumedRecord[], key: Uint8Array | null): number {
  return records.filter((record) => Buffer.compare(record.key!, key!) === 0).length
}

export default defineSimulation({
  cluster: { topics: { orders: { partitions: 2 }, invoices: { partitions: 2 } } },
  processes: {
    invoicing: { count: 2, main: ({ bootstrap }) => startInvoicing(bootstrap) },
    shop: { faults: false, main: ({ bootstrap }) => placeOrders(bootstrap) },
  },
  always: {
    'no order gets two invoices': ({ records }) =>
      records('invoices').every(({ key }, _, invoices) => count(invoices, key) <= count(records('orders'), key)),
  },
  eventually: {
    'every order gets an invoice': ({ records }) => records('invoices').length === records('orders').length,
  },
  sometimes: {
    'an invoice is written but not committed': ({ records }) =>
      records('invoices', { isolationLevel: 'read_uncommitted' }).length > records('invoices').length,
  },
})
