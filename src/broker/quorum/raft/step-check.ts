/**
 * The postconditions of a Raft step: every change of the state has a cause in the event, and the effects that it needs.
 * A lost effect or a wrong deadline usually costs only a timeout, so nothing outside the node would notice it.
 *
 * The safety rules in `../rules.ts` are not repeated here.
 */

import { errorCode } from '../../../protocol/errors.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import { assert } from '../../../world/assert.ts'
import { type Effect, NOBODY, type PeerRequest, type RaftEvent } from './raft-events.ts'
import { type Follower, type Leader, OBSERVERS_MAX, type RaftState } from './raft-state.ts'
import {
  isAmongVoters,
  isMajority,
  isSoleVoter,
  isVoter,
  otherVoters,
  ownVote,
  progressKey,
  progressOf,
  replicaAt,
  type Surroundings,
} from './raft-surroundings.ts'
import { checkState } from './state-check.ts'
import type { Step } from './transitions.ts'

interface Transition {
  readonly before: RaftState
  readonly event: RaftEvent
  readonly after: RaftState
  readonly effects: readonly Effect[]
  readonly around: Surroundings
}

/** Call it before the effects are executed. @throws {AssertionFailed} */
export function checkStep(before: RaftState, event: RaftEvent, step: Step, around: Surroundings): void {
  const { state: after, effects } = step
  const transition = { before, event, after, effects, around }
  checkState(after, around)
  checkDurableState(transition)
  checkResponse(transition)
  checkAddresses(transition)
  if (after.turn !== before.turn) return checkNewRole(transition)
  assert(after.role.kind === before.role.kind, 'a new role starts a new turn')
  checkNoChangeWasDue(transition)
  checkRetries(transition)
  if (before.role.kind === 'leader' && after.role.kind === 'leader') checkLeading(transition, before.role, after.role)
  if (before.role.kind === 'follower' && after.role.kind === 'follower') {
    checkFetchTimeout(transition, before.role, after.role)
    checkFetching(transition, before.role, after.role)
  }
}

function checkDurableState({ before, event, after, effects }: Transition): void {
  const old = before.election
  const next = after.election
  assert(next.epoch >= old.epoch, 'the epoch of a node never decreases')
  if (next.epoch === old.epoch) {
    assert(old.votedFor === undefined || old.votedFor.id === next.votedFor?.id, 'a vote lasts for its epoch')
    assert(old.leaderId === NOBODY || old.leaderId === next.leaderId, 'a known leader lasts for its epoch')
  }
  const isChanged = next.epoch > old.epoch || next.leaderId !== old.leaderId || next.votedFor?.id !== old.votedFor?.id
  assert(has(effects, 'persist') === isChanged, 'the election state is persisted if and only if it changes')
  assert(has(effects, 'role-changed') === (after.turn !== before.turn), 'each new role is announced')
  assert(after.highWatermark >= before.highWatermark, 'the metadata high watermark never decreases')
  if (event.type === 'snapshot-loaded') {
    return assert(after.highWatermark >= event.snapshot.endOffset, 'the records of a snapshot are committed')
  }
  const isRaised = after.highWatermark > before.highWatermark
  assert(has(effects, 'commit') === isRaised, 'records are delivered if and only if the high watermark rises')
}

function checkResponse({ before, event, after, effects, around }: Transition): void {
  const responses = effects.filter((effect) => effect.type === 'answer' || effect.type === 'hold')
  if (event.type !== 'request') return assert(responses.length === 0, 'only a request gets a response')
  const [response] = responses
  assert(responses.length === 1 && response?.token === event.token, 'a request gets one response, or is held')
  if (response.type === 'hold') return assert(!event.isLast, 'a fetch is not held beyond its maximum wait')
  const { request } = event
  const { error, epoch, leaderId, granted } = response.answer
  assert(epoch === after.election.epoch && leaderId === after.election.leaderId, 'a response names the current leader')
  if (error === errorCode.FENCED_LEADER_EPOCH) assert(request.epoch < epoch, 'only an older epoch is fenced')
  if (request.kind === 'begin-epoch' && error === errorCode.INVALID_VOTER_KEY && request.voter.id === around.self.id) {
    const isSearching = before.role.kind === 'unattached' && !isVoter(around) && request.epoch > before.election.epoch
    const isOther = request.leaderId >= 0 && request.leaderId !== around.self.id
    assert(!isSearching || !isOther || after.role.kind === 'follower', 'a leader finds a voter that has lost its log')
  }
  if (error === errorCode.INVALID_VOTER_KEY && after.turn !== before.turn) {
    return assert(
      !isVoter(around) && after.role.kind === 'follower',
      'only an observer follows a leader that has addressed another directory',
    )
  }
  if (error !== errorCode.NONE) return assert(after.turn === before.turn, 'a refused request changes no role')
  assert(request.epoch <= epoch, 'a node adopts the epoch of a request that it accepts')
  if (request.kind !== 'vote' || !request.isPreVote || granted !== true) return
  const { role } = after
  const knowsLiveLeader = role.kind === 'leader' || (role.kind === 'follower' && role.hasFetched)
  assert(!knowsLiveLeader, 'a node that has a live leader grants no pre-vote')
}

/** A request goes to another voter under its own directory. Only a fetch may go to a bootstrap server, or to an unlisted leader. */
function checkAddresses({ after, effects, around }: Transition): void {
  const { voters, directories, bootstrapIds = [], self } = around
  for (const effect of effects) {
    if (effect.type !== 'send') continue
    const { to, request } = effect
    assert(to !== self.id, 'a node sends nothing to itself')
    if (request.kind === 'fetch') {
      const knowsNobody = bootstrapIds.length === 0 && voters.every((id) => id === self.id)
      const isKnown = to === NOBODY ? knowsNobody : to === after.election.leaderId || voters.includes(to)
      assert(isKnown || bootstrapIds.includes(to), 'a node fetches from its leader, a voter or a bootstrap server')
      continue
    }
    assert(voters.includes(to), 'only voters take part in elections')
    if (request.kind === 'end-epoch') continue
    const { id, directoryId } = request.voter
    assert(id === to && directoryId === (directories?.get(to) ?? ZERO_UUID), 'a request names the directory of a voter')
  }
}

/** The step has kept the role, so the event must not have called for another. */
function checkNoChangeWasDue({ before, event, after, around }: Transition): void {
  const { election, role } = before
  if (event.type === 'deadline' && around.nowUs >= role.deadlineUs) {
    assert(after.role.deadlineUs > around.nowUs, 'a deadline that has passed is acted on')
  }
  if (event.type === 'resign') assert(role.kind !== 'leader' || election.epoch !== event.epoch, 'a leader can resign')
  if (event.type !== 'answered' || event.answer === undefined) return
  const { epoch, leaderId } = event.answer
  assert(epoch <= election.epoch, 'a node adopts a later epoch from any response')
  const namesLeader = epoch === election.epoch && otherVoters(around).includes(leaderId)
  assert(!namesLeader || election.leaderId !== NOBODY, 'a node without a leader follows the one that a response names')
}

/** A role that waits for other nodes counts their responses, and asks again if there is none. */
function checkRetries({ before, event, after, effects, around }: Transition): void {
  const { role } = after
  if (event.type === 'deadline' && role.kind === 'unattached' && around.nowUs >= before.role.deadlineUs) {
    assert(sent(effects, 'fetch').length === 1, 'an observer without a leader asks a voter')
  }
  if (event.type !== 'answered' || event.turn !== before.turn) return
  const { by, request, answer } = event
  const isRetried = sent(effects, request.kind).some(({ to, delayUs }) => to === by && delayUs > 0)
  if (request.kind === 'begin-epoch' && role.kind === 'leader') {
    assert(
      isRetried === (answer === undefined && around.voters.includes(by) && progressOf(role, around, by) === undefined),
      'a leader announces its epoch until it is known',
    )
  }
  if (request.kind !== 'vote' || (role.kind !== 'prospective' && role.kind !== 'candidate')) return
  assert(isRetried === (answer === undefined), 'a vote is requested until there is a response')
  if (answer !== undefined) assert((answer.granted ? role.granted : role.refused).includes(by), 'each vote is counted')
}

function checkNewRole(transition: Transition): void {
  const { before, event, after, effects, around } = transition
  const { role } = after
  const { nowUs, timeouts, log } = around
  const reachesAll = (kind: PeerRequest['kind']): boolean =>
    otherVoters(around).every((id) => sent(effects, kind).some(({ to, turn }) => to === id && turn === after.turn))
  const isLaterEpoch = after.election.epoch > before.election.epoch
  const hasVoted = before.election.votedFor === undefined && after.election.votedFor !== undefined
  if (event.type === 'deadline') assert(nowUs >= before.role.deadlineUs, 'a role does not time out early')
  switch (role.kind) {
    case 'prospective':
    case 'candidate':
      assert(event.type === 'deadline' || winsMajority(transition), 'an election follows a timeout or a pre-vote')
      assert(reachesAll('vote'), 'a node asks every other voter for its vote')
      assert(
        sent(effects, 'fetch').length === Number(role.kind === 'prospective' && Boolean(around.bootstrapIds?.length)),
        'a voter without a leader asks a bootstrap server too',
      )
      return assert(role.deadlineUs >= nowUs + timeouts.electionUs, 'an election lasts for an election timeout')
    case 'leader':
      assert(isSoleVoter(around) || winsMajority(transition), 'a leader has the votes of a majority')
      assert(role.epochStart === log.endOffset, 'an epoch starts at the log end')
      assert(has(effects, 'append-leader-change') && reachesAll('begin-epoch'), 'a leader announces its epoch')
      return assert(role.deadlineUs > nowUs + timeouts.fetchUs, 'a new leader waits for its followers')
    case 'resigned':
      assert(before.role.kind === 'leader', 'only a leader resigns')
      assert(event.type === 'deadline' || event.type === 'resign', 'a leader resigns on request or after a timeout')
      assert(hasBestSuccessorFirst(before.role, transition), 'a leader prefers the successor with the longest log')
      return assert(reachesAll('end-epoch'), 'a leader announces its resignation')
    case 'follower':
      assert(isLaterEpoch || before.role.kind !== 'follower', 'a follower keeps its role within an epoch')
      assert(!role.hasFetched, 'a new follower has not heard from its leader')
      return assert(role.isFetching === log.heldEnd >= log.endOffset, 'a new follower fetches when its log is flushed')
    case 'unattached':
      assert(isLaterEpoch || hasVoted || event.type !== 'request', 'only a new epoch or a vote detaches a node')
      assert(
        before.role.kind !== 'prospective' || !otherVoters(around).includes(after.election.leaderId),
        'a voter that loses a pre-vote returns to its leader',
      )
      return assert(isVoter(around) || role.deadlineUs <= nowUs, 'an observer looks for a leader at once')
  }
}

function hasBestSuccessorFirst(role: Leader, { effects, around }: Transition): boolean {
  const [request] = sent(effects, 'end-epoch').map((effect) => effect.request)
  const ends =
    request?.kind === 'end-epoch' ? request.successors.map((id) => progressOf(role, around, id)?.endOffset ?? -1) : []
  return ends.every((end) => end <= ends[0]!)
}

/** Whether the event is the vote that completes a majority. */
function winsMajority({ before, event, around }: Transition): boolean {
  const { role, turn } = before
  if (role.kind !== 'prospective' && role.kind !== 'candidate') return false
  if (event.type !== 'answered' || event.turn !== turn || event.answer?.granted !== true) return false
  return isMajority(around, new Set([...role.granted, event.by]).size)
}

function checkLeading({ event, after, effects, around }: Transition, old: Leader, next: Leader): void {
  const { self, log, voters, rules, nowUs, timeouts } = around
  const isRefused = effects.some((effect) => effect.type === 'answer' && effect.answer.error !== errorCode.NONE)
  const fetch = event.type === 'request' && event.request.kind === 'fetch' && !isRefused ? event.request : undefined
  const contact = event.type === 'asked-for-snapshot' ? event.replica : fetch?.replica
  if (contact !== undefined && contact.id !== self.id && isAmongVoters(around, contact)) {
    const isRenewed = next.deadlineUs > nowUs + timeouts.fetchUs && next.heard.length === 0
    const isEnough = isMajority(around, new Set([...ownVote(around), contact.id, ...old.heard]).size)
    assert(isEnough ? isRenewed : next.heard.includes(contact.id), "a voter's fetch counts for check-quorum")
    assert(isEnough || next.deadlineUs === old.deadlineUs, 'only a majority renews check-quorum')
  } else if (event.type !== 'deadline' && event.type !== 'voters-changed')
    assert(next.deadlineUs === old.deadlineUs, 'only voters renew check-quorum')
  if (event.type === 'voters-changed') {
    assert(next.heard.length === 0 && next.deadlineUs > nowUs + timeouts.fetchUs, 'new voters get time to fetch')
    assert(next.replicas.size >= Math.min(old.replicas.size, OBSERVERS_MAX), 'replicas keep their progress')
    for (const [key, progress] of next.replicas)
      assert(key === progressKey(around, replicaAt(key, progress)), 'progress is stored under the key of its replica')
  }
  if (event.type !== 'log-moved' && next.replicas === old.replicas) return
  const ends = rules
    .committers(voters, self.id)
    .map((id) => (id === self.id ? log.heldEnd : (progressOf(next, around, id)?.endOffset ?? 0)))
  for (const end of ends) {
    const isOnMajority = ends.filter((other) => other >= end).length > ends.length / 2
    const isCommittable = isOnMajority && rules.mayCommit(end, next.epochStart)
    assert(!isCommittable || end <= after.highWatermark, 'a leader commits all that a majority has flushed')
  }
}

function checkFetchTimeout({ before, event, effects, around }: Transition, old: Follower, next: Follower): void {
  const isCurrent = 'turn' in event && (event.turn === before.turn || !around.rules.ignoresStaleFetches)
  const isFetched = isCurrent && event.type === 'answered' && event.answer?.fetched !== undefined
  if (isFetched || (event.type === 'snapshot-goes-on' && event.turn === before.turn)) {
    assert(next.hasFetched || !isFetched, 'a successful fetch shows that the leader is alive')
    return assert(next.deadlineUs === around.nowUs + around.timeouts.fetchUs, 'a live leader renews the fetch timeout')
  }
  const isAccepted = effects.some((effect) => effect.type === 'answer' && effect.answer.error === errorCode.NONE)
  if (event.type !== 'request' || event.request.kind !== 'end-epoch' || !isAccepted || !isVoter(around)) {
    return assert(next.deadlineUs === old.deadlineUs, 'only the leader changes the fetch timeout')
  }
  const isSuccessor = event.request.successors[0] === around.self.id
  const waitUs = isSuccessor ? 0 : around.timeouts.electionBackoffMaxUs
  assert(!next.hasFetched && next.deadlineUs <= around.nowUs + waitUs, 'a resignation leads to an election')
}

function checkFetching({ before, event, after, effects, around }: Transition, old: Follower, next: Follower): void {
  const { log, rules } = around
  const fetches = sent(effects, 'fetch')
  const isCurrent = 'turn' in event && event.turn === before.turn
  const hasResponse = isCurrent && event.type === 'answered' && event.request.kind === 'fetch'
  const endsFetch = hasResponse || (isCurrent && event.type === 'snapshot-given-up') || event.type === 'snapshot-loaded'
  const endsWrite = event.type === 'log-moved' || event.type === 'append-refused' || event.type === 'truncated'
  if (endsFetch || (endsWrite && !old.isFetching)) {
    const continues = (['append-fetched', 'truncate', 'fetch-snapshot', 'fail'] as const).some((t) => has(effects, t))
    const awaitsFlush = log.heldEnd < log.endOffset
    assert(continues || awaitsFlush || fetches.length === 1, 'a follower keeps fetching')
  } else if (rules.ignoresStaleFetches && event.type !== 'truncated') {
    assert(fetches.length === 0, 'a follower has one fetch in flight')
  }
  for (const { request, delayUs, to } of fetches) {
    assert(
      to === after.election.leaderId || (!isVoter(around) && delayUs > 0),
      'only a retry of an observer bypasses the leader',
    )
    assert(next.isFetching && log.heldEnd === log.endOffset, 'a follower fetches only after it has flushed its log')
    assert(request.kind === 'fetch' && request.offset === log.endOffset, 'a follower fetches at its log end')
    const isKnown = after.highWatermark >= Math.min(next.leaderHighWatermark, log.endOffset)
    assert(isKnown || delayUs > 0, "a follower adopts the leader's high watermark before it fetches again")
    const hasFailed = hasResponse && event.answer?.fetched === undefined
    assert(!hasFailed || delayUs === around.timeouts.retryBackoffUs, 'a follower backs off after a failed fetch')
  }
}

function has(effects: readonly Effect[], type: Effect['type']): boolean {
  return effects.some((effect) => effect.type === type)
}

function sent(effects: readonly Effect[], kind: PeerRequest['kind']): Extract<Effect, { type: 'send' }>[] {
  return effects.filter((effect) => effect.type === 'send').filter(({ request }) => request.kind === kind)
}
