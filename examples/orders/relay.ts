/** Publishes the rows of the outbox. */

import { setTimeout as sleep } from 'node:timers/promises'
import { pool, publish } from './connections.ts'

async function relay(): Promise<void> {
  const { rows } = await pool.query('SELECT id, order_id FROM outbox ORDER BY id LIMIT 100')
  for (const row of rows) {
    await publish(row.order_id)
    await pool.query('DELETE FROM outbox WHERE id = $1', [row.id])
  }
}

/** Wrong: a row gets its id when it is inserted, so it can commit after the cursor has passed it. */
async function relayWithCursor(): Promise<void> {
  const { rows } = await pool.query('SELECT id, order_id FROM outbox, relay WHERE id > last_id ORDER BY id')
  for (const row of rows) {
    await publish(row.order_id)
    await pool.query('UPDATE relay SET last_id = $1', [row.id])
  }
}

/** Wrong: the rows are gone before Kafka has acknowledged them. */
async function relayAfterDelete(): Promise<void> {
  const { rows } = await pool.query('DELETE FROM outbox RETURNING order_id')
  for (const row of rows) await publish(row.order_id)
}

const poll = { cursor: relayWithCursor, 'delete-first': relayAfterDelete }[process.env['BUG'] ?? ''] ?? relay

for (;;) {
  await poll().catch(console.error)
  await sleep(500)
}
