import type { LogConfig } from '../../../broker/config/topic-settings.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import { BATCH_HEADER_BYTES, nextSequence, readBatchHeader } from '../../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../../protocol/record-batch-validation.ts'
import { simCodecs } from '../../devices/sim-codecs.ts'
import { recordsIn } from '../../facts/batch.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import { hasPolicy } from '../../model/metadata/settings.ts'
import { lastInEpoch, lastSequenceOf } from '../../model/nodes/producers.ts'
import { type Outcome, protocolRule } from '../invariant.ts'
import { replicaCount } from '../replication/high-watermark.ts'
import { verificationCodes } from '../transactions/refused-writes.ts'
import { checkCode, firstViolation, isInternalName } from './codes.ts'
import { type Asked, checkRouted, Intervals, ofPartitions, type ReplicaBefore, type Served } from './intervals.ts'

type Response = FactOf<'ProduceResponse'>
type Write = Served<'Produce', ReturnType<typeof entriesOf>[number]>

const ZSTD_SINCE = 7

/** These depend on the other replicas, whose invariants check them. Only a request with acks=all may get them. */
const replicationErrors: readonly number[] = [errorCode.NOT_ENOUGH_REPLICAS, errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND]

export const produces = protocolRule<Intervals>('S30 produces', {
  statement:
    "A leader accepts a batch exactly if it is well-formed, obeys the topic's settings, and continues its producer's sequence. With acks=all, its ISR must also have min.insync.replicas members.",
  source: 'Kafka protocol guide; KIP-32; KIP-98; KIP-110',
  scope: 'node',
  initial: () => new Intervals(),
  ...ofPartitions('Produce', entriesOf, (asked) => {
    const { model, fact, entry, at } = asked
    const result = fact.body.responses.flatMap(({ partitionResponses }) => partitionResponses)[at]
    const code = result?.errorCode ?? errorCode.NONE
    const { acks, transactionalId } = fact.request.body
    // `S30 transactional produces` checks the errors of a verification.
    if (code === errorCode.REQUEST_TIMED_OUT || (transactionalId !== null && verificationCodes.includes(code))) return
    if (acks === -1 && replicationErrors.includes(code)) return checkIsrSize(asked, code)
    const check = (served: Write) =>
      firstViolation(checkContent(served, code), code !== errorCode.NONE || checkIsrSize(served, code))
    const invalid = formErrors(fact, model.topicNames.get(entry.topicId) ?? entry.topic, entry.records)
    return checkRouted(asked, result, check, { invalid })
  }),
})

function entriesOf({ topicData }: Response['request']['body']) {
  return topicData.flatMap(({ name: topic, topicId, partitionData }) =>
    partitionData.map(({ index, records }) => ({ topic, topicId, index, records })),
  )
}

/** The errors that no state of the broker can change. */
function formErrors({ request }: Response, topic: string, records: Uint8Array | null): readonly number[] {
  const header = records !== null && records.length >= BATCH_HEADER_BYTES ? readBatchHeader(records, 0) : undefined
  const isOneBatch = header !== undefined && header.sizeBytes === records?.length
  const isCorrupt = isOneBatch && checkBatchFrame(records, 0, records.length, simCodecs.crc32c) !== undefined
  return codesIf({
    INVALID_REQUIRED_ACKS: Math.abs(request.body.acks) > 1,
    INVALID_TOPIC_EXCEPTION: isInternalName(topic),
    INVALID_RECORD: !isOneBatch || header.baseOffset !== 0,
    CORRUPT_MESSAGE: isCorrupt,
    // The size is checked before the checksum.
    MESSAGE_TOO_LARGE: isCorrupt,
    UNSUPPORTED_COMPRESSION_TYPE: isOneBatch && request.version < ZSTD_SINCE && header.compression === 'zstd',
  })
}

function checkContent({ model, fact: { request }, entry, before, states, what }: Write, code: number): Outcome {
  const { node, topicId } = before.replica
  const batch = entry.records!
  const lastOffset = Math.max(node.imageEnd, node.deliveredEnd)
  const configs = [...before.configs, ...model.settings.logConfigs(node.id, topicId, states[0]!.endOffset, lastOffset)]
  const ofSequence = sequenceErrors(before, batch)
  if (ofSequence === undefined && sequenceCodes.includes(code)) return undefined
  const hasClockJumped = node.quietSinceUs(['clock']) > request.atUs
  const slackMs = hasClockJumped ? Infinity : (model.nowUs - request.atUs) / 1000 + 1
  const expectations = [...new Set(configs)].map((config) => contentErrors(config, batch, code, node.wallMs, slackMs))
  if (expectations.includes(undefined)) return undefined
  return checkCode(what, code, ...expectations.map((ofContent) => [...ofContent!, ...(ofSequence ?? [])]))
}

/** Returns undefined if the result depends on the size after recompression, or on the exact time. */
function contentErrors(config: LogConfig, batch: Uint8Array, code: number, nowMs: number, slackMs: number) {
  const { producerId, producerEpoch, compression: sent } = readBatchHeader(batch, 0)
  const compression = config.compressionType.replace('uncompressed', 'none')
  const isRecompressed = compression !== 'producer' && compression !== sent
  const isOfSize = code === errorCode.MESSAGE_TOO_LARGE || code === errorCode.RECORD_LIST_TOO_LARGE
  if (isRecompressed && isOfSize) return undefined
  const records = recordsIn(batch)
  const lacksEpoch = producerId >= 0 && producerEpoch < 0
  const excessOf = (ms: number) =>
    Math.max(nowMs - ms - config.timestampBeforeMaxMs, ms - nowMs - config.timestampAfterMaxMs)
  const timed = config.timestampType === 'CreateTime' ? records : []
  const excessMs = timed.reduce((most, { timestamp }) => Math.max(most, excessOf(timestamp)), -Infinity)
  if (excessMs > -slackMs && excessMs <= slackMs) return undefined
  return codesIf({
    MESSAGE_TOO_LARGE: batch.length > config.maxMessageBytes,
    RECORD_LIST_TOO_LARGE: batch.length > config.segmentBytes,
    INVALID_RECORD: lacksEpoch || (hasPolicy(config, 'compact') && records.some(({ key }) => key === null)),
    INVALID_TIMESTAMP: excessMs > 0,
  })
}

const sequenceCodes: readonly number[] = [errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, errorCode.INVALID_PRODUCER_EPOCH]

/**
 * Returns undefined if the producer has written since the request was sent, or if the batch may be a retry. S10 checks the
 * batches that are appended, and the retries.
 */
function sequenceErrors({ replica, endOffset }: ReplicaBefore, batch: Uint8Array): readonly number[] | undefined {
  const { producerId, producerEpoch, baseSequence, isTransactional } = readBatchHeader(batch, 0)
  const producer = replica.producers.get(producerId)
  // The first batch of a transaction must not overtake one that is still being verified.
  if (producer === undefined) return isTransactional && baseSequence > 0 ? undefined : []
  const { last } = producer
  if (producer.mayBeForgotten || last.lastOffset >= endOffset) return undefined
  if (producerEpoch < last.producerEpoch) return [errorCode.INVALID_PRODUCER_EPOCH]
  const previous = producerEpoch > last.producerEpoch ? undefined : lastInEpoch(producer)
  if (baseSequence === (previous === undefined ? 0 : nextSequence(lastSequenceOf(previous), 1))) {
    return codesIf({ INVALID_TXN_STATE: !isTransactional && producer.openTransaction !== undefined })
  }
  const inEpoch = producer.headers.filter((header) => header.producerEpoch === producerEpoch)
  const mayBeRetry = inEpoch.some((header) => header.baseSequence === baseSequence)
  return mayBeRetry ? undefined : [errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER]
}

/** Checks a request with acks=all during which neither the ISR nor the metadata has changed. */
function checkIsrSize({ model, fact: { request }, before, states }: Asked<'Produce'>, code: number): Outcome {
  if (request.body.acks !== -1 || before === undefined) return undefined
  const { replica, configs } = before
  const leadership = model.leaderships.of(replica)
  if (leadership === undefined || leadership.adoptedUs >= request.atUs || states.length > 1) return undefined
  const { length } = leadership.isr
  const minimums = configs.map(({ minInsyncReplicas }) => minInsyncReplicas)
  const isAccepted = code === errorCode.NONE
  if (isAccepted && minimums.some((minimum) => length >= minimum)) return true
  const replicas = replicaCount(model, replica, leadership)
  if (replicas === undefined) return undefined
  if (isAccepted ? length >= replicas : length < Math.min(replicas, Math.max(...minimums))) return true
  const returned = `Produce for ${replica.name} returned ${errorName(code)}`
  return `${returned} with ${length} of ${replicas} replicas in sync; min.insync.replicas is ${minimums.at(-1)}`
}
