import { errorCode } from '../../../protocol/errors.ts'
import { guarantee } from '../invariant.ts'

export const timestamps = guarantee('S5 timestamps', {
  statement:
    "A record has its producer's timestamp, or the time of its append if the topic says so. The producer receives that time.",
  source: 'KIP-32',
  scope: 'node',
  on: {
    BatchAppended(_, { replica, batch: { header } }) {
      if (replica.isMetadata || replica.role === 'follower' || header.isControl) return
      const { timestampType: type, maxTimestamp: timeMs, baseOffset: offset } = header
      const { name, node } = replica
      const expected = replica.recentConfigs.map(({ timestampType }) => timestampType)
      if (!expected.includes(type)) {
        return { message: `${name} uses ${expected[0]}, but a batch with ${type} was appended at ${offset}`, offset }
      }
      if (type === 'CreateTime' || (timeMs >= node.options.wallAtEventMs() && timeMs <= node.wallMs)) return true
      return {
        message: `${name} gave the batch at ${offset} the append time ${timeMs} when its clock showed ${node.wallMs}`,
        offset,
      }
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
  },
})
