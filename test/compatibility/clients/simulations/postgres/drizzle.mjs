import { drizzle } from 'drizzle-orm/node-postgres'
import { pgTable, text, timestamp } from 'drizzle-orm/pg-core'

export { schema } from './schema.mjs'

const orders = pgTable('orders', { id: text().primaryKey(), at: timestamp({ withTimezone: true }).defaultNow() })

export function open(url) {
  const db = drizzle(url)
  return (id) => db.transaction((tx) => tx.insert(orders).values({ id }).onConflictDoNothing().returning())
}
