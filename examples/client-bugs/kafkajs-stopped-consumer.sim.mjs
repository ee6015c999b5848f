// A consumer of kafkajs 2.2.4 stops permanently if its handler throws a TypeError, as `fetch` does when a connection breaks.
// With the variable FIX set, the process then exits and is restarted, and the simulation passes.
import { Kafka } from 'kafkajs'
import { defineSimulation } from 'samsa/sim'

const ids = ['o-1', 'o-2', 'o-3']

export default defineSimulation({
  cluster: { brokers: 1, topics: { orders: { partitions: 1 } }, faults: false },
  outside: () => ({ charged: new Set() }),
  http: {
    'bank.example': async (request, { outside }) => {
      outside.charged.add(await request.text())
      return new Response()
    },
  },
  processes: {
    billing: {
      faults: ['lost-call'],
      async main({ bootstrap }) {
        const consumer = new Kafka({ brokers: bootstrap }).consumer({ groupId: 'billing' })
        if (process.env.FIX) consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
        await consumer.subscribe({ topic: 'orders', fromBeginning: true })
        await consumer.run({
          eachMessage: ({ message }) => fetch('https://bank.example/charges', { method: 'PUT', body: message.value }),
        })
      },
    },
    shop: {
      faults: false,
      main: ({ producer }) => Promise.all(ids.map((value) => producer.send('orders', { value }))),
    },
  },
  eventually: { 'every order is charged': ({ outside }) => outside.charged.size === ids.length },
})
