import { errorCode } from '../../../../protocol/errors.ts'
import { batchBytes } from '../../../../protocol/record-batch.ts'
import { Batch, firstBatchFrom } from '../../../facts/batch.ts'
import type { FactOf } from '../../../model/facts.ts'
import type { Model } from '../../../model/model.ts'
import { checkEach, type Outcome, protocolRule } from '../../invariant.ts'
import { checkBetween, checkCode, checkEquals, firstViolation } from '../codes.ts'
import { Intervals } from '../intervals.ts'
import { checkEpochEnd } from './epoch-ends.ts'
import { endOfEpoch, lastStableOffset, storedBatches } from './log-queries.ts'
import { checkRouted, type Served } from './routing.ts'

type Response = FactOf<'FetchResponse'>
type Result = Response['body']['responses'][number]['partitions'][number]
type Wanted = ReturnType<typeof entriesOf>[number]

/** From this version on, followers serve consumers. */
const ANY_REPLICA_SINCE = 11

export const fetches = protocolRule<Intervals>('S30 fetches', {
  statement:
    'A consumer receives the consecutive batches from its offset on, at least one if there is any, and the offsets of the log. It is refused only with cause, and redirected exactly if its rack has an in-sync replica.',
  source: 'KIP-74; KIP-98; KIP-320; KIP-392',
  scope: 'node',
  initial: () => new Intervals(),
  on: {
    FetchRequest: (intervals, fact, model) =>
      fact.isFromClient ? intervals.begin(model, fact, entriesOf(fact.body)) : undefined,
    FetchResponse(intervals, fact, model) {
      if (!fact.isFromClient) return undefined
      const { request, body } = fact
      const isEmpty = body.responses.every(({ partitions }) => partitions.every(({ records }) => !records?.length))
      // Partitions that the request leaves to its session, and those that the response omits, are not checked.
      return checkEach(entriesOf(request.body), (wanted) => {
        const results = body.responses.find(
          ({ topic, topicId }) => topic === wanted.topic && topicId === wanted.topicId,
        )
        const result = results?.partitions.find(({ partitionIndex }) => partitionIndex === wanted.index)
        if (result === undefined) return undefined
        const routed = { ...wanted, code: result.errorCode, isForAnyReplica: request.version >= ANY_REPLICA_SINCE }
        return checkRouted(intervals, model, fact, routed, (found) => {
          const served = { ...found, what: `${found.what} at offset ${wanted.fetchOffset}` }
          if (result.preferredReadReplica >= 0)
            return checkRedirection(served, model, fact, result.preferredReadReplica)
          const isRead = result.errorCode === errorCode.NONE && result.divergingEpoch.epoch < 0
          const position = checkPosition(served, wanted, result)
          if (!isRead || position !== true) return position
          return firstViolation(
            checkNoReplicaInRack(served, model, fact, wanted),
            checkOffsets(served, result),
            checkBatches(served, fact, { wanted, result, isEmpty }),
          )
        })
      })
    },
  },
})

function entriesOf({ topics }: Response['request']['body']) {
  return topics.flatMap(({ topic, topicId, partitions }) =>
    partitions.map((wanted) => ({
      topic,
      topicId,
      index: wanted.partition,
      currentEpoch: wanted.currentLeaderEpoch,
      fetchOffset: wanted.fetchOffset,
      lastFetchedEpoch: wanted.lastFetchedEpoch,
      partitionMaxBytes: wanted.partitionMaxBytes,
    })),
  )
}

function checkRedirection(
  { what, before, states }: Served,
  model: Model,
  { node, request }: Response,
  follower: number,
): Outcome {
  const { rackId } = request.body
  const isOfRack = (id: number) => states.some(({ brokers }) => brokers.get(id)?.rack === rackId)
  const hasSelector = model.settings.brokerValue(node, 'replica.selector.class', Infinity) !== ''
  const leadership = model.leaderships.of(before.replica)
  if (leadership !== undefined && leadership.adoptedUs < request.atUs && !leadership.isr.includes(follower))
    return `${what} redirected a consumer to broker ${follower}, which is not in the ISR`
  if (hasSelector && before.role === 'leader' && isOfRack(follower) && !isOfRack(node)) return true
  return `${what} redirected a consumer in rack "${rackId}" to broker ${follower}`
}

/** A leader serves a consumer of another rack only if no in-sync follower in that rack had the offset. */
function checkNoReplicaInRack(
  { what, before, states }: Served,
  model: Model,
  { node, request }: Response,
  { fetchOffset }: Wanted,
): Outcome {
  const { rackId } = request.body
  const leadership = model.leaderships.of(before.replica)
  if (rackId === '' || leadership === undefined || leadership.adoptedUs >= request.atUs) return undefined
  if (model.settings.brokerValue(node, 'replica.selector.class', Infinity) === '') return undefined
  if (states.some(({ brokers }) => brokers.get(node)?.rack === rackId)) return undefined
  const follower = leadership.isr.find((id) => {
    const fetch = leadership.fetches.get(id)
    const hasOffset =
      fetch !== undefined &&
      fetch.atUs < request.atUs &&
      fetch.logStartOffset <= fetchOffset &&
      fetchOffset <= fetch.offset
    return hasOffset && states.every(({ brokers }) => brokers.get(id)?.rack === rackId && !brokers.get(id)?.isFenced)
  })
  return (
    follower === undefined ||
    `${what} served a consumer in rack "${rackId}" instead of redirecting it to broker ${follower}`
  )
}

/** A position outside the log is refused, and one beyond the end of its epoch gets that end. */
function checkPosition(served: Served, { fetchOffset, lastFetchedEpoch }: Wanted, result: Result): Outcome {
  const { what, before } = served
  const { replica } = before
  const { errorCode: code, divergingEpoch } = result
  if (lastFetchedEpoch >= 0) {
    // A follower's latest epoch need not be that of its leader.
    if (before.role !== 'leader') return code === errorCode.NONE || undefined
    if (lastFetchedEpoch > before.leaderEpoch) return checkCode(what, code, [errorCode.OFFSET_OUT_OF_RANGE])
    const { mostEpoch, mostOffset } = endOfEpoch(replica, lastFetchedEpoch, before)
    if (fetchOffset > mostOffset && divergingEpoch.epoch < 0)
      return `${what} did not report that epoch ${lastFetchedEpoch} ends earlier`
    if (mostEpoch < lastFetchedEpoch && divergingEpoch.epoch < 0)
      return `${what} did not report that the log has no epoch ${lastFetchedEpoch}`
  }
  if (divergingEpoch.epoch >= 0) {
    const agrees = divergingEpoch.epoch === lastFetchedEpoch && divergingEpoch.endOffset >= fetchOffset
    return agrees
      ? `${what} reported a divergence although there is none`
      : checkEpochEnd(served, lastFetchedEpoch, divergingEpoch)
  }
  const mayBeOutside = fetchOffset < replica.startOffset || fetchOffset > before.endOffset
  if (mayBeOutside && code === errorCode.OFFSET_OUT_OF_RANGE) return true
  const isOutside = fetchOffset < before.startOffset || fetchOffset > replica.endOffset
  return checkCode(what, code, isOutside ? [errorCode.OFFSET_OUT_OF_RANGE] : [])
}

function checkOffsets(
  { what, before }: Served,
  { highWatermark, logStartOffset, lastStableOffset: stable }: Result,
): Outcome {
  const { replica } = before
  const leastStable = lastStableOffset(replica, before.startOffset, before.highWatermark)
  const mostStable = lastStableOffset(replica, replica.startOffset, highWatermark, replica.endOffset)
  return firstViolation(
    checkBetween(`${what} returned the high watermark`, highWatermark, before.highWatermark, replica.highWatermark),
    checkBetween(`${what} returned the last stable offset`, stable, leastStable, mostStable),
    // Version 4 has no log start offset.
    logStartOffset < 0 ||
      checkBetween(`${what} returned the log start`, logStartOffset, before.startOffset, replica.startOffset),
  )
}

interface Reading {
  readonly wanted: Wanted
  readonly result: Result
  /** Whether the whole response has no records. */
  readonly isEmpty: boolean
}

function checkBatches(served: Served, { request }: Response, { wanted, result, isEmpty }: Reading): Outcome {
  const { what, before } = served
  const { replica } = before
  const received = batchesIn(result.records ?? new Uint8Array(0))
  const isCommitted = request.body.isolationLevel === 1
  const leastEnd = isCommitted
    ? lastStableOffset(replica, before.startOffset, before.highWatermark)
    : before.highWatermark
  if (received.length === 0 && (!isEmpty || wanted.fetchOffset >= leastEnd)) return true
  // Retention may have deleted the batches since they were read.
  const stored = wanted.fetchOffset < replica.startOffset ? undefined : storedBatches(replica, wanted.fetchOffset)
  if (stored === undefined) return undefined
  // A consumer may be spared the batches that compaction has emptied.
  const offsetsOf = (batches: readonly Batch[]) =>
    batches.filter(({ header }) => header.recordCount > 0).map(({ header }) => header.baseOffset)
  const first = stored.find(({ header }) => header.recordCount > 0)?.header.baseOffset ?? Infinity
  if (isEmpty && first < leastEnd) return `${what} returned nothing, although offset ${first} was readable`
  const end = (received.at(-1)?.header.lastOffset ?? -1) + 1
  const due = offsetsOf(stored.slice(0, firstBatchFrom(stored, end) + 1)).filter((offset) => offset < end)
  return firstViolation(
    checkEquals(`${what}, as base offsets,`, offsetsOf(received), [due]),
    checkBetween(
      `${what} returned records up to offset`,
      end,
      0,
      isCommitted ? result.lastStableOffset : result.highWatermark,
    ),
    received.length < 2 ||
      checkBetween(`${what} returned a byte count of`, result.records!.length, 0, wanted.partitionMaxBytes),
  )
}

function batchesIn(records: Uint8Array): readonly Batch[] {
  const batches: Batch[] = []
  for (let at = 0; at < records.length; at += batchBytes(records, at)) {
    batches.push(new Batch(records.subarray(at, at + batchBytes(records, at))))
  }
  return batches
}
