// kafkajs 2.2.4 keeps the bytes of a response that a reset has cut off, and reads them as the start of the next one.
// The plan resets one connection in the middle of a Produce response, which a retry should survive.
import { Kafka } from 'kafkajs'
import { defineSimulation } from 'samsa/sim'

export default defineSimulation({
  cluster: { brokers: 1, topics: { orders: { partitions: 1 } } },
  outside: () => ({ sent: 0 }),
  processes: {
    shop: {
      restart: 'never',
      async main({ bootstrap, outside }) {
        const producer = new Kafka({ brokers: bootstrap }).producer()
        await producer.connect()
        for (; outside.sent < 5; outside.sent++)
          await producer.send({ topic: 'orders', messages: [{ value: 'order' }] })
        await producer.disconnect()
      },
    },
  },
  eventually: { 'every order is sent': ({ outside }) => outside.sent === 5 },
})
