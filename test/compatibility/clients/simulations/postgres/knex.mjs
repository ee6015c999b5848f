import { join } from 'node:path'
import knex from 'knex'

const migrations = { directory: join(import.meta.dirname, 'migrations'), loadExtensions: ['.mjs'] }
const connect = (connection) => knex({ client: 'pg', connection, migrations })

export const migrate = ({ url }) => connect(url).migrate.latest()

export async function open(url) {
  const db = connect(url)
  await db.migrate.latest()
  return (id) => db.transaction((tx) => tx('orders').insert({ id }).onConflict().ignore().returning('*'))
}
