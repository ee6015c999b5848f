/** What a fetch has found for one partition. */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { StoredBatches } from '../log/segments/stored-batches.ts'
import type { AbortedTransaction } from '../log/segments/transaction-index.ts'
import type { FetchTarget } from './fetch-sessions.ts'

export interface Fetched {
  readonly target: FetchTarget
  readonly errorCode: ErrorCode
  readonly highWatermark: number
  /** No transaction is open below this offset. */
  readonly lastStableOffset: number
  /** The offset up to which the fetcher was allowed to read. */
  readonly readableEnd: number
  readonly logStartOffset: number
  /** The replica from which the consumer should read instead. If it is set, nothing was read. */
  readonly preferredReadReplica?: number
  /** There are records, but the first batch exceeded what was left of a size limit. */
  readonly isTooLarge?: boolean
  readonly divergingEpoch?: { readonly epoch: number; readonly endOffset: number }
  /** Stored batches are read only when they are sent. */
  readonly records: Uint8Array | StoredBatches
  /** For `read_committed`, the aborted transactions that have records in this range. */
  readonly aborted?: readonly AbortedTransaction[]
}

export const noRecords = new Uint8Array(0)

/** Whether this result must be sent at once, however little was read. */
export function isUrgent({ errorCode: code, divergingEpoch, preferredReadReplica }: Fetched): boolean {
  return code !== errorCode.NONE || divergingEpoch !== undefined || preferredReadReplica !== undefined
}

/** The result for a partition that cannot be read. */
export function failed(target: FetchTarget, code: ErrorCode): Fetched {
  const unknown = { highWatermark: -1, lastStableOffset: -1, logStartOffset: -1, readableEnd: -1 }
  return { target, errorCode: code, ...unknown, records: noRecords }
}
