/** The steps of a recording: every change to the picture of a cluster, with its time. */

import type { QuorumRole, ReplicaRole } from '../../broker/observe/events.ts'
import type { Strike } from '../../sim/plan/plan.ts'
import type { Moment } from '../../sim/run/onlooker.ts'
import type { Act } from '../script/act.ts'
import type { AppNews } from './app-news.ts'
import type { BatchContent, BatchSummary } from './batch-content.ts'

/** A record batch in a log. */
export interface Batch {
  readonly baseOffset: number
  /** Exclusive. */
  readonly endOffset: number
  /** The epoch of the leader that wrote it. */
  readonly epoch: number
  /** Recorded only in scenes. */
  readonly content?: BatchContent
  /** Recorded in plans, in place of the content. */
  readonly summary?: BatchSummary
}

export type NodeState = 'down' | 'starting' | 'ready'

export type MemberState = 'joining' | 'reading' | 'idle' | 'gone'

/** A replica of the metadata log has more possible roles than a replica of a topic. */
export type Role = ReplicaRole | QuorumRole

export type Change =
  | { readonly kind: 'node'; readonly node: number; readonly state: NodeState }
  /** This node's controller became active or inactive. */
  | { readonly kind: 'controller'; readonly node: number; readonly isActive: boolean; readonly epoch: number }
  | { readonly kind: 'fenced'; readonly node: number }
  | { readonly kind: 'role'; readonly node: number; readonly role: Role; readonly epoch: number }
  | { readonly kind: 'appended'; readonly node: number; readonly batch: Batch }
  /** The log was truncated to `endOffset`. */
  | { readonly kind: 'truncated'; readonly node: number; readonly endOffset: number }
  | { readonly kind: 'start-moved'; readonly node: number; readonly startOffset: number }
  | { readonly kind: 'flushed'; readonly node: number; readonly endOffset: number }
  | { readonly kind: 'rolled'; readonly node: number; readonly baseOffset: number }
  /** The cleaner has left only the records at the offsets `kept` in `[baseOffset, endOffset)`. */
  | {
      readonly kind: 'compacted'
      readonly node: number
      readonly baseOffset: number
      readonly endOffset: number
      readonly kept: readonly number[]
    }
  /** The partition was reassigned, and this node has deleted its replica. */
  | { readonly kind: 'removed'; readonly node: number }
  | { readonly kind: 'watermark'; readonly node: number; readonly offset: number }
  /** The leader and ISR in the committed metadata. The leader is −1 if there is none. */
  | { readonly kind: 'committed'; readonly leader: number; readonly epoch: number; readonly isr: readonly number[] }
  /** A producer received an acknowledgement. */
  | { readonly kind: 'acknowledged'; readonly node: number; readonly endOffset: number }
  /** A producer received an error. */
  | { readonly kind: 'refused'; readonly node: number; readonly error: string }
  /** A consumer received records. */
  | { readonly kind: 'consumed'; readonly node: number; readonly endOffset: number }
  | { readonly kind: 'fault'; readonly node: number; readonly strike: Strike; readonly isDeclined: boolean }
  /** A line of the script begins or ends. */
  | { readonly kind: 'act'; readonly act: Act; readonly isOver: boolean }
  | { readonly kind: 'act-failed'; readonly act: Act; readonly problem: string }
  | ({ readonly kind: 'app' } & AppNews)
  /** A producer gave up on a record. */
  | { readonly kind: 'send-failed'; readonly error: string }
  | { readonly kind: 'commit-failed'; readonly client: string; readonly error: string }
  /** A group member joined, was assigned the partition, gave it up, or is gone. */
  | {
      readonly kind: 'member'
      readonly client: string
      readonly state: MemberState
      /** The partitions that were assigned or revoked. */
      readonly partitions?: readonly string[]
      /** The group that it joins. */
      readonly group?: string
      /** Whether it left with a clean shutdown. */
      readonly hasLeft?: boolean
    }
  /** A member started to process records of the partition. */
  | {
      readonly kind: 'processing'
      readonly client: string
      readonly baseOffset: number
      readonly endOffset: number
      /** Its records, without the gaps that compaction, markers and aborted records leave. Default: the whole range. */
      readonly offsets?: readonly number[]
    }
  /** The member finished processing, or was killed before it finished. */
  | { readonly kind: 'processed'; readonly client: string; readonly isWhole: boolean }
  /** The group's committed offset, where the next reader of the partition resumes. */
  | { readonly kind: 'position'; readonly client: string; readonly offset: number; readonly group?: string }

export interface Step extends Moment {
  readonly change: Change
  /** The partition's directory name. Absent for changes that concern a whole node or client. */
  readonly partition?: string
}
