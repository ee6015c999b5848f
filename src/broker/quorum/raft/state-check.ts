/** What must hold between the fields of a Raft state, and between the state and the log. It is checked after each step. */

import { assert } from '../../../world/assert.ts'
import { NOBODY } from './raft-events.ts'
import { type Electing, type ElectionState, type Leader, OBSERVERS_MAX, type RaftState } from './raft-state.ts'
import { isMajority, isSoleVoter, isVoter, otherVoters, ownVote, type Surroundings } from './raft-surroundings.ts'

/** @throws {AssertionFailed} if the state is inconsistent. */
export function checkState(state: RaftState, around: Surroundings): void {
  const { election, role, highWatermark } = state
  const { self, log, nowUs, timeouts } = around
  assert(highWatermark <= log.endOffset, 'the committed metadata lies within the log')
  assert(election.epoch >= log.lastEpoch, 'the metadata log has no records of a later epoch than the node')
  const wasRemoved = around.directories !== undefined && (role.kind === 'leader' || role.kind === 'resigned')
  assert(
    isVoter(around) || wasRemoved || role.kind === 'unattached' || role.kind === 'follower',
    'an observer starts no election',
  )
  switch (role.kind) {
    case 'leader':
      return checkLeader(state, role, around)
    case 'follower':
      assert(election.leaderId >= 0 && election.leaderId !== self.id, 'a follower follows another node')
      assert(role.deadlineUs <= nowUs + timeouts.fetchUs, 'a follower waits for at most the fetch timeout')
      return
    case 'prospective':
    case 'candidate':
      return checkElection(state, role, around)
    case 'resigned':
      assert(election.leaderId === self.id, 'only the leader of an epoch resigns from it')
      assert(role.deadlineUs < nowUs + 2 * timeouts.electionUs, 'a resigned leader starts an election in time')
      return
    case 'unattached': {
      const { electionUs, electionBackoffMaxUs, fetchUs, retryBackoffUs } = timeouts
      const waitUs = Math.max(...(isVoter(around) ? [2 * electionUs, electionBackoffMaxUs] : [fetchUs, retryBackoffUs]))
      assert(role.deadlineUs <= nowUs + waitUs, 'a node without a leader looks for one in time')
    }
  }
}

function checkElection({ election }: RaftState, role: Electing, around: Surroundings): void {
  const { self, voters, nowUs, timeouts } = around
  const { granted, refused } = role
  assert(
    isSubset(granted, voters) && isSubset(ownVote(around), granted),
    'votes come from distinct voters, the node included',
  )
  assert(isSubset(refused, otherVoters(around)), 'refusals come from distinct other voters')
  assert(!isMajority(around, granted.length), 'an election ends when a majority has granted its vote')
  assert(isMajority(around, voters.length - refused.length), 'an election ends when it can no longer be won')
  assert(role.deadlineUs < nowUs + 2 * timeouts.electionUs, 'an election lasts for at most two election timeouts')
  if (role.kind === 'prospective') return
  assert(election.votedFor?.id === self.id, 'a candidate has voted for itself')
  assert(election.leaderId === NOBODY, 'a candidate knows no leader of its epoch')
}

function checkLeader({ election }: RaftState, role: Leader, around: Surroundings): void {
  const { self, log, nowUs, timeouts } = around
  assert(election.leaderId === self.id && election.votedFor?.id === self.id, 'a leader has voted for itself')
  assert(role.epochStart <= log.endOffset, 'the epoch of a leader starts within its log')
  assert(isSubset(role.heard, otherVoters(around)), 'only fetches of other voters count for check-quorum')
  assert(
    role.replicas.size <= otherVoters(around).length + OBSERVERS_MAX,
    'a leader tracks a bounded number of observers',
  )
  for (const [id, { endOffset, lastFetchUs, lastCaughtUpUs }] of role.replicas) {
    assert(id !== self.id && endOffset <= log.endOffset, "a replica's log ends within the leader's")
    assert(lastCaughtUpUs <= lastFetchUs && lastFetchUs <= nowUs, 'a replica is caught up only by a fetch')
  }
  if (isSoleVoter(around)) return assert(role.deadlineUs === Number.MAX_SAFE_INTEGER, 'a sole voter never times out')
  assert(
    !isMajority(around, role.heard.length + ownVote(around).length),
    'check-quorum starts again when a majority has fetched',
  )
  assert(role.deadlineUs <= nowUs + 1.5 * timeouts.fetchUs, 'check-quorum waits for at most 1.5 fetch timeouts')
}

/** Whether `ids` has no duplicates and only members of `all`. */
function isSubset(ids: readonly number[], all: readonly number[]): boolean {
  return ids.every((id, index) => all.includes(id) && ids.indexOf(id) === index)
}

/** Checks the state in which a node starts. `saved` is the content of `quorum-state`. */
export function checkFirstState(saved: ElectionState | undefined, state: RaftState, around: Surroundings): void {
  const { election, role } = state
  const { nowUs, timeouts, log, self } = around
  checkState(state, around)
  assert(election.epoch === Math.max(saved?.epoch ?? 0, log.lastEpoch), 'a node starts in the last epoch that it knew')
  assert(state.highWatermark === (log.latestSnapshot?.endOffset ?? 0), 'only a snapshot is known to be committed')
  if (election.epoch === saved?.epoch) {
    assert(election.votedFor?.id === saved.votedFor?.id, 'a vote survives a restart')
    const knowsLeader = saved.leaderId !== self.id && otherVoters(around).includes(saved.leaderId)
    assert((role.kind === 'follower') === knowsLeader, 'a node follows the leader that it had before the restart')
  }
  if (!isVoter(around) || (role.kind !== 'unattached' && role.kind !== 'resigned')) return
  if (isSoleVoter(around)) assert(role.deadlineUs <= nowUs, 'a sole voter elects itself at once')
  else assert(role.deadlineUs >= nowUs + timeouts.electionUs, 'a voter that starts waits to hear from a leader')
}
