/**
 * Decodes the subscriptions and assignments of consumers. The functions return undefined for bytes that cannot be
 * decoded.
 */

import { areSameBytes } from '../../../protocol/bytes.ts'
import {
  consumerProtocolAssignment,
  type consumerProtocolSubscription,
  decodeConsumerProtocol,
  decodeSubscription,
} from '../../../protocol/consumer-protocol.ts'
import { unlessMalformed } from '../../../protocol/protocol-error.ts'
import type { Decoded } from '../../../protocol/schema.ts'
import type { MemberProtocol } from './classic-member.ts'

/** The protocol type of consumers. The metadata of other types is opaque, and their groups cannot be upgraded. */
export const CONSUMERS = 'consumer'

/** Subscriptions that are decoded for one member at most. Clients offer two or three protocols. */
const PROTOCOLS_MAX = 16

export function readSubscription(metadata: Uint8Array): Decoded<typeof consumerProtocolSubscription> | undefined {
  return unlessMalformed(() => decodeSubscription(metadata))
}

/** The topics that a member subscribes to in any of its protocols. Returns undefined if a subscription cannot be decoded. */
export function subscribedTopics(protocols: readonly MemberProtocol[]): readonly string[] | undefined {
  let topics: readonly string[] = []
  for (const [at, { metadata }] of protocols.entries()) {
    if (at > 0 && areSameBytes(metadata, protocols[at - 1]!.metadata)) continue
    const more = at < PROTOCOLS_MAX ? readSubscription(metadata)?.topics : undefined
    if (more === undefined) return undefined
    topics = at === 0 ? more : [...new Set([...topics, ...more])]
  }
  return topics
}

export function readAssignment(assignment: Uint8Array): Decoded<typeof consumerProtocolAssignment> | undefined {
  return unlessMalformed(() => decodeConsumerProtocol(consumerProtocolAssignment, assignment))
}
