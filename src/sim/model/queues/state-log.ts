/** The committed records of `__share_group_state`, and which of them a share coordinator still needs. Source: KIP-932. */

import { SHARE_STATE_TOPIC } from '../../../protocol/constants.ts'
import { decodeRecords } from '../../../protocol/records.ts'
import { decodeShareRecord, type ShareRecord } from '../../../protocol/share-records/table.ts'
import type { PartitionLog } from '../nodes/node.ts'

export function isShareStatePartition(name: string): boolean {
  return name.startsWith(`${SHARE_STATE_TOPIC}-`)
}

export function* shareRecordsIn(log: PartitionLog, fromOffset: number): Generator<readonly [number, ShareRecord]> {
  for (const { offset, key, value } of log.batchesFrom(fromOffset).flatMap(({ bytes }) => decodeRecords(bytes, 0))) {
    const record = key === null ? undefined : decodeShareRecord(key, value)
    if (record !== undefined) yield [offset, record]
  }
}

/** The offset of the oldest committed snapshot that no later snapshot or tombstone replaces. */
export function oldestSnapshotIn(log: PartitionLog): number {
  const latest = new Map<string, number>()
  for (const [offset, { type, key, value }] of shareRecordsIn(log, log.startOffset))
    if (type === 'ShareSnapshot') latest.set(JSON.stringify(key), value === null ? Infinity : offset)
  return Math.min(log.endOffset, ...latest.values())
}
