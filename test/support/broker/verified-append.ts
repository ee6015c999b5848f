import type { AppendResult } from '../../../src/broker/log/log-appender.ts'
import type { Partition } from '../../../src/broker/replication/partition.ts'
import { readBatchHeader } from '../../../src/protocol/record-batch.ts'

/** Appends a batch as the leader. If it is transactional, it counts as confirmed by its coordinator. */
export function appendAsVerified(partition: Partition, batch: Uint8Array): AppendResult {
  const header = readBatchHeader(batch, 0)
  if (!header.isTransactional || header.isControl) return partition.asLeader.append(batch)
  return partition.asLeader.append(
    batch,
    partition.log.producers.verifications.begin({ ...header, bumpsEpoch: false }, 0),
  )
}
