/**
 * Elections: granting votes, and counting the votes for this node.
 *
 * A vote is persisted before the response is sent. A pre-vote is not binding. Source: Raft §5.2 and §5.4.1, KIP-595,
 * KIP-996.
 */

import { errorCode } from '../../../protocol/errors.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import { type Effect, NOBODY, type PeerAnswer, type VoteRequest } from './raft-events.ts'
import type { RaftState, ReplicaKey } from './raft-state.ts'
import {
  electionDeadline,
  isAmongVoters,
  isMajority,
  isVoter,
  otherVoters,
  type Surroundings,
} from './raft-surroundings.ts'
import {
  andThen,
  becomeFollower,
  becomeProspective,
  becomeUnattached,
  elected,
  type Step,
  sendTo,
  unchanged,
  voteRequest,
} from './transitions.ts'

/** Builds a response with this node's current epoch and known leader. */
export function answerOf(state: RaftState, error: PeerAnswer['error'] = errorCode.NONE): PeerAnswer {
  return { error, leaderId: state.election.leaderId, epoch: state.election.epoch }
}

/** Handles a vote or pre-vote request. */
export function onVote(state: RaftState, around: Surroundings, token: number, request: VoteRequest): Step {
  const problem = voteProblem(state, around, request)
  if (problem !== undefined) return answered(state, token, request, answerOf(state, problem))
  const step = request.epoch > state.election.epoch ? becomeUnattached(state, around, request.epoch) : unchanged(state)
  return andThen(step, (next) => {
    if (!mayGrant(next, around, request)) {
      const refusal = answered(next, token, request, { ...answerOf(next), granted: false })
      return request.isPreVote ? andThen(refusal, (after) => askBack(after, around, request)) : refusal
    }
    // Neither a pre-vote nor a repeated request for an already durable vote needs a write.
    if (request.isPreVote || next.election.votedFor !== undefined) {
      return answered(next, token, request, { ...answerOf(next), granted: true })
    }
    return grant(next, around, token, request)
  })
}

/** Counts a granted or rejected vote. */
export function onVoteAnswer(
  state: RaftState,
  around: Surroundings,
  by: number,
  request: VoteRequest,
  answer: PeerAnswer,
): Step {
  const { role } = state
  const asked = request.isPreVote ? 'prospective' : 'candidate'
  if (role.kind !== asked || request.epoch !== state.election.epoch) return unchanged(state)
  const isGranted = answer.error === errorCode.NONE && answer.granted === true
  const granted = isGranted ? including(role.granted, by) : role.granted
  const refused = isGranted ? role.refused.filter((id) => id !== by) : including(role.refused, by)
  const next: RaftState = { ...state, role: { ...role, granted, refused } }
  if (isMajority(around, granted.length)) return elected(next, around, granted)
  if (refused.length >= around.voters.length / 2) return defeated(next, around)
  return unchanged(next)
}

/** Retries a vote request that got no response, while the election lasts. */
export function onVoteUnanswered(state: RaftState, around: Surroundings, by: number, request: VoteRequest): Step {
  if (state.role.kind !== 'prospective' && state.role.kind !== 'candidate') return unchanged(state)
  return { state, effects: [sendTo(state, by, request, around.timeouts.retryBackoffUs)] }
}

/**
 * A node that asks for a pre-vote has lost its leader, but may have rejected our pre-vote while it still had one. Ask
 * it again, or both nodes would wait for the election timeout. This cannot loop: of two nodes that ask each other, at
 * least one gets its pre-vote.
 */
function askBack(state: RaftState, around: Surroundings, { candidate }: VoteRequest): Step {
  if (state.role.kind !== 'prospective' || !isAmongVoters(around, candidate)) return unchanged(state)
  return { state, effects: [sendTo(state, candidate.id, voteRequest(state, around, candidate.id))] }
}

/** Handles the end of an election. The timeout is random, so competing candidates retry at different times. */
export function onElectionOver(state: RaftState, around: Surroundings): Step {
  return state.role.kind === 'candidate' ? becomeProspective(state, around) : defeated(state, around)
}

/**
 * Handles a lost election. A candidate backs off and tries again. A prospective voter returns to its previous leader,
 * or becomes unattached.
 */
function defeated(state: RaftState, around: Surroundings): Step {
  const { leaderId, epoch } = state.election
  if (state.role.kind === 'candidate') return waitOrAskAgain(state, around)
  if (leaderId !== NOBODY && leaderId !== around.self.id) return becomeFollower(state, around, epoch, leaderId)
  return becomeUnattached(state, around, epoch)
}

/** Returns the error for an invalid, stale or misdirected vote request, or undefined if it is valid. */
function voteProblem(state: RaftState, around: Surroundings, request: VoteRequest): PeerAnswer['error'] | undefined {
  const { epoch, candidate, voter, lastEpoch, lastOffset, isPreVote } = request
  if (lastOffset < 0 || lastEpoch < 0 || (isPreVote ? lastEpoch > epoch : lastEpoch >= epoch)) {
    return errorCode.INVALID_REQUEST
  }
  if (epoch < state.election.epoch) return errorCode.FENCED_LEADER_EPOCH
  if (!isAddressedToSelf(around, voter)) return errorCode.INVALID_VOTER_KEY
  const isAsVoter = voter.directoryId !== ZERO_UUID || isAmongVoters(around, around.self)
  return isAsVoter && isFromVoter(around, candidate.id, voter) ? undefined : errorCode.INCONSISTENT_VOTER_SET
}

/**
 * Whether to take the sender of a request to this node for another voter. If it names this node's directory, it has that from a
 * voter set, which may be newer than any in this node's log. Raft thesis §4.1.
 */
export function isFromVoter(around: Surroundings, senderId: number, to: ReplicaKey): boolean {
  if (to.directoryId === ZERO_UUID) return otherVoters(around).includes(senderId)
  return senderId >= 0 && senderId !== around.self.id
}

/** Whether a request for `voter` is addressed to this node. */
export function isAddressedToSelf({ self, rules }: Surroundings, voter: ReplicaKey): boolean {
  if (voter.id !== NOBODY && voter.id !== self.id) return false
  return voter.directoryId === ZERO_UUID || rules.isSameDirectory(voter.directoryId, self.directoryId)
}

function mayGrant(state: RaftState, { rules, log, abstains }: Surroundings, request: VoteRequest): boolean {
  if (abstains) return false
  const { role, election } = state
  const mine = { epoch: log.lastEpoch, endOffset: log.endOffset }
  const theirs = { epoch: request.lastEpoch, endOffset: request.lastOffset }
  const hasLeader = request.isPreVote
    ? role.kind === 'leader' || role.kind === 'resigned' || (role.kind === 'follower' && role.hasFetched)
    : election.leaderId !== NOBODY
  if (hasLeader) return false
  const votedFor = request.isPreVote ? undefined : election.votedFor
  if (rules.grantsVote) return rules.grantsVote(request.candidate.id, theirs, mine, votedFor?.id)
  return votedFor === undefined ? rules.isUpToDate(theirs, mine) : isSameReplica(votedFor, request.candidate)
}

/** Whether two keys can be the same replica. Directory ids are compared only if both are known. */
function isSameReplica(one: ReplicaKey, other: ReplicaKey): boolean {
  const isUnknown = one.directoryId === ZERO_UUID || other.directoryId === ZERO_UUID
  return one.id === other.id && (isUnknown || one.directoryId === other.directoryId)
}

/** Grants this node's vote for the current epoch. */
function grant(state: RaftState, around: Surroundings, token: number, request: VoteRequest): Step {
  const election = { ...state.election, votedFor: request.candidate }
  // After voting, give the candidate a full election timeout.
  const role = { kind: 'unattached' as const, deadlineUs: isVoter(around) ? electionDeadline(around) : around.nowUs }
  const next: RaftState = { ...state, election, role, turn: state.turn + 1 }
  const steps: Record<'persist-vote' | 'answer-vote', Effect> = {
    'persist-vote': { type: 'persist', election },
    'answer-vote': { type: 'answer', token, request, answer: { ...answerOf(next), granted: true } },
  }
  const effects = around.rules.voteSteps.map((name) => steps[name])
  return { state: next, effects: [...effects, { type: 'role-changed' }] }
}

function waitOrAskAgain(state: RaftState, around: Surroundings): Step {
  // A random backoff keeps competing candidates from colliding again.
  const backoffUs = around.draw(around.timeouts.electionBackoffMaxUs)
  const step = becomeUnattached(state, around, state.election.epoch)
  const deadlineUs = around.nowUs + backoffUs
  return { ...step, state: { ...step.state, role: { ...step.state.role, deadlineUs } } }
}

/** Starts a pre-vote after a voter's election timeout. */
export function onElectionTimeout(state: RaftState, around: Surroundings): Step {
  return becomeProspective(state, around)
}

function answered(state: RaftState, token: number, request: VoteRequest, answer: PeerAnswer): Step {
  return { state, effects: [{ type: 'answer', token, request, answer }] }
}

function including(ids: readonly number[], id: number): readonly number[] {
  return ids.includes(id) ? ids : [...ids, id]
}
