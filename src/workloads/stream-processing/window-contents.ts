/**
 * The oracle of *stream processing*: the output equals the windows that a batch job computes from the final input log.
 *
 * The history holds each output record as a `process` operation: its group names the window, and its value lists the records
 * in it. Only processors without transactions may repeat a result.
 * A window must be there if the record that closed it was acknowledged.
 */

import { partsOf } from '../actor/record-content.ts'
import type { Operation, PolledRecord, Value } from '../history/operation.ts'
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
export function wrongWindows(operations: readonly Operation[]): readonly OracleFinding[] {
  const results = operations.filter((each) => each.f === 'process').filter(({ type }) => type === 'ok')
  const sent = operations.flatMap((each) => (each.f === 'send' ? each.value : []))
  const output = outputIn(
    operations.flatMap((each) => (each.f === 'list-topics' ? each.value.map(({ topic }) => topic) : [])),
  )
  if (output === undefined) return []
  return [...finalLogsOf(operations)].flatMap(([key, log]) => {
    const expected = expectedResults(log)
    const emitted = results
      .filter(({ value }) => value[0]?.key === key)
      .map((each) => [describe(each), each.index] as const)
    const actual = new Map(emitted)
    const repeated = output === EXACT_OUTPUT ? emitted.find(([text, index]) => actual.get(text) !== index) : undefined
    const acknowledged = Math.max(...sent.filter((send) => send.key === key).map(({ offset = -1 }) => offset))
    const wrong = [...actual].find(([text]) => !expected.has(text))
    const missing = [...expected].find(([text, offset]) => offset <= acknowledged && !actual.has(text))
    const findings: OracleFinding[] = []
    if (wrong !== undefined) {
      const message = `The output has ${wrong[0]}, which does not follow from ${key}.`
      findings.push({ anomaly: 'window-wrong', key, message, operations: [wrong[1]], values: [], offsets: [] })
    }
    if (missing !== undefined) {
      const message = `The output lacks ${missing[0]}, which offset ${missing[1]} of ${key} completes.`
      findings.push({ anomaly: 'window-missing', key, message, operations: [], values: [], offsets: [missing[1]] })
    }
    if (repeated !== undefined) {
      const message = `The committed output has ${repeated[0]} more than once.`
      const indexes = [repeated[1], actual.get(repeated[0])!]
      findings.push({ anomaly: 'window-repeated', key, message, operations: indexes, values: [], offsets: [] })
    }
    return findings
  })
}

/** Each result, with the offset of the record that causes it. */
function expectedResults(log: readonly PolledRecord[]): ReadonlyMap<string, number> {
  const startOf = ({ value }: PolledRecord) => eventTimeOf(value) - (eventTimeOf(value) % WINDOW_MS)
  const results = new Map<string, number>()
  for (const startMs of new Set(log.map(startOf))) {
    const closer = log.find(({ value }) => eventTimeOf(value) >= startMs + WINDOW_MS + GRACE_MS)
    if (closer === undefined) continue
    const inside = log.filter((record) => startOf(record) === startMs)
    const inTime = inside.filter(({ offset }) => offset < closer.offset)
    if (inTime.length > 0) results.set(describe({ group: `window ${startMs}`, value: inTime }), closer.offset)
    for (const late of inside.slice(inTime.length)) results.set(describe({ group: 'late', value: [late] }), late.offset)
  }
  return results
}

function describe({ group, value }: { readonly group: string; readonly value: readonly PolledRecord[] }): string {
  return `"${group}: ${value.map((record) => record.value).join(', ')}"`
}
