/**
 * The content of the workloads' records, which lets a reader verify every record against what was sent.
 *
 * A record's bytes are a function of its value (its id in the history), its timestamp and its key:
 *
 *   content := value ' ' timestamp ' ' key ' ' filler      value := operation '.' index [('r' | 't') attempt] ['@' timestamp]
 *
 * The filler consists of letters derived from the value. It pads the record to a size derived from the operation,
 * between 20 bytes and 2 KiB, unless the text before it is already longer. All text is ASCII. A tombstone has no value,
 * so its content is in the header `says`, without the filler. A transformed record (`t`) has no filler either, so that
 * it fits into every topic.
 */

import type { TimestampType } from '../../protocol/record-batch.ts'
import type { RecordHeader } from '../../protocol/records.ts'
import { decodeUtf8, writeUtf8 } from '../../protocol/utf8.ts'
import { assert } from '../../world/assert.ts'
import { scramble } from '../../world/scramble.ts'
import type { Value } from '../history/operation.ts'

/** The parts that a value encodes. */
export interface ValueParts {
  /** The planned operation that wrote it. */
  readonly operationId: number
  /** Its place among the records of that operation, from 0. */
  readonly index: number
  /** The number of earlier failed attempts to send the same message. */
  readonly attempt: number
  /** The record's timestamp in milliseconds, in values that carry it. */
  readonly timestampMs: number | undefined
}

/** A record as it is sent, and as it must come back. */
export interface RecordContent {
  readonly value: Value
  /** Milliseconds since the Unix epoch. */
  readonly timestampMs: number
  /** ASCII without spaces. */
  readonly key: string
  /** Whether the record is a tombstone. Default false. */
  readonly isDeletion?: boolean
}

/** A record as a consumer returns it. */
export interface ReceivedContent {
  readonly timestampMs: number
  /** With LogAppendTime the timestamp is the broker's, so it is not verified. Default: CreateTime. */
  readonly timestampType?: TimestampType
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers?: readonly RecordHeader[]
}

/** The name of the header that holds the content of a tombstone. */
const saying = 'says'

/** Builds the value of a record. Pass the timestamp only if the history needs it. */
export function recordValue(
  operationId: number,
  index: number,
  more: { attempt?: number; timestampMs?: number } = {},
): string {
  const { attempt = 0, timestampMs } = more
  const again = attempt === 0 ? '' : `r${attempt}`
  return `${operationId}.${index}${again}${timestampMs === undefined ? '' : `@${timestampMs}`}`
}

/** The value of a record that was derived from another. `attempt` tells apart the results of the same input. */
export function transformedValue({ operationId, index }: ValueParts, attempt: number): string {
  return `${operationId}.${index}t${attempt}`
}

const valuePattern = /^(\d+)\.(\d+)(?:[rt](\d+))?(?:@(-?\d+))?$/

/** Parses a value. Returns undefined if it is not one of ours, as for a corrupt record. */
export function partsOf(value: Value): ValueParts | undefined {
  const match = valuePattern.exec(String(value))
  if (match === null) return undefined
  const [, operationId, index, attempt, timestampMs] = match
  return {
    operationId: Number(operationId),
    index: Number(index),
    attempt: Number(attempt ?? 0),
    timestampMs: timestampMs === undefined ? undefined : Number(timestampMs),
  }
}

/** The bytes of a record's value. */
export function encodeContent(content: RecordContent): Uint8Array {
  const parts = partsOf(content.value)
  assert(parts !== undefined, 'the value of a record is made by recordValue')
  const head = headOf(content)
  const bytes = new Uint8Array(lengthOf(head, content.value, parts))
  writeUtf8(head, bytes, 0)
  let state = fillerSeed(parts)
  for (let index = head.length; index < bytes.length; index++) {
    state = nextFiller(state)
    bytes[index] = fillerLetter(state)
  }
  return bytes
}

/** Value and headers of a record as it is sent. */
export function encodeRecord(content: RecordContent): Pick<ReceivedContent, 'value' | 'headers'> {
  if (content.isDeletion !== true) return { value: encodeContent(content) }
  return { value: null, headers: [{ key: saying, value: encodeKey(headOf(content)) }] }
}

/** The bytes of a record's key. */
export function encodeKey(key: string): Uint8Array {
  const bytes = new Uint8Array(key.length)
  writeUtf8(key, bytes, 0)
  return bytes
}

/**
 * Returns the value of a record that was read. If its bytes, key or create time differ from what was sent with that
 * value, it returns a text that is no record's value.
 */
export function decodeContent(received: ReceivedContent): Value {
  const { key, headers } = received
  const said = headers?.find((header) => header.key === saying)?.value
  const bytes = received.value ?? said ?? null
  if (bytes === null || key === null) return `corrupt: ${bytes === null ? 'no value' : 'no key'}`
  const headEnd = endOfHead(bytes)
  const head = decodeUtf8(bytes, 0, headEnd)?.split(' ')
  const [value, timestamp, name] = head ?? []
  if (value === undefined || timestamp === undefined || name === undefined) return corrupt(bytes, 'content')
  const expected = { value, timestampMs: Number(timestamp), key: name }
  const isSent = received.value === null ? isText(bytes, headOf(expected)) : isContent(bytes, expected)
  if (!isSent) return corrupt(bytes, 'content')
  if (!isText(key, name)) return corrupt(key, `key of ${value}`)
  return received.timestampType === 'LogAppendTime' || received.timestampMs === expected.timestampMs
    ? value
    : `corrupt: timestamp ${received.timestampMs} of ${value}`
}

function lengthOf(head: string, value: Value, { operationId }: ValueParts): number {
  return String(value).includes('t') ? head.length : Math.max(head.length, sizeOf(operationId))
}

/** Most records are small. One operation in four writes larger ones. */
function sizeOf(operationId: number): number {
  const drawn = scramble(operationId + 0x51ed)
  return drawn % 4 === 0 ? 256 + ((drawn >>> 2) % 1793) : 20 + ((drawn >>> 2) % 236)
}

function headOf({ value, timestampMs, key }: RecordContent): string {
  return `${value} ${timestampMs} ${key} `
}

/**
 * Whether the bytes equal the result of `encodeContent`. They are compared in place, because this runs for every record
 * that is read.
 */
function isContent(bytes: Uint8Array, expected: RecordContent): boolean {
  const parts = partsOf(expected.value)
  if (parts === undefined) return false
  const head = headOf(expected)
  if (bytes.length !== lengthOf(head, expected.value, parts) || !startsWith(bytes, head)) return false
  let state = fillerSeed(parts)
  for (let index = head.length; index < bytes.length; index++) {
    state = nextFiller(state)
    if (bytes[index] !== fillerLetter(state)) return false
  }
  return true
}

function fillerSeed({ operationId, index, attempt }: ValueParts): number {
  // Xorshift stays at zero forever.
  return scramble(scramble(operationId) ^ scramble(index + 1) ^ attempt) | 1
}

/** One step of xorshift. */
function nextFiller(state: number): number {
  let next = state ^ (state << 13)
  next ^= next >>> 17
  return next ^ (next << 5)
}

function fillerLetter(state: number): number {
  return 0x61 + ((state >>> 0) % 26)
}

/** The index of the third space, or the length if there are fewer spaces. */
function endOfHead(bytes: Uint8Array): number {
  let spaces = 0
  for (let index = 0; index < bytes.length; index++) {
    if (bytes[index] === 0x20) spaces++
    if (spaces === 3) return index
  }
  return bytes.length
}

/** Whether the bytes are the ASCII text. */
function isText(bytes: Uint8Array, text: string): boolean {
  return bytes.length === text.length && startsWith(bytes, text)
}

function startsWith(bytes: Uint8Array, text: string): boolean {
  for (let index = 0; index < text.length; index++) if (bytes[index] !== text.charCodeAt(index)) return false
  return true
}

function corrupt(bytes: Uint8Array, what: string): Value {
  const hex = Array.from(bytes.subarray(0, 16), (byte) => byte.toString(16).padStart(2, '0')).join('')
  return `corrupt: ${what}, ${bytes.length} bytes, ${hex}${bytes.length > 16 ? '…' : ''}`
}
