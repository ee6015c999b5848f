/** The size and age of a snapshot, for retention. */

import { ProtocolError } from '../../../protocol/protocol-error.ts'
import { decodeQuorumControlRecord } from '../../../protocol/quorum-control-records.ts'
import { RecordCursor } from '../../../protocol/records.ts'
import { promised } from '../../../world/promises.ts'
import type { World } from '../../../world/world.ts'

export interface SnapshotFacts {
  readonly bytes: number
  /** The time of the last covered record, in ms since the Unix epoch. Undefined if the header is unreadable. */
  readonly timestamp: number | undefined
}

/** Enough for the first batch, which has the header and at most a few other short records. */
const HEADER_BYTES_MAX = 4096

/** @throws {DiskError} */
export async function snapshotFacts(world: World, path: string): Promise<SnapshotFacts> {
  const file = world.disk.open(path, { create: false })
  try {
    const head = new Uint8Array(Math.min(file.size, HEADER_BYTES_MAX))
    await promised<number>(world.promises, (done) => file.read(0, head, done))
    return { bytes: file.size, timestamp: timestampIn(head) }
  } finally {
    file.close()
  }
}

/** Returns undefined for a malformed header. Loading the snapshot reports the error. */
function timestampIn(head: Uint8Array): number | undefined {
  try {
    const cursor = new RecordCursor(head, 0)
    if (!cursor.next()) return undefined
    const { key, value } = cursor.record()
    const record = decodeQuorumControlRecord(key, value)
    return record?.type === 'SNAPSHOT_HEADER' ? record.lastContainedLogTimestamp : undefined
  } catch (error) {
    if (error instanceof ProtocolError) return undefined
    throw error
  }
}
