/**
 * Control records, which brokers write between the data and consumers never see.
 *
 * The key is `[version i16][type i16]`; further bytes are ignored. The value depends on the type:
 * - ABORT, COMMIT: `[version i16][coordinator epoch i32]`, the end of a transaction in one partition (KIP-98).
 * - The other types belong to the metadata log and its snapshots; see `quorum-control-records.ts`.
 *
 * Unknown types are skipped, as in Kafka's clients.
 */

import type { Crc32c } from '../compression/crc32c.ts'
import { assert } from '../world/assert.ts'
import { encodeMessage } from './codec.ts'
import { Reader } from './reader.ts'
import { encodeBatch } from './record-batch-encode.ts'
import { RecordCursor } from './records.ts'
import { int32, message } from './schema.ts'

/** The types by name. */
export const CONTROL_TYPES = Object.freeze({
  ABORT: 0,
  COMMIT: 1,
  LEADER_CHANGE: 2,
  SNAPSHOT_HEADER: 3,
  SNAPSHOT_FOOTER: 4,
  KRAFT_VERSION: 5,
  KRAFT_VOTERS: 6,
} as const)
export type ControlType = keyof typeof CONTROL_TYPES

const CONTROL_KEY_VERSION = 0

/** The value of an ABORT or COMMIT, after its version. */
export const endTxnMarker = message(
  { name: 'EndTxnMarker', versions: '0', flexible: 'none' },
  { coordinatorEpoch: int32({ versions: '0+' }) },
)

/** An ABORT or COMMIT to write. */
export interface EndTxnMarkerInput {
  readonly type: 'ABORT' | 'COMMIT'
  readonly producerId: number
  readonly producerEpoch: number
  readonly coordinatorEpoch: number
  /** Milliseconds since the Unix epoch. */
  readonly timestamp: number
}

/** The contents of an ABORT or COMMIT marker, apart from the batch header. */
export interface EndTxnMarker {
  readonly isAborted: boolean
  readonly coordinatorEpoch: number
  /** Milliseconds since the Unix epoch. */
  readonly timestamp: number
}

/**
 * Reads the marker in the control batch at `at`. Returns undefined if the batch belongs to the quorum, was emptied by
 * compaction, or is damaged.
 */
export function readEndTxnMarker(bytes: Uint8Array, at: number): EndTxnMarker | undefined {
  const record = new RecordCursor(bytes, at)
  if (!record.next() || record.keyLength < 4 || record.valueLength < 6) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const type = view.getInt16(record.keyStart + 2)
  if (type !== CONTROL_TYPES.ABORT && type !== CONTROL_TYPES.COMMIT) return undefined
  const coordinatorEpoch = view.getInt32(record.valueStart + 2)
  return { isAborted: type === CONTROL_TYPES.ABORT, coordinatorEpoch, timestamp: record.timestamp }
}

/** Returns the type in a control record's key, or undefined if it is unknown. Errors: `ProtocolError`. */
export function decodeControlType(key: Uint8Array | null): ControlType | undefined {
  const reader = new Reader(key ?? new Uint8Array(0))
  const version = reader.int16()
  if (version < CONTROL_KEY_VERSION) reader.fail('MALFORMED', `version ${version} of a control record's key`)
  const number = reader.int16()
  for (const [name, value] of Object.entries(CONTROL_TYPES)) if (value === number) return name as ControlType
  return undefined
}

/** A batch with the one control record that ends a transaction, at base offset 0. */
export function encodeEndTxnMarker(marker: EndTxnMarkerInput, crc32c: Crc32c): Uint8Array {
  const { type, producerId, producerEpoch, coordinatorEpoch, timestamp } = marker
  assert(producerId >= 0 && producerEpoch >= 0, 'a transaction that ends has a producer')
  const body = encodeMessage(endTxnMarker, 0, { coordinatorEpoch })
  const value = new Uint8Array(2 + body.length)
  value.set(body, 2)
  const records = [{ timestamp, key: controlKey(type), value }]
  return encodeBatch(
    { baseOffset: 0, producerId, producerEpoch, isTransactional: true, isControl: true, records },
    crc32c,
  )
}

/** The key of a control record of this type. */
export function controlKey(type: ControlType): Uint8Array {
  return Uint8Array.of(0, CONTROL_KEY_VERSION, 0, CONTROL_TYPES[type])
}
