import { readFileSync } from 'node:fs'
import { defineSimulation } from 'samsa/sim'

const tables = readFileSync(new URL('schema.sql', import.meta.url), 'utf8')
const schema = `${tables} CREATE SCHEMA other; SET search_path = other; ${tables}`

async function main({ outside }) {
  const { PrismaClient } = await import('./client.mjs')
  const { probes } = await import('./probes.mjs')
  for (const [name, probe] of Object.entries(probes))
    await probe(new PrismaClient()).catch((error) => outside.failures.push(`${name}: ${error.message}`))
  outside.isDone = true
}

export default defineSimulation({
  cluster: { brokers: 1, faults: false },
  databases: { db: { kind: 'postgres', schema } },
  outside: () => ({ failures: [], isDone: false }),
  processes: {
    app: { faults: false, main, env: { DATABASE_URL: process.env.PROBED_URL ?? 'postgresql://app@db/shop' } },
  },
  eventually: {
    'every probe passes': ({ outside }) => {
      if (outside.failures.length > 0) throw new Error(outside.failures.join('; ').replace(/\s+/g, ' '))
      return outside.isDone
    },
  },
})
