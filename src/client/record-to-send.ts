/** Converts the record that a producer is given into the input of a batch: text becomes UTF-8, and objects become JSON. */

import type { RecordInput } from '../protocol/record-batch-encode.ts'
import { utf8Length, writeUtf8 } from '../protocol/utf8.ts'

/** A record to send. */
export interface ProducerRecord<Json = never> {
  readonly topic: string
  /** Default: chosen by the key, or the topic's sticky partition if there is no key. */
  readonly partition?: number
  /** Text is written as UTF-8 and an object as JSON, here and in the value and the headers. Default null. */
  readonly key?: Uint8Array | string | null | Json
  readonly value: Uint8Array | string | null | Json
  readonly headers?: readonly { readonly key: string; readonly value: Uint8Array | string | null | Json }[]
  /** Milliseconds since the Unix epoch. Default: now, by the wall clock. */
  readonly timestampMs?: number
}

/** Returns the converted record, or the reason why it cannot be sent. JavaScript callers can pass anything. */
export function recordToSend(record: ProducerRecord<object>, timestamp: number): RecordInput | string {
  const key = bytesOf(record.key ?? null)
  const value = bytesOf(record.value ?? null)
  if (key === undefined) return problemOf('key', record.key)
  if (value === undefined) return problemOf('value', record.value)
  if (record.headers === undefined) return { timestamp, key, value }
  if (!Array.isArray(record.headers)) return 'its headers are not a list such as [{ key, value }]'
  const headers = []
  for (const header of record.headers) {
    const bytes = bytesOf(header.value)
    if (bytes === undefined) return problemOf(`header ${header.key}`, header.value)
    headers.push({ key: header.key, value: bytes })
  }
  return { timestamp, key, value, headers }
}

/** Returns undefined if the content cannot be sent. */
function bytesOf(content: unknown): Uint8Array | null | undefined {
  if (content === null || content instanceof Uint8Array) return content
  if (ArrayBuffer.isView(content)) return content as Uint8Array
  if (typeof content === 'object') return bytesOf(jsonOf(content))
  if (typeof content !== 'string') return undefined
  const length = utf8Length(content)
  if (length < 0) return undefined
  const bytes = new Uint8Array(length)
  writeUtf8(content, bytes, 0)
  return bytes
}

/** Returns undefined if JSON cannot hold the object. A Map or a Promise, for example, would silently become `{}`. */
function jsonOf(content: object): string | undefined {
  if (!['Object', 'Array'].includes(classOf(content)) && !('toJSON' in content)) return undefined
  try {
    return JSON.stringify(content)
  } catch {
    // It has a cycle or a BigInt, or its toJSON threw.
    return undefined
  }
}

function classOf(content: unknown): string {
  return Object.prototype.toString.call(content).slice('[object '.length, -1)
}

function problemOf(field: string, content: unknown): string {
  if (typeof content === 'object') return `its ${field} (${classOf(content)}) cannot be written as JSON`
  const what = typeof content === 'string' ? 'text with half a surrogate pair' : typeof content
  return `its ${field} is ${what}; text, bytes, null and objects can be sent`
}
