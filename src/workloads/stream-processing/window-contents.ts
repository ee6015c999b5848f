/**
 * The oracle of *stream processing*: the output equals the windows that a batch job computes from the input log.
 *
 * The history holds each output record as a `process` operation: its group names the window, and its value lists the records
 * in it. Only processors without transactions may repeat a result.
 * A window must be there if the record that closed it was acknowledged. A processor may or may not have seen a record
 * that may be deleted or compacted, so such a record may be missing from its window, and need not close an earlier one.
 */

import { partsOf } from '../actor/record-content.ts'
import type { Removals } from '../checker/removals.ts'
import type { Key, Operation, PolledRecord, Send, Value } from '../history/operation.ts'
import { finalLogsOf } from '../oracles/acknowledged.ts'
import type { OracleFinding } from '../oracles/oracle-anomalies.ts'
import { EXACT_OUTPUT, outputIn } from './plan.ts'

export const WINDOW_MS = 1000
export const GRACE_MS = 300

/** An output record: a closed window, or one late record. */
export interface WindowResult {
  readonly group: 'late' | `window ${number}`
  readonly value: readonly PolledRecord[]
}

/** Event time, in milliseconds of the plan. */
export function eventTimeOf(value: Value): number {
  return partsOf(value)?.timestampMs ?? 0
}

/** At most one finding of each kind per partition. */
export function wrongWindows(operations: readonly Operation[], removals: Removals): readonly OracleFinding[] {
  const results = operations.filter((each) => each.f === 'process').filter(({ type }) => type === 'ok')
  const sent = operations.flatMap((each) =>
    each.f === 'send' && each.type !== 'invoke' && each.type !== 'fail' ? each.value : [],
  )
  const output = outputIn(
    operations.flatMap((each) => (each.f === 'list-topics' ? each.value.map(({ topic }) => topic) : [])),
  )
  if (output === undefined) return []
  return [...finalLogsOf(operations)].flatMap(([key, log]) => {
    const own = results.filter(({ value }) => value[0]?.key === key)
    const input = new Input(key, log, sent, removals)
    const lastIndexes = new Map(own.map((each) => [describe(each), each.index]))
    const repeated =
      output === EXACT_OUTPUT ? own.find((each) => lastIndexes.get(describe(each)) !== each.index) : undefined
    const wrong = own.find((each) => !input.mayGive(each))
    const emitted = new Set(
      own.filter((each) => input.mayGive(each)).flatMap(({ value }) => value.map(({ offset }) => offset)),
    )
    const missing = input.due().find(({ record }) => !emitted.has(record.offset))
    const findings: OracleFinding[] = []
    if (wrong !== undefined) {
      const message = `The output has ${describe(wrong)}, which does not follow from ${key}.`
      findings.push({ anomaly: 'window-wrong', key, message, operations: [wrong.index], values: [], offsets: [] })
    }
    if (missing !== undefined) {
      const message = `The output lacks ${missing.record.value}, whose result offset ${missing.offset} of ${key} completes.`
      findings.push({ anomaly: 'window-missing', key, message, operations: [], values: [], offsets: [missing.offset] })
    }
    if (repeated !== undefined) {
      const message = `The committed output has ${describe(repeated)} more than once.`
      const indexes = [repeated.index, lastIndexes.get(describe(repeated))!]
      findings.push({ anomaly: 'window-repeated', key, message, operations: indexes, values: [], offsets: [] })
    }
    return findings
  })
}

/** The input of one partition. */
class Input {
  /** The records that every processor has seen, in offset order. */
  readonly #kept: readonly PolledRecord[]
  /** Those that it may have seen. */
  readonly #possible: readonly Send[]
  readonly #lastAcknowledged: number

  constructor(key: Key, log: readonly PolledRecord[], sent: readonly Send[], removals: Removals) {
    const own = sent.filter((send) => send.key === key)
    this.#kept = log.filter((record) => !removals.mayLack(key, record))
    this.#possible = [...log, ...own.filter((send) => removals.mayLack(key, send))]
    this.#lastAcknowledged = Math.max(...own.map(({ offset = -1 }) => offset))
  }

  /** Whether a processor may have emitted the result. */
  mayGive({ group, value: records }: { readonly group: string; readonly value: readonly PolledRecord[] }): boolean {
    const startMs = startOf(records[0]!)
    const lastOffset = records.at(-1)!.offset
    const isInput = (record: PolledRecord, at: number) =>
      startOf(record) === startMs &&
      record.offset > (records[at - 1]?.offset ?? -1) &&
      this.#possible.some(({ value, offset = record.offset }) => value === record.value && offset === record.offset)
    if (!records.every(isInput)) return false
    const closers = this.#possible.filter((record) => closes(record, startMs))
    if (group === 'late') return records.length === 1 && closers.some(({ offset = 0 }) => offset <= lastOffset)
    // The window was closed after its last record, and before any other record that belongs to it or closes it.
    const next = this.#kept.find(
      (record) =>
        closes(record, startMs) ||
        (startOf(record) === startMs && !records.some(({ offset }) => offset === record.offset)),
    )
    const closedBy = next?.offset ?? Infinity
    return (
      group === `window ${startMs}` &&
      closers.some(({ offset = lastOffset + 1 }) => lastOffset < offset && offset <= closedBy)
    )
  }

  /** The records that must be in a result, each with the offset of the record that causes it. */
  due(): readonly { readonly record: PolledRecord; readonly offset: number }[] {
    return this.#kept.flatMap((record) => {
      const offset = Math.max(
        record.offset,
        this.#kept.find((other) => closes(other, startOf(record)))?.offset ?? Infinity,
      )
      return offset <= this.#lastAcknowledged ? [{ record, offset }] : []
    })
  }
}

function startOf({ value }: Send): number {
  return eventTimeOf(value) - (eventTimeOf(value) % WINDOW_MS)
}

function closes({ value }: Send, startMs: number): boolean {
  return eventTimeOf(value) >= startMs + WINDOW_MS + GRACE_MS
}

function describe({ group, value }: { readonly group: string; readonly value: readonly PolledRecord[] }): string {
  return `"${group}: ${value.map((record) => record.value).join(', ')}"`
}
