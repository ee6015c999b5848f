// It passes. With the variable BUG set to no-inbox or cancel-on-error, it fails.

import { defineSimulation } from 'samsa/sim'
import { publish } from './connections.ts'

const ids = Array.from({ length: 12 }, (_, index) => `o-${index + 1}`)
const declined = ['o-3', 'o-8']

const schema = `
  CREATE TABLE checkouts (id text PRIMARY KEY, state text);
  CREATE TABLE stock AS SELECT 100 AS items`

export default defineSimulation({
  cluster: { topics: { orders: { partitions: 4 } } },
  databases: { db: { kind: 'postgres', schema } },
  outside: () => ({ charged: new Set<string>() }),
  processes: {
    checkout: { count: 2, file: 'checkout.ts' },
    shop: {
      faults: false,
      async main() {
        for (const id of ids) await publish(id)
      },
    },
  },
  http: {
    'bank.example': (request, { outside }) => {
      const id = request.headers.get('Idempotency-Key')!
      if (declined.includes(id)) return new Response(null, { status: 402 })
      outside.charged.add(id)
      return new Response()
    },
  },
  always: {
    'no item is lost': ({ databases: { db } }) =>
      db.query("SELECT FROM stock WHERE items + (SELECT count(*) FROM checkouts WHERE state <> 'cancelled') = 100")
        .length,
    'no cancelled order is charged': ({ databases: { db }, outside }) =>
      db.query("SELECT FROM checkouts WHERE state = 'cancelled' AND id = ANY($1)", [[...outside.charged]]).length === 0,
  },
  eventually: {
    'every checkout ends': ({ databases: { db } }) =>
      db.query("SELECT FROM checkouts WHERE state <> 'reserved'").length === ids.length,
  },
})
