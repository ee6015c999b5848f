/**
 * The transactional batches of a Produce request: finding them before the verification, and appending them after it.
 * Source: Kafka's `ReplicaManager.handleProduceAppend`; KIP-890.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { ProduceRequest } from '../../protocol/messages/00-produce.ts'
import {
  BATCH_HEADER_BYTES,
  batchBaseSequence,
  batchProducerEpoch,
  batchProducerId,
  isSafeField,
  isTransactionalBatch,
} from '../../protocol/record-batch.ts'
import type { VerificationGuard } from '../log/producers/verifications.ts'
import type { Partition } from '../replication/partition.ts'
import { failure, type PartitionResult } from './append-batch.ts'
import { type AppendTo, type ProduceServices, recordsByPartition } from './append-request.ts'
import type { RequestAppends } from './request-appends.ts'

export interface TransactionalBatch {
  readonly partition: Partition
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
}

/** The result of the verification for each partition that has a transactional batch. */
export type VerifiedPartitions = ReadonlyMap<
  Partition,
  { readonly errorCode: ErrorCode; readonly guard: VerificationGuard | undefined }
>

/** The first version in which the leader adds the partition to the transaction. */
export const ADDS_PARTITION_SINCE = 12

/** Errors that pass with time, but that producers do not retry in a Produce response. */
const transientErrors: ReadonlyMap<ErrorCode, string> = new Map(
  (
    [
      'NETWORK_EXCEPTION',
      'COORDINATOR_LOAD_IN_PROGRESS',
      'COORDINATOR_NOT_AVAILABLE',
      'NOT_COORDINATOR',
      'CONCURRENT_TRANSACTIONS',
    ] as const
  ).map((name) => [errorCode[name], name]),
)

/** The request's transactional batches for partitions that this broker leads. */
export function transactionalBatches(
  services: ProduceServices,
  apiVersion: number,
  request: ProduceRequest,
): readonly TransactionalBatch[] {
  return [...recordsByPartition(services, apiVersion, request)]
    .filter(([, records]) => needsVerification(records))
    .map(([partition, records]) => ({
      partition,
      producerId: batchProducerId(records, 0),
      producerEpoch: batchProducerEpoch(records, 0),
      baseSequence: batchBaseSequence(records, 0),
    }))
}

/** Appends the request's batches, except those whose verification has failed. */
export function appendVerified(appends: RequestAppends, apiVersion: number, verified: VerifiedPartitions): AppendTo {
  return (partition, records) => {
    if (!needsVerification(records)) return appends.add(partition, records)
    const result = verified.get(partition)
    // This broker became the leader during the verification.
    if (result === undefined) return failure(partition.index, errorCode.NOT_LEADER_OR_FOLLOWER)
    if (result.errorCode !== errorCode.NONE) return unverified(partition.index, apiVersion, result.errorCode)
    return appends.add(partition, records, result.guard)
  }
}

/** A batch without a valid producer is not verified, because the validation refuses it. */
function needsVerification(records: Uint8Array): boolean {
  if (records.length < BATCH_HEADER_BYTES || !isTransactionalBatch(records, 0)) return false
  if (!isSafeField(records, 0, 'producerId') || batchProducerId(records, 0) < 0) return false
  return batchProducerEpoch(records, 0) >= 0 && batchBaseSequence(records, 0) >= 0
}

/** Translates the coordinator's error. NOT_ENOUGH_REPLICAS makes a producer retry without refreshing its metadata. */
function unverified(index: number, apiVersion: number, code: ErrorCode): PartitionResult {
  if (code === errorCode.INVALID_TXN_STATE) return failure(index, code, 'Partition was not added to the transaction')
  const isUnderstood = code === errorCode.CONCURRENT_TRANSACTIONS && apiVersion >= ADDS_PARTITION_SINCE
  const cause = transientErrors.get(code)
  if (cause === undefined || isUnderstood) return failure(index, code)
  const message = `The transaction coordinator could not confirm that the partition is in the transaction: ${cause}`
  return failure(index, errorCode.NOT_ENOUGH_REPLICAS, message)
}
