// A payment service on kafkajs, at the client's defaults. `bug` puts one classic mistake into it.
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'

export async function startShop({ brokers, orders }) {
  const producer = new Kafka({ brokers, clientId: 'shop' }).producer()
  await producer.connect()
  for (let order = 1; order <= orders; order++) {
    const id = `p-${order}`
    await producer.send({ topic: 'payments', messages: [{ key: id, value: JSON.stringify({ id }) }] })
    await sleep(100)
  }
  await producer.disconnect()
}

export async function startBilling({ brokers, charge, bug }) {
  const consumer = new Kafka({ brokers, clientId: 'billing' }).consumer({ groupId: 'billing' })
  if (bug !== 'stays-stopped') consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
  process.once('SIGTERM', () => consumer.disconnect())
  await consumer.connect()
  await consumer.subscribe({ topic: 'payments', fromBeginning: true })
  await consumer.run({
    autoCommit: bug !== 'commits-first',
    eachMessage: async ({ topic, partition, message }) => {
      const id = message.key.toString()
      const next = String(Number(message.offset) + 1)
      if (bug === 'commits-first') await consumer.commitOffsets([{ topic, partition, offset: next }])
      // The position of a record is a poor key, because a producer's retry stores the payment at another one.
      const keys = { 'not-idempotent': undefined, 'duplicate-on-retry': `${partition}/${message.offset}` }
      await charge(id, bug in keys ? keys[bug] : id)
    },
  })
}
