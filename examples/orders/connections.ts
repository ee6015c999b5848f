/** How the services of this folder reach PostgreSQL and Kafka. They know nothing about samsa. */

import { Kafka, Partitioners } from 'kafkajs'
import pg from 'pg'

export const kafka = new Kafka({ brokers: ['localhost:9092'] })
export const pool = new pg.Pool({ connectionString: 'postgres://shop:secret@localhost:5432/shop' })
// Without listeners, a broken connection would end the process.
pool.on('error', console.error).on('connect', (client) => client.on('error', console.error))

const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })

export async function publish(orderId: string): Promise<void> {
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ key: orderId, value: 'placed' }] })
}

export async function transaction(work: (client: pg.PoolClient) => Promise<unknown>): Promise<void> {
  const client = await pool.connect()
  try {
    await client.query('BEGIN')
    await work(client)
    await client.query('COMMIT')
    client.release()
  } catch (error) {
    // Closing the connection rolls the transaction back.
    client.release(true)
    throw error
  }
}
