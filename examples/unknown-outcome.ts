/**
 * The broker executes a request, and the connection closes before the response. The producer cannot know the outcome
 * and sends the record again. The broker recognizes the retry only if the producer is idempotent.
 *
 * It prints:
 *     idempotent: 1 record
 *     not idempotent: 2 records
 */

import { startCluster } from 'samsa'

await using cluster = await startCluster({ topics: ['once', 'twice'] })
const value = new TextEncoder().encode('3 books')

cluster.respond('Produce', { closeConnection: true, carriedOut: true, topic: 'once' })
await cluster.client().producer().send({ topic: 'once', value })
console.log(`idempotent: ${(await cluster.records('once')).length} record`)

cluster.respond('Produce', { closeConnection: true, carriedOut: true, topic: 'twice' })
await cluster.client().producer({ idempotent: false }).send({ topic: 'twice', value })
console.log(`not idempotent: ${(await cluster.records('twice')).length} records`)
