/** The checksum of a shard's result. It covers the values, not the text, so a file may be reformatted. */

import { createHash } from 'node:crypto'
import { isObject } from '../world/checks.ts'

export function isUnchanged(json: object, checksum: unknown): boolean {
  try {
    return checksumOf(json) === checksum
  } catch (error) {
    // The value is nested too deeply for `JSON.stringify`.
    if (error instanceof RangeError) return false
    throw error
  }
}

/** Does not depend on the order of fields. */
export function checksumOf(json: object): string {
  const text = JSON.stringify(json, (_name, value: unknown) =>
    isObject(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value,
  )
  return createHash('sha256').update(text).digest('hex').slice(0, 16)
}
