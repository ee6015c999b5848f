import { errorCode, errorName } from '../../../protocol/errors.ts'
import { isCommit, producerErrors } from '../../model/groups/call.ts'
import { acceptableErrors } from '../../model/groups/requests.ts'
import { isOffsetsPartition } from '../../model/groups/stored-group.ts'
import type { RoutedCall } from '../../model/groups/term.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { type Finding, findProblem, outcomeOf } from '../findings.ts'
import { guarantee, innerCheck, protocolRule } from '../invariant.ts'
import { mayNotFit } from '../responses/log-queries.ts'
import { nameOf, ofGroup } from './listeners.ts'

export const errorsHaveACause = protocolRule('S16 errors have a cause', {
  statement:
    'A request about a group fails if and only if an error applies to it, and then with such an error. It succeeds only when ' +
    'the state that it met is committed, and times out only after the commit timeout.',
  source: 'Kafka protocol guide; KIP-345; KIP-848',
  on: {
    GroupCallAnswered: (_, { node, call }, model) => {
      const acceptable = acceptableErrors(call)
      if (acceptable.some((error) => error === call.error)) return true
      const waiting = call.waitsFor === 'members' ? 'wait for the other members' : 'wait for its commit'
      const expected = acceptable.length === 0 ? waiting : `get ${acceptable.map(errorName).join(' or ')}`
      return `${model.node(node).name} answered ${nameOf(call)} with ${errorName(call.error)}, but it must ${expected}`
    },
    CoordinatorWrote: (_, { node, partition, error, transactional }, model) => {
      const term = model.groups.termsAt(node).get(partition)
      if (error === errorCode.NONE || term?.state !== 'serving') return undefined
      if (transactional !== undefined && producerErrors.includes(error)) return undefined
      // The model does not see the records of a failed write, so it accepts a size error if batches are limited at all.
      const { node: writer, replica } = term
      const isTroubled = replica.role !== 'leader' || writer.quietSinceUs() + writer.slackUs >= model.nowUs
      if (error === errorCode.UNKNOWN_SERVER_ERROR ? mayNotFit(replica, BATCH_BYTES_AMPLE) : isTroubled) return true
      return { message: `a write of ${writer.name} failed with ${errorName(error)} without a cause`, partition }
    },
  },
})

/** More than the records of any group in a simulation. */
const BATCH_BYTES_AMPLE = 100_000

export const onlyMembersAreAnsweredAsMembers = protocolRule('S16 only members are answered as members', {
  statement:
    'A request with an unknown or replaced member id, or with a stale generation or epoch, is refused and changes nothing.',
  source: 'KIP-345; KIP-848',
  on: {
    GroupWritten: (_, { call, records }) => {
      // The retention check or a new group may write during a refused request.
      const isOfCall = records.some(({ record }) => record.type.startsWith('ConsumerGroup'))
      return isOfCall && call?.isImpostor ? accepted(call) : undefined
    },
    GroupCallAnswered: (_, { call }) => {
      if (!call.isImpostor || isCommit(call)) return undefined
      return (call.error !== errorCode.NONE && call.error !== errorCode.REBALANCE_IN_PROGRESS) || accepted(call)
    },
  },
})

function accepted(call: RoutedCall): string {
  return `${call.term?.node.name} accepted ${nameOf(call)}, but it must fail with ${errorName(call.errors[0]!)}`
}

export const deadGenerationsCommitNothing = guarantee('S17 dead generations commit nothing', {
  statement:
    'Only a member with the current generation or epoch commits offsets, unless the group has no members. ' +
    'The same holds for a transaction that names a member.',
  source: 'Kafka protocol guide, ILLEGAL_GENERATION; KIP-447; KIP-848',
  on: {
    GroupWritten: ofGroup(({ call }) => {
      if (call === undefined || !isCommit(call)) return undefined
      if (call.errors.length === 0) return false
      const generation = call.api === 'OffsetCommit' ? call.body.generationIdOrMemberEpoch : call.body.generationId
      const commit = `${call.api === 'OffsetCommit' ? '' : 'transactional '}commit of ${call.clientId}`
      return `the ${commit} in generation ${generation} was accepted, but it must fail with ${errorName(call.errors[0]!)}`
    }),
  },
})

export const coordinatorsRespondInTime = innerCheck<WeakMap<RoutedCall, number>>('L2 coordinators respond in time', {
  statement:
    'The leader of a partition of __consumer_offsets loads it. A load of any coordinator fails only if the log cannot be read. A request is answered as ' +
    'soon as it is decided and committed, and at the latest after the commit timeout.',
  source: 'KIP-848',
  // Since when each pending call could have been answered.
  initial: () => new WeakMap(),
  on: {
    CoordinatorLoadFailed: (_, { node, partition, problem }, model) => {
      const terms = [...model.groups.termsAt(node).values(), ...model.transactionCoordinators.termsAt(node)]
      const term = terms.find(({ replica }) => replica.name === partition)
      if (term === undefined) return undefined
      const { node: loader, startedUs: sinceUs } = term
      const isRetried = loader.quietSinceUs(['disk']) >= sinceUs && loader.mayHaveWaited(sinceUs, READ_RETRIES_US)
      if (isRetried || loader.damage.affects(partition)) return true
      return { message: `${loader.name} gave up loading ${partition}: ${problem}`, partition }
    },
    CoordinatorLoading: (_, { node, partition }, model) => {
      if (!isOffsetsPartition(partition)) return undefined
      const { name, replicas } = model.node(node)
      const isNew = replicas.get(partition)?.role === 'leader' && !model.groups.termsAt(node).has(partition)
      return isNew || { message: `${name} loads ${partition}, although it has not just become its leader`, partition }
    },
    NodeTick: (readySince, { node }, model) => {
      const { name, replicas } = model.node(node)
      const finding =
        findProblem(model.groups.callsAt(node), (call) => problemOfCall(readySince, call)) ||
        findProblem(replicas.values(), (replica) => problemOfLoad(model, replica))
      return outcomeOf(finding, (problem) => `at ${name}, ${problem}`)
    },
  },
})

/** A coordinator tries a failed read again for at least this time. */
const READ_RETRIES_US = 1_500_000

/** Each record may take a read and a late timer, if the slices are small. */
function problemOfLoad({ clock, groups }: Model, { node, name, role, endOffset }: Replica): Finding {
  if (role !== 'leader' || !isOffsetsPartition(name)) return undefined
  const term = groups.termsAt(node.id).get(name)
  if (term === undefined) return `the groups of ${name} have no coordinator, although the node leads it`
  if (term.state !== 'loading') return false
  const workUs = node.slackUs + endOffset * node.momentUs + clock.diskBusyUs(node.id)
  return term.mustHaveExpired({ sinceUs: term.startedUs, ms: workUs / 1000 }) && `${name} is still being loaded`
}

function problemOfCall(readySince: WeakMap<RoutedCall, number>, call: RoutedCall): string | undefined {
  const { term, waitsFor } = call
  if (term === undefined || !call.isAlone || (waitsFor === 'members' && term.state !== 'over')) return undefined
  const isReady =
    waitsFor !== 'commit' || term.state === 'over' || term.isCommitted(Math.max(call.needsEnd, call.awaitsEnd))
  if (isReady && !readySince.has(call)) readySince.set(call, term.nowUs)
  const deadline = isReady ? { sinceUs: readySince.get(call)!, ms: 0 } : term.commitDeadlineOf(call)
  const why = isReady ? 'nothing is left to wait for' : `the commit timeout is ${deadline.ms} ms`
  return term.mustHaveExpired(deadline) ? `${nameOf(call)} has no response, although ${why}` : undefined
}
