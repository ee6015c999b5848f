/** Compares files and what readers received with the ledger. It sends no request and reads no clock. */

import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { type LogRecord, recordsAnywhere, storedRecords } from './batches.ts'
import { type Entry, type Ledger, METADATA_TOPIC } from './ledger.ts'

/** What a reader received while its position moved from `from` to `to`. */
export interface Reading {
  readonly from: number
  readonly to: number
  readonly records: readonly LogRecord[]
}

/** An acknowledged record that was not found. */
export interface Missing {
  readonly topic: string
  readonly record: LogRecord
}

/** Describes, for each log, the acknowledged records that are not in a node's segments. `counts` selects among them. */
export function missingRecords(
  ledger: Ledger,
  directory: string,
  counts: (topic: string, offset: number) => boolean = () => true,
): string[] {
  const missing = missingAmong(ledger, [directory], (topic) => [
    ...storedRecords(join(directory, `${topic}-0`)).values(),
  ])
  return describeMissing(missing.filter(({ topic, record }) => counts(topic, record.offset)))
}

/** The acknowledged records that are in no intact batch in any file of these nodes. */
export function recordsWithoutCopy(ledger: Ledger, directories: readonly string[]): Missing[] {
  return missingAmong(ledger, directories, (topic) => directories.flatMap((each) => recordsAnywhere(each, topic)))
}

/** One text for each topic. */
export function describeMissing(missing: readonly Missing[]): string[] {
  return [...new Set(missing.map(({ topic }) => topic))].map((name) => {
    const records = missing.filter(({ topic }) => topic === name).map(({ record }) => record)
    return `${name}: ${describeOffsets(records.sort((one, other) => one.offset - other.offset))}`
  })
}

function missingAmong(
  { topics, internal }: Ledger,
  directories: readonly string[],
  foundOf: (topic: string) => readonly LogRecord[],
): Missing[] {
  return Object.keys({ ...topics, ...internal }).flatMap((topic) => {
    const found = foundOf(topic)
    const ofClients = topics[topic]?.filter(({ state }) => state !== 'replaced' && state !== 'deleted')
    const isObsolete = topic === METADATA_TOPIC ? isInSnapshot(directories) : isReplacedIn(found)
    const ofBrokers = (internal[topic] ?? []).filter((record) => ofClients !== undefined || !isObsolete(record))
    return [...(ofClients ?? []), ...ofBrokers]
      .filter((record) => !found.some((each) => isSame(record, each)))
      .map((record) => ({ topic, record }))
  })
}

/** Describes the first thing that a reader with `read_committed` must not have experienced, if there is one. */
export function wrongReading(entries: readonly Entry[], { from, to, records }: Reading): string | undefined {
  for (const record of records) {
    const entry = entries.find(({ offset }) => offset === record.offset)
    if (entry === undefined || !isSame(entry, record)) {
      const original = entries.find((each) => isSame(each, { ...record, offset: each.offset }))
      if (original !== undefined) return `received the record of offset ${original.offset} at offset ${record.offset}`
      return `received other bytes than were written, at offset ${record.offset}`
    }
    if (entry.state === 'aborted' || entry.state === 'open') {
      return `received a record of an ${entry.state} transaction, at offset ${record.offset}`
    }
  }
  const received = new Set(records.map(({ offset }) => offset))
  const skipped = entries.filter(
    ({ offset, state }) => state === 'committed' && offset >= from && offset < to && !received.has(offset),
  )
  return skipped.length > 0 ? `silently skipped ${describeOffsets(skipped)}` : undefined
}

/** Whether an empty response holds back a committed record, although the high watermark is past all that was acknowledged. */
export function isStall({ topics, internal }: Ledger, topic: string, from: number, highWatermark: number): boolean {
  const entries = topics[topic]!
  const isAllCommitted = [...entries, ...(internal[topic] ?? [])].every(({ offset }) => offset < highWatermark)
  return (
    isAllCommitted &&
    entries.find(({ offset, state }) => state === 'open' || (state === 'committed' && offset >= from))?.state ===
      'committed'
  )
}

export function isSame(one: LogRecord, other: LogRecord | undefined): boolean {
  if (other === undefined || one.offset !== other.offset || one.timestamp !== other.timestamp) return false
  return one.key === other.key && one.value === other.value && one.headers.join('\n') === other.headers.join('\n')
}

function isReplacedIn(stored: readonly LogRecord[]): (record: LogRecord) => boolean {
  return (record) => stored.some(({ key, offset }) => key === record.key && offset > record.offset)
}

function isInSnapshot(directories: readonly string[]): (record: LogRecord) => boolean {
  const folders = directories.map((directory) => join(directory, `${METADATA_TOPIC}-0`))
  const names = folders.flatMap((folder) => (existsSync(folder) ? readdirSync(folder) : []))
  const end = Math.max(0, ...names.map((name) => Number(/^(\d+)-\d+\.checkpoint$/.exec(name)?.[1] ?? 0)))
  return ({ offset }) => offset < end
}

function describeOffsets(records: readonly LogRecord[]): string {
  if (records.length === 1) return `the record at offset ${records[0]!.offset}`
  return `${records.length} records from offset ${records[0]!.offset} to ${records.at(-1)!.offset}`
}
