/**
 * A release says that a cluster was allowed to give up some records, why, and when. The list of reasons is closed. A history does
 * not show releases, so the simulator's model passes them in; without them, the checker expects every record to stay.
 */

import type { Key, Value } from '../history/operation.ts'

/** The records `[fromOffset, endOffset)` of a partition, and the time on the history's clock. */
interface Released {
  readonly key: Key
  readonly topicId?: string
  readonly fromOffset: number
  readonly endOffset: number
  readonly atTimeUs: number
}

/** The first replica has moved its log start offset past these records. */
export interface Deletion extends Released {
  readonly reason: 'retention' | 'delete-records'
  /**
   * When a leader still served the records from `fromOffset` on. Each replica deletes on its own, and a crash may undo a
   * deletion that was not persisted yet.
   */
  readonly servedDuring: { readonly fromOffset: number; readonly fromUs: number; untilUs: number }[]
  /** Batches that were stored a second time by a leader whose log starts above their first copy (KIP-360). */
  readonly storedAgain: { readonly firstOffset: number; readonly secondOffset: number; readonly recordCount: number }[]
}

/** A cleaner may remove the records in the range that have a later record with the same key, and old tombstones. */
export interface Compaction extends Released {
  readonly reason: 'compaction'
  /** Whether tombstones and markers may go. They must wait while the cleaner knows of a replica that is out of sync. */
  readonly includesDeletions: boolean
  /** Whether it may remove the record at this offset. */
  readonly mayRemove: (offset: number) => boolean
  /** The offsets of tombstones and markers that a replica never received, with the record that it keeps instead. */
  readonly missed: { readonly offset: number; readonly keptValue: Value | undefined }[]
  /** When the cleaner replaced each group of segments that a leader was serving, in offset order. Default: never. */
  readonly swaps?: Swap[]
}

export interface Swap {
  readonly baseOffset: number
  readonly endOffset: number
  readonly atUs: number
}

/** The only replica had not flushed these records. `fromOffset` is its log end offset after the loss. */
export interface PowerLoss extends Released {
  readonly reason: 'power-loss'
  /** The latest time at which a response from before the loss can have reached a client. Default: unknown. */
  readonly answeredUntilUs?: number
  /** The offset commits among the records, if the partition belongs to `__consumer_offsets`. */
  readonly commits?: readonly { readonly group: string; readonly key: Key; readonly offset: number }[]
  /** The groups that have lost changes of their members, and so return to an earlier generation. */
  readonly groups?: readonly string[]
  /** The later responses that sent a consumer back to `offset` at most, because its position was not in the log. Default: unknown. */
  readonly rewinds?: { readonly offset: number; readonly atUs: number }[]
}

/** Only the leader had these records when it acknowledged them with acks=1, and its successor continued without them. */
export interface Failover extends Released {
  readonly reason: 'failover'
  /** One for each offset. */
  readonly values: readonly Value[]
}

/**
 * A leader accepted this batch without checking its sequence, because its producer had been idle for
 * `producer.id.expiration.ms`. The batch may have overtaken an earlier one, or be a second copy.
 */
export interface ProducerExpiry extends Released, Pick<Deletion, 'storedAgain'> {
  readonly reason: 'producer-expired'
}

export type Release =
  | ProducerExpiry
  | Deletion
  | Compaction
  | PowerLoss
  | Failover
  | (Released & { readonly reason: 'topic-deleted' })
  | (Released & { readonly reason: 'damage' })

/** Returns the releases that have one of these reasons. */
export function releasedBy<Reason extends Release['reason']>(
  releases: readonly Release[],
  ...reasons: readonly Reason[]
): readonly (Release & { readonly reason: Reason })[] {
  return releases.filter((one): one is Release & { readonly reason: Reason } => reasons.includes(one.reason as Reason))
}
