import assert from 'node:assert/strict'
import { pipeline } from 'node:stream/promises'
import postgres from 'postgres'

export { schema } from './schema.mjs'

export async function open(url) {
  const sql = postgres(url, { ssl: 'require', max: 1 })
  const pipelined = await Promise.all(
    [1, 0, 2].map((n) =>
      sql`SELECT 2 / ${n} AS n`.then(
        ([row]) => row.n,
        ({ code }) => code,
      ),
    ),
  )
  assert.deepEqual(pipelined, [2, '22012', 1])
  await assert.rejects(sql`SELEC ${1}`, { code: '42601' })
  const sleeping = sql`SELECT pg_sleep(100)`.execute()
  setTimeout(() => sleeping.cancel(), 100)
  await assert.rejects(sleeping, { code: '57014' })
  await sql`CREATE TEMP TABLE numbers (n int)`
  await pipeline(['1\n', '2\n', '3\n'], await sql`COPY numbers FROM STDIN`.writable())
  const sizes = []
  for await (const rows of sql`TABLE numbers`.cursor(2)) sizes.push(rows.length)
  assert.deepEqual(sizes, [2, 1])
  await new Promise((resolve) => sql.listen('news', resolve, () => sql.notify('news', 'hello')))
  return (id) => sql.begin((tx) => [tx`INSERT INTO orders VALUES (${id}) ON CONFLICT DO NOTHING`, tx`TABLE orders`])
}
