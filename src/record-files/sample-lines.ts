/**
 * Samples of a service's input: JSON lines in the format of `samsa produce --format json`, in which `{n}` stands for a unique number,
 * `{uuid}` for a UUID with that number, `{entity}` for a number that all lines of one pass share, and `{now}` and `{nowMs}` for the time.
 */

import { secrets } from '../real/secrets/secrets.ts'
import { isBareValue, type LineRecord, recordInJson } from './record-json.ts'

/** A round number, so that a filter on the last digits shows in the first few inputs. */
export const FIRST_NUMBER = 1_001_000
export const SAMPLE_FORM = 'each line is a record, such as {"key": "order-{n}", "value": {"id": "order-{n}"}}'
/** Every run feeds the whole sample several times. */
const RECORDS_MAX = 100
/** Letters keep the number apart from the other digits. */
export const SAMPLE_UUID = 'a{n}-0000-4000-8000-00000000000a'
/** The value of an undecodable input. It is neither UTF-8 nor in the format of a schema registry. */
export const GARBAGE = Uint8Array.of(0xff, 0x7b, 0x22, 0xfe)
/** When every simulation begins. */
const SIMULATED_NOW_MS = Date.UTC(2026, 0, 1)

/** Throws the caller's kind of error. */
export type Refuse = (message: string) => never

export interface SampleLine {
  readonly template: string
  /** Names the line in its message. */
  readonly refuse: Refuse
}

/** The lines that are not blank. Any other object than a record is the value of one. `path` names the file in messages. */
export function sampleLines(text: string, path: string, refuse: Refuse): readonly SampleLine[] {
  const lines = text.split(/\r\n?|\n/).map((line) => line.trim())
  const filled = lines.filter((line) => line !== '')
  if (filled.length === 0) refuse(`${path} has no records; ${SAMPLE_FORM}`)
  if (/^(\[|\{|\[\s*\{)$/.test(filled[0]!)) {
    const filter = filled[0] === '{' ? '.' : `'.[:${RECORDS_MAX}][]'`
    refuse(`${path} is indented JSON, but ${SAMPLE_FORM}; jq -c ${filter} writes such lines`)
  }
  if (filled.length > RECORDS_MAX)
    refuse(`${path} has ${filled.length} records; keep one of each kind, and at most ${RECORDS_MAX}`)
  secrets.learn(text)
  return lines.flatMap((line, index): SampleLine[] => {
    if (line === '') return []
    const numbered = line.replaceAll('{uuid}', SAMPLE_UUID)
    const template = isBareValue(textOf(numbered, 1, 1)) ? `{"value": ${numbered}}` : numbered
    return [{ template, refuse: (why) => refuse(`line ${index + 1} of ${path}: ${why}`) }]
  })
}

/** The line with this number, as text and as a record. Only in real time, with `nowMs`, may it have a timestamp. */
export function filledIn(
  { template, refuse }: SampleLine,
  n: number,
  nowMs?: number,
  entity = n,
): { readonly json: string; readonly record: LineRecord } {
  const json = textOf(template, n, nowMs ?? SIMULATED_NOW_MS, entity)
  const record = recordInJson(Buffer.from(json), SAMPLE_FORM)
  if (typeof record === 'string') return refuse(record)
  // A line of `samsa consume` only says where its record came from.
  if (record.isCopy) return { json, record }
  if ((record.topic ?? record.partition) !== undefined)
    refuse('samsa chooses the topic and the partition; leave them out')
  if (record.timestampMs !== undefined && nowMs === undefined)
    refuse('a simulation chooses the timestamp; leave it out')
  return { json, record }
}

export function isHttpHeader(name: string, value: string): boolean {
  return /^[\w!#$%&'*+.^`|~-]+$/.test(name) && !/[\0\r\n]/.test(value)
}

function textOf(template: string, n: number, nowMs: number, entity = n): string {
  const values: Readonly<Record<string, string>> = {
    n: String(n),
    entity: String(entity),
    now: new Date(nowMs).toISOString(),
    nowMs: String(nowMs),
  }
  return template.replace(/\{(n|entity|now|nowMs)\}/g, (_, name: string) => values[name]!)
}
