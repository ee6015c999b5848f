/** The errors of ShareFetch and ShareAcknowledge, and which partitions their responses list. */

import { errorCode, errorName } from '../../../protocol/errors.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { Queue } from '../../model/queues/queue.ts'
import { queueSettingsAt } from '../../model/queues/queue-settings.ts'
import { retriedErrors } from '../../model/queues/queues.ts'
import { acknowledgeErrorOf, closesSession, type FetchedPart } from '../../model/queues/share-call.ts'
import { differenceOf, type Finding } from '../findings.ts'
import { checkEach, protocolRule } from '../invariant.ts'
import { errorNames, inQueue, nameOf } from './listeners.ts'

type Answered = FactOf<'ShareCallAnswered'>

export const shareErrorsHaveACause = protocolRule('S68 share errors have a cause', {
  statement:
    'A ShareFetch or ShareAcknowledge, and each of its partitions, fails if and only if an error applies to it. A session ends only ' +
    'when it is closed or loses its connection. A response lists the partitions that are new or have records or errors.',
  source: 'KIP-932; KIP-951',
  // The connections whose sessions have ended without a request.
  initial: () => new Set<number>(),
  ShareSessionEnded(disconnected, { node, group, member }, { queues }) {
    const leader = queues.leaderAt(node)
    const session = leader.sessionOf(group, member)
    const isAsked = [...leader.calls.values()].some((call) => call.session === session && closesSession(call))
    if (!isAsked && session?.connection !== undefined) disconnected.add(session.connection)
  },
  ShareResponseSent: (disconnected, { call, connection }) =>
    !disconnected.has(connection) ||
    `a share session has ended without a request, but ${nameOf(call)} is answered on its connection`,
  ShareCallAnswered(_, fact, model) {
    const { call, results } = fact
    const problem = problemOfCall(fact, model)
    if (problem) return `${model.node(fact.node).name} ${problem}`
    return checkEach(new Set([...call.acknowledged.keys(), ...call.fetched.keys(), ...results.keys()]), (queue) => {
      const finding =
        problemOfAcknowledgement(fact, queue) || problemOfFetch(fact, queue, model) || problemOfHint(fact, queue, model)
      return inQueue(queue, finding && `the response to ${nameOf(call)} ${finding}`)
    })
  },
})

function problemOfCall({ node, call, error, lockMs }: Answered, model: Model): Finding {
  const { errors, session, fetch, version } = call
  const expected = errors.length > 0 ? errors : [errorCode.NONE]
  if (!expected.includes(error))
    return `answered ${nameOf(call)} with ${errorName(error)} instead of ${errorNames(expected)}`
  if (session === undefined) return false
  if (closesSession(call) && session.end === undefined) return `keeps the session that ${nameOf(call)} has closed`
  const settings = queueSettingsAt(model, model.node(node), session.group)
  const hasLockTime = fetch !== undefined || version >= 2
  return hasLockTime && lockMs !== settings.lockMs && `says that locks last ${lockMs} ms instead of ${settings.lockMs}`
}

function problemOfAcknowledgement({ call, results }: Answered, queue: Queue): Finding {
  const { errors = [], hasBatches = false, acknowledgement, loaded } = call.acknowledged.get(queue) ?? {}
  const error = acknowledgeErrorOf(call, results.get(queue))
  if (error === undefined) return (hasBatches || errors.length > 0) && 'lacks the outcome of the acknowledgements'
  const { ended } = acknowledgement ?? {}
  const outcomes =
    ended === undefined
      ? [errorCode.NONE]
      : ended.error === undefined
        ? [errorCode.NOT_LEADER_OR_FOLLOWER, ...unloadErrors(queue, loaded!.node.id, loaded!.loadedUs)]
        : [ended.error]
  const expected = errors.length > 0 ? errors : outcomes
  return (
    !expected.includes(error) && `has ${errorName(error)} for the acknowledgements instead of ${errorNames(expected)}`
  )
}

function problemOfFetch(fact: Answered, queue: Queue, model: Model): Finding {
  const { call, results } = fact
  const part = call.fetched.get(queue)
  const result = results.get(queue)
  const { hasBatches = false, errors = [] } = call.acknowledged.get(queue) ?? {}
  const error = call.fetch === undefined ? errorCode.NONE : (result?.errorCode ?? errorCode.NONE)
  if (error !== errorCode.NONE) {
    const possible = part === undefined ? [] : fetchErrors(fact, queue, part, model)
    return !possible.includes(error) && `has ${errorName(error)} without a cause`
  }
  if (!call.isAlone || call.mayBeThrottled) return false
  if (part?.error !== undefined) return `lacks the error ${errorName(part.error)}`
  if (part !== undefined && call.session!.targets.get(queue) === undefined) return undefined
  const isDue =
    hasBatches ||
    errors.length > 0 ||
    (part !== undefined && (part.acquired !== undefined || call.session!.targets.get(queue) === true))
  if (isDue === (result !== undefined)) return false
  return isDue ? 'does not list the partition' : 'lists the partition, although it has nothing to report'
}

function fetchErrors({ node: id, call }: Answered, queue: Queue, part: FetchedPart, model: Model): readonly number[] {
  if (part.error !== undefined) return [part.error]
  const node = model.node(id)
  const { roleChangedUs, unloadedUs } = queue.loadings.of(id)
  const hasLoaded = part.loaded === undefined || unloadedUs >= call.startedUs
  // Only a single replica in its first epoch is sure of its high watermark. A deleted partition does not say which epoch it had.
  const mayLag = queue.log?.replicationFactor !== 1 || queue.log.partition?.leaderEpoch !== 0
  return [
    ...(hasLoaded ? unloadErrors(queue, id, part.loaded?.loadedUs ?? part.unloadedUs) : []),
    ...codesIf({
      NOT_LEADER_OR_FOLLOWER: roleChangedUs >= call.startedUs || !node.isServing || call.session!.end !== undefined,
      OFFSET_NOT_AVAILABLE: hasLoaded && mayLag,
      KAFKA_STORAGE_ERROR:
        node.hadDiskTroubleSince(part.loaded === undefined ? part.unloadedUs : call.startedUs) ||
        node.damage.affects(queue.name) ||
        node.rot.isInFilesOf(queue.name),
      CORRUPT_MESSAGE: node.rot.isInFilesOf(queue.name),
    }),
  ]
}

/** The errors that members get if a share partition is closed: those of its removal, and those that its coordinator has caused. */
function unloadErrors(queue: Queue, node: number, sinceUs: number): readonly number[] {
  const isRemoved = queue.loadings.of(node).roleChangedUs >= sinceUs
  const answers = queue.answersSince(sinceUs)
  const refusals = answers
    .map(({ result }) => result.errorCode)
    .filter((code) => code !== errorCode.NONE && !retriedErrors.includes(code))
  const isFenced = (code: number) => code === errorCode.FENCED_LEADER_EPOCH || code === errorCode.FENCED_STATE_EPOCH
  return codesIf({
    NOT_LEADER_OR_FOLLOWER:
      refusals.some(isFenced) ||
      answers.some(({ call, result }) => call.operation === 'summarize' && result.leaderEpoch > call.asked.leaderEpoch),
    UNKNOWN_TOPIC_OR_PARTITION: isRemoved || refusals.includes(errorCode.UNKNOWN_TOPIC_OR_PARTITION),
    UNKNOWN_TOPIC_ID: isRemoved,
    UNKNOWN_SERVER_ERROR: refusals.some((code) => !isFenced(code) && code !== errorCode.UNKNOWN_TOPIC_OR_PARTITION),
  })
}

function problemOfHint({ node, results }: Answered, queue: Queue, model: Model): Finding {
  const result = results.get(queue)
  if (result === undefined) return false
  const { partitions, topics } = model.metadataHistory.at(model.node(node).imageEnd)
  const { leader: leaderId = -1, leaderEpoch = -1 } = partitions.get(queue.key) ?? {}
  const hasMoved = result.errorCode === errorCode.NOT_LEADER_OR_FOLLOWER && topics.has(queue.topicId)
  const problem = differenceOf(
    hasMoved ? { leaderId, leaderEpoch } : { leaderId: 0, leaderEpoch: 0 },
    result.currentLeader,
  )
  return problem && `names the wrong leader: ${problem}`
}
