/** JSON texts as the bytes of records and group messages. */

import { decodeUtf8, utf8Length, writeUtf8 } from '../../protocol/utf8.ts'

/** The text must be valid Unicode, as all output of `JSON.stringify` is. */
export function bytesOf(text: string): Uint8Array {
  const bytes = new Uint8Array(utf8Length(text))
  writeUtf8(text, bytes, 0)
  return bytes
}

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
