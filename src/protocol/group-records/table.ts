/**
 * The record types of `__consumer_offsets`, and their framing:
 *
 * key: `[type i16][body]`, value: `[version i16][body]`, or null for a tombstone.
 *
 * Other types (share groups, streams groups) are not an error. They are not decoded, and compaction and replication
 * keep them. Source: Apache Kafka's `CoordinatorRecordSerde` and the definitions of its group coordinator.
 */

import { readMessage } from '../codec.ts'
import { decodeVersioned, encodePrefixed } from '../coordinator-records.ts'
import { Reader } from '../reader.ts'
import type { Decoded, Encodable, Message } from '../schema.ts'
import {
  consumerGroupCurrentMemberAssignmentKey,
  consumerGroupCurrentMemberAssignmentValue,
} from './consumer-group-current-member-assignment.ts'
import { consumerGroupMemberMetadataKey, consumerGroupMemberMetadataValue } from './consumer-group-member-metadata.ts'
import { consumerGroupMetadataKey, consumerGroupMetadataValue } from './consumer-group-metadata.ts'
import {
  consumerGroupPartitionMetadataKey,
  consumerGroupPartitionMetadataValue,
} from './consumer-group-partition-metadata.ts'
import {
  consumerGroupRegularExpressionKey,
  consumerGroupRegularExpressionValue,
} from './consumer-group-regular-expression.ts'
import {
  consumerGroupTargetAssignmentMemberKey,
  consumerGroupTargetAssignmentMemberValue,
} from './consumer-group-target-assignment-member.ts'
import {
  consumerGroupTargetAssignmentMetadataKey,
  consumerGroupTargetAssignmentMetadataValue,
} from './consumer-group-target-assignment-metadata.ts'
import { groupMetadataKey, groupMetadataValue } from './group-metadata.ts'
import { legacyOffsetCommitKey, legacyOffsetCommitValue } from './legacy-offset-commit.ts'
import { offsetCommitKey, offsetCommitValue } from './offset-commit.ts'

/** The schemas by the names of the types, in the order of their numbers. */
export const groupRecords = Object.freeze({
  LegacyOffsetCommit: { key: legacyOffsetCommitKey, value: legacyOffsetCommitValue },
  OffsetCommit: { key: offsetCommitKey, value: offsetCommitValue },
  GroupMetadata: { key: groupMetadataKey, value: groupMetadataValue },
  ConsumerGroupMetadata: { key: consumerGroupMetadataKey, value: consumerGroupMetadataValue },
  ConsumerGroupPartitionMetadata: {
    key: consumerGroupPartitionMetadataKey,
    value: consumerGroupPartitionMetadataValue,
  },
  ConsumerGroupMemberMetadata: { key: consumerGroupMemberMetadataKey, value: consumerGroupMemberMetadataValue },
  ConsumerGroupTargetAssignmentMetadata: {
    key: consumerGroupTargetAssignmentMetadataKey,
    value: consumerGroupTargetAssignmentMetadataValue,
  },
  ConsumerGroupTargetAssignmentMember: {
    key: consumerGroupTargetAssignmentMemberKey,
    value: consumerGroupTargetAssignmentMemberValue,
  },
  ConsumerGroupCurrentMemberAssignment: {
    key: consumerGroupCurrentMemberAssignmentKey,
    value: consumerGroupCurrentMemberAssignmentValue,
  },
  ConsumerGroupRegularExpression: {
    key: consumerGroupRegularExpressionKey,
    value: consumerGroupRegularExpressionValue,
  },
})

type Schemas = typeof groupRecords

/** The name of a type. */
export type GroupRecordType = keyof Schemas

/** A decoded record. Fields that its version lacks have their defaults. The value is null for a tombstone. */
export type GroupRecord = {
  readonly [T in GroupRecordType]: {
    readonly type: T
    readonly key: Decoded<Schemas[T]['key']>
    readonly value: ({ readonly version: number } & Decoded<Schemas[T]['value']>) | null
  }
}[GroupRecordType]

/** A record to encode: fields of its value that have a default may be left out. Every `GroupRecord` is one. */
export type GroupRecordInput = {
  readonly [T in GroupRecordType]: {
    readonly type: T
    readonly key: Encodable<Schemas[T]['key']>
    readonly value: ({ readonly version: number } & Encodable<Schemas[T]['value']>) | null
  }
}[GroupRecordType]

/** Keys have only one version. Their prefix is the type, not a version. */
const KEY_VERSION = 0

const namesByNumber: ReadonlyMap<number | undefined, GroupRecordType> = new Map(
  Object.entries(groupRecords).map(([name, { key }]) => [key.apiKey, name as GroupRecordType]),
)

/** A record's key and value. Errors: `ProtocolError` for a version that does not exist or cannot carry the fields. */
export function encodeGroupRecord({ type, key, value }: GroupRecordInput): {
  readonly key: Uint8Array
  readonly value: Uint8Array | null
} {
  const schemas: { readonly key: Message; readonly value: Message } = groupRecords[type]
  // The casts are safe, because the type selects the schemas.
  const keyBytes = encodePrefixed(schemas.key.apiKey!, schemas.key, KEY_VERSION, key as Encodable<Message>)
  if (value === null) return { key: keyBytes, value: null }
  const { min, max } = schemas.value.versions
  // If the schema has only one version, `version` may be an ordinary field of the value.
  const version = min === max ? min : value.version
  return { key: keyBytes, value: encodePrefixed(version, schemas.value, version, value as Encodable<Message>) }
}

/**
 * Decodes a record, or returns undefined if its type is unknown. Errors: `ProtocolError`, with the code
 * `UNSUPPORTED_VERSION` for a newer version of a known type.
 */
export function decodeGroupRecord(key: Uint8Array, value: Uint8Array | null): GroupRecord | undefined {
  const keyReader = new Reader(key)
  const type = namesByNumber.get(keyReader.int16())
  if (type === undefined) return undefined
  const schemas: { readonly key: Message; readonly value: Message } = groupRecords[type]
  const keyFields = readMessage(schemas.key, KEY_VERSION, keyReader)
  keyReader.expectEnd(schemas.key.name)
  return { type, key: keyFields, value: value === null ? null : decodeVersioned(schemas.value, value) } as GroupRecord
}
