import { apis } from '../../../protocol/apis.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { AlterPartitionRequest, AlterPartitionResponse } from '../../../protocol/messages/56-alter-partition.ts'
import type { Uuid } from '../../../protocol/uuid.ts'
import { exchangeOf } from '../../model/controller/controllers.ts'
import type { FactOf } from '../../model/facts.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { listed, sameMembers, without } from '../../model/metadata/node-lists.ts'
import { protocolRule } from '../invariant.ts'
import { described, proposedIsr } from './partition-changes.ts'

type Proposal = AlterPartitionRequest['topics'][number]['partitions'][number]
type Result = AlterPartitionResponse['topics'][number]['partitions'][number]

export const isrResponses = protocolRule('S21 ISR changes get the right response', {
  statement:
    'The controller accepts an ISR exactly if its epochs are current and its brokers are active. Refusing a replica raises the partition epoch.',
  source: 'KIP-497; KIP-841; KIP-903',
  on: {
    ControllerResponded: (_, fact) => {
      const exchange = exchangeOf(fact, apis.alterPartition)
      if (exchange?.answer.errorCode !== errorCode.NONE) return undefined
      const { brokerId, topics } = exchange.asked
      for (const [topicAt, { topicId, partitions }] of topics.entries()) {
        for (const [at, proposal] of partitions.entries()) {
          const result = exchange.answer.topics[topicAt]?.partitions[at]
          const problem = resultProblem(fact, { brokerId, topicId, ...proposal }, result)
          if (problem === undefined) continue
          const partition = `${fact.states[0]!.topics.get(topicId) ?? topicId}-${proposal.partitionIndex}`
          const asked = `the ISR ${listed(proposedIsr(proposal))} of ${partition} in partition epoch ${proposal.partitionEpoch}`
          return { message: `broker ${brokerId} proposed ${asked}, and controller ${fact.node} ${problem}`, partition }
        }
      }
      return true
    },
  },
})

type Asked = Proposal & { readonly brokerId: number; readonly topicId: Uuid }

function resultProblem(
  { term, request, states, committed }: FactOf<'ControllerResponded'>,
  asked: Asked,
  result: Result | undefined,
): string | undefined {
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
  if (code === errorCode.INELIGIBLE_REPLICA) {
    return next === undefined
      ? `${responds} but kept the partition epoch, so a delayed copy can still be accepted`
      : undefined
  }
  if (code === errorCode.NEW_LEADER_ELECTED)
    return next?.leader === asked.brokerId ? `${responds}, but kept the leader` : undefined
  if (code !== errorCode.NONE) return undefined
  const accepted = versions.find(({ partitionEpoch }) => partitionEpoch === result.partitionEpoch)
  const isReported =
    accepted?.leader === asked.brokerId &&
    accepted.leaderEpoch === result.leaderEpoch &&
    sameMembers(accepted.isr, result.isr)
  if (!isReported)
    return `reported the ISR ${listed(result.isr)} in partition epoch ${result.partitionEpoch}, which is not committed`
  const previous = versions.find(({ partitionEpoch }) => partitionEpoch === asked.partitionEpoch)
  const eligible = accepted.elr.find((id) => previous?.isr.includes(id))
  const appliedOffset = request.sessions.get(asked.brokerId)?.metadataOffset ?? -1
  if (eligible !== undefined && appliedOffset < states[0]!.minInSyncChangedFrom)
    return `let it commit without the eligible broker ${eligible}, although it has not applied the latest min.insync.replicas`
  const isAsked = sameMembers(
    accepted.isr,
    proposedIsr(asked).filter((id) => accepted.replicas.includes(id)),
  )
  return isAsked && (!accepted.isRecovering || asked.leaderRecoveryState !== 0)
    ? undefined
    : `accepted it, but committed ${described(accepted)}`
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
  return isCurrent && isr.every((id) => state.isActive(id)) ? errorCode.NONE : errorCode.INELIGIBLE_REPLICA
}
