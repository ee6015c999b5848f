/** An in-process cluster for tests of the transactional producer, with short backoffs. */

import type { Client } from '../../../../src/client/client.ts'
import type { ClientOptions } from '../../../../src/client/options.ts'
import type { TransactionalProducerOptions } from '../../../../src/client/transactions/transaction-options.ts'
import type { TransactionalProducer } from '../../../../src/client/transactions/transactional-producer.ts'
import type { Cluster } from '../../../../src/cluster/cluster.ts'
import { startCluster } from '../../../../src/cluster/start-cluster.ts'
import { succeeded } from '../../../../src/services/streams/processor-error.ts'
import { readToEnd } from '../../../../src/workloads/stream-processing/processor-results.ts'

export class TransactionFixture {
  readonly cluster: Cluster

  private constructor(cluster: Cluster) {
    this.cluster = cluster
  }

  /** With the topics `in` and `out`. The second has two partitions. */
  static async start(): Promise<TransactionFixture> {
    return new TransactionFixture(await startCluster({ topics: { in: { partitions: 1 }, out: { partitions: 2 } } }))
  }

  client(options: Partial<ClientOptions> = {}): Client {
    return this.cluster.client({ retryBackoffMs: 2, retryBackoffMaxMs: 10, reconnectBackoffMs: 2, ...options })
  }

  /** An initialized producer with an open transaction. */
  async begun(
    options: Partial<TransactionalProducerOptions> = {},
    client = this.client(),
  ): Promise<TransactionalProducer> {
    const producer = client.transactionalProducer({ transactionalId: 'writer', lingerMs: 0, ...options })
    succeeded(await producer.init())
    succeeded(producer.begin())
    return producer
  }

  /** The committed values of `out`, sorted. It waits until the open transactions have ended. */
  async committed(): Promise<string[]> {
    const records = await readToEnd(
      this.client(),
      [0, 1].map((partition) => ({ topic: 'out', partition })),
    )
    return records.map(({ value }) => Buffer.from(value!).toString()).sort()
  }
}

/** A record for `out`. */
export function record(value: string, partition = 0) {
  return { topic: 'out', partition, value }
}
