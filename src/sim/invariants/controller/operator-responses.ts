import { SUPPORTED_FEATURES } from '../../../broker/metadata/features.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import { exchangeOf } from '../../model/controller/controllers.ts'
import type { Term } from '../../model/controller/term.ts'
import type { FactOf } from '../../model/facts.ts'
import type { CommittedPartition } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { listed, sameOrder, without } from '../../model/metadata/node-lists.ts'
import { protocolRule } from '../invariant.ts'
import { allowsNoTime } from '../responses/changes/decisions.ts'
import { candidatesOf, described, PREFERRED } from './partition-changes.ts'

type Responded = FactOf<'ControllerResponded'>
type FeatureUpdate = FactOf<'UpdateFeaturesRequest'>['body']['featureUpdates'][number]

const [UPGRADE, UNSAFE_DOWNGRADE] = [1, 3]

export const operatorResponses = protocolRule('S21 maintenance has its effect', {
  statement:
    'An election, a reassignment, a feature change or an unregistration is acknowledged after its commit, or refused for a reason.',
  source: 'KIP-455; KIP-460; KIP-584; KIP-631',
  on: {
    ControllerResponded: (_, fact, { voters }) => {
      const areVotersKnown = () => voters.every((id) => id === fact.node || fact.states[0]!.controllers.includes(id))
      const problems =
        electionProblems(fact) ??
        reassignmentProblems(fact) ??
        featureProblems(fact, areVotersKnown) ??
        unregistrationProblems(fact)
      return problems && (problems.length === 0 || `controller ${fact.node} ${problems[0]}`)
    },
  },
})

function electionProblems(fact: Responded): readonly string[] | undefined {
  const exchange = exchangeOf(fact, apis.electLeaders)
  if (exchange?.answer.errorCode !== errorCode.NONE || fact.request.version < 1) return undefined
  const { asked, answer } = exchange
  if (allowsNoTime(asked) && asked.topicPartitions?.length !== 0) return ['holds an election after its timeout']
  const [first] = fact.states
  return [...first!.partitions.values()].flatMap(({ topicId, index }) => {
    const topic = first!.topics.get(topicId)
    const results = answer.replicaElectionResults.flatMap((each) => (each.topic === topic ? each.partitionResult : []))
    const omitted = asked.topicPartitions === null ? errorCode.ELECTION_NOT_NEEDED : undefined
    const code = results.find(({ partitionId }) => partitionId === index)?.errorCode ?? omitted
    const expected = fact.committed.map((state) =>
      electionCode(state, state.partition(topicId, index), asked.electionType),
    )
    if (code === undefined || expected.includes(errorCode.UNKNOWN_TOPIC_OR_PARTITION)) return []
    // A partition whose leader was elected needs no election afterwards.
    const isDone = expected.slice(1).some((each) => each !== errorCode.NONE)
    const hasLeft = (state: PastState, id: number) => first!.isActive(id) && !state.isActive(id)
    const isLeaving = (state: PastState) =>
      state.partition(topicId, index)?.replicas.some((id) => fact.term.mayRemove(state, id) || hasLeft(state, id))
    const isRight =
      code === errorCode.NONE
        ? isDone
        : expected.includes(code) || (code !== errorCode.ELECTION_NOT_NEEDED && fact.states.some(isLeaving))
    return isRight
      ? []
      : `responds to an election in ${topic}-${index} with ${errorName(code)}, but it is ${described(first!.partition(topicId, index)!)}`
  })
}

function electionCode(state: PastState, partition: CommittedPartition | undefined, type: number): number {
  if (partition === undefined) return errorCode.UNKNOWN_TOPIC_OR_PARTITION
  const [preferred = -1] = partition.replicas
  if (type === PREFERRED ? partition.leader === preferred : partition.leader >= 0) return errorCode.ELECTION_NOT_NEEDED
  const candidates = type === PREFERRED ? candidatesOf(partition).filter((id) => id === preferred) : partition.replicas
  if (candidates.some((id) => state.isAvailable(partition, id))) return errorCode.NONE
  return type === PREFERRED ? errorCode.PREFERRED_LEADER_NOT_AVAILABLE : errorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE
}

function reassignmentProblems(fact: Responded): readonly string[] | undefined {
  const exchange = exchangeOf(fact, apis.alterPartitionReassignments)
  if (exchange?.answer.errorCode !== errorCode.NONE) return undefined
  const { topics, allowReplicationFactorChange } = exchange.asked
  if (allowsNoTime(exchange.asked) && topics.length > 0) return ['handles a reassignment after its timeout']
  const entries = topics.flatMap(({ name, partitions }, topicAt) =>
    partitions.map((each, at) => ({
      name,
      ...each,
      code: exchange.answer.responses[topicAt]?.partitions[at]?.errorCode ?? -1,
    })),
  )
  return entries.flatMap(({ name, partitionIndex, replicas: target, code }) => {
    const partitionIn = (state: PastState) => state.partition(state.topicId(name), partitionIndex)
    const expected = fact.committed.map((state) =>
      reassignmentCode(fact.term, state, partitionIn(state), { target, allowReplicationFactorChange }),
    )
    const responds = `responds to ${target === null ? 'the cancellation' : `the target ${listed(target)}`} of ${name}-${partitionIndex} with ${errorName(code)}`
    if (!expected.includes(code)) return `${responds} instead of ${[...new Set(expected)].map(errorName).join(' or ')}`
    const isRepeated = entries.filter((each) => each.name === name && each.partitionIndex === partitionIndex).length > 1
    const isDone = (each: CommittedPartition | undefined): boolean =>
      each !== undefined &&
      (target === null
        ? each.adding.length + each.removing.length === 0
        : sameOrder(without(each.replicas, each.removing), target))
    return code !== errorCode.NONE || isRepeated || fact.committed.map(partitionIn).some(isDone)
      ? []
      : `${responds}, but that is not committed`
  })
}

function reassignmentCode(
  term: Term,
  state: PastState,
  partition: CommittedPartition | undefined,
  {
    target,
    allowReplicationFactorChange,
  }: { readonly target: readonly number[] | null; readonly allowReplicationFactorChange: boolean },
): number {
  if (partition === undefined) return errorCode.UNKNOWN_TOPIC_OR_PARTITION
  const { topicId, replicas, adding, removing, isr, elr, lastKnownElr } = partition
  if (target === null) {
    if (adding.length + removing.length === 0) return errorCode.NO_REASSIGNMENT_IN_PROGRESS
    const complete = isr.length + elr.length > 0 ? [...isr, ...elr] : lastKnownElr
    return without(complete, adding).length > 0 || term.allowsUnclean(state, topicId)
      ? errorCode.NONE
      : errorCode.INVALID_REPLICA_ASSIGNMENT
  }
  const isValid =
    target.length > 0 && new Set(target).size === target.length && target.every((id) => state.brokers.has(id))
  if (!isValid) return errorCode.INVALID_REPLICA_ASSIGNMENT
  return allowReplicationFactorChange || target.length === without(replicas, removing).length
    ? errorCode.NONE
    : errorCode.INVALID_REPLICATION_FACTOR
}

function featureProblems(fact: Responded, areVotersKnown: () => boolean): readonly string[] | undefined {
  const exchange = exchangeOf(fact, apis.updateFeatures)
  if (exchange === undefined) return undefined
  const { errorCode: code } = exchange.answer
  const updates = new Map(exchange.asked.featureUpdates.map((update) => [update.feature, update]))
  const verdicts = fact.states.map((state) => [...updates.values()].map((update) => isValidUpdate(state, update)))
  const what = `the update of ${[...updates.values()].map((one) => `${one.feature} to ${one.maxVersionLevel}`).join(', ')}`
  if (code === errorCode.INVALID_UPDATE_VERSION)
    return areVotersKnown() && verdicts.flat().every(Boolean) ? [`refuses ${what}, which is valid`] : []
  if (code !== errorCode.NONE) return undefined
  if (verdicts.every((ofState) => ofState.includes(false))) return [`accepts ${what}, which is invalid`]
  if (exchange.asked.validateOnly) return []
  const levels = new Map(
    exchange.asked.featureUpdates.map(({ feature, maxVersionLevel }) => [feature, maxVersionLevel]),
  )
  const missing = [...levels].filter(
    ([name, level]) => !fact.committed.some(({ features }) => (features.get(name) ?? 0) === level),
  )
  return missing.map(([name, level]) => `acknowledges level ${level} of ${name}, but that is not committed`)
}

/** Returns undefined for the features that a broker knows but does not serve. */
function isValidUpdate({ features }: PastState, update: FeatureUpdate): boolean | undefined {
  const { feature, maxVersionLevel: level, upgradeType, allowDowngrade } = update
  const supported = SUPPORTED_FEATURES.find(({ name }) => name === feature)
  if (feature === 'kraft.version' || supported?.isServed === false) return undefined
  if (supported === undefined || level < supported.min || level > supported.max) return false
  if (upgradeType < UPGRADE || upgradeType > UNSAFE_DOWNGRADE) return false
  const current = features.get(feature) ?? 0
  return upgradeType === UPGRADE && !allowDowngrade ? level >= current : level <= current
}

function unregistrationProblems(fact: Responded): readonly string[] | undefined {
  const exchange = exchangeOf(fact, apis.unregisterBroker)
  if (exchange === undefined) return undefined
  const [{ brokerId }, code] = [exchange.asked, exchange.answer.errorCode]
  if (code !== errorCode.NONE && code !== errorCode.BROKER_ID_NOT_REGISTERED) return undefined
  const isGone = (code === errorCode.NONE ? fact.committed : fact.states).some(({ brokers }) => !brokers.has(brokerId))
  return isGone
    ? []
    : [`responds to the unregistration of broker ${brokerId} with ${errorName(code)}, but it is still registered`]
}
