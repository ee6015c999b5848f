// The payment service on @platformatic/kafka, at the client's defaults. `bug` puts one classic mistake into it.
import { setTimeout as sleep } from 'node:timers/promises'
import { Consumer, Producer, stringDeserializers, stringSerializers } from '@platformatic/kafka'

export async function startShop({ brokers, orders }) {
  const producer = new Producer({ clientId: 'shop', bootstrapBrokers: brokers, serializers: stringSerializers })
  for (let order = 1; order <= orders; order++) {
    await producer.send({ messages: [{ topic: 'payments', key: `p-${order}`, value: '10' }] })
    await sleep(100)
  }
  await producer.close()
}

export async function startBilling({ brokers, charge, bug }) {
  const options = { clientId: 'billing', groupId: 'billing', bootstrapBrokers: brokers }
  const consumer = new Consumer({ ...options, deserializers: stringDeserializers })
  const stream = await consumer.consume({
    topics: ['payments'],
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: false,
  })
  process.once('SIGTERM', () => consumer.close(true).finally(() => process.exit(0)))
  // A commit that is waiting when the stream fails never settles, so the loop below would not see the error.
  stream.once('error', () => process.exit(1))
  const pending = []
  if (bug === 'state-in-memory') {
    // Payments are charged in batches, and those of a lost partition are left to its new owner, who never sees them.
    consumer.on('consumer:group:join', () => pending.splice(0))
    setInterval(() => Promise.all(pending.splice(0).map((id) => charge(id, id))), 3000)
  }
  for await (const message of stream) {
    if (bug === 'state-in-memory') pending.push(message.key)
    else await charge(message.key, message.key)
    await message.commit()
  }
}
