/** One period in which a node coordinates a partition of `__share_group_state`, and the calls that it handles. */

import { errorCode } from '../../../protocol/errors.ts'
import { codesIf } from '../error-codes.ts'
import type { Node, Replica } from '../nodes/node.ts'
import type { Queue, StateRequest } from './queue.ts'
import type { ShareState } from './share-state.ts'
import type { StateRecord } from './state-log.ts'

/** A request about one share partition, from when a share coordinator starts it until it responds. */
export interface StateCall extends StateRequest {
  readonly queue: Queue
  /** Undefined unless the node serves the state. */
  readonly term: StateTerm | undefined
  /** False if the model does not know the state that the call meets. */
  readonly isKnown: boolean
  /** The errors that apply to it. If there is one, it must fail. */
  readonly errors: readonly number[]
  /** The state that it meets, and the one that it must leave. */
  readonly before: ShareState | undefined
  readonly after: ShareState | undefined
  readonly records: StateRecord[]
  /** The outcome of its writes, once they have been attempted. */
  written?: number
  /** It is answered when the log is committed below this offset. */
  needsEnd: number
}

export class StateTerm {
  readonly node: Node
  readonly replica: Replica
  /** `damaged`: the log is corrupt, so the model does not know what the coordinator has loaded. */
  state: 'loading' | 'serving' | 'failed' | 'damaged' | 'over' = 'loading'
  /** All records of the node's copy, including pruned ones, and the states that they give. */
  records: StateRecord[] = []
  states = new Map<string, ShareState | undefined>()
  /** By id, the number of updates since a snapshot of this term, if that is known. */
  readonly updates = new Map<string, number>()
  /** By id, the offset of the latest snapshot that was written in this term. */
  readonly snapshotOffsets = new Map<string, number>()
  loadedUs = 0
  /** When a write last failed or was slow. */
  troubledUs = -1
  endAtTick = 0
  prunedEnd = 0
  /** The high watermark when the term ended. */
  finalEnd: number | undefined

  constructor(replica: Replica) {
    this.node = replica.node
    this.replica = replica
  }

  isCommitted(endOffset: number): boolean {
    return endOffset <= (this.finalEnd ?? this.replica.highWatermark)
  }

  get timeoutUs(): number {
    return this.node.setting('share.coordinator.write.timeout.ms') * 1000
  }
}

/** The errors with which a call may be answered now, including NONE. */
export function acceptableStateErrors({ term, errors, written = errorCode.NONE, needsEnd, startedUs }: StateCall) {
  if (term === undefined) return errors
  const outcomes = errors.length > 0 ? errors : [errorCode.NONE]
  return [
    ...(written !== errorCode.NONE ? [written] : term.isCommitted(needsEnd) ? outcomes : []),
    ...codesIf({
      NOT_COORDINATOR: term.state === 'over',
      COORDINATOR_NOT_AVAILABLE: term.node.mayHaveWaited(startedUs, term.timeoutUs),
    }),
  ]
}
