/**
 * A test can move the brokers' wall clock forward. When `advance` resolves, retention has deleted the expired records.
 * Sessions and timeouts use the monotonic clock, which is not moved, so no client is disconnected.
 *
 * It prints:
 *     after 6 days: 2 records
 *     after 8 days: 0 records
 *     the next record has offset 2
 */

import { startCluster } from 'samsa'

await using cluster = await startCluster({ topics: { events: { configs: { 'retention.ms': '604800000' } } } })
await cluster.produce('events', [{ value: 'signed up' }, { value: 'signed in' }])

await cluster.advance({ days: 6 })
console.log(`after 6 days: ${(await cluster.records('events')).length} records`)

await cluster.advance({ days: 2 })
console.log(`after 8 days: ${(await cluster.records('events')).length} records`)

await cluster.produce('events', [{ value: 'signed out' }])
const [record] = await cluster.records('events')
console.log(`the next record has offset ${record?.offset}`)
