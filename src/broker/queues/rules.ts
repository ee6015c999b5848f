/** The rules of share partitions that correctness depends on. A mutant replaces one of them. Source: KIP-932. */

import type { RecordState, StateRange } from '../observe/queue-events.ts'

/** The latest request in which the share coordinator confirmed a loaded state, in monotonic time. */
export interface Confirmation {
  readonly sentUs: number
  readonly answeredUs: number
}

/** When a fetch started, and when its session last added a partition, in monotonic time. */
export interface FetchTimes {
  readonly startedUs: number
  readonly subscribedUs: number
}

/** Bounds the delay of a reset for a former member that joins again and continues its session. */
const CONFIRMED_FOR_US = 1_000_000

export interface QueueRules {
  /** Whether a fetch takes a record that it has read. Taking a locked one would give it to two members at once. */
  isAcquirable(state: RecordState): boolean
  /** Whether a member may acknowledge a locked record. After its own lock expired, the record may be another's. */
  mayAcknowledge(member: string, holder: string): boolean
  /** The state of a record that is released or loses its lock. Without a limit, a poison record returns forever. */
  afterFailure(deliveryCount: number, limit: number): 'available' | 'archived'
  /** Whether the start offset may move past a record. One that it passes is never delivered again. */
  isFinished(state: RecordState): boolean
  /** When an acknowledgement succeeds. If it is not stored yet, the next leader delivers the record again. */
  readonly acknowledgesWhen: 'stored' | 'received'
  /** The stored ranges that a new leader applies. The start offset alone does not cover records finished out of order. */
  restored(ranges: readonly StateRange[]): readonly StateRange[]
  /**
   * Whether a leader's read says where the epochs of its log start. Otherwise the progress in records that the log has lost is kept,
   * and the group skips the new records at their offsets. KIP-320 has the same check for consumers.
   */
  readonly readsWithEpochs: boolean
  /** Whether a group's first start offset is stored at once. Otherwise the next leader resolves `latest` again, and skips records. */
  readonly storesFirstStart: boolean
  /** Whether a fetch may use the loaded state. Its leader is not notified of a reset, and would go on with the old state. */
  isConfirmed(confirmation: Confirmation, fetch: FetchTimes): boolean
  /** Whether the leader withholds aborted records under `read_committed`. Share consumers do not filter them. */
  readonly skipsAborted: boolean
}

export const queueRules: QueueRules = {
  isAcquirable: (state) => state === 'available',
  mayAcknowledge: (member, holder) => member === holder,
  afterFailure: (deliveryCount, limit) => (deliveryCount >= limit ? 'archived' : 'available'),
  isFinished: (state) => state === 'acknowledged' || state === 'archived',
  acknowledgesWhen: 'stored',
  restored: (ranges) => ranges,
  readsWithEpochs: true,
  storesFirstStart: true,
  isConfirmed: ({ sentUs, answeredUs }, { startedUs, subscribedUs }) =>
    sentUs >= subscribedUs && answeredUs >= startedUs - CONFIRMED_FOR_US,
  skipsAborted: true,
}
