/** A saga for each published order: it reserves an item and charges the customer. If the bank declines, it returns the item. */

import { kafka, pool, transaction } from './connections.ts'

const { BUG } = process.env

/** The table of checkouts is also the inbox: its key lets only the first copy of a record take an item. */
async function reserve(id: string): Promise<void> {
  await transaction(async (client) => {
    const insert = "INSERT INTO checkouts VALUES ($1, 'reserved') ON CONFLICT DO NOTHING"
    const { rowCount } = await client.query(insert, [id])
    if (rowCount === 1 || BUG === 'no-inbox') await client.query('UPDATE stock SET items = items - 1')
  })
}

/** Throws if the outcome is unknown. */
async function charge(id: string): Promise<boolean> {
  const response = await fetch('https://bank.example/charges', { method: 'POST', headers: { 'Idempotency-Key': id } })
  if (!response.ok && response.status !== 402) throw new Error(`the bank has responded with ${response.status}`)
  return response.ok
}

async function cancel(id: string): Promise<void> {
  await pool.query(
    `WITH cancelled AS (UPDATE checkouts SET state = 'cancelled' WHERE id = $1 AND state = 'reserved' RETURNING id)
     UPDATE stock SET items = items + 1 FROM cancelled`,
    [id],
  )
}

async function checkOut(id: string): Promise<void> {
  await reserve(id)
  const isPaid = await (BUG === 'cancel-on-error' ? charge(id).catch(() => false) : charge(id))
  if (isPaid) await pool.query("UPDATE checkouts SET state = 'paid' WHERE id = $1 AND state = 'reserved'", [id])
  else await cancel(id)
}

const consumer = kafka.consumer({ groupId: 'checkout' })
// kafkajs gives up after some errors. The process must then exit, so that it is restarted.
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await consumer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({ partitionsConsumedConcurrently: 4, eachMessage: ({ message }) => checkOut(String(message.key)) })
