/** Takes orders at `PUT /orders/ID`. Each must be stored and published. A customer may repeat a request. */

import { createServer } from 'node:http'
import { pool, publish, transaction } from './connections.ts'

const INSERT_ORDER = 'INSERT INTO orders (id) VALUES ($1) ON CONFLICT DO NOTHING'

/** Wrong: after a crash between the two writes, the order exists, so it is never published. */
async function placeWithDualWrite(id: string): Promise<void> {
  const { rowCount } = await pool.query(INSERT_ORDER, [id])
  if (rowCount === 1) await publish(id)
}

async function placeWithOutbox(id: string): Promise<void> {
  await transaction(async (client) => {
    const { rowCount } = await client.query(INSERT_ORDER, [id])
    if (rowCount === 1) await client.query('INSERT INTO outbox (order_id) VALUES ($1)', [id])
  })
}

const place = process.env['BUG'] === 'dual-write' ? placeWithDualWrite : placeWithOutbox

createServer(({ url = '' }, response) => {
  place(url.slice('/orders/'.length)).then(
    () => response.writeHead(201).end(),
    () => response.writeHead(503).end(),
  )
}).listen(3000)
