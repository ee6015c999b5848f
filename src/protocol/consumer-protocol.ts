/**
 * The consumer protocol of classic groups: subscriptions, which are the metadata of JoinGroup, and
 * assignments, which are the payload of SyncGroup. Both are `[version i16][body]`, in versions 0 to 3:
 * - 1: the partitions that the member owns (KIP-429).
 * - 2: the generation in which it got them (KIP-792).
 * - 3: the member's rack (KIP-881).
 *
 * The broker reads only the topics of a subscription. Newer versions only append fields, so they are read
 * as the newest known one. Other protocol types, such as Kafka Connect's, use different payloads.
 */

import { readMessage, writeMessage } from './codec.ts'
import { ProtocolError } from './protocol-error.ts'
import { Reader } from './reader.ts'
import { array, bytes, type Decoded, type Encodable, int32, type Message, message, string } from './schema.ts'
import { Writer } from './writer.ts'

/** The schema of a subscription. */
export const consumerProtocolSubscription = message(
  { name: 'ConsumerProtocolSubscription', versions: '0-3', flexible: 'none' },
  {
    topics: array('string', { versions: '0+' }),
    userData: bytes({ versions: '0+', nullable: '0+', default: null }),
    ownedPartitions: array(
      {
        topic: string({ versions: '1+', mapKey: true }),
        partitions: array('int32', { versions: '1+' }),
      },
      { versions: '1+', ignorable: true },
    ),
    generationId: int32({ versions: '2+', default: -1, ignorable: true }),
    rackId: string({ versions: '3+', nullable: '3+', default: null, ignorable: true }),
  },
)

/** The schema of an assignment. */
export const consumerProtocolAssignment = message(
  { name: 'ConsumerProtocolAssignment', versions: '0-3', flexible: 'none' },
  {
    assignedPartitions: array(
      {
        topic: string({ versions: '0+', mapKey: true }),
        partitions: array('int32', { versions: '0+' }),
      },
      { versions: '0+' },
    ),
    userData: bytes({ versions: '0+', nullable: '0+', default: null }),
  },
)

/** Encodes a subscription or an assignment, prefixed by its version. */
export function encodeConsumerProtocol<M extends Message>(schema: M, version: number, value: Encodable<M>): Uint8Array {
  const writer = new Writer({ splits: false })
  writer.int16(version)
  writeMessage(schema, version, value, writer)
  return writer.whole()
}

/** Reads the version prefix of a subscription or an assignment. Errors: `ProtocolError`. */
export function consumerProtocolVersion(bytes: Uint8Array): number {
  return new Reader(bytes).int16()
}

/**
 * A subscription, read as version 0 if it lacks the fields of the version that it claims: kafka-go sends the fields of
 * version 0 as version 1. Errors: `ProtocolError`.
 */
export function decodeSubscription(bytes: Uint8Array): Decoded<typeof consumerProtocolSubscription> {
  try {
    return decodeConsumerProtocol(consumerProtocolSubscription, bytes)
  } catch (error) {
    if (!(error instanceof ProtocolError) || consumerProtocolVersion(bytes) <= 0) throw error
    return readMessage(consumerProtocolSubscription, 0, new Reader(bytes, 2))
  }
}

/** Decodes a subscription or an assignment. Errors: `ProtocolError`. */
export function decodeConsumerProtocol<M extends Message>(schema: M, bytes: Uint8Array): Decoded<M> {
  const reader = new Reader(bytes)
  const version = reader.int16()
  if (version < 0) reader.fail('UNSUPPORTED_VERSION', `version ${version} of a ${schema.name}`, 0)
  return readMessage(schema, Math.min(version, schema.versions.max), reader)
}
