import { apiByKey, apis } from '../../../protocol/apis.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { AlterPartitionResponse } from '../../../protocol/messages/56-alter-partition.ts'
import type { BrokerHeartbeatRequest } from '../../../protocol/messages/63-broker-heartbeat.ts'
import { undecidedCodes } from '../../../protocol/response-outcome.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import type { Responded } from '../../model/controller/controllers.ts'
import { isWithdrawn } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { listed, sameMembers, without } from '../../model/metadata/node-lists.ts'
import { entriesOf } from '../../model/topic-lists.ts'
import type { Finding } from '../findings.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { hasCode } from '../responses/codes.ts'
import { describePartition, hasIsr, type IsrProposal, ofResponses, proposedIsr } from './listeners.ts'

type Result = AlterPartitionResponse['topics'][number]['partitions'][number]

export const isrResponses = protocolRule('S21 ISR changes get the right response', {
  statement:
    'The controller accepts an ISR exactly if its epochs are current and its brokers are active. Refusing a replica raises the partition epoch.',
  source: 'KIP-497; KIP-841; KIP-903',
  ControllerResponded: ofResponses({ AlterPartition: checkProposals }),
})

function checkProposals(fact: Responded<'AlterPartition'>): Outcome {
  const { brokerId } = fact.request.body
  if (fact.response.errorCode !== errorCode.NONE) return undefined
  const results = entriesOf(fact.response)
  return checkEach(entriesOf(fact.request.body).entries(), ([at, proposal]) => {
    const problem = resultProblem(fact, { brokerId, ...proposal }, results[at])
    if (!problem) return true
    const partition = `${fact.states[0]!.topics.get(proposal.topicId) ?? proposal.topicId}-${proposal.partitionIndex}`
    const asked = `the ISR ${listed(proposedIsr(proposal))} of ${partition} in partition epoch ${proposal.partitionEpoch}`
    return { message: `broker ${brokerId} proposed ${asked}, and controller ${fact.node} ${problem}`, partition }
  })
}

type Asked = IsrProposal & { readonly brokerId: number; readonly topicId: Uuid }

function resultProblem(fact: Responded<'AlterPartition'>, asked: Asked, result: Result | undefined): Finding {
  const { term, request, states, committed } = fact
  if (result?.partitionIndex !== asked.partitionIndex) return 'left it out of its response'
  const code = result.errorCode
  const responds = `responded with ${errorName(code)}`
  const expected = committed.map((state) => expectedCode(state, asked))
  // A broker leaves its ISRs in slices, and is fenced in the last one. It must not join another ISR meanwhile.
  const addsLeaving = (state: PastState) =>
    without(proposedIsr(asked), state.partition(asked.topicId, asked.partitionIndex)?.isr ?? []).some(
      (id) => request.fenceable.includes(id) || term.mayRemove(state, id) || !states.at(-1)!.isActive(id),
    )
  if (expected.includes(errorCode.NONE) && states.some(addsLeaving)) expected.push(errorCode.INELIGIBLE_REPLICA)
  if (!expected.includes(code === errorCode.NEW_LEADER_ELECTED ? errorCode.NONE : code)) {
    return `${responds} instead of ${[...new Set(expected)].map(errorName).join(' or ') || 'waiting for a commit'}`
  }
  const versions = committed.flatMap((state) => state.partition(asked.topicId, asked.partitionIndex) ?? [])
  const next = versions.find(({ partitionEpoch }) => partitionEpoch > asked.partitionEpoch)
  if (code === errorCode.INELIGIBLE_REPLICA)
    return !next && `${responds} but kept the partition epoch, so a delayed copy can still be accepted`
  if (code === errorCode.NEW_LEADER_ELECTED)
    return next?.leader === asked.brokerId && `${responds}, but kept the leader`
  if (code !== errorCode.NONE) return undefined
  const accepted = versions.find(({ partitionEpoch }) => partitionEpoch === result.partitionEpoch)
  const isOfLeader = accepted?.leader === asked.brokerId && accepted.leaderEpoch === result.leaderEpoch
  if (!isOfLeader || !sameMembers(accepted.isr, result.isr))
    return `reported the ISR ${listed(result.isr)} in partition epoch ${result.partitionEpoch}, which is not committed`
  const previous = versions.find(({ partitionEpoch }) => partitionEpoch === asked.partitionEpoch)
  const eligible = accepted.elr.find((id) => previous?.isr.includes(id))
  const appliedOffset = request.sessions.get(asked.brokerId)?.metadataOffset ?? -1
  if (eligible !== undefined && appliedOffset < states[0]!.minInSyncChangedFrom)
    return `let it commit without the eligible broker ${eligible}, although it has not applied the latest min.insync.replicas`
  const isAsked = hasIsr(accepted, proposedIsr(asked)) && (!accepted.isRecovering || asked.leaderRecoveryState !== 0)
  return !isAsked && `accepted it, but committed ${describePartition(accepted)}`
}

/** The checks have the order of Kafka's `ReplicationControlManager`. */
function expectedCode(state: PastState, asked: Asked): number {
  const partition = state.partition(asked.topicId, asked.partitionIndex)
  if (!state.topics.has(asked.topicId)) return errorCode.UNKNOWN_TOPIC_ID
  if (partition === undefined) return errorCode.UNKNOWN_TOPIC_OR_PARTITION
  if (asked.leaderEpoch > partition.leaderEpoch || asked.partitionEpoch > partition.partitionEpoch)
    return errorCode.NOT_CONTROLLER
  if (asked.leaderEpoch < partition.leaderEpoch) return errorCode.FENCED_LEADER_EPOCH
  if (asked.brokerId !== partition.leader) return errorCode.INVALID_REQUEST
  if (asked.partitionEpoch < partition.partitionEpoch) return errorCode.INVALID_UPDATE_VERSION
  const isr = proposedIsr(asked)
  if (without(isr, partition.replicas).length > 0 || !isr.includes(asked.brokerId)) return errorCode.INVALID_REQUEST
  if (new Set(isr).size < isr.length) return errorCode.INVALID_REQUEST
  if (asked.leaderRecoveryState !== 0 && (!partition.isRecovering || isr.length > 1)) return errorCode.INVALID_REQUEST
  const isCurrent = asked.newIsrWithEpochs.every(
    ({ brokerId, brokerEpoch }) => brokerEpoch === -1 || brokerEpoch === state.brokers.get(brokerId)?.brokerEpoch,
  )
  return isCurrent && isr.every((id) => state.isActive(id) && !isWithdrawn(partition, id))
    ? errorCode.NONE
    : errorCode.INELIGIBLE_REPLICA
}

/** The requests that only brokers send. The brokers of the cluster always register with valid fields. */
export const ofBrokers: readonly number[] = [
  ...[apis.brokerRegistration.key, apis.brokerHeartbeat.key, apis.alterPartition.key],
  ...[apis.allocateProducerIds.key, apis.assignReplicasToDirs.key],
]

const ofVoters: readonly number[] = [apis.addRaftVoter.key, apis.removeRaftVoter.key, apis.updateRaftVoter.key]

export const controllerRefusals = protocolRule('S21 the controller refuses only for a reason', {
  statement:
    "An active controller refuses a broker's request only for an outdated epoch, a duplicate id or a failed append. No request times out before its timeout.",
  source: 'KIP-631',
  ControllerResponded: (_, { node, term, request, response, states }, { quorum, nodes, isExcused }) => {
    const isOfBroker = ofBrokers.includes(request.api)
    const { errorCode: overall = errorCode.NONE } = response as { readonly errorCode?: number }
    const code = isOfBroker ? overall : (undecidedCodes.find((each) => hasCode(response, each)) ?? overall)
    if (code === errorCode.NONE || code === errorCode.DUPLICATE_BROKER_REGISTRATION) return isOfBroker || undefined
    const refuses = `controller ${node} responds to ${apiByKey(request.api)?.name} with ${errorName(code)}`
    if (code === errorCode.NOT_CONTROLLER) {
      const isSteppingDown =
        !quorum.leads(node, term.epoch) ||
        isExcused('a quorum leader that has stopped acting', quorum.isChangingRole(node))
      return isSteppingDown || `${refuses}, although it is active in epoch ${term.epoch}`
    }
    if (code === errorCode.KAFKA_STORAGE_ERROR)
      return term.node.mayBlameDisk(request.arrivedUs) || `${refuses}, although its disk works`
    if (code === errorCode.REQUEST_TIMED_OUT) {
      // KIP-853 uses this code for a change that is not possible yet. `S6 voters change as requested` checks that.
      if (ofVoters.includes(request.api)) return undefined
      const { timeoutMs = Infinity } = request.body as { readonly timeoutMs?: number }
      const isDue = term.node.mayHaveWaited(request.arrivedUs, timeoutMs * 1000)
      return isDue || `${refuses} before its timeout of ${timeoutMs} ms`
    }
    const { brokerId, brokerEpoch } = request.body as BrokerHeartbeatRequest
    if (!isOfBroker || !nodes.some(({ id }) => id === brokerId)) return undefined
    const isStale = states.some(({ brokers }) => brokers.get(brokerId)?.brokerEpoch !== brokerEpoch)
    if (isStale && code === errorCode.STALE_BROKER_EPOCH) return true
    return `${refuses}, although the request of broker ${brokerId} is valid`
  },
})
