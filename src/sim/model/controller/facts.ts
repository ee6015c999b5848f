/** The facts that the model derives about active controllers. */

import type { MetadataRecord } from '../../../protocol/metadata-records/table.ts'
import type { AtNode } from '../../facts/facts.ts'
import type { CommittedPartition } from '../metadata/cluster-state.ts'
import type { PastState } from '../metadata/metadata-history.ts'
import type { ControllerRequest, Term } from './term.ts'

/** A partition before and after a decision. */
export interface PartitionChange {
  readonly name: string
  readonly from: CommittedPartition
  readonly to: CommittedPartition
}

export type ControllerFact = AtNode & { readonly term: Term } & (
    | {
        /** The active controller has appended a batch or the end of a transaction. */
        readonly type: 'ControllerDecided'
        readonly records: readonly MetadataRecord[]
        /** The offset of its first batch. */
        readonly offset: number
        readonly before: PastState
        readonly after: PastState
        /** The existing partitions that have exactly one change record, in a decision that clears no ELR. */
        readonly changes: readonly PartitionChange[]
      }
    /** The active controller has appended a NoOp record. */
    | { readonly type: 'ControllerIdled' }
    /** A controller has responded to a request, and has been active since the request arrived. */
    | {
        readonly type: 'ControllerResponded'
        readonly request: ControllerRequest
        readonly response: unknown
        /** The controller's states from the request's arrival until now, and those of them that are committed. */
        readonly states: readonly PastState[]
        readonly committed: readonly PastState[]
      }
  )
