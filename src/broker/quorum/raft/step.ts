/**
 * Raft as a pure function: `(state, event, surroundings) → (state, effects)`. It never waits, and it makes every
 * decision about epochs, votes, leaders and commits.
 *
 * Each response is first checked for a higher epoch or a newly known leader, which ends the node's current role.
 * Source: KIP-595 (Raft with fetching followers), KIP-996 (pre-vote), Raft (Ongaro, Ousterhout) §5.
 */

import { onElectionOver, onElectionTimeout, onVote, onVoteAnswer, onVoteUnanswered } from './elections.ts'
import {
  fetchAgainLater,
  fetchNext,
  onBeginEpoch,
  onEndEpoch,
  onFetched,
  onLeaderLost,
  onSnapshotLoaded,
  onSnapshotProgress,
  seekLeader,
} from './following.ts'
import {
  advance,
  onAskedForSnapshot,
  onBeginEpochUnanswered,
  onCheckQuorum,
  onFetch,
  onVotersChanged,
} from './leading.ts'
import { NOBODY, type PeerAnswer, type RaftEvent } from './raft-events.ts'
import type { ElectionState, RaftState } from './raft-state.ts'
import { isVoter, type Surroundings } from './raft-surroundings.ts'
import { becomeFollower, becomeUnattached, firstRole, resign, type Step, unchanged } from './transitions.ts'

/** The first step after startup. `saved` is the contents of `quorum-state`, if that file exists. */
export function begin(saved: ElectionState | undefined, around: Surroundings): Step {
  const election = saved ?? { epoch: 0, leaderId: NOBODY, votedFor: undefined }
  const role = { kind: 'unattached' as const, deadlineUs: around.nowUs }
  return firstRole({ election, role, turn: 0, highWatermark: around.log.latestSnapshot?.endOffset ?? 0 }, around)
}

/** Computes the step for one event. */
export function step(state: RaftState, event: RaftEvent, around: Surroundings): Step {
  switch (event.type) {
    case 'deadline':
      return onDeadline(state, around)
    case 'request':
      return onRequest(state, event, around)
    case 'answered':
      return onAnswered(state, event, around)
    case 'log-moved':
      if (state.role.kind === 'leader') return advance(state, around)
      return state.role.kind === 'follower' && !state.role.isFetching ? fetchNext(state, around) : unchanged(state)
    case 'truncated':
      return fetchNext(state, around)
    case 'snapshot-loaded':
      return onSnapshotLoaded(state, around, event.snapshot)
    case 'snapshot-goes-on':
      return onSnapshotProgress(state, around, event.turn)
    case 'snapshot-given-up':
      return event.turn === state.turn ? fetchAgainLater(state, around) : unchanged(state)
    case 'asked-for-snapshot':
      return onAskedForSnapshot(state, around, event.replica)
    case 'voters-changed':
      return onVotersChanged(state, around)
    case 'append-refused':
      return state.role.kind === 'follower' && !state.role.isFetching
        ? fetchAgainLater(state, around)
        : unchanged(state)
    case 'resign': {
      const leads = state.role.kind === 'leader' && state.election.epoch === event.epoch
      return leads ? resign(state, around) : unchanged(state)
    }
  }
}

function onDeadline(state: RaftState, around: Surroundings): Step {
  const { role } = state
  if (around.nowUs < role.deadlineUs) return unchanged(state)
  switch (role.kind) {
    case 'unattached':
      return isVoter(around) ? onElectionTimeout(state, around) : seekLeader(state, around)
    case 'resigned':
    case 'follower':
      return onLeaderLost(state, around)
    case 'prospective':
    case 'candidate':
      return onElectionOver(state, around)
    case 'leader':
      return onCheckQuorum(state, around)
  }
}

function onRequest(state: RaftState, event: Extract<RaftEvent, { type: 'request' }>, around: Surroundings): Step {
  const { token, request, isLast } = event
  switch (request.kind) {
    case 'vote':
      return onVote(state, around, token, request)
    case 'begin-epoch':
      return onBeginEpoch(state, around, token, request)
    case 'end-epoch':
      return onEndEpoch(state, around, token, request)
    case 'fetch':
      return onFetch(state, around, token, request, isLast)
  }
}

function onAnswered(state: RaftState, event: Extract<RaftEvent, { type: 'answered' }>, around: Surroundings): Step {
  const { answer, request, by } = event
  const news = answer === undefined ? undefined : newsOf(state, around, answer)
  if (news !== undefined) return news
  const isStale = event.turn !== state.turn
  switch (request.kind) {
    case 'vote':
      if (isStale) return unchanged(state)
      if (answer === undefined) return onVoteUnanswered(state, around, by, request)
      return onVoteAnswer(state, around, by, request, answer)
    case 'begin-epoch':
      return answer === undefined && !isStale ? onBeginEpochUnanswered(state, around, by) : unchanged(state)
    case 'end-epoch':
      return unchanged(state)
    case 'fetch': {
      if (isStale && around.rules.ignoresStaleFetches) return unchanged(state)
      const idle = doneFetching(state)
      return answer === undefined ? fetchAgainLater(idle, around) : onFetched(idle, around, answer)
    }
  }
}

/** Returns the transition if a response reveals a later epoch, or the leader of the current one. */
function newsOf(
  state: RaftState,
  around: Surroundings,
  { epoch, leaderId, leaderAddress }: PeerAnswer,
): Step | undefined {
  const { election } = state
  // The leader may have become a voter in a part of the log that this node lacks.
  const isReachable = leaderAddress !== undefined || around.voters.includes(leaderId)
  const isLeaderNews = leaderId >= 0 && leaderId !== around.self.id && isReachable
  if (epoch > election.epoch) {
    return isLeaderNews ? becomeFollower(state, around, epoch, leaderId) : becomeUnattached(state, around, epoch)
  }
  // An observer that lost contact with its leader may find the same leader again.
  const isSought = state.role.kind === 'unattached' && election.leaderId === leaderId
  if (epoch === election.epoch && isLeaderNews && (election.leaderId === NOBODY || isSought)) {
    return becomeFollower(state, around, epoch, leaderId)
  }
  return undefined
}

function doneFetching(state: RaftState): RaftState {
  const { role } = state
  return role.kind === 'follower' ? { ...state, role: { ...role, isFetching: false } } : state
}
