/**
 * Compares the records that a test expects with those in a topic. Only the given fields are compared.
 *
 * A string is compared with the bytes as UTF-8, bytes with bytes, and null with null. An asymmetric matcher, such as
 * `expect.stringMatching(…)`, receives the text. Any other object is compared with the text parsed as JSON.
 */

import type { ConsumedRecord } from '../../client/fetched-records.ts'
import { jsonIn } from '../../world/caught.ts'
import { checkFields, type FieldKinds } from '../checked-fields.ts'

/** Text, bytes, null, an asymmetric matcher of a test framework, or an object that is compared as JSON. */
export type ExpectedContent = string | Uint8Array | null | object

/** Only the given fields are compared. */
export interface ExpectedRecord {
  readonly key?: ExpectedContent
  readonly value?: ExpectedContent
  /** The record must have exactly these headers, in any order. */
  readonly headers?: Readonly<Record<string, ExpectedContent>>
  readonly partition?: number
  readonly offset?: number
  /** Milliseconds since the Unix epoch. */
  readonly timestampMs?: number
}

const fields: FieldKinds<ExpectedRecord> = {
  key: 'anything',
  value: 'anything',
  headers: 'an object',
  partition: 'anything',
  offset: 'anything',
  timestampMs: 'anything',
}

/** Refuses unknown fields, which could never match. @throws {ClusterError} */
export function checkExpected(expected: readonly ExpectedRecord[]): void {
  for (const record of expected) checkFields(record, 'an expected record', fields)
}

/** A test framework's placeholder for part of a value: `expect.any(Number)`. */
interface AsymmetricMatcher {
  asymmetricMatch(actual: unknown): boolean
}

export function isMatcher(value: unknown): value is AsymmetricMatcher {
  return (
    typeof value === 'object' && typeof (value as Partial<AsymmetricMatcher> | null)?.asymmetricMatch === 'function'
  )
}

/** A test framework's comparison. */
export type Equals = (actual: unknown, expected: unknown) => boolean

/** Whether the record is as expected. */
export function isExpected(record: ConsumedRecord, expected: ExpectedRecord, equals: Equals): boolean {
  return equals(shownAs(record, expected), wanted(expected))
}

/** Reduces a record to the expected fields, in the same form, so that a diff can be shown. */
export function shownAs(record: ConsumedRecord, expected: ExpectedRecord | undefined): object {
  const { key, value, headers, partition, offset, timestampMs } = record
  if (expected === undefined) return { key: decodeNullable(key), value: decodeNullable(value) }
  return {
    ...(expected.key === undefined ? {} : { key: contentAs(key, expected.key) }),
    ...(expected.value === undefined ? {} : { value: contentAs(value, expected.value) }),
    ...(expected.headers === undefined ? {} : { headers: headersAs(headers, expected.headers) }),
    ...(expected.partition === undefined ? {} : { partition }),
    ...(expected.offset === undefined ? {} : { offset }),
    ...(expected.timestampMs === undefined ? {} : { timestampMs }),
  }
}

/** The expected record without its undefined fields. */
export function wanted(expected: ExpectedRecord): object {
  return Object.fromEntries(Object.entries(expected).filter(([, value]) => value !== undefined))
}

function headersAs(
  headers: ConsumedRecord['headers'],
  expected: Readonly<Record<string, ExpectedContent>>,
): Record<string, unknown> {
  return Object.fromEntries(headers.map(({ key, value }) => [key, contentAs(value, expected[key] ?? '')]))
}

function contentAs(bytes: Uint8Array | null, expected: ExpectedContent): unknown {
  if (bytes === null || expected instanceof Uint8Array) return bytes
  const text = decodeNullable(bytes)
  if (expected === null || typeof expected === 'string' || isMatcher(expected)) return text
  return parsed(text)
}

function decodeNullable(bytes: Uint8Array | null): string | null {
  return bytes === null ? null : new TextDecoder().decode(bytes)
}

/** Parses the text as JSON. Returns the text itself if it is not JSON. */
function parsed(text: string | null): unknown {
  const value = jsonIn(text ?? 'null')
  return value === undefined ? text : value
}
