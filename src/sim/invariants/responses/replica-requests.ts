import { errorCode } from '../../../protocol/errors.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import { hasPolicy } from '../../model/metadata/settings.ts'
import type { Model } from '../../model/model.ts'
import { lastInEpoch, lastSequenceOf, type Producer } from '../../model/nodes/producers.ts'
import { entriesOf } from '../../model/topic-lists.ts'
import { differenceOf } from '../findings.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { checkBetween, checkCode, isInternalName, isValidTopicName } from './codes.ts'
import { type Asked, checkRouted, Intervals, ofPartitions, type Served } from './intervals.ts'

type Described = FactOf<'DescribeProducersResponse'>['body']['topics'][number]['partitions'][number]

export const describedProducers = protocolRule<Intervals>('S30 described producers', {
  statement:
    'A replica describes each producer that it must remember, with the epoch, sequence and time of its last batch or marker, and the start of its open transaction.',
  source: 'KIP-664',
  scope: 'node',
  initial: () => new Intervals(),
  ...ofPartitions('DescribeProducers', namedIn, (asked) => {
    const result = entriesOf(asked.fact.body)[asked.at]
    const invalid = codesIf({ INVALID_TOPIC_EXCEPTION: !isValidTopicName(asked.entry.topic) })
    return checkRouted(asked, result, checkProducers, { invalid, isForAnyReplica: true })
  }),
})

function namedIn({ topics }: FactOf<'DescribeProducersRequest'>['body']) {
  return topics.flatMap(({ name: topic, partitionIndexes }) => partitionIndexes.map((index) => ({ topic, index })))
}

function checkProducers({ what, before }: Served<'DescribeProducers'>, described: Described): Outcome {
  const { replica } = before
  const { errorCode: code, activeProducers } = described
  if (code !== errorCode.NONE) return checkCode(what, code, [])
  if (replica.endOffset !== before.endOffset) return undefined
  const hasWritten = (id: number) => replica.batches.some(({ header }) => header.producerId === id)
  const stranger = activeProducers.find(({ producerId }) => !hasWritten(producerId))
  if (stranger !== undefined) return `${what} returned producer ${stranger.producerId}, which has not written there`
  return checkEach(replica.producers, ([producerId, producer]) => {
    if (producer.mayBeForgotten) return undefined
    const actual = activeProducers.find((one) => one.producerId === producerId)
    const problem = differenceOf(descriptionOf(producer, replica.startOffset), actual ?? {})
    return !problem || `in ${what} and producer ${producerId}, ${problem}`
  })
}

/** Leaves out what the broker may have forgotten: an earlier marker, and the start of a transaction that may be below the log start. */
function descriptionOf(producer: Producer, startOffset: number): object {
  const { last, markers, transactions, openTransaction: open } = producer
  const lastBatch = lastInEpoch(producer)
  const isStartKnown = startOffset === 0 || !open || (transactions.at(-2)?.markerOffset ?? -1) >= startOffset
  return {
    producerEpoch: last.producerEpoch,
    lastSequence: lastBatch === undefined ? -1 : lastSequenceOf(lastBatch),
    lastTimestamp: last.maxTimestamp,
    ...(last.isControl && { coordinatorEpoch: markers.at(-1)!.coordinatorEpoch }),
    ...(markers.length === 0 && !last.isTransactional && { coordinatorEpoch: -1 }),
    ...(isStartKnown && { currentTxnStartOffset: open?.firstOffset ?? -1 }),
  }
}

export const recordDeletions = protocolRule('S30 record deletions', {
  statement:
    'DeleteRecords is refused exactly if its offset is above the high watermark, or the topic is internal or only compacted.',
  source: 'KIP-107',
  scope: 'node',
  initial: () => new Intervals(),
  ...ofPartitions('DeleteRecords', entriesOf, (asked) => {
    const result = entriesOf(asked.fact.body)[asked.at]
    const invalid = codesIf({ INVALID_TOPIC_EXCEPTION: isInternalName(asked.entry.topic) })
    return checkRouted(asked, result, (served, { errorCode: code }) => checkDeletion(served, code), { invalid })
  }),
})

function checkDeletion({ what, before, states, entry }: Served<'DeleteRecords', { offset: number }>, code: number) {
  const { replica } = before
  const { offset } = entry
  // The policy may have changed and changed back during a long wait.
  if (states.length > 2 && replica.mayBeCompacted) return undefined
  // The offset −1 stands for the high watermark.
  const outside = [before, replica].map(({ highWatermark }) => offset < -1 || offset > highWatermark)
  const refusals = [...before.configs, ...replica.recentConfigs].flatMap((config) => {
    const isCompacted = hasPolicy(config, 'compact') && !hasPolicy(config, 'delete')
    return outside.map((isOutside) => codesIf({ POLICY_VIOLATION: isCompacted, OFFSET_OUT_OF_RANGE: isOutside }))
  })
  // A time-out means that the leader has accepted the deletion and waited for its followers.
  const result = code === errorCode.REQUEST_TIMED_OUT ? errorCode.NONE : code
  return checkCode(`${what} and offset ${offset}`, result, ...refusals)
}

export const logDirectories = protocolRule('S30 log directories', {
  statement:
    'A broker describes the requested replicas that it has, with the size of their segments. It moves none out of its only directory.',
  source: 'KIP-113',
  scope: 'node',
  initial: () => new Intervals(),
  ...ofPartitions('DescribeLogDirs', allPartitions, checkDirectory),
  ...ofPartitions('AlterReplicaLogDirs', movesOf, ({ fact, entry, at, before, absence, what }) => {
    const refusals = codesIf({
      // A simulated broker has the root of its disk as its directory.
      LOG_DIR_NOT_FOUND: entry.path !== '/',
      UNKNOWN_TOPIC_OR_PARTITION: absence !== errorCode.NONE,
      REPLICA_NOT_AVAILABLE: absence === errorCode.NONE && before === undefined,
    })
    return checkCode(what, fact.body.results.flatMap(({ partitions }) => partitions)[at]?.errorCode ?? -1, refusals)
  }),
})

function allPartitions(_: unknown, { metadata: { partitions, topics } }: Model) {
  return [...partitions.values()].map(({ topicId, index }) => ({ topic: topics.get(topicId)!, index }))
}

function movesOf({ dirs }: FactOf<'AlterReplicaLogDirsRequest'>['body']) {
  return dirs.flatMap(({ path, topics }) =>
    topics.flatMap(({ name: topic, partitions }) => partitions.map((index) => ({ path, topic, index }))),
  )
}

function checkDirectory({ model, fact, entry: { topic, index }, name, before }: Asked<'DescribeLogDirs'>): Outcome {
  const node = model.node(fact.node)
  const [directory] = fact.body.results
  if (directory === undefined) return 'DescribeLogDirs returned no directory'
  // The replica of a deleted topic with the same name may still be listed.
  if (directory.errorCode === errorCode.KAFKA_STORAGE_ERROR || (!before && node.replicas.has(name))) return undefined
  const isRequested = fact.request.body.topics?.some((one) => one.topic === topic && one.partitions.includes(index))
  const shown = entriesOf(directory).find((one) => one.topic === topic && one.index === index)
  if (isRequested === false || before === undefined) return !shown || `DescribeLogDirs unexpectedly lists ${name}`
  if (shown === undefined) return `DescribeLogDirs omits ${name}`
  const { isSwapping, startOffset, endOffset } = before.replica
  const disk = node.disk()
  if (isSwapping || endOffset !== before.endOffset) return undefined
  const bytes = disk.numbered(name, 'log').reduce((sum, file) => sum + disk.read(name, file.name)!.length, 0)
  // Segments below the log start may have been removed in the meantime.
  const most = startOffset > 0 ? Infinity : bytes
  return checkBetween(`DescribeLogDirs returned for ${name} the size`, shown.partitionSize, bytes, most)
}
