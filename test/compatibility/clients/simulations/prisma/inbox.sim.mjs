import { readFileSync } from 'node:fs'
import { defineSimulation } from 'samsa/sim'

const schema = readFileSync(new URL('schema.sql', import.meta.url), 'utf8')

async function migrate() {
  const { PrismaClient } = await import('./client.mjs')
  await new PrismaClient().account.create({ data: { id: 'shop', updatedAt: new Date(0) } })
}

export default defineSimulation({
  cluster: { topics: ['payments'] },
  databases: { db: { kind: 'postgres', schema, migrate } },
  processes: { accounts: { file: 'inbox.mjs', env: { DATABASE_URL: 'postgresql://app:secret@localhost:5432/shop' } } },
  inputs: { payments: 'payments.jsonl' },
  compare: true,
})
