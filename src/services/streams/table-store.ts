/** Where a task keeps its table. `Changelog` writes output at least once, and `TransactionalChangelog` exactly once. */

import type { Client } from '../../client/client.ts'
import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { ProducerRecord } from '../../client/record-to-send.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import type { Sizes } from '../../world/sizes.ts'
import { ProcessorError, succeeded } from './processor-error.ts'

/** The result of processing one batch of input. */
export interface ProcessedBatch {
  readonly output: readonly ProducerRecord[]
  /** The JSON of each changed row, by key; undefined deletes the row. */
  readonly changes: ReadonlyMap<string, string | undefined>
  /** The offset after the batch. */
  readonly inputOffset: number
}

/** One partition of a changelog, owned by this instance. After any failure it is unusable: restore a new one. */
export interface TableStore {
  /** The rows at the last checkpoint. */
  readonly rows: ReadonlyMap<string, { readonly json: string | undefined }>
  /** The rows include all input below this offset. */
  readonly inputOffset: number
  /** Produces the output, and stores the changes with their checkpoint. @throws {ProcessorError} */
  write(batch: ProcessedBatch): Promise<void>
  /** Closes the connections that only this store uses. */
  close(): void
}

/** A restore fails if no record arrives for this long. */
const RESTORE_STALL_MS = 30_000

/**
 * Visits the committed records from the start of the partition to at least `endOffset`, and returns the topic's id.
 * @throws {ProcessorError}
 */
export async function readChangelog(
  { client, sizes }: { readonly client: Client; readonly sizes?: Sizes | undefined },
  { topic, partition }: TopicPartition,
  endOffset: number,
  visit: (record: ConsumedRecord) => void,
): Promise<Uuid> {
  const stallMs = sizes?.processorRestoreStallMs ?? RESTORE_STALL_MS
  const consumer = client.consumer({ isolationLevel: 'read_committed' })
  consumer.assign([{ topic, partition, from: 'earliest' }])
  while ((consumer.position(topic, partition) ?? 0) < endOffset) {
    const { records } = succeeded(await consumer.poll(stallMs))
    if (records.length === 0) {
      throw new ProcessorError('API_TIMED_OUT', `restoring ${topic}-${partition} made no progress for ${stallMs} ms`)
    }
    for (const record of records) visit(record)
  }
  const topicId = consumer.topicId(topic)
  consumer.close()
  return topicId
}

/** The error of a restore whose rows do not have the checksum of their checkpoint. */
export function checksumMismatch({ topic, partition }: TopicPartition): ProcessorError {
  return new ProcessorError(
    'CHECKSUM_MISMATCH',
    `the rows of ${topic}-${partition} do not match their checkpoint. Either the restore took longer than the topic's delete.retention.ms (raise it), or the topic lost records (delete it and the group to process the input again).`,
  )
}
