import { BATCH_HEADER_BYTES, batchBaseOffset, batchBytes, batchLastOffset } from '../../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../../protocol/record-batch-validation.ts'
import { simCodecs } from '../../devices/sim-codecs.ts'
import { sameBatch } from '../../facts/batch.ts'
import { guarantee } from '../invariant.ts'

export const consistentRead = guarantee('S5 consistent read', {
  statement:
    'Every batch that a consumer receives is intact, and is the one that was appended there or what compaction left of it.',
  source: 'KIP-101',
  scope: 'node',
  on: {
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
        return {
          message: `${replica.name} served offsets ${offset} to ${batchLastOffset(records, at)}, where ${what}`,
          offset,
        }
      }
      return records.length > 0 || undefined
    },
  },
})
