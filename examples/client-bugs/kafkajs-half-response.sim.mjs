// kafkajs 2.2.4 keeps the bytes of a response that a reset has cut off, and reads them as the start of the next one.
// The plan beside this file resets one connection in the middle of a Produce response, which a retry should survive.
// With the variable FIX set, a producer that has failed is replaced, and the plan passes.
import { Kafka } from 'kafkajs'
import { defineSimulation } from 'samsa/sim'

export default defineSimulation({
  cluster: { brokers: 1, topics: { orders: { partitions: 1 } } },
  outside: () => ({ sent: 0 }),
  processes: {
    shop: {
      restart: 'never',
      async main({ bootstrap, outside }) {
        const kafka = new Kafka({ brokers: bootstrap })
        const options = process.env.FIX ? { retry: { retries: 0 } } : {}
        let producer = kafka.producer(options)
        while (outside.sent < 5) {
          try {
            await producer.connect()
            await producer.send({ topic: 'orders', messages: [{ value: 'order' }] })
            outside.sent++
          } catch (error) {
            if (!process.env.FIX) throw error
            await producer.disconnect()
            await new Promise((done) => setTimeout(done, 1000))
            producer = kafka.producer(options)
          }
        }
        await producer.disconnect()
      },
    },
  },
  eventually: { 'every order is sent': ({ outside }) => outside.sent === 5 },
})
