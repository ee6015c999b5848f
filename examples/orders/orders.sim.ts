// It passes. With the variable BUG set to dual-write, cursor or delete-first, an order is never published.

import { setTimeout as sleep } from 'node:timers/promises'
import { defineSimulation } from 'samsa/sim'

const ids = Array.from({ length: 12 }, (_, index) => `o-${index + 1}`)

async function order(id: string, index: number): Promise<void> {
  const put = () => fetch(`http://api:3000/orders/${id}`, { method: 'PUT', signal: AbortSignal.timeout(5000) })
  await sleep(index * 400)
  while (!(await put().catch(() => undefined))?.ok) await sleep(1000)
}

const schema = `
  CREATE TABLE orders (id text PRIMARY KEY, placed_at timestamptz DEFAULT CURRENT_TIMESTAMP);
  CREATE TABLE outbox (id serial PRIMARY KEY, order_id text);
  CREATE TABLE relay AS SELECT 0 AS last_id`

export default defineSimulation({
  cluster: { topics: ['orders'] },
  databases: { db: { kind: 'postgres', schema } },
  processes: {
    api: { count: 2, file: 'api.ts' },
    ...(process.env['BUG'] !== 'dual-write' && { relay: { file: 'relay.ts' } }),
    customers: { faults: false, main: () => Promise.all(ids.map(order)) },
  },
  always: {
    'only stored orders are published': ({ databases, records }) => {
      const stored = databases.db.query<{ id: string }>('SELECT id FROM orders').map(({ id }) => id)
      return records('orders').every(({ key }) => stored.includes(Buffer.from(key!).toString()))
    },
  },
  eventually: {
    'every order is published': ({ records }) =>
      ids.every((id) => records('orders').some(({ key }) => Buffer.from(key!).toString() === id)),
  },
})
