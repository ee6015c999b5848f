// Takes orders from Kafka, and stores each with a customer's total and an event in one transaction. A change stream relays
// the events. BUG selects a wrong version.

const { Kafka, logLevel } = require('kafkajs')
const mongoose = require('mongoose')

const { BUG, MONGODB_URL } = process.env
const { Schema } = mongoose

const Order = mongoose.model(
  'Order',
  new Schema({ id: { type: String, unique: true }, euros: Number }, { timestamps: true }),
)
const Total = mongoose.model('Total', new Schema({ _id: String, euros: Number }))
const Event = mongoose.model('Event', new Schema({ orderId: String, euros: Number }), 'outbox')
const Position = mongoose.model('Position', new Schema({ _id: String, token: Object }))

const kafka = new Kafka({ brokers: ['localhost:9092'], logLevel: logLevel.NOTHING })
const producer = kafka.producer()
const publish = ({ orderId, euros }) =>
  producer.send({ topic: 'placed', messages: [{ key: orderId, value: JSON.stringify({ orderId, euros }) }] })

async function place({ id, customer, euros }) {
  const addToTotal = (session) => Total.updateOne({ _id: customer }, { $inc: { euros } }, { upsert: true, session })
  const isNew = await mongoose.connection.transaction(async (session) => {
    if (await Order.exists({ id }).session(session)) return false
    await Order.create([{ id, euros }], { session })
    if (BUG !== 'repeated-inc' && BUG !== 'retried-inc') await addToTotal(session)
    if (BUG !== 'dual-write') await Event.create([{ orderId: id, euros }], { session })
    return true
  })
  if (BUG === 'repeated-inc') await addToTotal()
  if (BUG === 'retried-inc' && isNew) await addToTotal().catch(() => addToTotal())
  if (BUG === 'dual-write' && isNew) await publish({ orderId: id, euros })
}

/** The first start stores a position before any order is taken. */
async function startRelay() {
  const inserts = [{ $match: { operationType: 'insert' } }]
  const save = (token) => Position.updateOne({ _id: 'relay' }, { token }, { upsert: true })
  const first = Event.collection.watch(inserts, { maxAwaitTimeMS: 1 })
  await first.tryNext()
  const start = { $setOnInsert: { token: first.resumeToken } }
  await first.close()
  const { token } = await Position.findOneAndUpdate({ _id: 'relay' }, start, { upsert: true, returnDocument: 'after' })
  const relay = async () => {
    for await (const change of Event.collection.watch(
      inserts,
      BUG === 'no-resume-token' ? {} : { resumeAfter: token },
    )) {
      await publish(change.fullDocument)
      await save(change._id)
    }
  }
  void relay()
}

async function main() {
  await mongoose.connect(MONGODB_URL)
  for (const model of [Order, Total, Event, Position]) await model.init()
  await producer.connect()
  await startRelay()
  const consumer = kafka.consumer({ groupId: 'shop', sessionTimeout: 10_000 })
  consumer.on(consumer.events.CRASH, () => process.exit(1))
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({
    async eachMessage({ message }) {
      const order = await new Response(message.value).json().catch(() => undefined)
      if (order?.id !== undefined) await place(order)
    },
  })
}

void main()
