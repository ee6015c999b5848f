// By default, @platformatic/kafka 2 commits records as soon as it has fetched them, so a crash loses those that still wait.
// With the variable FIX set, each record is committed after its work, and the simulation passes.
import { Consumer, stringDeserializers } from '@platformatic/kafka'
import { defineSimulation } from 'samsa/sim'

const { FIX } = process.env
const ids = ['o-1', 'o-2', 'o-3']

export default defineSimulation({
  cluster: { brokers: 1, topics: { orders: { partitions: 1 } }, faults: false },
  outside: () => ({ charged: new Set() }),
  processes: {
    billing: {
      faults: ['process-kill'],
      async main({ bootstrap, outside, effect }) {
        const options = { clientId: 'billing', groupId: 'billing', bootstrapBrokers: bootstrap }
        const consumer = new Consumer({ ...options, deserializers: stringDeserializers, sessionTimeout: 10_000 })
        const start = { topics: ['orders'], mode: 'committed', fallbackMode: 'earliest' }
        for await (const message of await consumer.consume(FIX ? { ...start, autocommit: false } : start)) {
          await effect('charge', () => outside.charged.add(message.value))
          if (FIX) await message.commit()
        }
      },
    },
    shop: {
      faults: false,
      main: ({ producer }) => Promise.all(ids.map((value) => producer.send('orders', { value }))),
    },
  },
  eventually: { 'every order is charged': ({ outside }) => outside.charged.size === ids.length },
})
