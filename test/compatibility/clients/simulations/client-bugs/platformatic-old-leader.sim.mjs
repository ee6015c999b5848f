// The producer of @platformatic/kafka 2.7.0 sends every retry to the leader that has died. The plan kills that leader for
// two minutes, although another broker takes over within ten seconds.
import { Producer, stringSerializers } from 'platformatic-kafka-2.7'
import { defineSimulation } from 'samsa/sim'

export default defineSimulation({
  cluster: { brokers: 3, topics: { orders: { partitions: 1 } } },
  outside: () => ({ longestWaitMs: 0 }),
  processes: {
    shop: {
      async main({ bootstrap, outside, effect }) {
        const options = { clientId: 'shop', bootstrapBrokers: bootstrap, serializers: stringSerializers }
        const producer = new Producer({ ...options, retries: 1000 })
        for (let order = 0; order < 5; order++) {
          const since = Date.now()
          await producer.send({ messages: [{ topic: 'orders', value: 'order' }] })
          await effect('measure', () => {
            outside.longestWaitMs = Math.max(outside.longestWaitMs, Date.now() - since)
          })
        }
        await producer.close()
      },
    },
  },
  always: { 'the new leader is found within a minute': ({ outside }) => outside.longestWaitMs < 60_000 },
})
