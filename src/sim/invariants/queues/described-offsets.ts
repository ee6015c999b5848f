/** What DescribeShareGroupOffsets shows, and when the requests about the offsets of a share group may fail. */

import type { TracedRequest } from '../../../broker/observe/events.ts'
import { apis } from '../../../protocol/apis.ts'
import { joined } from '../../../protocol/bytes.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import { decodeResponse } from '../../../protocol/headers.ts'
import type { FactOf } from '../../model/facts.ts'
import { distinct } from '../../model/groups/catalog.ts'
import type { Model } from '../../model/model.ts'
import type { PartitionLog, Replica } from '../../model/nodes/node.ts'
import type { Queue, StateResult } from '../../model/queues/queue.ts'
import { type Finding, findProblem } from '../findings.ts'
import { guarantee, type Outcome } from '../invariant.ts'
import { ofResets, problemOfErrors } from './resets.ts'

const api = apis.describeShareGroupOffsets

type Described =
  FactOf<'DescribeShareGroupOffsetsResponse'>['body']['groups'][number]['topics'][number]['partitions'][number]

interface Started {
  readonly node: number
  readonly version: number
  readonly atUs: number
  /** By group, the keys of the existing partitions that the response must have. Undefined if the node does not serve the group. */
  readonly keys: ReadonlyMap<string, readonly string[] | undefined>
  /** The lowest high watermark among each partition's leaders. */
  readonly ends: ReadonlyMap<PartitionLog, number>
}

type Pending = WeakMap<TracedRequest, Started>

type Check = (shown: Described, queue: Queue, started: Started, model: Model) => Finding

export const offsetsAreDescribed = guarantee('S62 share offsets are shown as stored', {
  statement: 'DescribeShareGroupOffsets shows the start offsets that are stored, and the lags that follow from them.',
  source: 'KIP-932; KIP-1226',
  ...ofDescriptions(problemOfOffsets),
})

export const offsetRequestsFailForACause = guarantee('S68 requests for share offsets fail for a cause', {
  statement:
    'While it is calm, a request that describes, sets or deletes the offsets of a share group fails only if an error applies to it.',
  source: 'KIP-932',
  ...ofDescriptions(problemOfError),
  GroupCallAnswered: ofResets(problemOfErrors),
})

/** Makes the listeners that check each partition of a response. */
function ofDescriptions(check: Check) {
  return {
    initial: (): Pending => new WeakMap(),
    RequestStarted: noteStart,
    RequestAnswered: (pending: Pending, fact: FactOf<'RequestAnswered'>, model: Model) =>
      checkResponse(pending, fact, model, check),
  }
}

function noteStart(pending: Pending, { node, api: key, request }: FactOf<'RequestStarted'>, model: Model): void {
  if (key !== api.key || request === undefined) return
  const catalog = model.catalogs.at(model.node(node).imageEnd)
  const { groups } = request.body as FactOf<'DescribeShareGroupOffsetsRequest'>['body']
  const keys = groups.map(({ groupId, topics }) => {
    const term = model.groups.termFor(node, groupId)
    const all =
      term?.state === 'serving'
        ? catalog.existing(term.groups.get(groupId)?.stored.share?.initialized ?? [])
        : undefined
    const named = topics?.flatMap(({ topicName, partitions }) =>
      partitions.flatMap((index) => catalog.topicNamed(topicName)?.keys[index] ?? []),
    )
    return [groupId, named === undefined ? all : distinct(named)] as const
  })
  const ends = new Map(Array.from(model.logs.values(), (log) => [log, servedEnd(log)]))
  pending.set(request, { node, version: request.version, atUs: model.nowUs, keys: new Map(keys), ends })
}

function checkResponse(
  pending: Pending,
  { api: key, request, response }: FactOf<'RequestAnswered'>,
  model: Model,
  check: Check,
): Outcome {
  const started = key === api.key && request ? pending.get(request) : undefined
  if (started === undefined || response === undefined) return undefined
  const { body } = decodeResponse(api, started.version, joined(response as readonly Uint8Array[]), 4)
  const problem = findProblem(started.keys, ([groupId, keys]) => {
    const group = body.groups.find((one) => one.groupId === groupId)
    if (keys === undefined || groupId === '' || group?.errorCode === errorCode.UNSUPPORTED_VERSION) return undefined
    if (group?.errorCode !== errorCode.NONE) return `the share group ${groupId} is missing or has an error`
    const shown = new Map(
      group.topics.flatMap(({ topicId, partitions }) =>
        partitions.map((one) => [`${topicId}/${one.partitionIndex}`, one]),
      ),
    )
    return findProblem(new Set([...keys, ...shown.keys()]), (key) => {
      const queue = model.queues.queueAt(groupId, key)
      const one = shown.get(key)
      const finding = !one
        ? 'is missing'
        : keys.includes(key)
          ? check(one, queue, started, model)
          : one.startOffset !== -1 && 'is shown, although it has no state'
      return finding && `${queue.name} of the share group ${groupId} ${finding}`
    })
  })
  return !problem || `in a DescribeShareGroupOffsets response, ${problem}`
}

function problemOfError(shown: Described, queue: Queue, { node, atUs }: Started, model: Model): Finding {
  if (shown.errorCode === errorCode.NONE) return false
  const leader = leaderOf(queue)
  // The request to another leader may fail on a connection that broke long ago.
  if (leader?.node.id !== node || model.queues.coordinators.reachableSinceUs(node, queue) > atUs) return undefined
  const isCalm = model.calm.hasLasted({ machines: [node], leaders: [leader] }, atUs - leader.node.slackUs)
  return isCalm && `has ${errorName(shown.errorCode)} without a cause`
}

function leaderOf({ log, exists }: Queue): Replica | undefined {
  if (!exists) return undefined
  return log?.replicas.find(({ role, leaderEpoch }) => role === 'leader' && leaderEpoch === log.partition?.leaderEpoch)
}

function problemOfOffsets(shown: Described, queue: Queue, { version, atUs, ends }: Started, model: Model): Finding {
  const { log } = queue
  if (log === undefined || !queue.exists || shown.errorCode !== errorCode.NONE) return undefined
  const leader = leaderOf(queue)
  const hasKeptLeader = leader?.node.hasHadTime(leader.leaderEpochSinceUs, model.nowUs - atUs)
  const summaries = queue.successesSince(atUs, 'summarize').map(({ result }) => result)
  const isShown = ({ startOffset, progressEpoch }: StateResult): boolean =>
    Math.min(Math.max(startOffset, -1), epochEnd(log, progressEpoch)) <= shown.startOffset &&
    shown.startOffset <= Math.max(startOffset, -1)
  const matching = summaries.filter((one) => isShown(one) && one.leaderEpoch === shown.leaderEpoch)
  if (matching.length === 0)
    return `has the start offset ${shown.startOffset} in leader epoch ${shown.leaderEpoch}, which is not stored`
  const least = hasKeptLeader && log.cutUs < atUs ? (ends.get(log) ?? 0) : 0
  const most = log.cutUs < atUs ? log.endOffset : Infinity
  const fits = ({ startOffset, deliveryCompleteCount: count, progressEpoch }: StateResult): boolean => {
    if (startOffset < 0 || count < 0) return shown.lag === -1
    const finished = startOffset + count
    return least <= shown.lag + finished && shown.lag + Math.min(finished, epochEnd(log, progressEpoch)) <= most
  }
  const { startOffset, deliveryCompleteCount } = matching.at(-1)!
  const stored = `the start offset ${startOffset} and ${deliveryCompleteCount} finished records above it`
  return (
    version >= 1 &&
    !matching.some(fits) &&
    `has the lag ${shown.lag}, but the log ends at ${log.endOffset}, with ${stored}`
  )
}

/** The lowest offset at which the progress of this leader epoch may be cut off, because the epoch has ended. */
function epochEnd(log: PartitionLog, epoch = -1): number {
  if (epoch < 0 || epoch >= (log.partition?.leaderEpoch ?? 0)) return Infinity
  return (log.batchesFrom(0).findLast(({ header }) => header.leaderEpoch <= epoch)?.header.lastOffset ?? -1) + 1
}

function servedEnd({ replicas }: PartitionLog): number {
  const ends = replicas.filter(({ role }) => role === 'leader').map(({ highWatermark }) => highWatermark)
  return ends.length === 0 ? 0 : Math.min(...ends)
}
