/**
 * Validates the batches that a follower fetched, before any is appended. They must continue at the log end offset and
 * have valid checksums. Their epochs must not decrease or exceed the leader's.
 *
 * An incomplete last batch is ignored, because the leader's size limit can cut it. Any other problem rejects the whole
 * response. Source: KIP-595; KAFKA-14104 for the checksum.
 */

import { BATCH_HEADER_BYTES, batchBytes, readBatchHeader } from '../../protocol/record-batch.ts'
import { checkBatchFrame } from '../../protocol/record-batch-validation.ts'
import type { Codecs } from '../../world/codecs.ts'
import type { LogEnd } from './raft/raft-events.ts'

/** Returns a copy of each batch, or a description of the problem. */
export function fetchedBatches(
  records: Uint8Array,
  end: LogEnd,
  leaderEpoch: number,
  codecs: Codecs,
): readonly Uint8Array[] | string {
  const batches: Uint8Array[] = []
  let { epoch, endOffset } = end
  let at = 0
  while (records.length - at >= BATCH_HEADER_BYTES) {
    const until = at + batchBytes(records, at)
    if (until > records.length) break
    const problem = checkBatchFrame(records, at, Math.max(until, at), codecs.crc32c)
    if (problem !== undefined) return `the batch fetched at offset ${endOffset} is refused: ${problem.message}`
    const header = readBatchHeader(records, at)
    if (header.baseOffset !== endOffset)
      return `the fetched batch starts at offset ${header.baseOffset}, not at ${endOffset}`
    if (header.leaderEpoch < epoch || header.leaderEpoch > leaderEpoch) {
      return `a batch of epoch ${header.leaderEpoch} was fetched from the leader of epoch ${leaderEpoch}, after a batch of epoch ${epoch}`
    }
    batches.push(records.slice(at, until))
    epoch = header.leaderEpoch
    endOffset = header.lastOffset + 1
    at = until
  }
  if (batches.length === 0 && records.length > 0) return `no complete batch was fetched at offset ${endOffset}`
  return batches
}
