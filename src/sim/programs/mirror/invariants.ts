/**
 * The guarantees of a mirror, as functions of two logs. Every value is written once, so it identifies its record.
 * Source: KIP-382; KAFKA-12468 and KAFKA-13659 for translated offsets.
 */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import { decodeUtf8 } from '../../../protocol/utf8.ts'

export const IN_ORDER = 'mirrored records keep their order'
export const ENDS_IN_ORDER = 'the last copies are in order'
export const CATCHES_UP = 'the mirror catches up'
export const NEVER_SKIPS = 'translated offsets skip nothing'
export const NO_LOOPS = 'mirrored records do not come back'

/** Values of records that another producer wrote into a copy begin with this. */
export const FOREIGN = 'foreign'

export interface Entry {
  readonly offset: number
  /** For a tombstone, it names the key. */
  readonly value: string
  /** Key, timestamp and headers. */
  readonly rest: string
}

/** One partition and its copy. */
export interface Logs {
  readonly original: readonly Entry[]
  readonly copy: readonly Entry[]
}

type Content = Pick<ConsumedRecord, 'offset' | 'key' | 'value' | 'timestampMs' | 'headers'>

export function entryOf({ offset, key, value, timestampMs, headers }: Content): Entry {
  const text = (bytes: Uint8Array | null): string | null => bytes && decodeUtf8(bytes)!
  const rest = JSON.stringify([text(key), timestampMs, ...headers.map((header) => [header.key, text(header.value)])])
  return { offset, value: text(value) ?? `the tombstone of ${text(key)}`, rest }
}

/** Checks that the copy, without duplicates and foreign records, is an unchanged prefix of the original. */
export function orderProblem({ original, copy }: Logs): string | undefined {
  const seen = new Set<string>()
  for (const { offset, value, rest } of copy) {
    if (value.startsWith(FOREIGN) || seen.has(value)) continue
    const due = original[seen.size]
    if (due?.value !== value) return `offset ${offset} has ${value}; expected ${due?.value ?? 'nothing'}`
    if (due.rest !== rest) return `offset ${offset} has ${value} with "${rest}" in place of "${due.rest}"`
    seen.add(value)
  }
  return undefined
}

/** Checks that the last copy of each record follows that of the one before it. Compaction then leaves the newest value of any key. */
export function staleProblem({ original, copy }: Logs): string | undefined {
  const lastOffsets = new Map(copy.map(({ value, offset }) => [value, offset]))
  for (const [index, { value }] of original.entries()) {
    const older = original[index - 1]?.value
    const offset = older === undefined ? -1 : (lastOffsets.get(older) ?? -1)
    if (offset > (lastOffsets.get(value) ?? Infinity))
      return `offset ${offset} repeats ${older} after the last copy of ${value}`
  }
  return undefined
}

/** The first record that a consumer misses if it reads the original below one offset and the copy from another. */
export function skippedForward({ original, copy }: Logs, inOriginal: number, inCopy: number): Entry | undefined {
  const ahead = new Set(copy.filter(({ offset }) => offset >= inCopy).map(({ value }) => value))
  return original.find(({ offset, value }) => offset >= inOriginal && !ahead.has(value))
}

/**
 * The same while the copy still grows, for the consumer's next record alone. That may yet be copied, unless the copy just before the
 * consumer is of that record or a later one.
 */
export function overtaken(logs: Logs, inOriginal: number, inCopy: number): Entry | undefined {
  const before = logs.copy.findLast(({ offset, value }) => offset < inCopy && !value.startsWith(FOREIGN))
  const reached = logs.original.find(({ value }) => value === before?.value)?.offset ?? -1
  const next = logs.original.find(({ offset }) => offset >= inOriginal && offset <= reached)
  return next && skippedForward({ ...logs, original: [next] }, inOriginal, inCopy)
}

/** The first record that a consumer misses if it goes back from the copy to the original. */
export function skippedBackward({ original, copy }: Logs, inCopy: number, inOriginal: number): Entry | undefined {
  const read = new Set(copy.filter(({ offset }) => offset < inCopy).map(({ value }) => value))
  return original.find(({ offset, value }) => offset < inOriginal && !read.has(value))
}

/** The first record of a log that is a duplicate, or that was written to a copy. */
export function repeated(log: readonly Entry[]): Entry | undefined {
  const seen = new Set<string>()
  return log.find(({ value }) => value.startsWith(FOREIGN) || seen.size === seen.add(value).size)
}
