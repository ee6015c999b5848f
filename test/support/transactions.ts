/** Transactions in a cluster of the test process. */

import { expect } from 'vitest'
import type { Cluster } from '../../src/cluster/cluster.ts'

/** One partition for each coordinator, because creating 50 would take most of a test. */
export const fewPartitions = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' }

/** Begins a transaction, and writes one record whose key and value are `key` to partition 0. */
export async function openTransaction(
  cluster: Cluster,
  transactionalId: string,
  topic: string,
  key: string,
  transactionProtocol: 'auto' | 'old' = 'auto',
) {
  const producer = cluster
    .client({ retryBackoffMs: 5 })
    .transactionalProducer({ transactionalId, transactionProtocol, lingerMs: 0 })
  expect(await producer.init()).toMatchObject({ kind: 'ok' })
  producer.begin()
  expect(await producer.send({ topic, partition: 0, key, value: key })).toMatchObject({ kind: 'acknowledged' })
  return producer
}
