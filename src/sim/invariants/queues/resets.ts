/** What must follow when the offsets of a share group are set or deleted, and what its coordinator may do to its states otherwise. */

import { DELETED } from '../../../broker/coordinator/share-state-client.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import type { FactOf } from '../../model/facts.ts'
import type { CatalogTopic } from '../../model/groups/catalog.ts'
import { ShareGroup } from '../../model/groups/share-group.ts'
import { stateErrors, versionsMetBy } from '../../model/groups/share-requests.ts'
import type { AnsweredCall } from '../../model/groups/term.ts'
import type { Model } from '../../model/model.ts'
import { startOffsetsAsked } from '../../model/queues/intents.ts'
import type { Queue } from '../../model/queues/queue.ts'
import { describeState, isLive } from '../../model/queues/share-state.ts'
import type { StateCall } from '../../model/queues/state-term.ts'
import { differenceOf, type Finding, findProblem } from '../findings.ts'
import { inGroup, nameOf } from '../groups/listeners.ts'
import { guarantee, type Outcome } from '../invariant.ts'
import { inQueue } from './listeners.ts'
import { outcomeOfWrite, replacesState } from './states.ts'

export const resetsCountAtOnce = guarantee('S65 a reset counts at once', {
  statement:
    'The states of a share group are created, set and deleted only as its members and its administrators ask, and as its committed ' +
    'record says. When such a request succeeds, the states are new. A new session gets records only from the current state, and no ' +
    'delivery of an old state is stored in it.',
  source: 'KIP-932',
  RecordsAcquired(_, { loaded, member, call }) {
    if (call === undefined) return undefined
    const isStale = loaded.confirmedUs < call.subscribedUs
    return inQueue(
      loaded.queue,
      isStale &&
        `${member} gets records from state epoch ${loaded.stateEpoch}, which may have been reset before its session opened`,
    )
  },
  ShareStateWritten(_, fact, model) {
    const { call, term, stored } = fact
    if (call.operation === 'write' && call.errors.includes(errorCode.FENCED_STATE_EPOCH)) return outcomeOfWrite(fact)
    if (call.operation !== 'initialize' || !call.isFromBroker || stored === call.before) return undefined
    return inQueue(call.queue, problemOfInitialization(call, model), term.replica.name)
  },
  GroupWritten: (_, fact, model) =>
    fact.before.share === fact.after.share ? undefined : inGroup(fact, problemOfRecord(fact, model)),
  GroupCallAnswered: ofResets(problemOfReset),
})

/** Makes a listener for the responses to the requests that set or delete states. */
export function ofResets(check: (call: AnsweredCall, model: Model) => Finding) {
  return (_: unknown, { call }: FactOf<'GroupCallAnswered'>, model: Model): Outcome => {
    if (call.waitsFor !== 'states') return undefined
    const problem = check(call, model)
    return !problem || { message: `after ${nameOf(call)}, ${problem}`, partition: call.term!.replica.name }
  }
}

function problemOfInitialization({ queue, asked, before, after }: StateCall, model: Model): Finding {
  const { log, endOffset = 0, startOffsets } = queue.intents.get(asked.stateEpoch) ?? {}
  const wasAsked = startOffsets?.has(asked.startOffset) === true
  if (wasAsked && endOffset <= (log?.endOffset ?? 0)) return false
  // A group creates a lost state again in the lowest epoch that is free.
  const isFree = !isLive(before) && asked.stateEpoch <= (before?.stateEpoch ?? 0) + 1
  const isRestored = asked.startOffset === -1 && (isFree || queue.wasFreeBeforeLoss(asked.stateEpoch))
  const isGroupCut = model.releases().some((one) => one.reason === 'power-loss' && one.groups?.includes(queue.group))
  const isOfLoss = (isRestored && queue.mayHaveLostState) || (isGroupCut && (isRestored || wasAsked))
  if (model.isExcused('a share state that no group asks for', isOfLoss || queue.hasDamagedGroup)) return undefined
  return `${describeState(before)} is replaced by ${describeState(after)}, but no committed record of the group asks for that`
}

/** Follows each partition through the lists of the group's record. */
function problemOfRecord({ term, group, ...versions }: FactOf<'GroupWritten'>, { queues, metadata }: Model): Finding {
  const before = versions.before.share ?? new ShareGroup()
  const after = versions.after.share ?? new ShareGroup()
  if (before.initialized === after.initialized) return undefined
  const { catalog } = term
  const mayDelete = ({ name }: CatalogTopic) =>
    !group.hasMembers &&
    [...group.resets].some(
      ({ api, body }) =>
        api === 'DeleteGroups' ||
        (api === 'DeleteShareGroupOffsets' && body.topics.some(({ topicName }) => topicName === name)),
    )
  return findProblem(catalog.topics, (topic) => {
    if (!before.mayHaveStateOf(topic.id) && !after.mayHaveStateOf(topic.id)) return undefined
    // A coordinator may forget a deleted topic before its node reports the image.
    if (!metadata.topics.has(topic.id) && !after.mayHaveStateOf(topic.id)) return undefined
    const isDeleting = after.deleting.includes(topic.id)
    if (isDeleting && !before.deleting.includes(topic.id) && !mayDelete(topic))
      return `the states of ${topic.name} are deleted, although they are in use or nobody asked for that`
    return findProblem(topic.keys, (key) => {
      const queue = queues.queueAt(group.id, key)
      const isListed = (one: ShareGroup) => one.initializing.includes(key) || one.initialized.includes(key)
      if (isDeleting) return isListed(after) && `${queue.name} keeps its state while its topic loses them`
      const wasBegun = before.initializing.includes(key)
      if (after.initializing.includes(key) && !wasBegun) {
        const isAsked = !group.hasMembers && startOffsetsAsked(group, key).length > 0
        const isMissing = !before.initialized.includes(key) && before.subscribedPartitions(catalog).includes(key)
        return (
          !isAsked &&
          !isMissing &&
          `${queue.name} is to get a new state, although it is in use or nobody asked for that`
        )
      }
      const isCompleted =
        after.initialized.includes(key) &&
        (!before.initialized.includes(key) || (wasBegun && !after.initializing.includes(key)))
      if (isCompleted)
        return (
          !wasInitialized(queue, queue.recordedUs, (start) => start !== DELETED) &&
          `${queue.name} counts as initialized, but no share coordinator has confirmed that`
        )
      if (before.initialized.includes(key) ? !after.initialized.includes(key) : wasBegun && !isListed(after))
        return `the state of ${queue.name} is forgotten`
      const isDeleted = before.deleting.includes(topic.id) && !after.mayHaveStateOf(topic.id) && needsDeletion(queue)
      return (
        isDeleted &&
        !wasDeleted(queue) &&
        `${queue.name} counts as deleted, but no share coordinator has confirmed that`
      )
    })
  })
}

/** A group cannot know of a state that a client creates for a partition which was added after the deletion began. */
function needsDeletion(queue: Queue): boolean {
  return queue.successesSince(0, 'initialize').some(({ call }) => call.isFromBroker || queue.recordedUs > 0)
}

/** A share coordinator of Apache Kafka deletes a state only for DeleteShareGroupState. */
function wasDeleted(queue: Queue): boolean {
  return (
    wasInitialized(queue, queue.recordedUs, (start) => start === DELETED) &&
    queue.successesSince(queue.recordedUs, 'delete').some(({ call }) => call.isFromBroker)
  )
}

function wasInitialized(
  queue: Queue,
  sinceUs: number,
  isWanted: (startOffset: number, stateEpoch: number) => boolean,
): boolean {
  return queue
    .successesSince(sinceUs, 'initialize')
    .some(({ call: { asked } }) => isWanted(asked.startOffset, asked.stateEpoch))
}

function problemOfReset(call: AnsweredCall, model: Model): Finding {
  const versions = versionsMetBy(call).map(({ share }) => share)
  if (call.error !== errorCode.NONE) return false
  if (call.api === 'DeleteGroups') return !versions.includes(undefined) && 'the group still exists'
  if (call.api === 'AlterShareGroupOffsets') return problemOfAlteration(call, versions, model)
  return call.api === 'DeleteShareGroupOffsets' && problemOfDeletion(call, versions, model)
}

type Versions = readonly (ShareGroup | undefined)[]

function problemOfAlteration(call: AnsweredCall<'AlterShareGroupOffsets'>, versions: Versions, model: Model): Finding {
  const { body, response, catalog } = call
  const shape = body.topics.map(({ topicName, partitions }) => ({
    topicName,
    topicId: catalog.topicNamed(topicName)?.id ?? ZERO_UUID,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex })),
  }))
  return (
    differenceOf(shape, response.responses, 'responses') ||
    findProblem(response.responses, ({ topicName, partitions }) =>
      findProblem(partitions, ({ partitionIndex: index, errorCode: error }) => {
        const topic = catalog.topicNamed(topicName)
        const key = topic?.keys[index]
        if (error !== errorCode.NONE) return undefined
        if (key === undefined) return `${topicName}-${index} has no error, although it does not exist`
        const [startOffset] = startOffsetsAsked({ resets: new Set([call]) }, key)
        if (!hasNewState(call, versions, model.queues.queueAt(call.groupId, key), startOffset!))
          return `${topicName}-${index} has no new state with the start offset ${startOffset}`
        const isRecorded = versions.some((one) => one?.initialized.includes(key) && !one.initializing.includes(key))
        return (
          !isRecorded && model.metadata.topics.has(topic!.id) && `${topicName}-${index} does not count as initialized`
        )
      }),
    )
  )
}

function problemOfDeletion(call: AnsweredCall<'DeleteShareGroupOffsets'>, versions: Versions, model: Model): Finding {
  const { body, response, catalog } = call
  return (
    differenceOf(body.topics, response.responses, 'responses') ||
    findProblem(response.responses, ({ topicName, topicId, errorCode: error }) => {
      const topic = catalog.topicNamed(topicName)
      if (error !== errorCode.NONE) return undefined
      if (topic === undefined) return `${topicName} has no error, although it does not exist`
      if (!model.metadata.topics.has(topic.id)) return undefined
      const hasNone = versions.some((one) => !one?.mayHaveStateOf(topic.id))
      if (topicId !== topic.id || !hasNone) return `${topicName} has another id, or the group still lists it`
      return findProblem(topic.keys, (key) => {
        const queue = model.queues.queueAt(call.groupId, key)
        return (
          !hasNewState(call, versions, queue, DELETED) && `the state of ${queue.name} was not deleted in a new epoch`
        )
      })
    })
  )
}

/** Only a new epoch fences the leaders that still have the old state. */
function hasNewState({ waitsSinceUs }: AnsweredCall, versions: Versions, queue: Queue, startOffset: number): boolean {
  const oldEpoch = versions.includes(undefined) ? -1 : versions[0]!.epoch
  return wasInitialized(queue, waitsSinceUs, (start, stateEpoch) => start === startOffset && stateEpoch > oldEpoch)
}

/** Describes an error in the response to such a request that has no cause. */
export function problemOfErrors(call: AnsweredCall, model: Model): Finding {
  const { catalog, term } = call
  const versions = versionsMetBy(call).map(({ share }) => share)
  const needless = (what: string, error: number) => `${what} has ${errorName(error)} without a cause`
  if (call.api === 'DeleteGroups') {
    const hasFailed =
      term!.state === 'over' || term!.commitFailuresOf(call).length > 0 || (term!.failedUs ?? -1) >= call.waitsSinceUs
    if (hasFailed || !stateErrors.includes(call.error) || call.possibleErrors.includes(call.error)) return false
    const topics = catalog.topics.filter(({ id }) => versions.some((one) => one?.mayHaveStateOf(id)))
    return !topics.some((topic) => mayHaveFailed(call, topic, model)) && needless('the group', call.error)
  }
  if (call.error !== errorCode.NONE) return false
  const lacksCause = (topic: CatalogTopic | undefined, error: number): boolean =>
    error !== errorCode.NONE &&
    (topic === undefined ? error !== errorCode.UNKNOWN_TOPIC_OR_PARTITION : !mayHaveFailed(call, topic, model))
  if (call.api === 'AlterShareGroupOffsets')
    return findProblem(call.response.responses, ({ topicName, partitions }) =>
      findProblem(partitions, ({ partitionIndex: index, errorCode: error }) => {
        const topic = catalog.topicNamed(topicName)
        return (
          lacksCause(topic?.keys[index] === undefined ? undefined : topic, error) &&
          needless(`${topicName}-${index}`, error)
        )
      }),
    )
  if (call.api !== 'DeleteShareGroupOffsets') return false
  return findProblem(call.response.responses, ({ topicName, errorCode: error }) => {
    const topic = catalog.topicNamed(topicName)
    if (topic !== undefined && !model.metadata.topics.has(topic.id)) return undefined
    const hasNone = topic !== undefined && versions.some((one) => !one?.mayHaveStateOf(topic.id))
    const isUnknown = hasNone && error === errorCode.UNKNOWN_TOPIC_OR_PARTITION
    return !isUnknown && lacksCause(topic, error) && needless(topicName, error)
  })
}

/** A coordinator takes a higher epoch after the first refusal of a state, and tries once more. */
function mayHaveFailed(
  { groupId, term, waitsSinceUs }: AnsweredCall,
  { keys }: CatalogTopic,
  { queues }: Model,
): boolean {
  const all = keys.map((key) => queues.queueAt(groupId, key))
  if (
    term!.state === 'over' ||
    all.some((queue) => !queue.exists || queues.coordinators.reachableSinceUs(term!.node.id, queue) > waitsSinceUs)
  )
    return true
  return all.some(
    (queue) =>
      queue
        .answersSince(waitsSinceUs)
        .filter(({ call, result }) => replacesState(call) && result.errorCode !== errorCode.NONE).length > 1,
  )
}
