// An idempotent producer of @platformatic/kafka 1.35.0 gives concurrent sends one sequence number. The broker takes all but
// the first for retries, so they are acknowledged and lost. No fault is needed.
import { Producer, stringSerializers } from 'platformatic-kafka-1.35'
import { defineSimulation } from 'samsa/sim'

export default defineSimulation({
  cluster: { brokers: 1, topics: { orders: { partitions: 1 } } },
  outside: () => ({ acknowledged: [] }),
  processes: {
    shop: {
      faults: false,
      async main({ bootstrap, outside }) {
        const options = { clientId: 'shop', bootstrapBrokers: bootstrap, serializers: stringSerializers }
        const producer = new Producer({ ...options, idempotent: true })
        const send = async (key) => {
          await producer.send({ messages: [{ topic: 'orders', key, value: 'order' }] })
          outside.acknowledged.push(key)
        }
        await send('a')
        await Promise.all(['b', 'c', 'd'].map(send))
        await producer.close()
      },
    },
  },
  always: {
    'every acknowledged order is stored': ({ outside, records }) =>
      records('orders').length >= outside.acknowledged.length,
  },
})
