import type { Field } from '../../../src/protocol/field.ts'

const OWN_TAG_MIN = 10_000

/** Whether only samsa has this tagged field. Kafka skips it when it reads a message, and writes it again unchanged. */
export function isOwnField({ tag }: Field): boolean {
  return (tag ?? 0) >= OWN_TAG_MIN
}
