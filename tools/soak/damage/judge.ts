/** Compares files and what readers received with the ledger. It sends no request and reads no clock. */

import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { type LogRecord, storedRecords } from './batches.ts'
import { type Entry, type Ledger, METADATA_TOPIC } from './ledger.ts'

/** What a reader received while its position moved from `from` to `to`. */
export interface Reading {
  readonly from: number
  readonly to: number
  readonly records: readonly LogRecord[]
}

/** Describes, for each log, the acknowledged records that are not in a node's files. `counts` selects among them. */
export function missingRecords(
  { topics, internal }: Ledger,
  directory: string,
  counts: (topic: string, offset: number) => boolean = () => true,
): string[] {
  const ofClients = Object.entries(topics).map(([topic, entries]) => {
    const stored = storedRecords(join(directory, `${topic}-0`))
    const due = entries.filter(({ state }) => state !== 'replaced' && state !== 'deleted')
    return { topic, missing: due.filter((entry) => !isSame(entry, stored.get(entry.offset))) }
  })
  const ofBrokers = Object.entries(internal).map(([topic, records]) => {
    const folder = join(directory, `${topic}-0`)
    const stored = storedRecords(folder)
    const isObsolete = topic === METADATA_TOPIC ? isInSnapshot(folder) : isReplacedIn([...stored.values()])
    return { topic, missing: records.filter((each) => !isSame(each, stored.get(each.offset)) && !isObsolete(each)) }
  })
  return [...ofClients, ...ofBrokers]
    .map(({ topic, missing }) => ({ topic, missing: missing.filter(({ offset }) => counts(topic, offset)) }))
    .filter(({ missing }) => missing.length > 0)
    .map(({ topic, missing }) => `${topic}: ${describeOffsets(missing)}`)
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

export function isSame(one: LogRecord, other: LogRecord | undefined): boolean {
  if (other === undefined || one.offset !== other.offset || one.timestamp !== other.timestamp) return false
  return one.key === other.key && one.value === other.value && one.headers.join('\n') === other.headers.join('\n')
}

function isReplacedIn(stored: readonly LogRecord[]): (record: LogRecord) => boolean {
  return (record) => stored.some(({ key, offset }) => key === record.key && offset > record.offset)
}

function isInSnapshot(folder: string): (record: LogRecord) => boolean {
  const names = existsSync(folder) ? readdirSync(folder) : []
  const end = Math.max(0, ...names.map((name) => Number(/^(\d+)-\d+\.checkpoint$/.exec(name)?.[1] ?? 0)))
  return ({ offset }) => offset < end
}

function describeOffsets(records: readonly LogRecord[]): string {
  if (records.length === 1) return `the record at offset ${records[0]!.offset}`
  return `${records.length} records from offset ${records[0]!.offset} to ${records.at(-1)!.offset}`
}
