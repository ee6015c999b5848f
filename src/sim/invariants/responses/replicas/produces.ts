import type { LogConfig } from '../../../../broker/config/topic-settings.ts'
import { errorCode, errorName } from '../../../../protocol/errors.ts'
import {
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchBytes,
  batchCompression,
  nextSequence,
  readBatchHeader,
} from '../../../../protocol/record-batch.ts'
import { decompressBatch } from '../../../../protocol/record-batch-compression.ts'
import { checkBatchFrame } from '../../../../protocol/record-batch-validation.ts'
import { decodeRecords } from '../../../../protocol/records.ts'
import { CompressionError } from '../../../../world/codecs.ts'
import { simCodecs } from '../../../devices/sim-codecs.ts'
import { codesIf } from '../../../model/error-codes.ts'
import type { FactOf } from '../../../model/facts.ts'
import { hasPolicy } from '../../../model/metadata/settings.ts'
import type { Model } from '../../../model/model.ts'
import { lastInEpoch, lastSequenceOf } from '../../../model/nodes/producers.ts'
import { checkEach, type Outcome, protocolRule } from '../../invariant.ts'
import { replicaCount } from '../../replication/high-watermark.ts'
import { verificationCodes } from '../../transactions/refused-writes.ts'
import { checkCode, firstViolation, isExpected, isInternalName } from '../codes.ts'
import { Intervals, type PartitionInterval } from '../intervals.ts'
import { checkRouted, type Served } from './routing.ts'

type Response = FactOf<'ProduceResponse'>

const ZSTD_SINCE = 7

/** These depend on the other replicas, whose invariants check them. Only a request with acks=all may get them. */
const replicationErrors: readonly number[] = [errorCode.NOT_ENOUGH_REPLICAS, errorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND]

export const produces = protocolRule<Intervals>('S30 produces', {
  statement:
    "A leader accepts a batch exactly if it is well-formed, obeys the topic's settings, and continues its producer's sequence. With acks=all, its ISR must also have min.insync.replicas members.",
  source: 'Kafka protocol guide; KIP-32; KIP-98; KIP-110',
  scope: 'node',
  initial: () => new Intervals(),
  on: {
    ProduceRequest: (intervals, fact, model) => intervals.begin(model, fact, entriesOf(fact.body)),
    ProduceResponse(intervals, fact, model) {
      const results = fact.body.responses.flatMap(({ partitionResponses }) => partitionResponses)
      return checkEach(entriesOf(fact.request.body).entries(), ([at, entry]) => {
        const code = results[at]?.errorCode ?? -1
        const topic = model.topicNames.get(entry.topicId) ?? entry.topic
        const invalid = formErrors(fact, topic, entry.records)
        const isOfReplication = fact.request.body.acks === -1 && replicationErrors.includes(code)
        if (code === errorCode.REQUEST_TIMED_OUT) return undefined
        // `S30 transactional produces` checks these.
        if (fact.request.body.transactionalId !== null && verificationCodes.includes(code)) return undefined
        if (isOfReplication) return checkIsrSize(intervals.partition(model, fact, entry), model, fact, code)
        return checkRouted(intervals, model, fact, { ...entry, code, invalid }, (served) =>
          firstViolation(
            checkContent(served, model, fact, { batch: entry.records!, code }),
            code === errorCode.NONE ? checkIsrSize(served, model, fact, code) : undefined,
          ),
        )
      })
    },
  },
})

function entriesOf({ topicData }: Response['request']['body']) {
  return topicData.flatMap(({ name: topic, topicId, partitionData }) =>
    partitionData.map(({ index, records }) => ({ topic, topicId, index, records })),
  )
}

/** The errors that no state of the broker can change. */
function formErrors({ request }: Response, topic: string, records: Uint8Array | null): readonly number[] {
  const isOneBatch =
    records !== null && records.length >= BATCH_HEADER_BYTES && batchBytes(records, 0) === records.length
  const isCorrupt = isOneBatch && checkBatchFrame(records, 0, records.length, simCodecs.crc32c) !== undefined
  return codesIf({
    INVALID_REQUIRED_ACKS: Math.abs(request.body.acks) > 1,
    INVALID_TOPIC_EXCEPTION: isInternalName(topic),
    INVALID_RECORD: !isOneBatch || batchBaseOffset(records, 0) !== 0,
    CORRUPT_MESSAGE: isCorrupt,
    // The size is checked before the checksum.
    MESSAGE_TOO_LARGE: isCorrupt,
    UNSUPPORTED_COMPRESSION_TYPE: isOneBatch && request.version < ZSTD_SINCE && batchCompression(records, 0) === 'zstd',
  })
}

interface Attempt {
  readonly batch: Uint8Array
  readonly code: number
}

function checkContent(served: Served, model: Model, { request }: Response, { batch, code }: Attempt): Outcome {
  const { replica, configs } = served.before
  const { node, topicId } = replica
  const since = model.settings.logConfigs(
    node.id,
    topicId,
    served.states[0]!.endOffset,
    Math.max(node.imageEnd, node.deliveredEnd),
  )
  const ofSequence = sequenceErrors(served, batch)
  if (ofSequence === undefined && sequenceCodes.includes(code)) return undefined
  const hasClockJumped = node.quietSinceUs(['clock']) > request.atUs
  const slackMs = hasClockJumped ? Infinity : (model.nowUs - request.atUs) / 1000 + 1
  const expectations = [...new Set([...configs, ...since])].map((config) =>
    contentErrors(config, batch, code, node.wallMs, slackMs),
  )
  if (expectations.includes(undefined)) return undefined
  const refusals = expectations.map((ofContent) => [...ofContent!, ...(ofSequence ?? [])])
  return checkCode(served.what, code, refusals.find((one) => isExpected(code, one)) ?? refusals.at(-1)!)
}

/** Returns undefined if the result depends on the size after recompression, or on the exact time. */
function contentErrors(config: LogConfig, batch: Uint8Array, code: number, nowMs: number, slackMs: number) {
  const isRecompressed = !['producer', batchCompression(batch, 0)].includes(
    config.compressionType.replace('uncompressed', 'none'),
  )
  const isOfSize = code === errorCode.MESSAGE_TOO_LARGE || code === errorCode.RECORD_LIST_TOO_LARGE
  if (isRecompressed && isOfSize) return undefined
  const plain = decompressBatch(batch, 0, simCodecs)
  const records = plain instanceof CompressionError ? [] : decodeRecords(plain, 0)
  const { producerId, producerEpoch } = readBatchHeader(batch, 0)
  const lacksEpoch = producerId >= 0 && producerEpoch < 0
  const isUntimely = (marginMs: number): boolean =>
    config.timestampType === 'CreateTime' &&
    records.some(
      ({ timestamp }) =>
        nowMs - timestamp > config.timestampBeforeMaxMs + marginMs ||
        timestamp - nowMs > config.timestampAfterMaxMs + marginMs,
    )
  if (isUntimely(slackMs) !== isUntimely(-slackMs)) return undefined
  return codesIf({
    MESSAGE_TOO_LARGE: batch.length > config.maxMessageBytes,
    RECORD_LIST_TOO_LARGE: batch.length > config.segmentBytes,
    INVALID_RECORD: lacksEpoch || (hasPolicy(config, 'compact') && records.some(({ key }) => key === null)),
    INVALID_TIMESTAMP: isUntimely(0),
  })
}

const sequenceCodes: readonly number[] = [errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, errorCode.INVALID_PRODUCER_EPOCH]

/**
 * Returns undefined if the producer has written since the request was sent, or if the batch may be a retry. S10 checks the
 * batches that are appended, and the retries.
 */
function sequenceErrors({ before: { replica, endOffset } }: Served, batch: Uint8Array): readonly number[] | undefined {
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
  const mayBeRetry = producer.headers.some(
    (header) => header.producerEpoch === producerEpoch && header.baseSequence === baseSequence,
  )
  return mayBeRetry ? undefined : [errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER]
}

/** Checks a request with acks=all during which neither the ISR nor the metadata has changed. */
function checkIsrSize(
  interval: PartitionInterval | undefined,
  model: Model,
  { request }: Response,
  code: number,
): Outcome {
  if (request.body.acks !== -1 || interval?.before === undefined) return undefined
  const { replica, configs } = interval.before
  const leadership = model.leaderships.of(replica)
  if (leadership === undefined || leadership.adoptedUs >= request.atUs || interval.states.length > 1) return undefined
  const { length } = leadership.isr
  const minimums = configs.map(({ minInsyncReplicas }) => minInsyncReplicas)
  const isAccepted = code === errorCode.NONE
  if (isAccepted && minimums.some((minimum) => length >= minimum)) return true
  const replicas = replicaCount(model, replica, leadership)
  if (replicas === undefined) return undefined
  if (isAccepted ? length >= replicas : length < Math.min(replicas, Math.max(...minimums))) return true
  const returned = `Produce for ${replica.name} returned ${errorName(code)}`
  const message = `${returned} with ${length} of ${replicas} replicas in sync; min.insync.replicas is ${minimums.at(-1)}`
  return { message, partition: replica.name }
}
