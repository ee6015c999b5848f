/** The trace events of share partitions, share sessions and the requests for their states. Part of `BrokerEvent`. */

import type { ErrorCode } from '../../protocol/errors.ts'
import type { Uuid } from '../../protocol/uuid.ts'

/** The last two states are final. */
export type RecordState = 'available' | 'acquired' | 'acknowledged' | 'archived'

/** The offsets `[firstOffset, lastOffset]`, each of which has been acquired `deliveryCount` times. */
export interface DeliveredRange {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
}

export interface StateRange extends DeliveredRange {
  readonly state: RecordState
}

/** `skipped` applies to aborted records and to the gaps between batches. */
export type SettleCause = 'acknowledged' | 'lock-expired' | 'session-closed' | 'skipped'

export type QueueChange =
  /** The leader serves from this state on. No record is locked. */
  | {
      readonly type: 'SharePartitionLoaded'
      readonly stateEpoch: number
      readonly startOffset: number
      readonly ranges: readonly StateRange[]
    }
  /** The state is dropped, with all locks. */
  | { readonly type: 'SharePartitionUnloaded'; readonly error: ErrorCode }
  | {
      readonly type: 'ShareRecordsAcquired' | 'ShareLocksRenewed'
      readonly member: string
      readonly lockMs: number
      readonly ranges: readonly DeliveredRange[]
    }
  /** The records have these states now, and no lock. Only an acknowledged change is already stored. */
  | {
      readonly type: 'ShareRecordsSettled'
      readonly member: string | undefined
      readonly cause: SettleCause
      readonly ranges: readonly StateRange[]
    }
  /** The write of the oldest pending acknowledgement has ended. If it has failed, the member holds the records as before. */
  | { readonly type: 'ShareAcknowledgementEnded'; readonly member: string; readonly error: ErrorCode }
  /** No record below `startOffset` is delivered any more. */
  | { readonly type: 'ShareStartMoved'; readonly startOffset: number; readonly logStartOffset: number }

export type QueueEvent = QueueChange & {
  readonly group: string
  /** Such as `orders-0`. */
  readonly partition: string
  readonly topicId: Uuid
  readonly leaderEpoch: number
}

export type ShareEvent =
  | QueueEvent
  /** The session was closed, or its connection was. Its records are about to be released. */
  | { readonly type: 'ShareSessionEnded'; readonly group: string; readonly member: string }
  /** The share coordinator has received a request, from the network or from its own broker. */
  | {
      readonly type: 'ShareStateRequestStarted'
      readonly clientId: string | null
      readonly operation: 'initialize' | 'read' | 'write' | 'delete' | 'summarize'
      readonly request: object
    }
  /** `request` is the same object as when it started. */
  | { readonly type: 'ShareStateRequestAnswered'; readonly request: object; readonly response: object }
