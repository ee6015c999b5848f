// handouts/replication.md

import type { EpochEnd, Follower, FollowerLag, Leadership, ReplicaLog } from './types.js'

export function highWatermark(leaderEnd: number, followers: Follower[]): number {
  return leaderEnd
}

export function mustLeave(follower: FollowerLag, leaderEnd: number, maxLagMs: number): boolean {
  return false
}

export function mayJoin(followerEnd: number, leader: Leadership): boolean {
  return true
}

export function truncateTo(mine: ReplicaLog, leader: EpochEnd): number {
  return mine.endOffset
}
