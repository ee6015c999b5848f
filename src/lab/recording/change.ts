/** What a recording is made of: everything that changes the picture of a cluster, each with its moment. */

import type { QuorumRole, ReplicaRole } from '../../broker/observe/events.ts'
import type { Strike } from '../../sim/plan/plan.ts'
import type { Moment } from '../../sim/run/onlooker.ts'
import type { Act } from '../script/act.ts'
import type { BatchContent } from './batch-content.ts'

/** Records as one batch in a log. */
export interface Batch {
  readonly baseOffset: number
  /** Exclusive. */
  readonly endOffset: number
  /** Of the leader that wrote it. */
  readonly epoch: number
  /** Only in scenes. */
  readonly content?: BatchContent
}

export type NodeState = 'down' | 'starting' | 'ready'

export type MemberState = 'joining' | 'reading' | 'idle' | 'gone'

/** In the quorum a replica of the metadata log has more parts to play than one of a topic. */
export type Role = ReplicaRole | QuorumRole

export type Change =
  | { readonly kind: 'node'; readonly node: number; readonly state: NodeState }
  /** The controller of this node decides from now on, or no longer. */
  | { readonly kind: 'controller'; readonly node: number; readonly isActive: boolean; readonly epoch: number }
  | { readonly kind: 'fenced'; readonly node: number }
  | { readonly kind: 'role'; readonly node: number; readonly role: Role; readonly epoch: number }
  | { readonly kind: 'appended'; readonly node: number; readonly batch: Batch }
  /** Nothing at or above `endOffset` is in the log any more. */
  | { readonly kind: 'truncated'; readonly node: number; readonly endOffset: number }
  | { readonly kind: 'start-moved'; readonly node: number; readonly startOffset: number }
  | { readonly kind: 'flushed'; readonly node: number; readonly endOffset: number }
  | { readonly kind: 'rolled'; readonly node: number; readonly baseOffset: number }
  | { readonly kind: 'watermark'; readonly node: number; readonly offset: number }
  /** The committed metadata says who leads and who is in sync; a leader of −1 is nobody. */
  | { readonly kind: 'committed'; readonly leader: number; readonly epoch: number; readonly isr: readonly number[] }
  /** A producer received an acknowledgement. */
  | { readonly kind: 'acknowledged'; readonly node: number; readonly endOffset: number }
  /** A producer received an error. */
  | { readonly kind: 'refused'; readonly node: number; readonly error: string }
  /** A consumer was given records. */
  | { readonly kind: 'consumed'; readonly node: number; readonly endOffset: number }
  | { readonly kind: 'fault'; readonly node: number; readonly strike: Strike; readonly isDeclined: boolean }
  /** A line of the script begins or ends. */
  | { readonly kind: 'act'; readonly act: Act; readonly isOver: boolean }
  | { readonly kind: 'act-failed'; readonly act: Act; readonly problem: string }
  /** A producer gave up on a record. */
  | { readonly kind: 'send-failed'; readonly error: string }
  | { readonly kind: 'commit-failed'; readonly client: string; readonly error: string }
  /** What the member of a group does: it joins, reads the partition, reads it no longer, or is gone. */
  | {
      readonly kind: 'member'
      readonly client: string
      readonly state: MemberState
      /** Those that it was given, or gives up. */
      readonly partitions?: readonly string[]
      /** The group that it joins. */
      readonly group?: string
      /** It is gone after a clean shutdown. */
      readonly hasLeft?: boolean
    }
  /** A member works on records of the partition. */
  | { readonly kind: 'processing'; readonly client: string; readonly baseOffset: number; readonly endOffset: number }
  /** It has finished, or was killed first. */
  | { readonly kind: 'processed'; readonly client: string; readonly isWhole: boolean }
  /** The group goes on from here, whoever of it reads the partition next. */
  | { readonly kind: 'position'; readonly client: string; readonly offset: number; readonly group?: string }

export interface Step extends Moment {
  readonly change: Change
  /** The name of the directory of the partition that it is about; absent for what concerns whole nodes and clients. */
  readonly partition?: string
}
