/**
 * Commit log: a database publishes each change of a row, and a replica rebuilds the table from them. Compaction removes
 * replaced changes, and the shorter log gives the same table.
 *
 * It prints:
 *     4 records: book=8
 *     3 records: book=8 desk=1
 */

import { startCluster } from 'samsa'

const text = (bytes: Uint8Array | null) => Buffer.from(bytes ?? []).toString()

await using cluster = await startCluster({
  topics: { stock: { configs: { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '3600000' } } },
})
await cluster.produce('stock', [
  { key: 'book', value: '10' },
  { key: 'lamp', value: '3' },
  { key: 'book', value: '8' },
  { key: 'lamp', value: null }, // A tombstone deletes the row.
])

async function printReplica(): Promise<void> {
  const changes = await cluster.records('stock')
  const table = new Map<string, string>()
  for (const { key, value } of changes) {
    if (value === null) table.delete(text(key))
    else table.set(text(key), text(value))
  }
  console.log(`${changes.length} records: ${[...table].map((row) => row.join('=')).join(' ')}`)
}

await printReplica()
await cluster.advance({ hours: 2 })
// This change starts a new segment, so the cleaner can compact the previous one.
await cluster.produce('stock', [{ key: 'desk', value: '1' }])
await cluster.advance({ minutes: 1 })
await printReplica()
