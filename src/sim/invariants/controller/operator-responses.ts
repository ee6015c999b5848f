import { SUPPORTED_FEATURES } from '../../../broker/metadata/features.ts'
import { ELECTION_TYPE, UPGRADE_TYPE } from '../../../protocol/constants.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { Responded } from '../../model/controller/controllers.ts'
import { firstCode } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import { type CommittedPartition, isReportedFull } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import { listed, sameOrder, without } from '../../model/metadata/node-lists.ts'
import { type Finding, findProblem } from '../findings.ts'
import { type Outcome, protocolRule } from '../invariant.ts'
import { allowsNoTime } from '../responses/changes.ts'
import { checkEquals } from '../responses/codes.ts'
import { byController, candidatesOf, describePartition, ofResponses } from './listeners.ts'

type FeatureUpdate = FactOf<'UpdateFeaturesRequest'>['body']['featureUpdates'][number]

export const operatorResponses = protocolRule('S21 maintenance has its effect', {
  statement:
    'An election, a reassignment, a feature change or an unregistration is acknowledged after its commit, or refused for a reason. Exactly the committed reassignments are listed.',
  source: 'KIP-455; KIP-460; KIP-584; KIP-631',
  ControllerResponded: ofResponses({
    ElectLeaders: (fact) => byController(fact, electionProblem(fact)),
    AlterPartitionReassignments: (fact) => byController(fact, reassignmentProblem(fact)),
    ListPartitionReassignments: checkListing,
    UpdateFeatures: (fact, { voters }) => byController(fact, featureProblem(fact, voters)),
    UnregisterBroker({ node, request, response: { errorCode: code }, states, committed }) {
      const { brokerId } = request.body
      if (code !== errorCode.NONE && code !== errorCode.BROKER_ID_NOT_REGISTERED) return undefined
      if ((code === errorCode.NONE ? committed : states).some(({ brokers }) => !brokers.has(brokerId))) return true
      return `controller ${node} responds to the unregistration of broker ${brokerId} with ${errorName(code)}, but it is still registered`
    },
  }),
})

function electionProblem({ term, request, response, states, committed }: Responded<'ElectLeaders'>): Finding {
  const { topicPartitions, electionType } = request.body
  const first = states[0]!
  const isPreferred = electionType === ELECTION_TYPE.preferred
  if (response.errorCode !== errorCode.NONE || request.version < 1) return undefined
  if (allowsNoTime(request.body) && topicPartitions?.length !== 0) return 'holds an election after its timeout'
  return findProblem(first.partitions.values(), (partition) => {
    const { topicId, index } = partition
    const topic = first.topics.get(partition.topicId)
    const results = response.replicaElectionResults.flatMap((one) => (one.topic === topic ? one.partitionResult : []))
    const omitted = topicPartitions === null ? errorCode.ELECTION_NOT_NEEDED : undefined
    const code = results.find(({ partitionId }) => partitionId === index)?.errorCode ?? omitted
    const expected = committed.map((state) => electionCode(state, state.partition(topicId, index), isPreferred))
    if (code === undefined || expected.includes(errorCode.UNKNOWN_TOPIC_OR_PARTITION)) return false
    // A partition whose leader was elected needs no election afterwards.
    if (code === errorCode.NONE ? expected.slice(1).some((each) => each !== code) : expected.includes(code))
      return false
    const hasLeft = (state: PastState, id: number) =>
      request.fenceable.includes(id) || (first.isActive(id) && !state.isActive(id))
    const isLeaving = (state: PastState) =>
      state.partition(topicId, index)?.replicas.some((id) => term.mayRemove(state, id) || hasLeft(state, id))
    if (code !== errorCode.NONE && code !== errorCode.ELECTION_NOT_NEEDED && states.some(isLeaving)) return false
    return `responds to an election in ${topic}-${index} with ${errorName(code)}, but it is ${describePartition(partition)}`
  })
}

function electionCode(state: PastState, partition: CommittedPartition | undefined, isPreferred: boolean): number {
  if (partition === undefined) return errorCode.UNKNOWN_TOPIC_OR_PARTITION
  const [preferred = -1] = partition.replicas
  if (isPreferred ? partition.leader === preferred : partition.leader >= 0) return errorCode.ELECTION_NOT_NEEDED
  const candidates = isPreferred
    ? candidatesOf(partition).filter((id) => id === preferred && !isReportedFull(partition, id))
    : partition.replicas
  if (candidates.some((id) => state.isAvailable(partition, id))) return errorCode.NONE
  return isPreferred ? errorCode.PREFERRED_LEADER_NOT_AVAILABLE : errorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE
}

function reassignmentProblem(fact: Responded<'AlterPartitionReassignments'>): Finding {
  const { request, response, committed } = fact
  if (response.errorCode !== errorCode.NONE) return undefined
  if (allowsNoTime(request.body) && request.body.topics.length > 0) return 'handles a reassignment after its timeout'
  const moves = request.body.topics.flatMap(({ name, partitions }) => partitions.map((each) => ({ name, ...each })))
  const results = response.responses.flatMap(({ partitions }) => partitions)
  return findProblem(moves.entries(), ([at, move]) => {
    const { name, partitionIndex, replicas: target } = move
    const code = results[at]?.errorCode ?? -1
    const expected = committed.map((state) => reassignmentCode(fact, state, move))
    const responds = `responds to ${target === null ? 'the cancellation' : `the target ${listed(target)}`} of ${name}-${partitionIndex} with ${errorName(code)}`
    if (!expected.includes(code)) return `${responds} instead of ${[...new Set(expected)].map(errorName).join(' or ')}`
    const isRepeated = moves.some((one) => one !== move && one.name === name && one.partitionIndex === partitionIndex)
    const isDone = (one: CommittedPartition) =>
      target ? sameOrder(without(one.replicas, one.removing), target) : !isMoving(one)
    const versions = committed.flatMap((state) => state.partition(state.topicId(name), partitionIndex) ?? [])
    return code === errorCode.NONE && !isRepeated && !versions.some(isDone) && `${responds}, but that is not committed`
  })
}

type Move = { readonly name: string; readonly partitionIndex: number; readonly replicas: readonly number[] | null }

function reassignmentCode({ term, request }: Responded<'AlterPartitionReassignments'>, state: PastState, move: Move) {
  const partition = state.partition(state.topicId(move.name), move.partitionIndex)
  const target = move.replicas
  if (partition === undefined) return errorCode.UNKNOWN_TOPIC_OR_PARTITION
  const { topicId, replicas, adding, removing, isr, elr, lastKnownElr } = partition
  if (target === null) {
    const known = isr.length === 0 || state.tracksEligibleLeaders ? [...isr, ...elr] : isr
    const complete = known.length > 0 ? known : lastKnownElr
    const losesRecords = without(complete, adding).length === 0 && !term.allowsUnclean(state, topicId)
    return firstCode({ NO_REASSIGNMENT_IN_PROGRESS: !isMoving(partition), INVALID_REPLICA_ASSIGNMENT: losesRecords })
  }
  const isValid = new Set(target).size === target.length && target.every((id) => state.brokers.has(id))
  const fits = request.body.allowReplicationFactorChange || target.length === without(replicas, removing).length
  return firstCode({ INVALID_REPLICA_ASSIGNMENT: target.length === 0 || !isValid, INVALID_REPLICATION_FACTOR: !fits })
}

function isMoving({ adding, removing }: CommittedPartition): boolean {
  return adding.length + removing.length > 0
}

function checkListing({ request, response, committed }: Responded<'ListPartitionReassignments'>): Outcome {
  if (response.errorCode !== errorCode.NONE) return undefined
  const idle = response.topics.find(({ partitions }) => partitions.length === 0)
  if (idle !== undefined) return `ListPartitionReassignments lists the topic "${idle.name}" without a partition`
  const asked = request.body.topics?.flatMap((topic) => topic.partitionIndexes.map((index) => `${topic.name}-${index}`))
  const actual = response.topics.flatMap(({ name, partitions }) =>
    partitions.map((one) => [`${name}-${one.partitionIndex}`, one.replicas, one.addingReplicas, one.removingReplicas]),
  )
  const expected = committed.map((state) => {
    const moving = [...state.partitions.values()].filter(isMoving)
    const shown = moving.filter((one) => asked?.includes(state.nameOf(one)) ?? true)
    return shown.map((one) => [state.nameOf(one), one.replicas, one.adding, one.removing]).sort()
  })
  return checkEquals('ListPartitionReassignments, as replicas, added and removed ones,', actual.sort(), expected)
}

function featureProblem(fact: Responded<'UpdateFeatures'>, voters: readonly number[]): Finding {
  const { node, request, response, states, committed } = fact
  const updates = [...new Map(request.body.featureUpdates.map((update) => [update.feature, update])).values()]
  const verdicts = states.map((state) => updates.map((update) => isValidUpdate(state, update)))
  const what = `the update of ${updates.map((one) => `${one.feature} to ${one.maxVersionLevel}`).join(', ')}`
  const areRegistered = states.every(({ controllers }) => without(voters, [node, ...controllers]).length === 0)
  const isValid = verdicts.flat().every(Boolean) && areRegistered
  if (response.errorCode === errorCode.INVALID_UPDATE_VERSION) return isValid && `refuses ${what}, which is valid`
  if (response.errorCode !== errorCode.NONE) return undefined
  if (verdicts.every((ofState) => ofState.includes(false))) return `accepts ${what}, which is invalid`
  return findProblem(updates, ({ feature, maxVersionLevel: level }) => {
    // No metadata record finalizes kraft.version.
    if (feature === 'kraft.version') return undefined
    const isDone = request.body.validateOnly || committed.some(({ features }) => (features.get(feature) ?? 0) === level)
    return !isDone && `acknowledges level ${level} of ${feature}, but that is not committed`
  })
}

/** Returns undefined for the levels that a broker knows but does not serve. */
function isValidUpdate({ features }: PastState, update: FeatureUpdate): boolean | undefined {
  const { feature, maxVersionLevel: level, upgradeType, allowDowngrade } = update
  const supported = SUPPORTED_FEATURES.find(({ name }) => name === feature)
  if (feature === 'kraft.version' || level > (supported?.servedMax ?? level)) return undefined
  if (supported === undefined || level < supported.min || level > supported.max) return false
  if (upgradeType < UPGRADE_TYPE.upgrade || upgradeType > UPGRADE_TYPE.unsafeDowngrade) return false
  const current = features.get(feature) ?? 0
  return upgradeType === UPGRADE_TYPE.upgrade && !allowDowngrade ? level >= current : level <= current
}
