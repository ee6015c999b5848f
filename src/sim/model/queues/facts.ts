/** The facts that the model derives about share partitions. Each is emitted before it is applied. */

import type { DeliveredRange } from '../../../broker/observe/queue-events.ts'
import type { ShareRecord } from '../../../protocol/share-records/table.ts'
import type { AtNode } from '../../facts/facts.ts'
import type { ByType } from '../view.ts'
import type { Acquisition } from './leader-changes.ts'
import type { LoadedQueue } from './loaded-queue.ts'
import type { Queue, StateResult } from './queue.ts'
import type { ShareCall, ShareResult } from './share-call.ts'
import type { ShareState } from './share-state.ts'
import type { StateCall, StateTerm } from './state-term.ts'

export type QueueFact = ByType<{
  /** A leader has locked these ranges for a member. */
  RecordsAcquired: AtNode & Acquisition & { loaded: LoadedQueue; member: string; ranges: readonly DeliveredRange[] }
  ShareCallAnswered: AtNode & {
    call: ShareCall
    error: number
    lockMs: number
    results: ReadonlyMap<Queue, ShareResult>
  }
  /** The response has gone out, so its connection is open. `hasErrors`: one of its partitions has an error. */
  ShareResponseSent: AtNode & { call: ShareCall; connection: number; hasErrors: boolean }
  ShareStateCallStarted: AtNode & { call: StateCall }
  /** A call has appended all of its records, if it has any. They are not committed yet. */
  ShareStateWritten: AtNode & { term: StateTerm; call: StateCall; stored: ShareState | undefined }
  /** `result` is undefined if the response lacks the partition. */
  ShareStateCallAnswered: AtNode & { call: StateCall; result: StateResult | undefined }
  /** A share coordinator has appended a record that no call asks for. */
  ShareStateRewritten: AtNode & {
    term: StateTerm
    queue: Queue
    record: ShareRecord
    offset: number
    before: ShareState | undefined
    after: ShareState | undefined
  }
}>
