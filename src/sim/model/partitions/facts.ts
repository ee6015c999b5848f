/** The fact that the model derives about partition leaders. */

import type { AtNode } from '../../facts/facts.ts'
import type { Replica } from '../nodes/node.ts'

export interface FollowerFetch {
  readonly offset: number
  readonly logStartOffset: number
  readonly brokerEpoch: number
  readonly atUs: number
  /** The leader's log end at that time. */
  readonly leaderEnd: number
}

export interface Leadership {
  /** The leader's log end when the epoch began. */
  readonly epochStart: number
  readonly isr: readonly number[]
  /** −1 until the leader has adopted an ISR. */
  readonly partitionEpoch: number
  /** The ISR of the pending change. */
  readonly proposed: readonly number[] | undefined
  /** When the leader last adopted an ISR. */
  readonly adoptedUs: number
  /** The end of its image at that time. An ISR from the controller's response may be newer than the image. */
  readonly adoptedImageEnd: number
  /** The last fetch of each follower in this epoch. */
  readonly fetches: ReadonlyMap<number, FollowerFetch>
  /** When each follower was last caught up. The members of the ISR are when the epoch begins. */
  readonly caughtUpUs: ReadonlyMap<number, number>
}

/** An event has ended in which a leader had a reason to advance its high watermark or to extend its ISR, at `sinceUs`. */
export type LeaderFact = AtNode & {
  readonly type: 'LeaderSettled'
  readonly replica: Replica
  readonly leadership: Leadership
  readonly sinceUs: number
}
