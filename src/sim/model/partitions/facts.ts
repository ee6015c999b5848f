/** The fact that the model derives about partition leaders. */

import type { AtNode } from '../../facts/facts.ts'
import type { Replica } from '../nodes/node.ts'
import type { View } from '../view.ts'

export interface FollowerFetch {
  readonly offset: number
  readonly logStartOffset: number
  /** When the follower first reported this log start offset. */
  readonly startSinceUs: number
  readonly brokerEpoch: number
  readonly atUs: number
  /** The leader's log end at that time. */
  readonly leaderEnd: number
}

export type Leadership = View<LeadershipState>

export class LeadershipState {
  /** The leader's log end when the epoch began. */
  epochStart = 0
  isr: readonly number[] = []
  /** −1 until the leader has adopted an ISR. */
  partitionEpoch = -1
  /** The ISR of the pending change. */
  proposed: readonly number[] | undefined
  /** When the leader last adopted an ISR. */
  adoptedUs = 0
  /** The end of its image at that time. An ISR from the controller's response may be newer than the image. */
  adoptedImageEnd = 0
  /** The last fetch of each follower in this epoch. */
  readonly fetches = new Map<number, FollowerFetch>()
  /** When each follower was last caught up. The members of the ISR are when the epoch begins. */
  readonly caughtUpUs = new Map<number, number>()
}

/** An event has ended in which a leader had a reason to advance its high watermark or to extend its ISR, at `sinceUs`. */
export type LeaderFact = AtNode & {
  readonly type: 'LeaderSettled'
  readonly replica: Replica
  readonly leadership: Leadership
  readonly sinceUs: number
}
