import { errorCode } from '../../../protocol/errors.ts'
import { batchBytes, batchLastOffset } from '../../../protocol/record-batch.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { type Outcome, protocolRule } from '../invariant.ts'

export const watermarks = protocolRule('S9 watermarks', {
  statement:
    'The high watermark never falls while a broker runs. Neither it nor what consumers see passes the log end, or the flushed end of a topic that flushes first.',
  source: 'KIP-207; durability contract',
  scope: 'node',
  on: {
    HighWatermarkMoved(_, { replica, highWatermark: offset }, model) {
      const { name, highWatermark, endOffset, flushedEnd } = replica
      const moved = (how: string) => ({
        message: `the high watermark of ${name} moved from ${highWatermark} to ${offset}${how}`,
        offset,
      })
      if (offset < highWatermark) return moved('')
      if (offset > endOffset) return moved(`, above its log end offset ${endOffset}`)
      // A follower of the metadata log may learn of more than it has flushed.
      if (offset <= flushedEnd || (replica.isMetadata && model.isCluster) || !replica.flushesFirst) return true
      return moved(`, above its flushed end ${flushedEnd}`)
    },
    Fetched(_, { replica, highWatermark, records }) {
      let end = 0
      for (let at = 0; at < records.length; at += batchBytes(records, at)) end = batchLastOffset(records, at) + 1
      const outcome = checkShown(replica, highWatermark, 'given a high watermark of')
      return outcome === true ? checkShown(replica, end, 'shown records up to') : outcome
    },
    OffsetListed: (_, { replica, errorCode: code, offset }) =>
      code === errorCode.NONE ? checkShown(replica, offset, 'given offset') : undefined,
  },
})

function checkShown(replica: Replica, offset: number, how: string): Outcome {
  if (offset <= replica.flushedEnd) return true
  const bound = replica.flushesFirst ? replica.flushedEnd : replica.endOffset
  return offset <= bound || { message: `a consumer of ${replica.name} was ${how} ${offset}, above ${bound}`, offset }
}
