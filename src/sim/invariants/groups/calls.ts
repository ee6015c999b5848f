import { errorCode, errorName } from '../../../protocol/errors.ts'
import { BATCH_HEADER_BYTES } from '../../../protocol/record-batch.ts'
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
    'the state that it met is committed, and times out only after the commit timeout. A sender that is no current member changes nothing.',
  source: 'Kafka protocol guide; KIP-345; KIP-848',
  GroupCallAnswered: (_, { node, call }, model) => {
    const acceptable = acceptableErrors(call)
    if (acceptable.some((error) => error === call.error)) return true
    const waiting = call.waitsFor === 'members' ? 'wait for the other members' : 'wait for its commit'
    const expected = acceptable.length === 0 ? waiting : `get ${acceptable.map(errorName).join(' or ')}`
    return `${model.node(node).name} answered ${nameOf(call)} with ${errorName(call.error)}, but it must ${expected}`
  },
  GroupWritten: (_, { term, call, records }) => {
    // The retention check or a new group may write during a refused request.
    if (!call?.isImpostor || !records.some(({ record }) => /^(Consumer|Share)Group/.test(record.type))) return undefined
    return `${term.node.name} accepted ${nameOf(call)}, but it must fail with ${errorName(call.errors[0]!)}`
  },
})

export const deadGenerationsCommitNothing = guarantee('S17 dead generations commit nothing', {
  statement:
    'Only a member with the current generation or epoch commits offsets, unless the group has no members. ' +
    'In a consumer group, an earlier epoch is enough for the partitions that the member has held since then. ' +
    'The same holds for a transaction that names a member.',
  source: 'Kafka protocol guide, ILLEGAL_GENERATION; KIP-447; KIP-848; KIP-1251',
  GroupWritten: ofGroup(({ call }) => {
    if (call === undefined || !isCommit(call)) return undefined
    if (call.errors.length === 0) return false
    const generation = call.body.generationIdOrMemberEpoch
    const commit = `${call.api === 'OffsetCommit' ? '' : 'transactional '}commit of ${call.clientId}`
    return `the ${commit} in generation ${generation} was accepted, but it must fail with ${errorName(call.errors[0]!)}`
  }),
})

export const coordinatorsRespondInTime = innerCheck<WeakMap<RoutedCall, number>>('L2 coordinators respond in time', {
  statement:
    'The leader of a partition of __consumer_offsets loads it. A request is answered as ' +
    'soon as it is decided and committed, and at the latest after the commit timeout.',
  source: 'KIP-848',
  // Since when each pending call could have been answered.
  initial: () => new WeakMap(),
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
})

/** Each record may take a read and a late timer, if the slices are small. */
function problemOfLoad({ clock, groups }: Model, { node, name, role, endOffset }: Replica): Finding {
  if (role !== 'leader' || !isOffsetsPartition(name)) return undefined
  const term = groups.termsAt(node.id).get(name)
  if (term === undefined) return `the groups of ${name} have no coordinator, although the node leads it`
  if (term.state !== 'loading') return false
  const workUs = node.slackUs + endOffset * node.momentUs + clock.busyUs(node.id)
  return term.mustHaveExpired({ sinceUs: term.startedUs, ms: workUs / 1000 }) && `${name} is still being loaded`
}

function problemOfCall(readySince: WeakMap<RoutedCall, number>, call: RoutedCall): string | undefined {
  const { term, waitsFor } = call
  if (waitsFor === 'states') return undefined
  if (term === undefined || !call.isAlone || (waitsFor === 'members' && term.state !== 'over')) return undefined
  const isReady =
    waitsFor !== 'commit' || term.state === 'over' || term.isCommitted(Math.max(call.needsEnd, call.awaitsEnd))
  if (isReady && !readySince.has(call)) readySince.set(call, term.nowUs)
  const deadline = isReady ? { sinceUs: readySince.get(call)!, ms: 0 } : term.commitDeadlineOf(call)
  const why = isReady ? 'nothing is left to wait for' : `the commit timeout is ${deadline.ms} ms`
  return term.mustHaveExpired(deadline) ? `${nameOf(call)} has no response, although ${why}` : undefined
}

/** A coordinator tries a failed read again after this time. */
const READ_PAUSE_US = 200_000
/** The most that a batch adds to the key and the value of a record, and that a codec adds to a batch that it cannot shrink. */
const RECORD_OVERHEAD_BYTES = 14
const CODEC_OVERHEAD_BYTES = 64

/** Other checks give a coordinator more time after such a failure, so its own report must not be enough. */
export const coordinatorsFailForACause = innerCheck('S16 coordinators fail for a cause', {
  statement:
    'A coordinator of groups or transactions fails to load only if its log cannot be read, and to write only if its partition or its disk cannot take the records.',
  source: 'KIP-98; KIP-848',
  CoordinatorLoadFailed: (_, { node: id, partition, problem }, model) => {
    const { node, startedUs = 0 } = termAt(model, id, partition) ?? {}
    if (node === undefined || node.damage.affects(partition)) return undefined
    const retriesUs = (node.setting('internal.coordinator.load.attempts') - 1) * READ_PAUSE_US
    const isRetried = node.hadDiskTroubleSince(startedUs) && node.mayHaveWaited(startedUs, retriesUs)
    if (model.isExcused("a coordinator's errors and delays", isRetried)) return true
    return { message: `${node.name} gave up loading ${partition}: ${problem}`, partition }
  },
  CoordinatorWrote: (_, { node: id, partition, error, transactional, refused = [] }, model) => {
    if (error === errorCode.NONE || (transactional !== undefined && producerErrors.includes(error))) return undefined
    const term = termAt(model, id, partition)
    if (term === undefined || ('state' in term && term.state !== 'serving')) return undefined
    const message = `a write to ${partition} failed with ${errorName(error)} without a cause`
    const bytes = refused.reduce(
      (sum, { key, value }) => sum + key.length + (value?.length ?? 0) + RECORD_OVERHEAD_BYTES,
      BATCH_HEADER_BYTES + CODEC_OVERHEAD_BYTES,
    )
    const hasCause =
      error === errorCode.UNKNOWN_SERVER_ERROR ? mayNotFit(term.replica, bytes) : mayRefuse(model, term.replica)
    return model.isExcused("a coordinator's errors and delays", hasCause) || { message, partition }
  },
})

function termAt({ groups, transactionCoordinators }: Model, node: number, partition: string) {
  const terms = [...groups.termsAt(node).values(), ...transactionCoordinators.termsAt(node)]
  return terms.find(({ replica }) => replica.name === partition)
}

function mayRefuse({ leaderships, nowUs }: Model, replica: Replica): boolean {
  const { node, name, role, recentConfigs } = replica
  if (node.mayRecallDiskTroubleSince(nowUs - node.slackUs) || !node.isServing) return true
  if (isOffsetsPartition(name)) return role !== 'leader'
  const inSync = leaderships.of(replica)?.isr.length ?? 0
  return recentConfigs.some((config) => inSync < config.minInsyncReplicas)
}
