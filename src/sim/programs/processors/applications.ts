/**
 * The applications that simulated processors run, each with a model that computes its result from the input log alone.
 *
 * An input value is a JSON `InputEvent`. Aggregates list the offsets that they include, so a lost, repeated or reordered record
 * changes them.
 */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import { decodeUtf8OrEmpty } from '../../../protocol/utf8.ts'
import { changelogTopicOf } from '../../../services/streams/changelog-topic.ts'
import type { Process } from '../../../services/streams/process.ts'
import { windowed } from '../../../services/streams/windowed.ts'

export const APPLICATION_ID = 'processors'
export const INPUT = 'stream-input'
export const OUTPUT = 'stream-output'
export const CHANGELOG = changelogTopicOf({ applicationId: APPLICATION_ID, input: INPUT })

export interface InputEvent {
  readonly key: string
  readonly timeMs: number
  /** Whether it ends the key's session. Windows ignore this. */
  readonly isLast: boolean
}

export interface LoggedEvent extends InputEvent {
  readonly offset: number
}

export interface Application {
  readonly process: Process
  /** The table and the output values after these events of one partition. */
  model(events: readonly LoggedEvent[]): { readonly table: Map<string, unknown>; readonly output: readonly string[] }
}

/** Collects each key's offsets until its last event, and emits every update. */
const sessions: Application = {
  process(record, { table, emit }) {
    const { key, isLast, offset } = eventOf(record)
    const offsets = [...((table.get(key) as number[] | undefined) ?? []), offset]
    if (isLast) table.delete(key)
    else table.set(key, offsets)
    emit({ topic: OUTPUT, key, value: `${key}: ${offsets}` })
  },
  model(events) {
    const table = new Map<string, number[]>()
    const output = events.map(({ key, isLast, offset }) => {
      const offsets = [...(table.get(key) ?? []), offset]
      table.set(key, offsets)
      if (isLast) table.delete(key)
      return `${key}: ${offsets}`
    })
    return { table, output }
  },
}

const SIZE_MS = 600
const ADVANCE_MS = 300
const GRACE_MS = 200

/** Collects each key's offsets in hopping windows. The model looks at one window at a time, as a batch job would. */
const windows: Application = {
  process: windowed<number[]>({
    sizeMs: SIZE_MS,
    advanceMs: ADVANCE_MS,
    graceMs: GRACE_MS,
    keyOf: (record) => eventOf(record).key,
    timeOf: (record) => eventOf(record).timeMs,
    aggregate: (offsets, { offset }) => [...(offsets ?? []), offset],
    onClose: ({ key, startMs, value }, emit) => emit({ topic: OUTPUT, key, value: `${startMs}:${key}: ${value}` }),
    onLate: ({ offset }, emit) => emit({ topic: OUTPUT, value: `late: ${offset}` }),
  }),
  model(events) {
    const table = new Map<string, unknown>()
    const output: string[] = []
    const late = new Set(events)
    const starts = events.map(({ timeMs }) => timeMs - (timeMs % ADVANCE_MS))
    for (const startMs of new Set(starts.flatMap((start) => [start - ADVANCE_MS, start]))) {
      const closer = events.findIndex(({ timeMs }) => timeMs >= startMs + SIZE_MS + GRACE_MS)
      const inTime = closer < 0 ? events : events.slice(0, closer)
      const inside = inTime.filter(({ timeMs }) => timeMs >= startMs && timeMs < startMs + SIZE_MS)
      for (const event of inside) late.delete(event)
      for (const key of new Set(inside.map((event) => event.key))) {
        const offsets = inside.filter((event) => event.key === key).map(({ offset }) => offset)
        if (closer < 0) table.set(`${startMs}:${key}`, offsets)
        else output.push(`${startMs}:${key}: ${offsets}`)
      }
    }
    if (events.length > 0) table.set('stream-time', Math.max(...events.map(({ timeMs }) => timeMs)))
    return { table, output: [...output, ...[...late].map(({ offset }) => `late: ${offset}`)] }
  },
}

export const applications = { sessions, windows }

/** Decodes an input record. */
export function eventOf({ value, offset }: Pick<ConsumedRecord, 'value' | 'offset'>): LoggedEvent {
  return { ...JSON.parse(decodeUtf8OrEmpty(value)), offset }
}

/** The header `samsa.source`, the only one that these applications' output has. */
export function sourceOf({ headers }: Pick<ConsumedRecord, 'headers'>): string {
  return decodeUtf8OrEmpty(headers[0]!.value)
}

/** The input record that a source header names. */
export function originOf(source: string): { readonly partition: number; readonly offset: number } {
  const [, partition, offset] = source.split(':')
  return { partition: Number(partition), offset: Number(offset) }
}
