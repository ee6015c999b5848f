/** Builds batches of the metadata log and of its snapshots, including those that samsa never writes. */

import { joined } from '../../../protocol/bytes.ts'
import { controlKey } from '../../../protocol/control-records.ts'
import { encodeMetadataRecord, type MetadataRecordInput } from '../../../protocol/metadata-records/table.ts'
import { encodeQuorumControlBatch, type QuorumControlRecordInput } from '../../../protocol/quorum-control-records.ts'
import { batchBytes, batchLastOffset } from '../../../protocol/record-batch.ts'
import { encodeBatch } from '../../../protocol/record-batch-encode.ts'
import { assignOffsets } from '../../../protocol/record-batch-patch.ts'
import { simCodecs } from '../../devices/sim-codecs.ts'

const timestamp = 0

/** The checksum of a batch covers everything from this position on. */
export const CHECKED_FROM = 21

export function controlBatch(record: QuorumControlRecordInput): Uint8Array {
  return encodeQuorumControlBatch([record], timestamp, simCodecs.crc32c)
}

export function header(): Uint8Array {
  return controlBatch({ type: 'SNAPSHOT_HEADER', lastContainedLogTimestamp: timestamp })
}

export function footer(): Uint8Array {
  return controlBatch({ type: 'SNAPSHOT_FOOTER' })
}

/** A control batch of a type that the quorum does not know. */
export function foreignControlBatch(): Uint8Array {
  const records = [{ timestamp, key: controlKey('COMMIT'), value: new Uint8Array(6) }]
  return encodeBatch({ baseOffset: 0, isControl: true, records }, simCodecs.crc32c)
}

export function recordBatch(record: MetadataRecordInput | Uint8Array): Uint8Array {
  const value = record instanceof Uint8Array ? record : encodeMetadataRecord(record)
  return encodeBatch({ baseOffset: 0, records: [{ timestamp, key: null, value }] }, simCodecs.crc32c)
}

export function featureBatch(name: string, featureLevel: number): Uint8Array {
  return recordBatch({ type: 'FeatureLevelRecord', version: 0, name, featureLevel })
}

/** Joins the batches, and gives them consecutive offsets. */
export function fileOf(batches: readonly Uint8Array[], epoch = 0, baseOffset = 0): Uint8Array {
  const file = joined(batches)
  let at = 0
  let offset = baseOffset
  for (const batch of batches) {
    assignOffsets(file, at, offset, epoch)
    offset = batchLastOffset(file, at) + 1
    at += batch.length
  }
  return file
}

/** Splits a file into its batches. A damaged length ends the list. */
export function batchesOf(file: Uint8Array): readonly Uint8Array[] {
  const batches: Uint8Array[] = []
  for (let at = 0; at < file.length; at += batches.at(-1)!.length) {
    const size = batchBytes(file, at)
    if (!(size > 0 && at + size <= file.length)) break
    batches.push(file.subarray(at, at + size))
  }
  return batches
}
