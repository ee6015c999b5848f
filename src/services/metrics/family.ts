/** The definition of a metric: a name, a type, a help text, and how to get its samples from a reading. */

import { createHash } from 'node:crypto'

export interface Family<Reading> {
  /** The name that the JMX exporter's example rules, and Strimzi's, give to Kafka's metric. */
  readonly name: string
  /** The name under Confluent's rules, if it differs. */
  readonly confluentName?: string
  /** `untyped` is for a gauge whose established name ends in `_count` or `_sum`, which are reserved for summaries. */
  readonly type: 'counter' | 'gauge' | 'summary' | 'untyped'
  readonly help: string
  /** The names of the labels, for the manual. */
  readonly labels: readonly string[]
  readonly samples: (reading: Reading) => Iterable<Sample>
}

/** A sample with its labels from `labelText`. It is left out if its value is undefined. */
export type Sample = readonly [labels: string, value: number | undefined, suffix?: '_sum' | '_count']

/** Longer label values, which only clients can choose, are shortened. A topic name has at most 249 characters. */
const LABEL_LENGTH_MAX = 255
const HASH_LENGTH = 16

/** A family with one sample and no labels. */
export function single<Reading>(
  type: Family<Reading>['type'],
  name: string,
  help: string,
  read: (reading: Reading) => number | undefined,
): Family<Reading> {
  return { name, type, help, labels: [], samples: (reading) => [['', read(reading)]] }
}

/** Adds the name under Confluent's rules, which keep the `PerSec` of a meter. */
export function meter<Reading>(family: Family<Reading>): Family<Reading> {
  return { ...family, confluentName: family.name.replace(/_total$/, 'persec') }
}

/** Labels in the text format, such as `{topic="orders",partition="0"}`. */
export function labelText(labels: Readonly<Record<string, string | number>>): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${escaped(shortened(String(value)))}"`)
  return `{${pairs.join(',')}}`
}

/** The hash keeps different values apart. */
function shortened(value: string): string {
  if (value.length <= LABEL_LENGTH_MAX) return value
  const hash = createHash('sha256').update(value).digest('hex').slice(0, HASH_LENGTH)
  return `${value.slice(0, LABEL_LENGTH_MAX - HASH_LENGTH - 1)}…${hash}`
}

function escaped(value: string): string {
  return value.replace(/[\\"\n]/g, (character) => (character === '\n' ? '\\n' : `\\${character}`))
}
