/**
 * Changes the voters of a dynamic quorum, one at a time, and makes a static quorum dynamic. Only an active controller does so,
 * because it has committed a record of its own epoch, which rules out a competing change by an earlier leader.
 *
 * The error codes are Kafka's: REQUEST_TIMED_OUT means "not yet". Raft thesis §4.1, KIP-853.
 */

import { errorCode } from '../../protocol/errors.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import type { Address } from '../../world/network.ts'
import { KRAFT_VERSION } from '../quorum/kraft-version.ts'
import type { VoterLinks } from '../quorum/voters/voter-links.ts'
import { isUnchanged, kraftVersionOf, type Voter } from '../quorum/voters/voter-set.ts'
import type { Controller } from './controller.ts'
import { type Decided, Refusal } from './refusal.ts'

/** The fields that all three requests have. */
interface Change extends Pick<Voter, 'voterId' | 'voterDirectoryId'> {
  readonly clusterId: string | null
}

interface Addition extends Change {
  readonly listeners: Voter['endpoints']
  readonly ackWhenCommitted: boolean
}

interface Update extends Change, Pick<Voter, 'kRaftVersionFeature'> {
  readonly listeners: Voter['endpoints']
  readonly currentLeaderEpoch: number
}

/** Adds an observer that has caught up, and that responds at its listener. */
export function addVoter(controller: Controller, links: VoterLinks, request: Addition, done: Decided): void {
  const { voterId, voterDirectoryId, listeners: endpoints } = request
  const address = links.addressIn(endpoints)
  const early = requestProblem(controller, request) ?? (address && additionProblem(controller, request))
  if (early !== undefined || address === undefined) return done(early ?? missingListener(links))
  links.askForLevels(address, (kRaftVersionFeature) => {
    if (kRaftVersionFeature === undefined) return done(unreachable(voterId, address))
    const voter = { voterId, voterDirectoryId, endpoints, kRaftVersionFeature }
    controller.perform(() => {
      const problem = requestProblem(controller, request) ?? additionProblem(controller, request) ?? levelProblem(voter)
      if (problem !== undefined) return done(problem)
      change(controller, [...controller.options.quorum.voterSet.members, voter], request.ackWhenCommitted, done)
    })
  })
}

/** Removes a voter. If that is the leader, it resigns after the commit. */
export function removeVoter(controller: Controller, request: Change, done: Decided): void {
  controller.perform(() => {
    const problem =
      requestProblem(controller, request) ?? quorumProblem(controller) ?? unknownVoter(controller, request)
    if (problem !== undefined) return done(problem)
    const rest = controller.options.quorum.voterSet.members.filter(({ voterId }) => voterId !== request.voterId)
    if (rest.length === 0) return done(new Refusal(errorCode.VOTER_NOT_FOUND, 'The only voter cannot be removed.'))
    change(controller, rest, true, done)
  })
}

/**
 * Stores a voter's listeners and levels, once it has responded at its new address. It does not wait for the commit, because a voter
 * of Kafka does not fetch meanwhile.
 */
export function updateVoter(controller: Controller, links: VoterLinks, request: Update, done: Decided): void {
  const { voterId, voterDirectoryId, listeners: endpoints, kRaftVersionFeature } = request
  const voter = { voterId, voterDirectoryId, endpoints, kRaftVersionFeature }
  const { quorum, rules } = controller.options
  const address = links.addressIn(endpoints)
  const decide = (hasResponded: boolean): void => {
    const { members } = quorum.voterSet
    const invalid = requestProblem(controller, request) ?? epochProblem(controller, request)
    // A static quorum has nowhere to store them. Its upgrade uses the registrations.
    if (invalid !== undefined || members.length === 0) return done(invalid)
    if (address === undefined) return done(missingListener(links))
    const problem = quorumProblem(controller) ?? levelProblem(voter) ?? unknownVoter(controller, request)
    if (problem !== undefined) return done(problem)
    const index = members.findIndex((member) => member.voterId === voterId)
    if (isUnchanged(members[index]!, voter)) return done(undefined)
    if (hasResponded || !rules.probesMovedVoters || links.isKnownAddress(voterId, address)) {
      return change(controller, members.with(index, voter), false, done)
    }
    links.askForLevels(address, (levels) => {
      if (levels !== undefined) return controller.perform(() => decide(true))
      links.noteUnreachable(voterId, address)
      done(unreachable(voterId, address))
    })
  }
  controller.perform(() => decide(false))
}

/** The first voter set of a static quorum, from the voters' fetches and registrations, or the reason why there is none yet. */
export function upgradedVoters({ options: { quorum }, state }: Controller): readonly Voter[] | string {
  const voters: Voter[] = []
  for (const voterId of quorum.voterSet.voters) {
    const registered = [...state.controllers()].find(({ controllerId }) => controllerId === voterId)
    const levels = registered?.features.find(({ name }) => name === KRAFT_VERSION)
    if (registered === undefined || levels === undefined)
      return `Controller ${voterId} has not registered a controller listener.`
    const voterDirectoryId = quorum.caughtUpReplicas.find(({ id }) => id === voterId)?.directoryId ?? ZERO_UUID
    if (voterDirectoryId === ZERO_UUID) return `Controller ${voterId} must be running and caught up.`
    const endpoints = registered.endPoints.map(({ name, host, port }) => ({ name, host, port }))
    voters.push({ voterId, voterDirectoryId, endpoints, kRaftVersionFeature: levels })
  }
  return voters
}

function change(controller: Controller, voters: readonly Voter[], waitsForCommit: boolean, done: Decided): void {
  const respond: Decided = (refusal) => done(refusal?.errorCode === errorCode.NOT_CONTROLLER ? notLeader() : refusal)
  const refusal = controller.appendVoters(voters)
  if (refusal === undefined && waitsForCommit) controller.whenCommitted(respond)
  else respond(refusal)
}

function requestProblem({ options, isActive }: Controller, request: Change): Refusal | undefined {
  if (request.clusterId !== null && request.clusterId !== options.clusterId) {
    return new Refusal(errorCode.INCONSISTENT_CLUSTER_ID, `This is cluster ${options.clusterId}.`)
  }
  if (!isActive) return notLeader()
  if (request.voterId >= 0 && request.voterDirectoryId !== ZERO_UUID) return undefined
  return new Refusal(errorCode.INVALID_REQUEST, 'A voter needs a node id and a directory id.')
}

function quorumProblem({ options: { quorum } }: Controller): Refusal | undefined {
  if (kraftVersionOf(quorum.voterSet) === 0) {
    return new Refusal(errorCode.UNSUPPORTED_VERSION, `The voters are static. Upgrade ${KRAFT_VERSION} to 1 first.`)
  }
  return quorum.mayChangeVoters ? undefined : notYet('The previous change of the voters is not complete.')
}

function additionProblem(controller: Controller, { voterId, voterDirectoryId }: Change): Refusal | undefined {
  const problem = quorumProblem(controller)
  if (problem !== undefined) return problem
  const { voterSet, caughtUpReplicas } = controller.options.quorum
  const known = voterSet.directories?.get(voterId)
  if (known !== undefined) {
    const advice = known === voterDirectoryId ? '' : ' Remove that one first.'
    return new Refusal(
      errorCode.DUPLICATE_VOTER,
      `Node ${voterId} is already a voter, with directory ${known}.${advice}`,
    )
  }
  if (caughtUpReplicas.some(({ id, directoryId }) => id === voterId && directoryId === voterDirectoryId))
    return undefined
  return notYet(`Node ${voterId} with directory ${voterDirectoryId} must be running and caught up.`)
}

function unknownVoter({ options }: Controller, { voterId, voterDirectoryId }: Change): Refusal | undefined {
  const { directories = new Map() } = options.quorum.voterSet
  if (directories.get(voterId) === voterDirectoryId) return undefined
  const voters = [...directories].map(([id, directoryId]) => `${id} (${directoryId})`).join(', ')
  return new Refusal(
    errorCode.VOTER_NOT_FOUND,
    `Node ${voterId} (${voterDirectoryId}) is not among the voters ${voters}.`,
  )
}

function epochProblem({ epoch }: Controller, { currentLeaderEpoch }: Update): Refusal | undefined {
  if (currentLeaderEpoch === epoch) return undefined
  const code = currentLeaderEpoch < epoch ? errorCode.FENCED_LEADER_EPOCH : errorCode.UNKNOWN_LEADER_EPOCH
  return new Refusal(code, `The leader is in epoch ${epoch}.`)
}

function levelProblem({ voterId, kRaftVersionFeature: levels }: Voter): Refusal | undefined {
  if (levels.minSupportedVersion >= 0 && levels.minSupportedVersion <= 1 && levels.maxSupportedVersion >= 1)
    return undefined
  return new Refusal(errorCode.INVALID_REQUEST, `Controller ${voterId} does not support ${KRAFT_VERSION} 1.`)
}

function missingListener({ listenerName }: VoterLinks): Refusal {
  return new Refusal(errorCode.INVALID_REQUEST, `A voter needs the listener ${listenerName}.`)
}

function unreachable(voterId: number, { host, port }: Address): Refusal {
  return notYet(`Controller ${voterId} does not respond at ${host}:${port}.`)
}

function notLeader(): Refusal {
  return new Refusal(errorCode.NOT_LEADER_OR_FOLLOWER, 'This controller does not lead the quorum.')
}

function notYet(why: string): Refusal {
  return new Refusal(errorCode.REQUEST_TIMED_OUT, why)
}
