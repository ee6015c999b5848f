import { errorCode } from '../../../protocol/errors.ts'
import { BATCH_HEADER_BYTES, batchBaseOffset, batchBytes, batchLastOffset } from '../../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../../protocol/record-batch-validation.ts'
import { simCodecs } from '../../devices/sim-codecs.ts'
import { sameBatch } from '../../facts/batch.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { guarantee, type Outcome, protocolRule } from '../invariant.ts'
import { isAllowedBySettings } from '../replaced-settings.ts'

export const consistentRead = guarantee('S5 consistent read', {
  statement:
    'Every batch that a consumer receives is intact, and is the one that was appended there or what compaction left of it.',
  source: 'KIP-101',
  scope: 'node',
  Fetched(_, { replica, records }) {
    for (let at = 0; at < records.length; at += batchBytes(records, at)) {
      const problem =
        at + BATCH_HEADER_BYTES > records.length
          ? { message: 'it is truncated' }
          : checkBatchFrame(records, at, records.length, simCodecs.crc32c)
      if (problem !== undefined) return `${replica.name} served a corrupt batch: ${problem.message}`
      const offset = batchBaseOffset(records, at)
      const appended = replica.batchAt(offset)
      if (appended !== undefined && sameBatch(appended.bytes, records.subarray(at, at + batchBytes(records, at))))
        continue
      const what = appended === undefined ? 'nothing was appended' : 'something else was appended'
      const message = `${replica.name} served offsets ${offset} to ${batchLastOffset(records, at)}, where ${what}`
      return { message, offset }
    }
    return records.length > 0 || undefined
  },
})

export const watermarks = protocolRule('S9 watermarks', {
  statement:
    'The high watermark never falls while a broker runs. Neither it nor what consumers see passes the log end, or the flushed end of a topic that flushes first.',
  source: 'KIP-207; durability contract',
  scope: 'node',
  HighWatermarkMoved(_, { replica, highWatermark: offset }, model) {
    const { name, highWatermark, endOffset, flushedEnd } = replica
    // A follower of the metadata log may learn of more than it has flushed.
    const isUnflushed = offset > flushedEnd && !(replica.isMetadata && model.isCluster) && replica.flushesFirst
    if (offset >= highWatermark && offset <= endOffset && !isUnflushed) return true
    const bound = offset > endOffset ? `log end offset ${endOffset}` : `flushed end ${flushedEnd}`
    const how = offset < highWatermark ? '' : `, above its ${bound}`
    return { message: `the high watermark of ${name} moved from ${highWatermark} to ${offset}${how}`, offset }
  },
  Fetched(_, { replica, highWatermark, records }) {
    let end = 0
    for (let at = 0; at < records.length; at += batchBytes(records, at)) end = batchLastOffset(records, at) + 1
    const outcome = checkShown(replica, highWatermark, 'given a high watermark of')
    return outcome === true ? checkShown(replica, end, 'shown records up to') : outcome
  },
  OffsetListed: (_, { replica, errorCode: code, offset }) =>
    code === errorCode.NONE ? checkShown(replica, offset, 'given offset') : undefined,
})

function checkShown(replica: Replica, offset: number, how: string): Outcome {
  if (offset <= replica.flushedEnd) return true
  const bound = replica.flushesFirst ? replica.flushedEnd : replica.endOffset
  return offset <= bound || { message: `a consumer of ${replica.name} was ${how} ${offset}, above ${bound}`, offset }
}

export const timestamps = guarantee('S5 timestamps', {
  statement:
    "A record has its producer's timestamp, or the time of its append if the topic says so. The producer receives that time.",
  source: 'KIP-32',
  scope: 'node',
  BatchAppended(_, { replica, batch: { header } }, model) {
    if (replica.isMetadata || replica.role === 'follower' || header.isControl) return
    const { timestampType: type, maxTimestamp: timeMs, baseOffset: offset } = header
    const { name, node } = replica
    if (!isAllowedBySettings(model, replica, ({ timestampType }) => timestampType === type)) {
      return {
        message: `${name} uses ${replica.config.timestampType}, but a batch with ${type} was appended at ${offset}`,
        offset,
      }
    }
    if (type === 'CreateTime' || (timeMs >= node.options.wallAtEventMs() && timeMs <= node.wallMs)) return true
    const message = `${name} gave the batch at ${offset} the append time ${timeMs} when its clock showed ${node.wallMs}`
    return { message, offset }
  },
  Produced(_, { replica, errorCode: code, baseOffset: offset, logAppendTimeMs }) {
    const header = code === errorCode.NONE ? replica.batchAt(offset)?.header : undefined
    if (header === undefined) return
    // As in Kafka, a retry receives the highest timestamp of the first copy, whatever its type is.
    if (header.maxTimestamp === logAppendTimeMs || (header.timestampType === 'CreateTime' && logAppendTimeMs === -1))
      return true
    if (replica.producers.get(header.producerId)?.snapshotTimestampsOf(header).includes(logAppendTimeMs)) return true
    const message = `the producer of the batch at ${offset} of ${replica.name} received the append time ${logAppendTimeMs}, but the batch has ${header.timestampType} ${header.maxTimestamp}`
    return { message, offset }
  },
})

export const protocol = protocolRule('S24 protocol', {
  statement: 'Every message parses at its version. Responses come in the order of their requests, and acks=0 has none.',
  source: 'Kafka protocol guide',
  survivesDamage: true,
  Response: () => true,
  ProtocolViolated: (_, { message }) => message,
})
