import { errorCode } from '../../../protocol/errors.ts'
import { batchBaseOffset, batchBytes, batchLastOffset } from '../../../protocol/record-batch.ts'
import { sameBatch } from '../../facts/batch.ts'
import type { Node, PartitionLog } from '../../model/nodes/node.ts'
import { guarantee, type Problem } from '../invariant.ts'

/** The timestamp that asks for the end of a log. */
const LATEST = -1

export const shownIsCommitted = guarantee('S9 shown is committed', {
  statement:
    "Leaders and followers show consumers only committed records and offsets. A follower's high watermark never passes its leader's.",
  source: 'KIP-392; KAFKA-14704; KIP-207',
  on: {
    HighWatermarkMoved(_, { replica: { log, node, role }, highWatermark: offset }) {
      if (log === undefined || role === 'leader' || offset <= log.endOffset) return
      const message = `${node.name}, a follower of ${log.name}, has the high watermark ${offset}, but no leader has committed more than ${log.endOffset}`
      return { message, offset }
    },
    Fetched(_, { replica, highWatermark, records }) {
      const { log, node } = replica
      if (log === undefined) return
      if (highWatermark > log.endOffset)
        return uncommitted(node, log, `reported ${highWatermark} as its high watermark`)
      for (let at = 0; at < records.length; at += batchBytes(records, at)) {
        const [offset, lastOffset] = [batchBaseOffset(records, at), batchLastOffset(records, at)]
        if (lastOffset >= log.endOffset) return uncommitted(node, log, `showed a consumer the record at ${lastOffset}`)
        const committed = log.batchAt(offset)
        // S5 has compared the served bytes with the replica's batch.
        if (committed === undefined || committed === replica.batchAt(offset)) continue
        if (sameBatch(committed.bytes, records.subarray(at, at + batchBytes(records, at)))) continue
        const message = `${node.name} showed a consumer a record at offset ${offset} of ${log.name}, but a different record is committed there, of epoch ${committed.header.leaderEpoch}`
        return { message, offset }
      }
      return records.length > 0 || undefined
    },
    OffsetListed(_, { replica: { log, node }, errorCode: code, requestedTimestamp, offset }) {
      if (log === undefined || code !== errorCode.NONE || requestedTimestamp !== LATEST) return
      return offset <= log.endOffset || uncommitted(node, log, `reported ${offset} as its latest offset`)
    },
  },
})

function uncommitted(node: Node, { name, endOffset }: PartitionLog, what: string): Problem {
  return {
    message: `${node.name} ${what} in ${name}, but only offsets below ${endOffset} are committed`,
    offset: endOffset,
  }
}
