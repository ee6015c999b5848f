/** Encodes group records one at a time, so that a write that is too large fails before it has used much memory. */

import { encodeGroupRecord, type GroupRecordInput } from '../../../protocol/group-records/table.ts'
import type { NewRecord } from '../../coordinator/shard.ts'

export function* encoded(records: Iterable<GroupRecordInput>): Generator<NewRecord, void> {
  for (const record of records) yield encodeGroupRecord(record)
}
