/** Samples of a service's input: JSON lines in the format of `samsa produce --format json`, in which `{n}` stands for a unique number. */

import { isBareValue, type LineRecord, recordInJson } from './record-json.ts'

/** A round number, so that a filter on the last digits shows in the first few inputs. */
export const FIRST_NUMBER = 1_001_000
export const SAMPLE_FORM = 'each line is a record, such as {"key": "order-{n}", "value": {"id": "order-{n}"}}'
/** Every run feeds the whole sample several times. */
const RECORDS_MAX = 100

/** Throws the caller's kind of error. */
export type Refuse = (message: string) => never

export interface SampleLine {
  readonly template: string
  /** Names the line in its message. */
  readonly refuse: Refuse
}

/** The lines that are not blank. Any other object than a record is the value of one. `path` names the file in messages. */
export function sampleLines(text: string, path: string, refuse: Refuse): readonly SampleLine[] {
  const lines = text.split(/\r\n?|\n/).flatMap((line, index): SampleLine[] => {
    const isBare = isBareValue(line.replaceAll('{n}', '1'))
    const template = isBare ? `{"value": ${line.trim()}}` : line.trim()
    return template === '' ? [] : [{ template, refuse: (why) => refuse(`line ${index + 1} of ${path}: ${why}`) }]
  })
  if (lines.length === 0) refuse(`${path} has no records; ${SAMPLE_FORM}`)
  if (lines.length > RECORDS_MAX)
    refuse(`${path} has ${lines.length} records; keep one of each kind, and at most ${RECORDS_MAX}`)
  return lines
}

/** The line with this number, as text and as a record. */
export function filledIn(
  { template, refuse }: SampleLine,
  n: number,
): { readonly json: string; readonly record: LineRecord } {
  const json = template.replaceAll('{n}', String(n))
  const record = recordInJson(Buffer.from(json), SAMPLE_FORM)
  if (typeof record === 'string') return refuse(record)
  // A line of `samsa consume` only says where its record came from.
  if (!record.isCopy && (record.topic ?? record.partition ?? record.timestampMs) !== undefined)
    refuse('samsa chooses the topic, the partition and the timestamp; leave them out')
  return { json, record }
}
