/** The quorum's safety rules. `quorumRules` has the correct ones; a mutant replaces one of them. */

import type { Uuid } from '../../protocol/uuid.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { LogEnd } from './raft/raft-events.ts'

/** The steps of granting a vote. */
export type VoteStep = 'persist-vote' | 'answer-vote'

export interface QuorumRules {
  /**
   * The offset up to which this node acknowledges records, as follower or leader: the flushed end. A power loss could
   * remove a record that was counted earlier. Raft, figure 2 (persistent state), KAFKA-10533.
   */
  heldEnd(log: Pick<PartitionLog, 'endOffset' | 'flushedEnd'>): number
  /** A vote is persisted before it is sent, or the voter could vote twice in one epoch after a crash. Raft §5.2. */
  readonly voteSteps: readonly VoteStep[]
  /** Whether the candidate's log is at least as up to date as ours, so that no committed record is lost. Raft §5.4.1. */
  isUpToDate(candidate: LogEnd, mine: LogEnd): boolean
  /**
   * Whether a leader may commit up to `offset`, which a majority has. That must include the first record of its own
   * epoch (at `epochStart`), because records of earlier epochs can still be overwritten. Raft §5.4.2, KAFKA-12619.
   */
  mayCommit(offset: number, epochStart: number): boolean
  /** Whether a leader resigns when a majority stops fetching from it. KAFKA-15489. */
  readonly resignsWithoutMajority: boolean
  /** Whether a voter runs a pre-vote before it increments the epoch. KIP-996. */
  readonly asksBeforeStanding: boolean
  /**
   * Whether a restarted leader resumes its epoch. It must not, because it may have lost offsets that it assigned.
   * KAFKA-10527.
   */
  readonly leadsAgainAfterRestart: boolean
  /** Whether to ignore the response to a fetch that was sent in an earlier role, possibly to an earlier leader. */
  readonly ignoresStaleFetches: boolean
  /** Whether a decision made in `epoch` may be appended, given the node's current epoch and role. Analogous to KAFKA-6082. */
  mayAppend(epoch: number, current: { readonly epoch: number; readonly isLeader: boolean }): boolean
  /** Whether a node in epoch `current` rejects requests from the leader of `epoch` as stale. Raft §5.1. */
  isDeposed(epoch: number, current: number): boolean
  /**
   * The log start offset after retention: the end of a snapshot, however much is committed after it. Topic-style
   * retention would delete records that no snapshot covers. KIP-630, KAFKA-14238.
   */
  trimmedStart(snapshotEnd: number, committedEnd: number): number
  /**
   * Whether a voter that starts without a metadata log must be admitted before it votes. It may have acknowledged records
   * before its disk was wiped, and would elect a leader that lacks them. Raft §5.4.1.
   */
  readonly distrustsEmptyVoters: boolean
  /** Whether a controller refuses to start on a damaged log. If it truncated the log, it would vote without records that it has confirmed. Raft §5.4. */
  readonly refusesDamagedLog: boolean
  /**
   * Whether a controller that has belonged to a dynamic quorum ignores settings by which it is the only voter. If it has lost its
   * metadata log, it would found a second quorum with the same cluster id. KIP-853.
   */
  readonly remembersDynamicQuorum: boolean
  /** Whether the address that came with the news of the leader of `epoch` overrides the voter set. It may move later. KIP-853. */
  isLeaderAddressValid(epoch: number, current: number): boolean
  /** Whether a node with a voter's id is that voter. With another directory, it lacks what the voter has promised. KIP-853. */
  isSameDirectory(ofVoter: Uuid, ofNode: Uuid): boolean
  /**
   * Whether a leader may append a voter set, if the last one is at `offset`. That one must be committed, because only sets that
   * differ by one voter have no disjoint majorities. Raft thesis §4.1.
   */
  mayChangeVoters(offset: number, highWatermark: number): boolean
  /** The nodes of which a majority commits. A leader that has removed itself is not one of them. Raft thesis §4.2.2. */
  committers(voters: readonly number[], leaderId: number): readonly number[]
  /** Overrides the vote of a voter that knows no leader. In a pre-vote, `votedFor` is undefined. */
  grantsVote?(candidateId: number, candidate: LogEnd, mine: LogEnd, votedFor: number | undefined): boolean
  /** Overrides how far a leader commits, given how much each voter has flushed. A lower offset than before is ignored. */
  committedEnd?(held: readonly number[], epochStart: number, highWatermark: number): number
}

export const quorumRules: QuorumRules = {
  heldEnd: (log) => log.flushedEnd,
  voteSteps: ['persist-vote', 'answer-vote'],
  isUpToDate(candidate, mine) {
    return candidate.epoch > mine.epoch || (candidate.epoch === mine.epoch && candidate.endOffset >= mine.endOffset)
  },
  mayCommit: (offset, epochStart) => offset > epochStart,
  resignsWithoutMajority: true,
  asksBeforeStanding: true,
  leadsAgainAfterRestart: false,
  ignoresStaleFetches: true,
  mayAppend: (epoch, current) => current.isLeader && epoch === current.epoch,
  isDeposed: (epoch, current) => epoch < current,
  trimmedStart: (snapshotEnd) => snapshotEnd,
  distrustsEmptyVoters: true,
  refusesDamagedLog: true,
  remembersDynamicQuorum: true,
  isLeaderAddressValid: (epoch, current) => epoch >= current,
  isSameDirectory: (ofVoter, ofNode) => ofVoter === ofNode,
  mayChangeVoters: (offset, highWatermark) => offset < highWatermark,
  committers: (voters) => voters,
}
