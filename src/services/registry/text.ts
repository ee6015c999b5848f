/** JSON texts as the bytes of records and group messages. */

import { decodeUtf8 } from '../../protocol/utf8.ts'

/** Returns an empty string, which is not valid JSON, if the bytes are not UTF-8. */
export function textOf(bytes: Uint8Array): string {
  return decodeUtf8(bytes, 0, bytes.length) ?? ''
}

/** Undefined unless the text is a JSON object. */
export function parsedObject(text: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' && value !== null && !Array.isArray(value) ? { ...value } : undefined
  } catch {
    return undefined
  }
}
