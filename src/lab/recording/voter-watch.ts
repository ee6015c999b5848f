/** Reads a controller's role, votes and timer between events, because its trace has no timers. Reading does not change the run. */

import type { RaftState, Role } from '../../broker/quorum/raft/raft-state.ts'
import type { Clock } from '../../world/clock.ts'

export interface VoterChanged {
  readonly type: 'VoterChanged'
  readonly role: Role['kind']
  readonly epoch: number
  /** −1 if it knows no leader. */
  readonly leaderId: number
  readonly votedFor: number | undefined
  /** The votes or pre-votes that it has received while it asks for them, including its own. */
  readonly voteCount: number
  /** The time until its role times out: now, and when that timer was set. */
  readonly leftUs: number
  readonly wholeUs: number
}

/** Returns undefined if nothing has changed since the last call. */
export type VoterWatch = () => VoterChanged | undefined

export function voterWatch(stateNow: () => RaftState | undefined, clock: Clock): VoterWatch {
  let last: RaftState | undefined
  let wholeUs = 0
  return () => {
    const state = stateNow()
    if (state === undefined || state === last) return undefined
    const { role, election } = state
    const leftUs = role.deadlineUs - clock.monotonicUs()
    if (role.deadlineUs !== last?.role.deadlineUs) wholeUs = leftUs
    last = state
    const { epoch, leaderId, votedFor } = election
    const voteCount = 'granted' in role ? role.granted.length : 0
    return {
      type: 'VoterChanged',
      role: role.kind,
      epoch,
      leaderId,
      votedFor: votedFor?.id,
      voteCount,
      leftUs,
      wholeUs,
    }
  }
}
