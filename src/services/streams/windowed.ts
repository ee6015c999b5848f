/**
 * Aggregates records by key in tumbling or hopping windows of event time.
 *
 * Stream time is the greatest event time seen in the partition. A window closes when stream time reaches its end plus the
 * grace period. No clock is involved, so the results depend only on the log. Open windows and stream time are rows of the table.
 */

import type { ConsumedRecord } from '../../client/fetched-records.ts'
import { checkedOptions } from '../../world/checked-options.ts'
import type { FieldKinds } from '../../world/field-problem.ts'
import type { Process, ProcessContext } from './process.ts'

/** The final aggregate of one key over the event times `[startMs, endMs)`. */
export interface ClosedWindow<Value> {
  readonly key: string
  readonly startMs: number
  readonly endMs: number
  readonly value: Value
}

/** The options of `windowed`. */
export interface WindowOptions<Value> {
  readonly sizeMs: number
  /** A window starts at every multiple of this. Default `sizeMs`: windows do not overlap. */
  readonly advanceMs?: number
  /** How long a window accepts records after its end, in stream time. Default 0. */
  readonly graceMs?: number
  /** Records with the same key must be in the same partition. */
  readonly keyOf: (record: ConsumedRecord) => string
  /** Event time in milliseconds since the Unix epoch. Default: the record's timestamp. */
  readonly timeOf?: (record: ConsumedRecord) => number
  /** Returns the new aggregate. `value` is undefined for the first record of a window. */
  readonly aggregate: (value: Value | undefined, record: ConsumedRecord) => Value
  readonly onClose: (window: ClosedWindow<Value>, emit: ProcessContext['emit']) => void
  /** Receives a record whose windows are all closed. Default: the record is dropped. */
  readonly onLate?: (record: ConsumedRecord, emit: ProcessContext['emit']) => void
}

const fields: FieldKinds<WindowOptions<unknown>> = {
  sizeMs: 'a number',
  advanceMs: 'a number',
  graceMs: 'a number',
  keyOf: 'a function',
  timeOf: 'a function',
  aggregate: 'a function',
  onClose: 'a function',
  onLate: 'a function',
}

/** The key of the row that holds stream time. The other keys are `startMs:key`. */
const STREAM_TIME = 'stream-time'
const WINDOWS_PER_RECORD_MAX = 10_000

/** Returns a process function that uses the whole table. @throws {TypeError} on invalid options */
export function windowed<Value>(options: WindowOptions<Value>): Process {
  const { sizeMs, advanceMs, graceMs, keyOf, timeOf, aggregate, onClose, onLate } = windowSettings(options)
  const lastStartMs = (timeMs: number) => Math.floor(timeMs / advanceMs) * advanceMs
  const lastClosedStartMs = (streamTimeMs: number) => lastStartMs(streamTimeMs - sizeMs - graceMs)

  return (record, { table, emit }) => {
    const timeMs = timeOf(record)
    if (!Number.isSafeInteger(timeMs)) throw new TypeError(`event time must be whole milliseconds, not ${timeMs}`)
    const previousMs = (table.get(STREAM_TIME) as number | undefined) ?? timeMs
    if (timeMs >= previousMs) table.set(STREAM_TIME, timeMs)
    const closedMs = lastClosedStartMs(Math.max(previousMs, timeMs))
    if (lastStartMs(timeMs) <= closedMs) return onLate(record, emit)

    const key = keyOf(record)
    for (let startMs = lastStartMs(timeMs); startMs > Math.max(closedMs, timeMs - sizeMs); startMs -= advanceMs) {
      const row = `${startMs}:${key}`
      table.set(row, aggregate(table.get(row) as Value | undefined, record))
    }

    if (closedMs === lastClosedStartMs(previousMs)) return
    const closed = table.keys().filter((row) => row !== STREAM_TIME && startOf(row) <= closedMs)
    for (const row of closed.sort((a, b) => startOf(a) - startOf(b))) {
      const window = { key: row.slice(row.indexOf(':') + 1), startMs: startOf(row), endMs: startOf(row) + sizeMs }
      onClose({ ...window, value: table.get(row) as Value }, emit)
      table.delete(row)
    }
  }
}

function startOf(row: string): number {
  return Number.parseInt(row, 10)
}

function windowSettings<Value>(given: WindowOptions<Value>): Required<WindowOptions<Value>> {
  const options = checkedOptions(given, 'the options object of windowed', fields)
  const { sizeMs, advanceMs = sizeMs, graceMs = 0 } = options
  for (const name of ['sizeMs', 'keyOf', 'aggregate', 'onClose'] as const) {
    if (options[name] === undefined) throw new TypeError(`windowed needs the option ${name}`)
  }
  if (![sizeMs, advanceMs, graceMs].every(Number.isSafeInteger) || advanceMs < 1 || advanceMs > sizeMs || graceMs < 0) {
    throw new TypeError('windowed needs whole milliseconds with 1 <= advanceMs <= sizeMs and graceMs >= 0')
  }
  if (sizeMs / advanceMs > WINDOWS_PER_RECORD_MAX) {
    throw new TypeError(`each record would be in more than ${WINDOWS_PER_RECORD_MAX} windows; raise advanceMs`)
  }
  return { timeOf: ({ timestampMs }) => timestampMs, onLate: () => undefined, ...options, advanceMs, graceMs }
}
