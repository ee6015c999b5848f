import assert from 'node:assert/strict'
import { text } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import pg from 'pg'
import copy from 'pg-copy-streams'
import Cursor from 'pg-cursor'

export { schema } from './schema.mjs'

export async function open(url) {
  const client = new pg.Client(url)
  await client.connect()
  await client.query('CREATE TEMP TABLE numbers (n int)')
  const load = (...lines) => pipeline(lines, client.query(copy.from('COPY numbers FROM STDIN')))
  await assert.rejects(load('x\n', '1\n'), { code: '22P02' })
  await load('1\n2', '\n3\n')
  assert.equal(await text(client.query(copy.to('COPY numbers TO STDOUT'))), '1\n2\n3\n')
  const cursor = client.query(new Cursor('SELECT 6 / (3 - n) AS n FROM numbers'))
  assert.deepEqual(await cursor.read(2), [{ n: 3 }, { n: 6 }])
  await assert.rejects(cursor.read(2), { code: '22012' })
  return async (id) => {
    await client.query('BEGIN')
    await client.query({ name: 'store', text: 'INSERT INTO orders VALUES ($1) ON CONFLICT DO NOTHING RETURNING *' }, [
      id,
    ])
    await client.query('COMMIT')
  }
}
