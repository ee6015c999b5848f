/** Generates member ids in Kafka's format: a name followed by a UUID. */

import { drawBytes, type Random } from '../../../world/random.ts'
import { shortened } from './shortened.ts'

/** `name` is the client id, or the instance id of a static member. */
export function newMemberId(random: Random, name: string): string {
  const bytes = drawBytes(random, 16)
  bytes[6] = (bytes[6]! & 0x0f) | 0x40
  bytes[8] = (bytes[8]! & 0x3f) | 0x80
  const digits = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')
  return `${shortened(name)}-${digits.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')}`
}
