import { errorCode } from '../../../protocol/errors.ts'
import { decompressBatch } from '../../../protocol/record-batch-compression.ts'
import { RecordCursor } from '../../../protocol/records.ts'
import { CompressionError } from '../../../world/codecs.ts'
import { simCodecs } from '../../devices/sim-codecs.ts'
import type { Replica } from '../../model/nodes/replica.ts'
import type { Invariant } from '../invariant.ts'

export const offsetsForTimes: Invariant = {
  name: 'S5 offsets for times',
  statement:
    'A lookup by time returns the first record with that timestamp or a later one, with its timestamp and leader epoch.',
  source: 'KIP-79; KIP-320',
  scope: 'node',
  on: {
    OffsetListed(_, { replica, errorCode: code, requestedTimestamp: soughtMs, offset, timestamp, leaderEpoch }) {
      // Since the lookup, the record may have been deleted, or a first matching one appended.
      if (code !== errorCode.NONE || soughtMs < 0 || offset < replica.startOffset) return
      const due = firstOfTime(replica, soughtMs)
      const epoch = replica.batchAt(offset)?.header.leaderEpoch
      if (due?.offset === offset && due.timestamp === timestamp && (leaderEpoch < 0 || leaderEpoch === epoch))
        return true
      const expected =
        due === undefined
          ? 'no record has such a timestamp'
          : `expected offset ${due.offset} with timestamp ${due.timestamp}`
      const message = `a lookup of timestamp ${soughtMs} in ${replica.name} returned offset ${offset} with timestamp ${timestamp} and epoch ${leaderEpoch}; ${expected}, and the epoch there is ${epoch}`
      return { message, offset }
    },
  },
}

function firstOfTime(replica: Replica, soughtMs: number): Pick<RecordCursor, 'offset' | 'timestamp'> | undefined {
  for (const { header, bytes } of replica.batchesFrom(replica.startOffset)) {
    if (header.maxTimestamp < soughtMs) continue
    const plain = decompressBatch(bytes, 0, simCodecs)
    if (plain instanceof CompressionError) return undefined
    const cursor = new RecordCursor(plain, 0)
    while (cursor.next()) if (cursor.offset >= replica.startOffset && cursor.timestamp >= soughtMs) return cursor
  }
  return undefined
}
