/** What consumers say in JoinGroup and are assigned in SyncGroup, where it can be read; undefined where it cannot. */

import {
  consumerProtocolAssignment,
  type consumerProtocolSubscription,
  decodeConsumerProtocol,
  decodeSubscription,
} from '../../../protocol/consumer-protocol.ts'
import { ProtocolError } from '../../../protocol/protocol-error.ts'
import type { Decoded } from '../../../protocol/schema.ts'

export function readSubscription(metadata: Uint8Array): Decoded<typeof consumerProtocolSubscription> | undefined {
  return read(() => decodeSubscription(metadata))
}

export function readAssignment(assignment: Uint8Array): Decoded<typeof consumerProtocolAssignment> | undefined {
  return read(() => decodeConsumerProtocol(consumerProtocolAssignment, assignment))
}

function read<T>(decode: () => T): T | undefined {
  try {
    return decode()
  } catch (error) {
    if (error instanceof ProtocolError) return undefined
    throw error
  }
}
