/** The record types of `__share_group_state`. Source: the definitions of Apache Kafka's share coordinator. */

import { type RecordOf, recordCodec } from '../coordinator-records.ts'
import { shareSnapshotKey, shareSnapshotValue } from './share-snapshot.ts'
import { shareUpdateKey, shareUpdateValue } from './share-update.ts'

export const shareRecords = Object.freeze({
  ShareSnapshot: { key: shareSnapshotKey, value: shareSnapshotValue },
  ShareUpdate: { key: shareUpdateKey, value: shareUpdateValue },
})

export type ShareRecord = RecordOf<typeof shareRecords>

export const { encode: encodeShareRecord, decode: decodeShareRecord } = recordCodec(shareRecords)
