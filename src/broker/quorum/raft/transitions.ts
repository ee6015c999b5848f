/**
 * Role transitions, with what each one persists, sends and appends.
 *
 * Each is a step: `(state, surroundings) → { state, effects }`. `elections.ts`, `leading.ts` and `following.ts` decide
 * when to take one. Source: KIP-595, KIP-996.
 */

import { assert } from '../../../world/assert.ts'
import { type Effect, NOBODY, type PeerRequest, PROBE } from './raft-events.ts'
import type { ElectionState, RaftState, Role } from './raft-state.ts'
import {
  electionDeadline,
  isSoleVoter,
  isVoter,
  otherVoters,
  ownVote,
  progressOf,
  type Surroundings,
  voterKey,
} from './raft-surroundings.ts'

export interface Step {
  readonly state: RaftState
  readonly effects: readonly Effect[]
}

/** A step without effects. */
export function unchanged(state: RaftState): Step {
  return { state, effects: [] }
}

/** Runs `next` on the state after `step`, and concatenates their effects. */
export function andThen(step: Step, next: (state: RaftState) => Step): Step {
  const { state, effects } = next(step.state)
  return { state, effects: [...step.effects, ...effects] }
}

/** Waits in `epoch` for an election or a leader. An observer starts searching for the leader at once. */
export function becomeUnattached(state: RaftState, around: Surroundings, epoch: number): Step {
  const { election } = state
  assert(epoch >= election.epoch, 'epochs do not go back')
  const next = epoch > election.epoch ? { epoch, leaderId: NOBODY, votedFor: undefined } : election
  const deadlineUs = isVoter(around) ? electionDeadline(around) : around.nowUs
  return take(state, next, { kind: 'unattached', deadlineUs })
}

/** Follows the leader of this epoch, and fetches at once. */
export function becomeFollower(state: RaftState, around: Surroundings, epoch: number, leaderId: number): Step {
  const { election } = state
  assert(
    epoch >= election.epoch && leaderId !== around.self.id,
    'a follower follows another node, in the current or a later epoch',
  )
  const votedFor = epoch === election.epoch ? election.votedFor : undefined
  const step = take(
    state,
    { epoch, leaderId, votedFor },
    {
      kind: 'follower',
      deadlineUs: around.nowUs + around.timeouts.fetchUs,
      isFetching: false,
      hasFetched: false,
      leaderHighWatermark: 0,
    },
  )
  return andThen(step, (next) => sendFetch(next, around, 0))
}

/** Starts a pre-vote without changing the epoch. A sole voter becomes a candidate at once. KIP-996. */
export function becomeProspective(state: RaftState, around: Surroundings): Step {
  if (!around.rules.asksBeforeStanding || isSoleVoter(around)) return becomeCandidate(state, around)
  return stand(state, around, 'prospective', state.election)
}

/** Starts an election in the next epoch and votes for itself. */
function becomeCandidate(state: RaftState, around: Surroundings): Step {
  const { self } = around
  return stand(state, around, 'candidate', { epoch: state.election.epoch + 1, leaderId: NOBODY, votedFor: self })
}

/** Becomes leader: appends the epoch's first record and sends BeginQuorumEpoch to all other voters. */
function becomeLeader(state: RaftState, around: Surroundings, granted: readonly number[]): Step {
  const { self, log } = around
  const { epoch } = state.election
  const step = take(
    state,
    { epoch, leaderId: self.id, votedFor: self },
    {
      kind: 'leader',
      deadlineUs: checkQuorumDeadline(around),
      epochStart: log.endOffset,
      replicas: new Map(),
      heard: [],
    },
  )
  const begins = otherVoters(around).map((id) => sendTo(step.state, id, beginEpoch(epoch, around, id)))
  return { state: step.state, effects: [...step.effects, { type: 'append-leader-change', epoch, granted }, ...begins] }
}

/** Gives up the leadership of this epoch, and sends the other voters its preferred successors, most up to date first. */
export function resign(state: RaftState, around: Surroundings): Step {
  const { epoch } = state.election
  const successors = successorsOf(state, around)
  const step = take(state, state.election, { kind: 'resigned', deadlineUs: electionDeadline(around) })
  const request = { kind: 'end-epoch' as const, epoch, leaderId: around.self.id, successors }
  const ends = otherVoters(around).map((id) => sendTo(step.state, id, request))
  return { state: step.state, effects: [...step.effects, ...ends] }
}

/** Chooses the role at startup from the persisted state. */
export function firstRole(state: RaftState, around: Surroundings): Step {
  const { election } = state
  const { self, nowUs, rules } = around
  const isAlone = isVoter(around) && isSoleVoter(around)
  // The log can have a later epoch than `quorum-state`, because fetched records carry their epochs.
  const epoch = Math.max(election.epoch, around.log.lastEpoch)
  if (epoch === election.epoch && election.leaderId === self.id && isVoter(around)) {
    if (rules.leadsAgainAfterRestart) return becomeLeader(state, around, [self.id])
    const step = resign(state, around)
    return isAlone ? withDeadline(step, nowUs) : step
  }
  if (epoch === election.epoch && otherVoters(around).includes(election.leaderId)) {
    return becomeFollower(state, around, epoch, election.leaderId)
  }
  const step = becomeUnattached(state, around, epoch)
  return isAlone ? withDeadline(step, nowUs) : step
}

/** Sends a fetch to the leader, or to the voter `to`. */
export function sendFetch(state: RaftState, around: Surroundings, delayUs: number, to = state.election.leaderId): Step {
  const { role, election } = state
  const { self, log } = around
  // A fetch acknowledges all earlier records, so it must wait for the flush.
  if (log.heldEnd < log.endOffset) {
    if (role.kind === 'follower') return unchanged(state)
    // The leader may count a node that acts as an observer.
    const mayCount = around.directories !== undefined || around.voters.includes(self.id)
    if (mayCount) return { state, effects: [sendTo(state, to, PROBE, delayUs)] }
  }
  const request: PeerRequest = {
    kind: 'fetch',
    replica: self,
    epoch: election.epoch,
    offset: log.endOffset,
    lastEpoch: log.lastEpoch,
    highWatermark: state.highWatermark,
  }
  const next = role.kind === 'follower' ? { ...state, role: { ...role, isFetching: true } } : state
  return { state: next, effects: [sendTo(state, to, request, delayUs)] }
}

export function sendTo(state: RaftState, to: number, request: PeerRequest, delayUs = 0): Effect {
  return { type: 'send', to, turn: state.turn, delayUs, request }
}

export function beginEpoch(epoch: number, around: Surroundings, voterId: number): PeerRequest {
  return { kind: 'begin-epoch', epoch, leaderId: around.self.id, voter: voterKey(around, voterId) }
}

/** The check-quorum deadline: one and a half fetch timeouts, as in Kafka. A sole voter has none. */
export function checkQuorumDeadline(around: Surroundings): number {
  if (isSoleVoter(around)) return Number.MAX_SAFE_INTEGER
  return around.nowUs + Math.floor((around.timeouts.fetchUs * 3) / 2)
}

function stand(
  state: RaftState,
  around: Surroundings,
  kind: 'prospective' | 'candidate',
  election: ElectionState,
): Step {
  const role = { kind, deadlineUs: electionDeadline(around), granted: ownVote(around), refused: [] }
  const step = take(state, election, role)
  if (isSoleVoter(around)) return andThen(step, (next) => elected(next, around, role.granted))
  const requests = otherVoters(around).map((id) => sendTo(step.state, id, voteRequest(step.state, around, id)))
  // All voters that this node knows may have been replaced while it was away.
  const { bootstrapIds = [] } = around
  if (kind === 'prospective' && bootstrapIds.length > 0) {
    requests.push(sendTo(step.state, bootstrapIds[around.draw(bootstrapIds.length)]!, PROBE))
  }
  return { state: step.state, effects: [...step.effects, ...requests] }
}

/** Builds the vote or pre-vote request for one voter. */
export function voteRequest({ election, role }: RaftState, around: Surroundings, voterId: number): PeerRequest {
  const { self, log } = around
  return {
    kind: 'vote',
    epoch: election.epoch,
    candidate: self,
    voter: voterKey(around, voterId),
    lastEpoch: log.lastEpoch,
    lastOffset: log.endOffset,
    isPreVote: role.kind === 'prospective',
  }
}

/** Handles a majority of pre-votes (become candidate) or of votes (become leader). */
export function elected(state: RaftState, around: Surroundings, granted: readonly number[]): Step {
  return state.role.kind === 'prospective' ? becomeCandidate(state, around) : becomeLeader(state, around, granted)
}

/** The other voters, ordered by descending log end offset. */
function successorsOf(state: RaftState, around: Surroundings): readonly number[] {
  const { role } = state
  const endOf = (id: number): number => (role.kind === 'leader' ? (progressOf(role, around, id)?.endOffset ?? -1) : -1)
  return [...otherVoters(around)].sort((a, b) => endOf(b) - endOf(a) || a - b)
}

function withDeadline({ state, effects }: Step, deadlineUs: number): Step {
  return { state: { ...state, role: { ...state.role, deadlineUs } }, effects }
}

/** Enters a role. If the election state changed, it is persisted first. */
function take(state: RaftState, election: ElectionState, role: Role): Step {
  const isNew =
    election.epoch !== state.election.epoch ||
    election.leaderId !== state.election.leaderId ||
    election.votedFor?.id !== state.election.votedFor?.id
  const effects: Effect[] = isNew
    ? [{ type: 'persist', election }, { type: 'role-changed' }]
    : [{ type: 'role-changed' }]
  return { state: { ...state, election, role, turn: state.turn + 1 }, effects }
}
