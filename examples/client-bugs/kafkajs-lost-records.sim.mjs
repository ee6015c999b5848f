// kafkajs 2.2.4 loses records although `send` resolves, if the records of one call go to several brokers and one request fails.
// With the variable KEYS set, the records have keys. With FIX set, each has its own call, and the simulation passes.
import { Kafka, Partitioners } from 'kafkajs'
import { defineSimulation } from 'samsa/sim'

const { FIX, KEYS } = process.env

export default defineSimulation({
  cluster: { brokers: 3, topics: { orders: { partitions: 3 } } },
  outside: () => ({ acknowledged: [] }),
  processes: {
    shop: {
      faults: false,
      async main({ bootstrap, outside }) {
        const producer = new Kafka({ brokers: bootstrap }).producer({
          createPartitioner: Partitioners.DefaultPartitioner,
        })
        await producer.connect()
        for (const cart of ['a', 'b', 'c']) {
          const ids = [1, 2, 3, 4].map((item) => `${cart}-${item}`)
          const messages = ids.map((id) => ({ key: KEYS ? id : null, value: id }))
          if (FIX) await Promise.all(messages.map((message) => producer.send({ topic: 'orders', messages: [message] })))
          else await producer.send({ topic: 'orders', messages })
          outside.acknowledged.push(...ids)
        }
        await producer.disconnect()
      },
    },
  },
  eventually: {
    'every acknowledged order is stored': ({ outside, records }) => {
      const stored = records('orders').map(({ value }) => Buffer.from(value).toString())
      return outside.acknowledged.every((id) => stored.includes(id))
    },
  },
})
