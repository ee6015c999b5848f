/** Decodes batches of the metadata log into the records that are delivered to listeners. */

import { METADATA_PARTITION } from '../../protocol/constants.ts'
import { decodeMetadataRecord } from '../../protocol/metadata-records/table.ts'
import { ProtocolError } from '../../protocol/protocol-error.ts'
import { decodeQuorumControlRecord } from '../../protocol/quorum-control-records.ts'
import { batchBytes, readBatchHeader } from '../../protocol/record-batch.ts'
import { decodeRecords } from '../../protocol/records.ts'
import { DirectoryError } from '../log/directory/meta-properties.ts'
import { kraftVersionProblem, laterQuorumAdvice } from './kraft-version.ts'
import type { CommittedBatch } from './quorum.ts'

/**
 * Decodes the batch at `at`.
 * @throws {DirectoryError} if a record is unknown, because skipping it would lose a metadata change.
 */
export function committedIn(bytes: Uint8Array, at: number): CommittedBatch {
  const header = readBatchHeader(bytes, at)
  const { baseOffset, isControl } = header
  try {
    const stored = decodeRecords(bytes, at)
    if (isControl) for (const { key, value } of stored) refuseKraftVersion(key, value)
    return {
      baseOffset,
      endOffset: header.lastOffset + 1,
      epoch: header.leaderEpoch,
      timestamp: header.maxTimestamp,
      bytes: batchBytes(bytes, at),
      records: isControl ? [] : stored.map(({ value }) => decodeMetadataRecord(value ?? new Uint8Array(0))),
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    throw new DirectoryError(
      `${METADATA_PARTITION} has a record at offset ${baseOffset} that cannot be read (${error.message}); was it written by a later version?`,
    )
  }
}

function refuseKraftVersion(key: Uint8Array | null, value: Uint8Array | null): void {
  const problem = kraftVersionProblem(decodeQuorumControlRecord(key, value))
  if (problem !== undefined) throw new DirectoryError(laterQuorumAdvice(problem))
}
