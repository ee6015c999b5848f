/**
 * Responses are scripted for each API. The client retries after a transient error by itself, and reports a permanent
 * error to the application. A request that gets a scripted error appends nothing.
 *
 * It prints:
 *     acknowledged after 2 errors
 *     failed: TOPIC_AUTHORIZATION_FAILED
 *     1 record in the topic
 */

import { startCluster } from 'samsa'

await using cluster = await startCluster({ topics: ['orders'] })
const producer = cluster.client().producer()
const value = new TextEncoder().encode('3 books')

const transient = cluster.respond('Produce', { error: 'NOT_LEADER_OR_FOLLOWER', topic: 'orders', times: 2 })
const first = await producer.send({ topic: 'orders', value })
console.log(`${first.kind} after ${transient.answered} errors`)

cluster.respond('Produce', { error: 'TOPIC_AUTHORIZATION_FAILED' })
const second = await producer.send({ topic: 'orders', value })
console.log(second.kind === 'failed' ? `failed: ${second.error}` : second.kind)

const records = await cluster.records('orders')
console.log(`${records.length} record in the topic`)
