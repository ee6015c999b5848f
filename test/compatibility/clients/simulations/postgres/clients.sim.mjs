// Two instances store the same orders with the library that CLIENT names, so they wait for each other's locks.
import { setTimeout as sleep } from 'node:timers/promises'
import { defineSimulation } from 'samsa/sim'

const { open, schema, migrate } = await import(`./${process.env.CLIENT}.mjs`)
const ids = ['a', 'b', 'c', 'd']

async function main() {
  const store = await open('postgres://shop:secret@localhost:5432/shop')
  for (const id of ids) await sleep(100, await store(id))
}

export default defineSimulation({
  cluster: { brokers: 1, faults: false },
  databases: { db: { kind: 'postgres', schema, migrate } },
  processes: { app: { count: 2, main } },
  always: {
    'orders have virtual times': ({ databases }) =>
      databases.db.query("SELECT FROM orders WHERE at NOT BETWEEN '2026-01-01' AND now() + '1 s'").length === 0,
  },
  eventually: {
    'every order is stored': ({ databases }) =>
      databases.db.query('SELECT DISTINCT token FROM orders').length === ids.length,
  },
})
