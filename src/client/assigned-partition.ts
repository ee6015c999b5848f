/** The state of one assigned partition: its position, and the fetched records that were not returned yet. */

import type { FetchedRecords } from './fetched-records.ts'
import type { Failure } from './outcomes.ts'

/** Where to start: the log's start or end, an offset, or the first record at or after a time (ms since the Unix epoch). */
export type StartingPoint = 'earliest' | 'latest' | number | { readonly timestampMs: number }

/** The bounds of a partition's log, as a fetch response gives them. */
export interface LogOffsets {
  readonly logStartOffset: number
  readonly lastStableOffset: number
  readonly highWatermark: number
}

/**
 * States: *seeking* (`seek` is set, and an offset must be looked up), *fetching* (nothing is set), *fetched* (`fetched`
 * must be returned before the next fetch) and *failed* (the next poll reports `problem`, and fetching resumes).
 */
export class AssignedPartition {
  readonly topic: string
  readonly partition: number
  /** The offset of the next record to return. It has no meaning while seeking. */
  offset = 0
  /** What to look up. */
  seek: StartingPoint | undefined
  /** Whether a lookup is in flight. The next field has its monotonic start time. */
  isLookingUp = false
  lookingUpSinceUs = 0
  /** The leader epoch of the last returned batch. -1 before the first one and after a seek (KIP-320). */
  lastEpoch = -1
  /** The leader epoch of the last record before the position, as read or committed. -1 if unknown. */
  readEpoch = -1
  /**
   * Whether a leader has served this assignment. Until then a fetch may reach a deposed leader that lacks the position
   * (KIP-320).
   */
  wasServed = false
  /** The follower that the leader has redirected to, and until when in monotonic microseconds (KIP-392). */
  readReplica: { readonly node: number; readonly untilUs: number } | undefined
  logOffsets: LogOffsets | undefined
  fetched: FetchedRecords | undefined
  problem: Failure | undefined
  /** Consecutive transient errors, for the backoff. */
  failures = 0
  /** Not fetched before this monotonic time, in microseconds. */
  retryAtUs = 0
  /** False once another assignment has replaced this one, so that late responses are dropped. */
  isAssigned = true

  constructor(topic: string, partition: number, from: StartingPoint, readEpoch = -1) {
    this.topic = topic
    this.partition = partition
    this.seek = from
    if (typeof from === 'number') this.moveTo(from)
    this.readEpoch = readEpoch
  }

  /** Continues with the first record at or after this offset. */
  moveTo(offset: number): void {
    this.offset = offset
    this.seek = undefined
    this.lastEpoch = -1
    this.readEpoch = -1
    this.fetched = undefined
  }
}
